//! `DataLocation`, which says whether a registry's data is in a folder, in memory or in a DynamoDB table, and opens it.

use crate::data_folder::{data_folder, warn_of_adjacent_registry};
use crate::read_batches::BatchingTable;
use crate::trace::traced;
use crate::{PlaceError, dynamodb, table_setup, upgrade};
use registrar_embedded::{CachedTable, FolderTable, ItemCache, Marker, MemoryTable};
use registrar_http::ServerSettings;
use registrar_registry::Registry;
use registrar_settings::{AnySetting, Origin, Values, declared};
use registrar_store::table::{ObservedTable, Table, counted};
use registrar_store::{Concurrency, Keyring, Runtime, Store, StoreError};
use std::fmt;
use std::path::PathBuf;
use std::sync::Arc;

/// Where a registry keeps its data: in a folder, in memory or in a DynamoDB table.
#[derive(Debug, PartialEq, Eq)]
pub enum DataLocation {
    /// An embedded database in a folder.
    Folder(PathBuf),
    /// An embedded database in memory.
    Memory,
    /// A DynamoDB table.
    Table {
        /// The name of the table.
        name: String,
        /// The URL of DynamoDB, if it overrides the endpoint that the AWS configuration and the region give.
        endpoint: Option<String>,
        /// The AWS region of the table, if it overrides the region of the AWS configuration.
        region: Option<String>,
        /// Whether a missing table is created.
        create: bool,
    },
}

/// A store that is ready for use. A folder stays locked until the last clone of its store is dropped.
pub struct OpenStore {
    /// The store that reads and writes the opened data.
    pub store: Store,
    pub(crate) is_read_only: bool,
}

impl OpenStore {
    /// Returns this store with the encryption keys of a key file, which replace those that KMS has decrypted. An empty
    /// keyring changes nothing.
    #[must_use]
    pub fn with_keys(self, keys: Keyring) -> Self {
        if keys.is_empty() { self } else { Self { store: self.store.with_keys(keys), ..self } }
    }
}

impl fmt::Display for DataLocation {
    /// Writes the location as errors and the server's ready line name it: a path, `in memory` or `table NAME`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Folder(folder) => folder.display().fmt(f),
            Self::Memory => f.write_str("in memory"),
            Self::Table { name, .. } => write!(f, "table {name}"),
        }
    }
}

impl DataLocation {
    /// Returns the location of the data that the settings choose: a DynamoDB table, memory, or by default a folder.
    /// Choosing more than one of them is an error.
    pub fn read(values: &Values) -> Result<Self, PlaceError> {
        let data = &declared::REGISTRAR_DATA;
        let in_memory = &declared::REGISTRAR_IN_MEMORY;
        let table = &declared::REGISTRAR_TABLE;
        let in_memory = if values.get(in_memory) { values.label(in_memory) } else { None };
        let chosen: Vec<_> =
            [values.label(data), in_memory.clone(), values.label(table)].into_iter().flatten().collect();
        if chosen.len() > 1 {
            return Err(PlaceError::SeveralPlaces(chosen));
        }
        let Some(name) = values.get(table) else {
            refuse_flags_of_table(values)?;
            if in_memory.is_some() {
                return Ok(Self::Memory);
            }
            let named = values.origin(data).map(|_| PathBuf::from(values.get(data)));
            return data_folder(named.as_deref()).map(Self::Folder);
        };
        Ok(Self::Table {
            name,
            endpoint: values.get(&declared::REGISTRAR_ENDPOINT),
            region: values.get(&declared::REGISTRAR_REGION),
            create: values.get(&declared::REGISTRAR_CREATE_TABLE),
        })
    }

    /// Opens the registry's data and checks its storage layout. A writable folder with an outdated layout is upgraded.
    /// Data in a folder or in memory gets a cache of `cache_bytes`, since no other process can write to it.
    pub async fn open(&self, cache_bytes: usize, is_replica: bool) -> Result<OpenStore, PlaceError> {
        if is_replica && matches!(self, Self::Table { create: true, .. }) {
            return Err(PlaceError::CreateReplica);
        }
        let mut opened = self.connect(cache_bytes).await?;
        opened.is_read_only |= is_replica;
        // No other process has the folder. A table may still be used by an older version.
        let checked = if matches!(self, Self::Folder(_)) && !opened.is_read_only {
            upgrade::upgrade_if_outdated(&opened.store).await
        } else {
            opened.store.check_layout(!is_replica).await
        };
        checked.map_err(|error| self.store_error(error))?;
        Ok(opened)
    }

