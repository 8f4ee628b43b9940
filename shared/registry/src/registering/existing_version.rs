//! The version that already has the content of a registration (rest-api.md §6.1 B).

use super::prepared_schema::PreparedSchema;
use super::reads::RegistrationReads;
use super::registration::Registration;
use crate::protocol::SubjectState;
use crate::retry::{Abort, restart_unless};
use crate::schema::{ContentRead, FoundVersion, ResolvedReferences, VersionFilter, VersionScope};
use crate::{DisabledUse, InvalidSchema, RegisterOptions, Registered, Registry, SchemaRequest};
use registrar_model::Version;
use registrar_store::VersionRow;

impl Registry {
    /// The response for a version that fits the request as it is; `None` if there is none.
    pub(super) async fn existing_version(
        &self,
        read: &ContentRead,
        request: &SchemaRequest,
        resolved: &ResolvedReferences,
        options: &RegisterOptions,
    ) -> Result<Option<Registered>, Abort> {
        let found = match (request.version, request.id) {
            (-1, _) => self.find_latest(read, request).await?,
            (0, id) => self.find_live(read).await?.filter(|found| id.is_none_or(|id| id == found.id)),
            (_, None) => None,
            (version, Some(id)) => match self.find_live(read).await?.filter(|found| found.id == id) {
                Some(found) => self.find_numbered(read, found, version).await?,
                None => None,
            },
        };
        // Also if nothing is found: a request that names a version may take over metadata, which would hide the content.
        if let Some(version) = read.disabled_equal(found.as_ref()) {
            // The lookup row was read beside head and settings, and perhaps before them.
            Box::pin(self.confirm_unknown(read)).await?;
            return Err(Box::pin(self.disabled_content(&read.state, resolved, version)).await);
        }
        let Some(found) = found else { return Ok(None) };
        self.existing_response(read, &found, options).await.map(Some)
    }

    /// The response for a version that an earlier release made of the descriptor of the request; `None` if there is none.
    pub(super) async fn existing_without_features(
        &self,
        read: &ContentRead,
        prepared: &PreparedSchema,
        request: &SchemaRequest,
        options: &RegisterOptions,
    ) -> Result<Option<Registered>, Abort> {
        if request.version != 0 {
            return Ok(None);
        }
        let wanted = VersionFilter { among: VersionScope::Live, id: request.id };
        let earlier = self.find_without_features(&read.state, &prepared.incoming, prepared.normalize, wanted).await?;
        let Some((read, found)) = earlier else { return Ok(None) };
        if let Some(version) = read.disabled_equal(Some(&found)) {
            return Err(self.disabled_content(&read.state, &prepared.incoming.resolved, version).await);
        }
        self.existing_response(&read, &found, options).await.map(Some)
    }

    /// Refuses a content that equals that of a disabled version, also if the request would make a new version of it. `found` is
    /// the version that would be answered.
    pub(super) async fn refuse_disabled_content(
        &self,
        registration: &Registration<'_>,
        reads: &RegistrationReads,
        found: Option<&FoundVersion>,
    ) -> Result<(), Abort> {
        let Registration { state, incoming, .. } = registration;
        match state.disabled_equal(found, reads.lookup.as_ref()) {
            Some(version) => Err(Box::pin(self.disabled_content(state, &incoming.resolved, version)).await),
            None => Ok(()),
        }
    }

    /// The refusal for the content of a disabled version, unless what it rests on has changed.
    async fn disabled_content(&self, state: &SubjectState, resolved: &ResolvedReferences, version: Version) -> Abort {
        let confirmed = async {
            self.confirm_unchanged(state).await?;
            self.confirm_latest(resolved).await
        };
        confirmed.await.err().unwrap_or_else(|| DisabledUse::Content(state.subject.clone(), version).into())
    }

    /// The version that has the content already, if the content was not looked for in this form (rest-api.md §6.1 C9,
    /// C10): of the id that the new version would get. Not for a request that names a version.
    pub(super) async fn existing_since(
        &self,
        registration: &Registration<'_>,
        reads: &RegistrationReads,
    ) -> Result<Option<FoundVersion>, Abort> {
        let Registration { request, state, candidate, .. } = registration;
        if request.version != 0 || registration.looked_for == Some(candidate.keys().hash) {
            return Ok(None);
        }
        let id = registration.import.or(reads.ids.current());
        let lookup = registration.lookup.row().cloned();
        let read = ContentRead { state: state.clone(), candidate: candidate.clone(), lookup };
        self.find(&read, VersionFilter { among: VersionScope::Live, id }).await
    }

    async fn find_live(&self, read: &ContentRead) -> Result<Option<FoundVersion>, Abort> {
        self.find(read, VersionFilter::any(VersionScope::Live)).await
    }

    /// A version of −1 asks whether the latest live version has the content, and answers that as it is stored.
    async fn find_latest(&self, read: &ContentRead, request: &SchemaRequest) -> Result<Option<FoundVersion>, Abort> {
        let head = &read.state.head;
        let keys = read.candidate.keys();
        let Some(version) = head.latest.filter(|_| head.live > 0) else { return Ok(None) };
        let row = self.store.version(&read.state.subject, version).await?.ok_or(Abort::Conflict)?;
        restart_unless(row.created_at_revision <= head.revision)?;
        let filed = row.equality == keys.equality || row.inlined == Some(keys.equality);
        let same = filed && keys.discriminator.finds(&row.discriminator, row.version);
        if !same || request.id.is_some_and(|id| id != row.id) {
            return Ok(None);
        }
        Ok(Some(FoundVersion::row(row, false)))
    }

    /// The version of this number, if it has the same content as the one that was found.
    async fn find_numbered(
        &self,
        read: &ContentRead,
        found: FoundVersion,
        number: i32,
    ) -> Result<Option<FoundVersion>, Abort> {
        let Some(version) = Version::new(i64::from(number)) else { return Ok(None) };
        if version == found.version {
            return Ok(Some(found));
        }
        let row = self.store.version(&read.state.subject, version).await?;
        let same = |row: &VersionRow| {
            row.is_live(&read.state.head) && row.id == found.id && row.hash == read.candidate.keys().hash
        };
        Ok(row.filter(same).map(|row| FoundVersion::row(row, true)))
    }

    /// Built from the request if the content is the very same, else from the stored row.
    async fn existing_response(
        &self,
        read: &ContentRead,
        found: &FoundVersion,
        options: &RegisterOptions,
    ) -> Result<Registered, Abort> {
        if found.exact {
            let answer = read.candidate.registered(found.id, found.version, &options.format)?;
            return Ok(Registered { state: found.state, ..answer });
        }
        let subject = &read.state.subject;
        let row = self.found_row(subject, found).await?;
        let mut content = row.content.ok_or(InvalidSchema::Empty)?;
        self.render(subject.context(), &mut content, &options.format).await?;
        Ok(Registered {
            id: row.id,
            version: row.version,
            guid: row.guid,
            content,
            ts: Some(row.written),
            deleted: Some(false),
            state: found.state,
            is_new: false,
            warnings: Vec::new(),
            losses: None,
        })
    }
}
