//! `Registration`, the state of one attempt to register a schema that the subject does not have yet, and the checks of
//! that new version.

use super::prepared_schema::PreparedSchema;
use super::retry_state::RetryState;
use crate::protocol::{EffectiveConfig, SubjectState};
use crate::schema::{Candidate, ContentRead, IncomingSchema, Numbering};
use crate::{
    DeniedOperation, InvalidSchema, Limit, RegisterOptions, Registered, Registry, RegistryError, SchemaRequest,
};
use registrar_formats::Strictness;
use registrar_model::{Level, SchemaContent, SchemaId, Sha256Hash, Version};
use registrar_store::{Lookup, ReferenceTarget};

/// The most subjects that one schema may refer to with version −1. Its transaction needs a condition for each of them.
const MAX_LATEST: usize = 40;
/// The most bytes of all subject names that one schema refers to. Its version row lists them, and must fit in 400 KB.
const MAX_TARGET_BYTES: usize = 350_000;

/// What a registration's first read has found of the lookup row, which maps the schema to a version of the subject.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum FirstLookup {
    /// The row that maps the schema to a version was read, with the subject's state or later. It is `None` if the
    /// schema has no such row.
    Read(Option<Lookup>),
    /// Inherited metadata or rules have changed the schema, and it has not been looked up in that form yet.
    Unread,
}

impl FirstLookup {
    pub(super) fn row(&self) -> Option<&Lookup> {
        match self {
            Self::Read(row) => row.as_ref(),
            Self::Unread => None,
        }
    }
}

/// The state of one attempt to register a new version. `Registry::start_registration` creates it,
/// `Registry::inherit_and_read_versions` adds inherited metadata and rules, and after the checks
/// `Registry::commit_registration` writes the version.
pub(super) struct Registration<'a> {
    pub(super) request: &'a SchemaRequest,
    pub(super) options: &'a RegisterOptions,
    pub(super) incoming: &'a IncomingSchema,
    pub(super) retry_state: &'a RetryState,
    pub(super) state: SubjectState,
    pub(super) config: EffectiveConfig,
    /// The schema in the form that is stored.
    pub(super) candidate: Candidate,
    /// The subject's latest version, once it is read. It stays `None` for an import.
    pub(super) latest: Option<SchemaContent>,
    /// The row that maps the schema to an existing version of the subject, as this attempt first read it.
    pub(super) lookup: FirstLookup,
    /// The hash of the request's schema, if this attempt has looked it up and found that no live version matches.
    pub(super) looked_for: Option<Sha256Hash>,
    /// The versions that the new schema refers to directly, each with the state that it must still have at the commit.
    pub(super) targets: Vec<ReferenceTarget>,
    /// The number of the new version.
    pub(super) version: Version,
    wrong_version: Option<InvalidSchema>,
    /// Whether the compatibility check applies, which it does unless the registration is forced or an import.
    pub(super) compares: bool,
    /// Sentences for the audit event about the checks that would have refused the schema without `force`.
    pub(super) forced_past: Vec<String>,
    /// The schema id that the request names, if this registration is an import.
    pub(super) import: Option<SchemaId>,
}

impl Registration<'_> {
    /// Whether earlier versions must be read: for the compatibility check, or to tell the audit what `force` skipped.
    pub(super) fn reads_earlier_versions(&self) -> bool {
        self.compares || (!self.state.mode().takes_ids() && self.options.purpose.commits())
    }

    /// Whether the new schema may inherit from an earlier version, because it lacks metadata or rules of its own and
    /// the subject has a live version.
    pub(super) fn needs_latest(&self) -> bool {
        let content = &self.candidate.content;
        self.state.head.live > 0 && (content.metadata.is_none() || content.rule_set.is_none())
    }

    /// Merges the configuration's metadata and rules into the new schema. A schema without metadata or without rules of
    /// its own first takes those of the `latest` version. Returns whether the content has changed.
    pub(super) fn inherit_contract(&mut self, latest: Option<&SchemaContent>) -> Result<bool, RegistryError> {
        let numbering = numbering(self.request, self.version);
        let populated = self.candidate.with_inherited_contract(self.state.contract(), latest, numbering)?;
        let Some(populated) = populated else { return Ok(false) };
        if populated.keys().equality != self.candidate.keys().equality {
            self.lookup = FirstLookup::Unread;
        }
        self.candidate = populated;
        Ok(true)
    }

    /// Remembers `row`, which maps the schema to a version, unless the schema was looked up before. Returns true if it
    /// has remembered an existing row, whose version the caller must still read.
    pub(super) fn take_lookup(&mut self, row: Option<&Lookup>) -> bool {
        if self.lookup != FirstLookup::Unread {
            return false;
        }
        self.lookup = FirstLookup::Read(row.cloned());
        row.is_some()
    }

    /// Refuses a version that refers to itself, and, except in an import, a requested version number that is not the
    /// next one. It runs after the compatibility check, whose error comes first.
    pub(super) fn check_version(&mut self) -> Result<(), RegistryError> {
        if let Some(error) = self.wrong_version.take() {
            return Err(error.into());
        }
        let is_own = |target: &&ReferenceTarget| {
            target.target.subject == self.state.subject && target.target.version == self.version
        };
        match self.targets.iter().find(is_own) {
            Some(own) => {
                Err(self.incoming.unparsable(format!("Version {} cannot refer to itself", own.target.version)))
            }
            None => Ok(()),
        }
    }

    /// Caches the parsed schema after its commit, if the subject's next version will be compared with it.
    pub(super) fn keep_as_latest(&self) {
        if self.compares && self.config.level != Level::None {
            self.candidate.keep_as_latest(self.latest.as_ref().filter(|_| !self.config.compares_all()));
        }
    }

    pub(super) fn respond(&self, id: SchemaId, version: Version) -> Result<Registered, RegistryError> {
        self.candidate.registered(id, version, &self.options.format)
    }
}