    /// Opens the data for `serve`. A writable folder also gets the counts and indexes that it lacks, for which `keys`
    /// decrypt its schemas. A damaged folder is served read-only, and so is a backup unless an id range is set.
    pub(crate) async fn open_to_serve(
        &self,
        settings: &mut ServerSettings,
        keys: Keyring,
    ) -> Result<OpenStore, PlaceError> {
        if let Self::Folder(folder) = self {
            warn_of_adjacent_registry(folder);
        }

        let is_access_given = settings.http.values.origin(&declared::REGISTRAR_ACCESS).is_some();
        settings.registry.may_replace_another |= is_access_given || matches!(self, Self::Table { .. });

        let cache_bytes = settings.http.values.get(&declared::REGISTRAR_CACHE_BYTES);
        let is_range_set = settings.http.values.origin(&declared::REGISTRAR_ID_RANGE).is_some();
        let id_range = is_range_set.then_some(settings.registry.id_range);
        if !is_range_set && self.is_folder_marked(Marker::Backup) {
            return self.open_backup_read_only(cache_bytes, keys).await;
        }

        let OpenStore { mut store, is_read_only } =
            self.open(cache_bytes, settings.http.replica).await?.with_keys(keys);
        match self {
            Self::Table { name, .. } => {
                if !is_read_only {
                    store.check_counter().await.map_err(|error| self.store_error(error))?;
                }
                store = store.with_outage_watch(name, Concurrency::ManyRequests);
            }
            Self::Folder(folder) if !is_read_only => {
                crate::restore::before_serving(folder, &store, id_range)
                    .await
                    .map_err(|error| PlaceError::Restored { place: self.to_string(), source: Box::new(error) })?;
                // A full disk or one damaged item must not keep the schemas from being served.
                if let Err(error) = upgrade::heal_folder(&store, settings.registry.search).await {
                    tracing::warn!(%error, "the layout, counts or search hints stay as they are until the next start");
                }
            }
            Self::Folder(_) | Self::Memory => {}
        }

        let is_read_only = is_read_only || self.is_folder_marked(Marker::Damaged);
        if !is_read_only {
            Registry::new(store.clone(), settings.registry.clone()).retire_inherit_config().await;
        }
        Ok(OpenStore { store, is_read_only })
    }

    async fn open_backup_read_only(&self, cache_bytes: usize, keys: Keyring) -> Result<OpenStore, PlaceError> {
        tracing::warn!(
            "this folder is a backup, so it is served read-only; to write to it, run `registrar restore BACKUP --data NEW --old ORIGINAL`"
        );
        let opened = self.connect_to_read(cache_bytes).await?.with_keys(keys);
        opened.store.check_layout(false).await.map_err(|error| self.store_error(error))?;
        Ok(opened)
    }

    fn is_folder_marked(&self, marker: Marker) -> bool {
        matches!(self, Self::Folder(folder) if marker.is_in(folder))
    }

    fn store_error(&self, source: StoreError) -> PlaceError {
        PlaceError::Store { place: self.to_string(), source }
    }

    /// Opens a store over this location without checking its storage layout. A folder is opened read-only, so that no
    /// byte of its data changes. Any other location is opened by [`DataLocation::connect`], and is not read-only.
    pub async fn connect_to_read(&self, cache_bytes: usize) -> Result<OpenStore, PlaceError> {
        let Self::Folder(folder) = self else { return self.connect(cache_bytes).await };
        let folder = FolderTable::open_to_read(folder)?;
        Ok(OpenStore { store: store_over(cached(Arc::new(folder), cache_bytes)), is_read_only: true })
    }

    /// Opens a store over this location, without requiring or upgrading to the current storage layout.
    pub async fn connect(&self, cache_bytes: usize) -> Result<OpenStore, PlaceError> {
        let (table, is_read_only): (Arc<dyn Table>, bool) = match self {
            Self::Folder(folder) => {
                let folder = FolderTable::open(folder)?;
                let is_read_only = folder.is_read_only();
                (cached(Arc::new(folder), cache_bytes), is_read_only)
            }
            Self::Memory => (cached(Arc::new(MemoryTable::new()?), cache_bytes), false),
            Self::Table { name, endpoint, region, create } => {
                let connected = dynamodb::connect(name, endpoint.clone(), region.clone()).await?;
                if *create {
                    Box::pin(table_setup::create_to_serve(&connected.table))
                        .await
                        .map_err(|error| self.store_error(error))?;
                }
                let table =
                    ObservedTable { table: Arc::new(connected.table.clone()), observer: connected.credentials.clone() };
                let table = BatchingTable::new(counted(traced(Arc::new(table))));
                let store = Store::new(Arc::new(table), Runtime::system());
                let keys = dynamodb::data_keys(&connected, &store).await?;
                return Ok(OpenStore { store: store.with_keys(keys), is_read_only: false });
            }
        };
        Ok(OpenStore { store: store_over(table), is_read_only })
    }
}

pub(crate) fn store_over(table: Arc<dyn Table>) -> Store {
    Store::new(counted(traced(table)), Runtime::system())
}

/// Returns the message of a store error for a command that opens the data itself. If an encryption key is missing, it
/// adds how to name the keys.
pub fn with_remedy(error: &StoreError) -> String {
    match error {
        StoreError::Locked(_) => {
            format!("{error}; name the keys with --key-file, or those of a stack in REGISTRAR_KMS_DATA_KEYS")
        }
        _ => error.to_string(),
    }
}

/// Fails if a flag is given that makes sense only with `--table`. The same settings are no error as environment
/// variables, which may be meant for other programs, such as the Lambda functions.
fn refuse_flags_of_table(values: &Values) -> Result<(), PlaceError> {
    let of_table: [&dyn AnySetting; 3] =
        [&declared::REGISTRAR_ENDPOINT, &declared::REGISTRAR_REGION, &declared::REGISTRAR_CREATE_TABLE];
    let typed = of_table.into_iter().filter(|&setting| values.origin(setting) == Some(&Origin::Flag));
    let flags: Vec<_> = typed.filter_map(|setting| values.label(setting)).collect();
    if flags.is_empty() { Ok(()) } else { Err(PlaceError::FlagsNeedTable(flags)) }
}

fn cached(table: Arc<dyn Table>, bytes: usize) -> Arc<dyn Table> {
    if bytes == 0 { table } else { Arc::new(CachedTable { table, cache: Arc::new(ItemCache::new(bytes)) }) }
}
