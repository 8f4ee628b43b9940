//! The second read of a registration, after that of the subject's state. It fetches all that the checks and the
//! transaction depend on in one round trip: a batch, and in parallel a query if all versions are needed.
//!
//! The *lookup row* maps a content to its version in the subject. See `docs/internals/storage.md#terms` for the other
//! terms.

use super::registration::{FirstLookup, Registration};
use crate::Registry;
use crate::protocol::latest_live_version;
use crate::retry::{Abort, restart_unless};
use futures_util::future::try_join;
use registrar_model::{Level, SchemaId, Sha256Hash, Version};
use registrar_store::{ContentIds, FetchedItems, Key, Lookup, ProtocolStep, VersionRow};

/// The table items that a registration reads to check a new version and to build its transaction.
#[derive(Debug)]
pub(crate) struct RegistrationReads {
    pub(crate) lookup: Option<Lookup>,
    /// The live versions that the compatibility check compares the new schema with, oldest first.
    pub(crate) earlier_versions: Vec<VersionRow>,
    /// The subject's latest version, until the new schema takes it to inherit its metadata and rules. It is `None` if
    /// the subject has none, and for an import, which does not need it.
    pub(crate) latest: Option<VersionRow>,
    /// The schema hash of the latest version, or of the version that an import overwrites. The audit event records it.
    pub(crate) before: Option<Sha256Hash>,
    pub(crate) ids: ContentIds,
    /// The soft-deleted versions that have the same schema and id as the new version. The registration removes those
    /// that nothing refers to.
    pub(crate) replaced: Vec<VersionRow>,
    /// The hash of the content that already has the wanted id. That id is named by an import, or was drawn by an
    /// earlier attempt.
    pub(crate) taken_by: Option<Sha256Hash>,
    /// The version that an import writes over.
    pub(crate) overwritten: Option<VersionRow>,
}

impl Registry {
    /// Adds the metadata and rules that the new schema inherits, and reads the items that its checks and its commit
    /// need. An import inherits nothing.
    pub(super) async fn inherit_and_read_versions(
        &self,
        registration: &mut Registration<'_>,
    ) -> Result<RegistrationReads, Abort> {
        if registration.import.is_some() {
            return self.read_for_registration(registration).await;
        }
        let inherits = registration.needs_latest();
        if !inherits {
            registration.inherit_contract(None)?;
        }

        let mut reads = self.read_for_registration(registration).await?;
        let mut latest = None;
        if let Some(mut row) = reads.latest.take() {
            self.fill_content(registration.state.subject.context(), &mut row).await?;
            latest = row.content;
            if let Some(compared) = reads.earlier_versions.last_mut().filter(|compared| compared.hash == row.hash) {
                compared.content.clone_from(&latest);
            }
        }

        if inherits {
            let disabled = self.disabled_predecessor(&registration.state.subject, &registration.state.head).await?;
            let predecessor = disabled.as_ref().map_or(latest.as_ref(), |row| row.content.as_ref());
            if registration.inherit_contract(predecessor)? {
                reads = self.read_for_registration(registration).await?;
            }
        }
        registration.latest = latest;
        Ok(reads)
    }

    /// Reads the version and the ids that the new schema may already have, and the versions to compare it with. Returns
    /// `Abort::Conflict` if they show that the subject has changed since the attempt first read it.
    pub(super) async fn read_for_registration(
        &self,
        registration: &Registration<'_>,
    ) -> Result<RegistrationReads, Abort> {
        let keys = registration.keys();
        if registration.reads_all() {
            let all = self.store.versions(&registration.state.subject);
            let (fetched, all) = try_join(self.store.fetch(keys), all).await?;
            return self.decode_reads(registration, &fetched, Some(all));
        }
        let fetched = self.store.fetch(keys).await?;
        self.decode_reads(registration, &fetched, None)
    }

    /// Decodes the items that were fetched for a registration. Returns `Abort::Conflict` if they show that another
    /// writer has changed the subject since it was first read. `all_versions` has every version of the subject, if they
    /// had to be read.
    fn decode_reads(
        &self,
        registration: &Registration<'_>,
        fetched: &FetchedItems,
        all_versions: Option<Vec<VersionRow>>,
    ) -> Result<RegistrationReads, Abort> {
        let Registration { state, candidate, version, .. } = registration;
        let subject = &state.subject;
        self.store.check_ids(fetched)?;

        let lookup = fetched.lookup(subject, candidate.keys().equality)?;
        let is_overtaken = lookup.as_ref().is_some_and(|lookup| registration.is_overtaken_by(lookup));
        restart_unless(self.store.confirms(ProtocolStep::LookupAgain, !is_overtaken))?;

        let earlier_versions = self.earlier_versions_among(registration, fetched, all_versions.as_deref())?;
        let latest = registration.decode_latest(fetched)?;

        let ids = ContentIds::read(fetched, subject, candidate.keys().hash, registration.import)?;
        let taken_by = match registration.claimed_id() {
            Some(id) => fetched.schema_hash(subject.context(), id)?,
            None => None,
        };
        let overwritten = if registration.import.is_some() { fetched.version(subject, *version)? } else { None };

        let known_rows = match (all_versions, &lookup) {
            (Some(rows), _) => rows,
            (None, Some(lookup)) => fetched.version(subject, lookup.version)?.into_iter().collect(),
            (None, None) => Vec::new(),
        };
        let id = registration.import.or(ids.current());
        let replaced = known_rows.into_iter().filter(|row| registration.may_replace(row, id)).collect();

        let before = overwritten.as_ref().or(latest.as_ref()).map(|row| row.hash);
        Ok(RegistrationReads { lookup, earlier_versions, latest, before, ids, replaced, taken_by, overwritten })
    }

