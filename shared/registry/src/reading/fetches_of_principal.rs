//! Reads which schemas one principal has fetched, and which versions those are.

use crate::protocol::latest_live_version;
use crate::registry::SIDE_BY_SIDE;
use crate::{Registry, RegistryError};
use futures_util::future::try_join_all;
use registrar_access::{Action, Resource};
use registrar_model::{NamePattern, SchemaId, Subject, Version, VersionState};
use registrar_store::{Fetch, FetchKind, FetchedSchema, Key, Usage, UsageReader};
use std::collections::BTreeMap;

/// The most recorded fetches of one principal that are read.
const MAX_FETCHES: usize = 3_000;
/// The most versions that are listed for one fetch of a shared schema.
const MAX_LISTED: usize = 5;

/// The schemas that a principal has fetched, as far as the caller may know.
#[derive(Clone, Debug)]
pub struct PrincipalUsage {
    /// The fetches of schemas that still exist.
    pub uses: Vec<SchemaUse>,
    /// Whether the principal has more fetches than were read.
    pub is_cut: bool,
}

/// One way in which a principal has fetched a schema.
#[derive(Clone, Debug)]
pub struct SchemaUse {
    /// Whether it has asked as a consumer or as a producer.
    pub kind: FetchKind,
    /// The day of the last fetch, in days since the epoch.
    pub day: u64,
    /// Whether the request has named the subject.
    pub is_named: bool,
    /// How many subjects that the caller may read can be meant.
    pub subject_count: usize,
    /// The version with the schema in each of the first of those subjects.
    pub versions: Vec<UsingVersion>,
}

/// A version whose schema a principal has fetched.
#[derive(Clone, Debug)]
pub struct UsingVersion {
    /// The subject.
    pub subject: Subject,
    /// The number of the version.
    pub version: Version,
    /// The schema id.
    pub id: SchemaId,
    /// The state of the version, or `None` if it is soft-deleted.
    pub state: Option<VersionState>,
    /// The latest version of the subject, if it has one.
    pub latest: Option<Version>,
}

impl Registry {
    /// Reads what `principal` has fetched. The fetch of another principal than the caller is shown only if the caller
    /// may read the audit of every subject that it can mean.
    pub async fn principal_usage(&self, principal: &str) -> Result<PrincipalUsage, RegistryError> {
        let is_own = self.is_caller(principal);
        if !is_own && !self.may_read_some_events() {
            self.insist(Action::ReadAudit, Resource::Registry)?;
        }
        self.admit_browsing().await;

        let mut fetches = self.store.fetches_by(principal, MAX_FETCHES + 1).await?;
        let is_cut = fetches.len() > MAX_FETCHES;
        fetches.truncate(MAX_FETCHES);

        let mut uses = Vec::new();
        for fetches in fetches.chunks(SIDE_BY_SIDE) {
            let reads = fetches.iter().map(|(fetch, day)| self.schema_use(fetch, *day, is_own));
            uses.extend(try_join_all(reads).await?.into_iter().flatten());
        }
        Ok(PrincipalUsage { uses, is_cut })
    }

    /// Describes a fetch. Returns `None` if it is hidden from the caller, or if its versions are deleted permanently.
    async fn schema_use(&self, fetch: &Fetch, day: u64, is_own: bool) -> Result<Option<SchemaUse>, RegistryError> {
        let holders = self.versions_meant_by(fetch).await?;
        if !is_own && !self.may_audit_all(&holders) {
            return Ok(None);
        }

        // The versions of a subject ascend, so the highest one with the schema stays.
        let readable = holders.into_iter().filter(|holder| self.sees(&holder.subject));
        let meant: BTreeMap<_, _> = readable.map(|holder| (holder.subject, holder.version)).collect();
        let listed: Vec<_> = meant.iter().take(MAX_LISTED).collect();
        let mut keys = Vec::new();
        for &(subject, &version) in &listed {
            keys.extend([Key::Head(subject.clone()), Key::Version(subject.clone(), version)]);
        }
        let fetched = self.store.fetch(keys).await?;

        let mut versions = Vec::new();
        for (subject, &version) in listed {
            let Some(row) = fetched.version(subject, version)? else { continue };
            let head = fetched.head(subject)?;
            let state = row.is_live(&head).then(|| row.state.undated());
            let latest = latest_live_version(&head);
            versions.push(UsingVersion { subject: subject.clone(), version, id: row.id, state, latest });
        }
        if versions.is_empty() {
            return Ok(None);
        }
        let is_named = fetch.subject.is_some();
        Ok(Some(SchemaUse { kind: fetch.kind, day, is_named, subject_count: meant.len(), versions }))
    }

    /// Reads the versions with the fetched schema: those of the subject that the request has named, or else all.
    async fn versions_meant_by(&self, fetch: &Fetch) -> Result<Vec<Usage>, RegistryError> {
        let (FetchedSchema::Id(context, id), Some(subject)) = (&fetch.schema, &fetch.subject) else {
            return self.holders_of(&fetch.schema).await;
        };
        let among = [NamePattern::Exactly(subject.name().to_owned())];
        Ok(UsageReader::new(context, *id, &among, None, 1).take(&self.store, 1).await?)
    }
}
