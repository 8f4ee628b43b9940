//! The details of many subjects at once: the format, number of versions, settings, state and owners of each.

use super::{ContentReader, unless_locked};
use crate::protocol::{SubjectState, latest_live_version};
use crate::{Registry, RegistryError};
use registrar_access::{Action, Resource};
use registrar_model::{Config, ConfigOption, Level, Mode, SchemaContent, SchemaType, Subject, VersionState};
use registrar_store::{FetchedItems, Key, StoreError, VersionRow};

/// The most subjects whose items are held at a time. A version's item has up to 2 KB.
const SUBJECTS_PER_BATCH: usize = 1_000;

/// Which settings a subject has for itself, so that those of its context do not reach it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OwnSettings {
    /// Whether the subject has its own compatibility level.
    pub level: bool,
    /// Whether the subject has its own mode.
    pub mode: bool,
}

impl OwnSettings {
    pub(crate) fn of(state: &SubjectState) -> Self {
        let decides_level = |own: Config| own.level.is_some() || own.opt_outs().contains(ConfigOption::Level);
        Self { level: state.own_config().is_some_and(decides_level), mode: state.head.mode.is_some() }
    }
}

/// Whether a list of subjects has their owners. They are part of a schema, so that large schemas must be read for them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ListedOwners {
    /// The owners are read.
    Included,
    /// The owners are left out.
    Omitted,
}

/// What a list of subjects shows of one subject, besides its name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SubjectDetails {
    /// The subject.
    pub subject: Subject,
    /// The format of the latest version, or of the highest one if none is the latest. It is `None` if that version was
    /// deleted permanently while it was being read.
    pub schema_type: Option<SchemaType>,
    /// The number of live versions, or of soft-deleted ones if there are no others.
    pub version_count: u64,
    /// The state of the latest version. It is `Disabled` if all live versions are, and `None` if none is live.
    pub state: Option<VersionState>,
    /// The compatibility level in force, or `None` if the caller may not read it.
    pub level: Option<Level>,
    /// The mode in force, or `None` if the caller may not read it.
    pub mode: Option<Mode>,
    /// The time of the highest version, in milliseconds since the epoch.
    pub changed: Option<u64>,
    /// Which of the level and the mode are the subject's own.
    pub own: OwnSettings,
    /// The configured owner, or else the owners of the version that `schema_type` describes. It is `None` if they were
    /// not asked for or cannot be read.
    pub owners: Option<Vec<String>>,
    /// The option `owner` in force.
    pub configured_owner: Option<String>,
    /// Whether the subject is an alias of another.
    pub is_alias: bool,
}

impl SubjectDetails {
    fn describe(&mut self, content: &SchemaContent, owners: ListedOwners) {
        self.schema_type = Some(content.schema_type);
        if owners == ListedOwners::Included && self.owners.is_none() {
            self.owners = Some(content.owners(None));
        }
    }
}

impl Registry {
    /// Reads the details of `subjects` in batches, and returns them in the same order. Subjects that have no versions,
    /// or that the caller may not read, are left out. Aliases are not followed.
    pub async fn subject_details(
        &self,
        subjects: &[Subject],
        owners: ListedOwners,
    ) -> Result<Vec<SubjectDetails>, RegistryError> {
        self.admit_browsing().await;
        let readable: Vec<_> = subjects.iter().filter(|subject| self.sees(subject)).collect();

        let mut details = Vec::with_capacity(readable.len());
        for batch in readable.chunks(SUBJECTS_PER_BATCH) {
            details.extend(Box::pin(self.details_of_batch(batch, owners)).await?);
        }
        Ok(details)
    }

    async fn details_of_batch(
        &self,
        subjects: &[&Subject],
        owners: ListedOwners,
    ) -> Result<Vec<SubjectDetails>, RegistryError> {
        let state_keys: Vec<_> = subjects.iter().flat_map(|subject| SubjectState::keys(subject)).collect();
        let fetched = self.store.fetch_with_configs(state_keys).await?;
        let mut states = Vec::new();
        for subject in subjects {
            states.push(SubjectState::read(subject, &fetched, &self.settings)?);
        }
        states.retain(|state| state.head.total > 0);

        let version_keys: Vec<_> = states.iter().flat_map(version_keys).collect();
        let versions = self.store.fetch(version_keys).await?;
        let mut details = Vec::new();
        let mut untyped = Vec::new();
        for state in &states {
            let (mut one, row) = self.details_of(state, &versions)?;
            if owners == ListedOwners::Included {
                one.owners = state.owner().map(|owner| vec![owner.to_owned()]);
            }
            match row {
                Some(VersionRow { content: Some(content), .. }) => one.describe(&content, owners),
                Some(row) => untyped.push((details.len(), row)),
                None => {}
            }
            details.push(one);
        }

        if owners == ListedOwners::Included {
            untyped = Box::pin(self.add_owners(&mut details, untyped)).await?;
        }
        self.add_types(&mut details, untyped).await?;
        Ok(details)
    }