    fn earlier_versions_among(
        &self,
        registration: &Registration<'_>,
        fetched: &FetchedItems,
        all: Option<&[VersionRow]>,
    ) -> Result<Vec<VersionRow>, Abort> {
        let Registration { state, config, .. } = registration;
        let head = &state.head;
        if registration.compares_all() && head.live > 0 {
            let live = all.unwrap_or_default().iter().filter(|row| row.is_live(head)).cloned().collect();
            return self.snapshot(head, live, false);
        }

        let compares = registration.reads_earlier_versions() && (config.level != Level::None || config.validate_fields);
        match registration.latest() {
            Some(latest) if compares => Ok(vec![fetched.version(&state.subject, latest)?.ok_or(Abort::Conflict)?]),
            _ => Ok(Vec::new()),
        }
    }
}

impl Registration<'_> {
    fn compares_all(&self) -> bool {
        self.reads_earlier_versions() && self.config.compares_all()
    }

    fn reads_all(&self) -> bool {
        let live = self.state.head.live > 0;
        (self.compares_all() && live) || self.lookup.row().is_some_and(|lookup| lookup.several)
    }

    /// Returns the number of the subject's latest version, or `None` if it has none or this registration is an import.
    fn latest(&self) -> Option<Version> {
        if self.import.is_some() {
            return None;
        }
        latest_live_version(&self.state.head)
    }

    fn keys(&self) -> Vec<Key> {
        let subject = &self.state.subject;
        let context = subject.context();
        let hash = self.candidate.keys().hash;
        let version = |version: Version| Key::Version(subject.clone(), version);

        let mut keys = ContentIds::keys(subject, hash, self.import);
        keys.push(Key::Lookup(subject.clone(), self.candidate.keys().equality));
        keys.push(Key::Layout);
        keys.extend(self.latest().map(version));
        keys.extend(self.lookup.row().map(|lookup| version(lookup.version)));
        if self.import.is_some() {
            keys.push(version(self.version));
        }
        keys.extend(self.claimed_id().map(|id| Key::Schema(context.clone(), id)));
        keys
    }

    /// The id that an import names, or that an earlier attempt has drawn.
    fn claimed_id(&self) -> Option<SchemaId> {
        self.import.or_else(|| self.retry_state.drawn())
    }

    /// Returns the row of the latest version. If that row is missing or disabled, the subject has changed since it was
    /// read, and the result is `Abort::Conflict`.
    fn decode_latest(&self, fetched: &FetchedItems) -> Result<Option<VersionRow>, Abort> {
        let Some(latest) = self.latest() else { return Ok(None) };
        let row = fetched.version(&self.state.subject, latest)?.ok_or(Abort::Conflict)?;
        restart_unless(!row.state.is_disabled())?;
        Ok(Some(row))
    }

    /// Whether `row` is an older, soft-deleted version with the content of the new one, and with its `id`.
    fn may_replace(&self, row: &VersionRow, id: Option<SchemaId>) -> bool {
        let head = &self.state.head;
        let is_same_schema = Some(row.id) == id && row.hash == self.candidate.keys().hash;
        let is_older = row.version < self.version && row.created_at_revision <= head.revision;
        is_same_schema && is_older && !row.is_live(head)
    }

    /// Whether `lookup`, the row that maps this schema to a version, was written by another writer after this
    /// registration had read the subject.
    fn is_overtaken_by(&self, lookup: &Lookup) -> bool {
        lookup.created_at_revision > self.state.head.revision || self.is_registered_since(lookup)
    }

    /// Whether `lookup`, the row that maps this schema to a version, shows that the schema was registered after the
    /// attempt first looked it up. A live version that was there before was passed over on purpose: the request names
    /// a version, or its metadata differ.
    fn is_registered_since(&self, lookup: &Lookup) -> bool {
        let FirstLookup::Read(first) = &self.lookup else { return false };
        let first = first.as_ref();
        let is_other = first.is_none_or(|first| first.version != lookup.version);
        let head = &self.state.head;
        let is_live = lookup.is_live(head) && self.import.is_none();
        let is_new =
            first.is_none_or(|first| first.created_at_revision != lookup.created_at_revision || !first.is_live(head));
        (is_other && lookup.hash == self.candidate.keys().hash) || (is_live && is_new)
    }
}