impl Registry {
    /// Returns the configuration in force for the subject. A dry run may replace its compatibility level and policy.
    pub(crate) fn config_for_registration(&self, state: &SubjectState) -> EffectiveConfig {
        let mut config = state.effective(&self.settings);
        if let Some(pending) = &self.pending {
            config.level = pending.level.unwrap_or(config.level);
            config.policy = pending.policy.unwrap_or(config.policy);
        }
        config
    }

    /// Starts the registration of a new version: checks the references, parses the schema into the form that is stored,
    /// and chooses the version number. `read` is the result of the lookup, which parsed leniently. `looked_for` is the
    /// hash of the content that the subject is known not to have.
    pub(super) async fn start_registration<'a>(
        &self,
        prepared: &'a PreparedSchema,
        read: ContentRead,
        request: &'a SchemaRequest,
        options: &'a RegisterOptions,
        looked_for: Option<Sha256Hash>,
        retry_state: &'a RetryState,
    ) -> Result<Registration<'a>, RegistryError> {
        let incoming = &prepared.incoming;
        let ContentRead { state, candidate: lenient_candidate, mut lookup } = read;
        let config = self.config_for_registration(&state);
        let is_import = state.mode().takes_ids();
        let validates_strictly = request.id.is_none() && !is_import && config.validate_new_schemas;

        let targets = incoming.resolved.targets(validates_strictly).map_err(|details| incoming.unparsable(details))?;
        check_room(&targets)?;
        if is_import {
            incoming.check_remote(&lenient_candidate)?;
        }

        let candidate = reparse(
            incoming,
            &lenient_candidate,
            is_import,
            validates_strictly,
            prepared.normalize.is_on(config.normalize),
        )?;
        if let Some(subject) = incoming.resolved.strongly_associated() {
            return Err(DeniedOperation::StronglyAssociated(subject.clone()).into());
        }
        if candidate.keys().equality != lenient_candidate.keys().equality {
            // An import is never normalized, so the first read may have looked for another text.
            lookup = self.store.lookup(&state.subject, candidate.keys().equality).await?;
        }

        let (version, wrong_version) = version_for(&state, request, is_import);
        Ok(Registration {
            request,
            options,
            incoming,
            retry_state,
            state,
            config,
            candidate,
            latest: None,
            lookup: FirstLookup::Read(lookup),
            looked_for,
            targets,
            version,
            wrong_version,
            compares: !is_import && !options.force,
            forced_past: Vec::new(),
            import: if is_import { request.id } else { None },
        })
    }
}

fn check_room(targets: &[ReferenceTarget]) -> Result<(), Limit> {
    if targets.iter().filter(|target| target.must_be_latest).count() > MAX_LATEST {
        return Err(Limit::LatestReferences(MAX_LATEST));
    }
    let bytes: usize = targets.iter().map(|target| target.target.subject.to_string().len()).sum();
    if bytes > MAX_TARGET_BYTES { Err(Limit::TargetBytes(MAX_TARGET_BYTES)) } else { Ok(()) }
}

/// Decides about the metadata property `confluent:version`: it is set if the request names a version, and otherwise
/// updated only if it is present (rest-api.md §6.1 C4d).
fn numbering(request: &SchemaRequest, version: Version) -> Numbering {
    if request.version == 0 { Numbering::Kept(version) } else { Numbering::Set(version) }
}

/// Returns the schema in the form to store. `looked_up` was parsed leniently, so with `as_new` the schema is parsed
/// again by the strict rules. An imported schema is parsed leniently, and never normalized.
fn reparse(
    incoming: &IncomingSchema,
    looked_up: &Candidate,
    imports: bool,
    as_new: bool,
    normalize: bool,
) -> Result<Candidate, RegistryError> {
    if imports {
        return incoming.parse(Strictness::Existing);
    }
    if !as_new {
        return Ok(looked_up.clone());
    }
    let strict = incoming.parse_as_new(looked_up)?;
    if normalize { incoming.normalize(&strict) } else { Ok(strict) }
}

/// Returns the number of the new version (rest-api.md §6.1 C13), and an error to report later if the request asks for a
/// number that it cannot get.
fn version_for(state: &SubjectState, request: &SchemaRequest, imports: bool) -> (Version, Option<InvalidSchema>) {
    let next = state.head.highest.max(state.head.lost_through).map_or(Some(Version::FIRST), Version::next);
    let asked = Version::new(i64::from(request.version));
    match (asked, next) {
        (None, Some(next)) => (next, None),
        (Some(asked), next) if imports || next == Some(asked) => (asked, None),
        (asked, next) => (next.or(asked).unwrap_or(Version::FIRST), Some(InvalidSchema::WrongVersion)),
    }
}