    /// Returns a subject's details, and the version whose format and owners they are to show. That version has its
    /// content if its item has a readable copy of the schema.
    fn details_of(
        &self,
        state: &SubjectState,
        versions: &FetchedItems,
    ) -> Result<(SubjectDetails, Option<VersionRow>), StoreError> {
        let SubjectState { subject, head, .. } = state;
        let row_of = |version: Option<_>| version.map_or(Ok(None), |version| versions.version(subject, version));
        let highest = row_of(head.highest)?;
        let latest = row_of(latest_live_version(head))?;

        let version_state = match &latest {
            _ if head.live == 0 => None,
            _ if head.latest.is_none() => Some(VersionState::Disabled),
            Some(row) => Some(row.state.undated()),
            None => Some(VersionState::Enabled),
        };
        let changed = highest.as_ref().map(|row| row.written);

        let mut described = latest.or(highest);
        if let Some(row) = &mut described {
            unless_locked(self.store.expand(row))?;
        }

        let shows = |action| self.shows(action, Resource::Subject(subject));
        let details = SubjectDetails {
            subject: subject.clone(),
            schema_type: None,
            version_count: if head.live > 0 { head.live } else { head.total },
            state: version_state,
            level: shows(Action::ReadConfig).then(|| state.effective(&self.settings).level),
            mode: shows(Action::ReadMode).then(|| state.mode()),
            changed,
            own: OwnSettings::of(state),
            owners: None,
            configured_owner: state.owner().map(str::to_owned),
            is_alias: head.alias().is_some(),
        };
        Ok((details, described))
    }

    /// Fills in the formats and owners of large schemas by reading them. Each of `unread` is an index into `details`,
    /// with the version to describe. Returns those that cannot be read.
    async fn add_owners(
        &self,
        details: &mut [SubjectDetails],
        unread: Vec<(usize, VersionRow)>,
    ) -> Result<Vec<(usize, VersionRow)>, StoreError> {
        let mut reader = ContentReader::for_all();
        reader.expect(unread.iter().map(|(index, row)| (details[*index].subject.context(), row)));

        let mut unreadable = Vec::new();
        for (index, mut row) in unread {
            unless_locked(reader.fill(&self.store, details[index].subject.context(), &mut row).await)?;
            match &row.content {
                Some(content) => details[index].describe(content, ListedOwners::Included),
                None => unreadable.push((index, row)),
            }
        }
        Ok(unreadable)
    }

    /// Fills in the formats of large or encrypted schemas. Each of `untyped` is an index into `details`, with the
    /// version to describe. The item that maps a content to its id has the format, so the schemas need not be read.
    async fn add_types(
        &self,
        details: &mut [SubjectDetails],
        untyped: Vec<(usize, VersionRow)>,
    ) -> Result<(), StoreError> {
        let key =
            |(index, row): &(usize, VersionRow)| Key::Fingerprint(details[*index].subject.context().clone(), row.hash);
        let keys: Vec<_> = untyped.iter().map(key).collect();
        let fingerprints = self.store.fetch(keys).await?;

        for (index, row) in untyped {
            let context = details[index].subject.context();
            let mut schema_type = fingerprints.fingerprint(context, row.hash)?.and_then(|item| item.schema_type);
            // Release 0.1.0 did not store the format there.
            if schema_type.is_none() {
                let schema = unless_locked(Box::pin(self.store.schema(context, row.id)).await)?;
                schema_type = schema.flatten().map(|schema| schema.content.schema_type);
            }
            details[index].schema_type = schema_type;
        }
        Ok(())
    }
}

/// Returns the keys of a subject's latest and highest versions, which are mostly the same.
fn version_keys(state: &SubjectState) -> impl Iterator<Item = Key> {
    let versions = [latest_live_version(&state.head), state.head.highest];
    versions.into_iter().flatten().map(|version| Key::Version(state.subject.clone(), version))
}
