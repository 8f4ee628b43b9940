//! The first step of a registration or lookup: parses the schema, and reads the subject's state and the row that maps
//! this schema to a version.

use super::candidate::{Candidate, Numbering};
use super::find::FoundVersion;
use super::incoming_schema::IncomingSchema;
use crate::protocol::SubjectState;
use crate::{Registry, RegistryError};
use registrar_formats::Strictness;
use registrar_model::{Subject, Version};
use registrar_store::{Key, Lookup};

/// Whether a schema is normalized.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Normalize {
    /// The schema is normalized, whatever the subject's configuration says, except in IMPORT or FORWARD mode.
    Always,
    /// The schema is normalized if the configuration says so.
    AsConfigured,
    /// The schema is not normalized, whatever the configuration says.
    Never,
}

impl Normalize {
    pub(crate) fn asked(asked: bool) -> Self {
        if asked { Self::Always } else { Self::AsConfigured }
    }

    pub(crate) fn is_on(self, configured: bool) -> bool {
        self == Self::Always || (self == Self::AsConfigured && configured)
    }
}

/// A request's schema, with what was read to look it up: the subject's state, and the row that maps it to a version.
#[derive(Debug)]
pub(crate) struct ContentRead {
    pub(crate) state: SubjectState,
    /// The request's parsed schema, normalized if the request or the configuration says so.
    pub(crate) candidate: Candidate,
    /// The row that maps this schema to a version of the subject, if the subject has one.
    pub(crate) lookup: Option<Lookup>,
}

impl ContentRead {
    /// Returns the number of a disabled version that has this schema, whatever its `confluent:version` property.
    /// `found` is the version that the lookup has matched, if any.
    pub(crate) fn disabled_equal(&self, found: Option<&FoundVersion>) -> Option<Version> {
        self.state.disabled_equal(found, self.lookup.as_ref())
    }
}

impl SubjectState {
    /// Returns the number of the version that was `found`, or else that `lookup` names, if that version is disabled. It
    /// returns `None` in IMPORT mode, since a disabled version never blocks an import.
    pub(crate) fn disabled_equal(&self, found: Option<&FoundVersion>, lookup: Option<&Lookup>) -> Option<Version> {
        let filed = lookup.filter(|lookup| lookup.is_live(&self.head));
        let (version, state) =
            found.map(|found| (found.version, found.state)).or(filed.map(|row| (row.version, row.state)))?;
        (state.is_disabled() && !self.mode().takes_ids()).then_some(version)
    }
}

impl Registry {
    /// Parses a schema, normalizes it if the request or the configuration says so, and reads the subject's state, its
    /// settings, and the lookup row that maps this content to a version. That usually takes one round trip, and one
    /// more if the process has guessed wrongly whether to normalize. In IMPORT mode, the result is never normalized.
    pub(crate) async fn read_content(
        &self,
        subject: &Subject,
        incoming: &IncomingSchema,
        normalize: Normalize,
    ) -> Result<ContentRead, RegistryError> {
        let plain_form = incoming.parse(Strictness::Existing)?;
        let requested_form = (normalize == Normalize::Always).then(|| incoming.normalize(&plain_form));

        // The key of the lookup row depends on the setting `normalize`, which the same batch reads. If the process
        // expects that setting to be on, it fetches the row of the normalized form too.
        let expects_normalizing = normalize == Normalize::AsConfigured && self.expects_normalizing();
        let guessed_form = if expects_normalizing { incoming.normalize(&plain_form).ok() } else { None };

        let primary_form = match &requested_form {
            Some(Ok(normalized)) => normalized,
            _ => &plain_form,
        };
        let guessed_hash = guessed_form.as_ref().map(|form| form.keys().equality);
        let fetched_hashes = [Some(primary_form.keys().equality), guessed_hash];
        let keys = fetched_hashes.into_iter().flatten().map(|hash| Key::Lookup(subject.clone(), hash));
        let fetched = self.store.fetch_with_configs(keys.chain(SubjectState::keys(subject))).await?;
        let state = SubjectState::read(subject, &fetched, &self.settings)?;

        // Now that the settings are known, choose the form that applies.
        let config_normalizes = state.effective(&self.settings).normalize;
        self.saw_normalizing(config_normalizes);
        let candidate = if state.mode().takes_ids() {
            // An import is stored as it was given, even if it could not be normalized.
            plain_form
        } else if let Some(normalized) = requested_form {
            normalized?
        } else if normalize.is_on(config_normalizes) {
            incoming.normalize(&plain_form)?
        } else {
            plain_form
        };

        let hash = candidate.keys().equality;
        let lookup = if fetched_hashes.contains(&Some(hash)) {
            fetched.lookup(subject, hash)?
        } else {
            self.store.lookup(subject, hash).await?
        };
        Ok(ContentRead { state, candidate, lookup })
    }

    /// Looks a schema up again with the metadata and rules that it would inherit from the configuration and the latest
    /// live version. Returns `None` if it inherits nothing or no version is live (rest-api.md §6.2 "Full lookup").
    pub(crate) async fn populated_read(&self, read: &ContentRead) -> Result<Option<ContentRead>, RegistryError> {
        let state = &read.state;
        if state.head.live == 0 {
            return Ok(None);
        }
        let Some(latest) = self.predecessor(&state.subject, &state.head).await? else { return Ok(None) };
        let populated =
            read.candidate.with_inherited_contract(state.contract(), latest.content.as_ref(), Numbering::Off)?;
        let Some(candidate) = populated else { return Ok(None) };
        let lookup = self.store.lookup(&state.subject, candidate.keys().equality).await?;
        Ok(Some(ContentRead { state: state.clone(), candidate, lookup }))
    }
}
