//! `Key`, the typed key of every kind of item in the table (`docs/internals/storage.md`). The `key.rs` of each kind of
//! item makes its partition and sort keys, and `parse_key.rs` reads them back.
//!
//! `%`, `/` and `#` in names are escaped, so no subject or context can form another's key. Keys of a context start
//! with its dot; the few global ones do not.

use crate::access::key::{KEY_USES_PK, KEYS_PK, POLICY_PK, epoch_pk, key_copy_pk};
use crate::associations::key::{
    NAMESPACES_PK, associated_pk, association_sk, by_name_sk, by_namespace_sk, namespace_pk, namespace_sk,
    resource_name_pk, resource_pk,
};
use crate::audit::key::{event_sk, events_copied_pk, events_pk};
use crate::contexts::key::CONTEXTS_PK;
use crate::counts::key::{BASE_SK, counts_pk, counts_sk};
use crate::drafts::key::{DRAFT_INDEX_PK, DRAFTS, draft_sk, drafted_sk};
use crate::exporters::key::{EXPORTERS_PK, exporter_sk, marks_pk, marks_prefix, progress_sk};
use crate::feed::key::{FEED_PK, LOG_PK, OrderingKey, letters_pk, position_sk, progress_pk};
use crate::fetches::{FetchKind, FetchedSchema, SubjectDigest, fetches_pk, principal_fetches_pk, way_of};
use crate::key_registry::key::{KEKS_PK, dek_sk, deks_pk};
use crate::references::intent::IntentId;
use crate::references::key::{intent_pk, pin_sk};
use crate::references::pin::PinKey;
use crate::response_cache::epochs::response_epoch_pk;
use crate::schemas::key::{
    chunk_pk, counter_pk, counter_sk, fingerprint_pk, guid_pk, guid_sk, other_id_sk, schema_pk, share_pk, usage_prefix,
};
use crate::search::key::{search_hint_sk, search_hints_pk};
use crate::settings::key::{CONFIG_SK, settings_pk};
use crate::subjects::key::{HEAD, directory_pk, directory_prefix, namesake_pk, shard_of, subject_pk};
use crate::table::{PrimaryKey, limits};
use crate::versions::key::{VERSION_PREFIX, lookup_sk};
use crate::{DraftNumber, EventId, KeyId};
use registrar_model::{
    AssociationType, ContextName, DekName, Guid, KekName, Resource, SchemaId, Sha256Hash, Subject, Version,
};
use std::borrow::Cow;

/// How many identical copies there are of the settings of the registry or of a context. Each registration checks only
/// one, so that registrations do not all conflict on a single item. Some other busy items are split into as many parts.
pub const COPIES: u8 = 16;

/// The number of partitions over which a busy collection is spread, such as a context's list of subjects or the outbox.
pub(crate) const SHARDS: u8 = 4;

/// The part of the registry that a settings item is for.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Scope {
    /// The registry-wide settings. One item holds both the top-level settings and those of the context `.__GLOBAL`.
    Shared,
    /// The settings of one context, which is neither the default one nor `.__GLOBAL`.
    Context(ContextName),
}

impl Scope {
    /// Returns the scope that stores a context's settings. The default context and `.__GLOBAL` use the registry-wide
    /// one.
    pub fn of(context: &ContextName) -> Self {
        if context.is_default() || context.is_global() { Self::Shared } else { Self::Context(context.clone()) }
    }

    /// Returns which of the 16 copies of the settings the operations on `subject` use, by a hash of its name.
    pub fn copy_for(subject: &Subject) -> u8 {
        let hash = fnv1a(subject.to_string().as_bytes());
        u8::try_from(hash % u64::from(COPIES)).unwrap_or_default()
    }
}

/// The typed key of one item of the table, from which its partition key and sort key are built.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
#[cfg_attr(test, derive(strum::EnumCount))]
#[allow(missing_docs, reason = "`items` and docs/internals/storage.md say what each item holds")]
pub enum Key {
    Head(Subject),
    Version(Subject, Version),
    Lookup(Subject, Sha256Hash),
    /// The entry in the search index for one schema of a subject, by the hash with which lookups compare that schema.
    SearchHint(Subject, Sha256Hash),
    /// The record that a schema refers to a version, or is about to.
    Pin(PinKey),
    /// The list of the items that a registration writes ahead of its transaction, so that they can be removed if it
    /// fails. The number selects one of the partitions of these lists, by the subject ([`Key::intent`]).
    Intent(u8, IntentId),
    /// One of the 16 copies of the settings of the registry or of a context.
    Settings(Scope, u8),
    /// The configuration of the registry or of a context, if it is too large to be stored in each copy of the settings.
    ScopeConfig(Scope),
    /// The configuration of a subject, if it is too large for the item with the subject's state.
    SubjectConfig(Subject),
    /// The list of the drafts of a subject.
    Drafts(Subject),
    /// The content of one draft.
    Draft(Subject, DraftNumber),
    /// A subject in the index of those that have drafts, by its sort key ([`Key::drafted`]).
    Drafted(String),
    Schema(ContextName, SchemaId),
    Chunk(Sha256Hash, IntentId, u16),
    Usage(Subject, SchemaId, Version),
    Fingerprint(ContextName, Sha256Hash),
    /// An id that a schema has besides its current one, because an import has given it another.
    OtherId(ContextName, Sha256Hash, SchemaId),
    /// The count of the versions that use the id of the schema with this hash, in one sixteenth of the subjects
    /// ([`Scope::copy_for`]).
    Share(ContextName, Sha256Hash, u8),
    Guid(Guid, ContextName, SchemaId),
    Directory(Subject),
    /// An entry in the list of a context's subjects that have associations.
    Associated(Subject),
    /// The record that a subject outside the default context has had a version. It is found by the subject's name.
    Namesake(Subject),
    Context(ContextName),
    /// The counter from which a context assigns schema ids within one range, by the first id of that range.
    Counter(ContextName, SchemaId),
    /// A resource, such as a topic, with its associations, by the resource's id.
    Resource(String),
    /// A copy of a resource's associations, found by the resource's name and then its namespace.
    ResourceByName(Resource),
    /// A copy of a resource's associations, found by the resource's namespace and then its name.
    ResourceByNamespace(Resource),
    /// An entry in the list of the namespaces of associated resources. The namespace may have no resource.
    Namespace(String),
    /// One association in the partition of its subject, by the id of the resource and the association's type.
    Association(Subject, String, AssociationType),
    /// A key encryption key (KEK), by its name.
    Kek(KekName),
    /// A data encryption key (DEK) with all its versions.
    Dek(DekName),
    /// An API key in the list of all API keys.
    ListedKey(KeyId),
    /// One of the numbered copies of an API key. Authentication reads one of them, to spread its load.
    KeyCopy(KeyId, u8),
    /// The day on which an API key was last used.
    KeyUse(KeyId),
    /// An exporter, by its name.
    Exporter(String),
    /// The progress of an exporter, by its instance number.
    ExporterProgress(u64),
    /// One part of the checksums that an exporter stores for its copies of a subject's versions. The fields are the
    /// exporter's instance number, the subject's hash and the number of the part.
    ExportMarks(u64, Sha256Hash, u32),
    /// The day on which a principal has last fetched a schema.
    Fetch(FetchedSchema, FetchKind, Option<SubjectDigest>, String),
    /// The same record among those of its principal, by the principal and the sort key.
    FetchBy(String, String),
    /// The record of a request that the registry has refused, by the record's sort key.
    Refusal(String),
    /// The record that a session of the web UI has ended, by the session's id.
    EndedSession(String),
    Policy,
    /// One of the 16 copies of the access policy's revision, by which a process sees whether the policy has changed.
    Epoch(u8),
    /// A random value that a writer replaces to invalidate the cached responses about one sixteenth of the subjects
    /// ([`Scope::copy_for`]).
    ResponseEpoch(u8),
    /// An audit event in the partition of its subject.
    Event(Subject, EventId),
    /// A copy of an audit event in the list of all events, which is sorted by time.
    EventByTime(EventId),
    /// The last audit event that was copied to the destination with this name.
    EventsCopied(String),
    /// The state of the feed of changes: whether it is on, and the number of its last change.
    Feed,
    /// The counter that orders the changes of one subject while they wait for their numbers in the feed.
    Turn(OrderingKey),
    /// A change that waits in the outbox for its number in the feed, by its subject and its order within that subject.
    Outbox(OrderingKey, u64),
    /// A change in the feed's log, by its number.
    Logged(u64),
    /// How far a consumer of the feed has come, by its kind and name.
    Progress(String, String),
    /// A change whose delivery to a webhook was given up, by the webhook's name and the change's number in the feed.
    DeadLetter(String, u64),
    /// One of the items, by its index, over which the counts of subjects, versions and schemas are spread.
    TableCounts(u8),
    /// The correction from the last recount, which is added to the counters of subjects, versions and schemas.
    CountsBase,
    /// One shard of the counts of subjects and schemas that release 0.1.0 stores.
    OldCounts(u8),
    Layout,
}

impl Key {
    /// Returns the key of the item that counts the uses of a schema's id in the sixteenth of the subjects to which
    /// `subject` belongs. `hash` is the hash of the schema.
    pub fn share(subject: &Subject, hash: Sha256Hash) -> Self {
        Self::Share(subject.context().clone(), hash, Scope::copy_for(subject))
    }

    /// Returns the key of an intent, the item that lists what a registration in `subject` writes before it commits.
    pub fn intent(subject: &Subject, id: IntentId) -> Self {
        Self::Intent(shard_of(subject), id)
    }

    /// Returns the key of a subject's entry in the index of the subjects that have drafts.
    pub fn drafted(subject: &Subject) -> Self {
        Self::Drafted(drafted_sk(subject))
    }

    /// The partition key.
    pub fn pk(&self) -> String {
        match self {
            Self::Head(subject)
            | Self::Version(subject, _)
            | Self::Lookup(subject, _)
            | Self::SubjectConfig(subject)
            | Self::Drafts(subject)
            | Self::Draft(subject, _)
            | Self::Event(subject, _)
            | Self::Association(subject, ..) => subject_pk(subject),
            Self::Pin(pin) => subject_pk(&pin.target),
            Self::Drafted(_) => DRAFT_INDEX_PK.to_owned(),
            Self::Intent(shard, _) => intent_pk(*shard),
            Self::ScopeConfig(scope) => settings_pk(scope, 0),
            Self::Chunk(hash, intent, number) => chunk_pk(*hash, *intent, *number),
            Self::Share(context, hash, copy) => share_pk(context, *hash, *copy),
            Self::Associated(subject) => associated_pk(subject.context()),
            Self::Namesake(subject) => namesake_pk(subject.name()),
            Self::Settings(scope, copy) => settings_pk(scope, *copy),
            Self::Schema(context, id) => schema_pk(context, *id),
            Self::Usage(subject, id, _) => schema_pk(subject.context(), *id),
            Self::Fingerprint(context, hash) | Self::OtherId(context, hash, _) => fingerprint_pk(context, *hash),
            Self::Guid(guid, ..) => guid_pk(*guid),
            Self::Directory(subject) => directory_pk(subject.context(), shard_of(subject)),
            Self::SearchHint(subject, _) => search_hints_pk(subject.context(), shard_of(subject)),
            Self::Context(_) => CONTEXTS_PK.to_owned(),
            Self::Counter(context, _) => counter_pk(context),
            Self::Resource(id) => resource_pk(id),
            Self::ResourceByName(resource) => resource_name_pk(&resource.name),
            Self::ResourceByNamespace(resource) => namespace_pk(&resource.namespace),
            Self::Namespace(_) => NAMESPACES_PK.to_owned(),
            Self::Kek(_) => KEKS_PK.to_owned(),
            Self::Dek(name) => deks_pk(&name.kek),
            Self::ListedKey(_) => KEYS_PK.to_owned(),
            Self::KeyCopy(id, copy) => key_copy_pk(*id, *copy),
            Self::KeyUse(_) => KEY_USES_PK.to_owned(),
            Self::Exporter(_) | Self::ExporterProgress(_) => EXPORTERS_PK.to_owned(),
            Self::ExportMarks(instance, ..) => marks_pk(*instance),
            Self::Fetch(schema, ..) => fetches_pk(schema),
            Self::FetchBy(principal, _) => principal_fetches_pk(principal),
            Self::EndedSession(_) => crate::access::sessions::ENDED_SESSIONS_PK.to_owned(),
            Self::Refusal(_) => crate::refusals::REFUSALS_PK.to_owned(),
            Self::Policy => POLICY_PK.to_owned(),
            Self::Epoch(copy) => epoch_pk(*copy),
            Self::ResponseEpoch(shard) => response_epoch_pk(*shard),
            Self::EventByTime(id) => events_pk(id.shard()),
            Self::EventsCopied(sink) => events_copied_pk(sink),
            Self::Feed => FEED_PK.to_owned(),
            Self::Turn(lane) => lane.turn_pk(),
            Self::Outbox(lane, _) => lane.outbox_pk(),
            Self::Logged(_) => LOG_PK.to_owned(),
            Self::Progress(kind, _) => progress_pk(kind),
            Self::DeadLetter(consumer, _) => letters_pk(consumer),
            Self::TableCounts(counter) => counts_pk(counter % SHARDS),
            Self::CountsBase => counts_pk(0),
            Self::OldCounts(shard) => counts_pk(*shard),
            Self::Layout => "META".to_owned(),
        }
    }

    /// Returns the partition key and the sort key.
    pub fn address(&self) -> PrimaryKey {
        PrimaryKey { pk: self.pk(), sk: self.sk() }
    }

    /// Returns the partition and sort key, or `None` if one is too long for the table, so that no item can have it.
    pub(crate) fn possible_address(&self) -> Option<PrimaryKey> {
        Some(self.address()).filter(|address| limits::fits(&address.pk, &address.sk))
    }

    /// The sort key.
    pub fn sk(&self) -> String {
        match self {
            Self::Head(_) => HEAD.to_owned(),
            Self::Version(_, version) => numbered(VERSION_PREFIX, version.get()),
            Self::Lookup(_, hash) => lookup_sk(*hash),
            Self::Drafts(_) => DRAFTS.to_owned(),
            Self::Draft(_, number) => draft_sk(*number),
            Self::SearchHint(subject, hash) => search_hint_sk(subject, *hash),
            Self::Pin(pin) => pin_sk(pin),
            Self::Intent(_, intent) => intent.to_string(),
            Self::ScopeConfig(_) | Self::SubjectConfig(_) => CONFIG_SK.to_owned(),
            Self::Usage(subject, _, version) => numbered(&usage_prefix(subject), version.get()),
            Self::Counter(_, first) => counter_sk(*first),
            Self::OtherId(_, _, id) => other_id_sk(*id),
            Self::Guid(_, context, id) => guid_sk(context, *id),
            Self::Directory(subject) | Self::Associated(subject) => directory_prefix(subject.name()),
            Self::Namesake(subject) => subject.context().as_str().to_owned(),
            Self::Context(context) => context.as_str().to_owned(),
            Self::ResourceByName(resource) => by_name_sk(resource),
            Self::ResourceByNamespace(resource) => by_namespace_sk(resource),
            Self::Namespace(namespace) => namespace_sk(namespace),
            Self::Association(_, id, association_type) => association_sk(id, *association_type),
            Self::Kek(name) => name.to_string(),
            Self::Dek(name) => dek_sk(name),
            Self::ListedKey(id) | Self::KeyUse(id) => id.to_string(),
            Self::Exporter(name) => exporter_sk(name),
            Self::ExporterProgress(instance) => progress_sk(*instance),
            Self::ExportMarks(_, subject, part) => numbered(&marks_prefix(*subject), *part),
            Self::Fetch(_, kind, subject, principal) => format!("{}#{principal}", way_of(*kind, *subject)),
            Self::Event(_, id) | Self::EventByTime(id) => event_sk(*id),
            Self::Outbox(lane, turn) => lane.outbox_sk(*turn),
            Self::Logged(position) | Self::DeadLetter(_, position) => position_sk(*position),
            Self::Progress(_, name)
            | Self::FetchBy(_, name)
            | Self::Refusal(name)
            | Self::EndedSession(name)
            | Self::Drafted(name) => name.clone(),
            Self::TableCounts(counter) => counts_sk(*counter),
            Self::CountsBase => BASE_SK.to_owned(),
            Self::KeyCopy(..)
            | Self::Policy
            | Self::Epoch(_)
            | Self::ResponseEpoch(_)
            | Self::EventsCopied(_)
            | Self::Feed
            | Self::Turn(_)
            | Self::Settings(..)
            | Self::Schema(..)
            | Self::Fingerprint(..)
            | Self::Share(..)
            | Self::Chunk(..)
            | Self::Resource(_)
            | Self::OldCounts(_)
            | Self::Layout => "#".to_owned(),
        }
    }
}

/// The separator that ends an unescaped name within a sort key. No stored name has a control character, so such keys
/// sort in the order of their names.
pub(crate) const NAME_END: &str = "\u{1}#";

/// Appends `number` to `prefix`, padded to ten digits so that keys sort by number. It avoids `format!`, which would
/// take longer than a read from the cache.
fn numbered(prefix: &str, number: u32) -> String {
    let digits = number.to_string();
    [prefix, &"0000000000"[digits.len()..], &digits].concat()
}

/// Returns the 64-bit FNV-1a hash of `bytes`, which spreads names over copies and shards, among other uses. Stored data
/// depend on it, so it must never change.
pub(crate) fn fnv1a(bytes: &[u8]) -> u64 {
    bytes.iter().fold(0xcbf2_9ce4_8422_2325, |hash, &byte| (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3))
}

pub(crate) fn escape(name: &str) -> Cow<'_, str> {
    if !name.bytes().any(|byte| matches!(byte, b'%' | b'/' | b'#')) {
        return name.into();
    }
    name.replace('%', "%25").replace('/', "%2F").replace('#', "%23").into()
}

/// Decodes a name from a table key, in which [`escape`] has percent-encoded `%`, `/` and `#`.
pub(crate) fn unescape(text: &str) -> String {
    if !text.contains('%') {
        return text.to_owned();
    }
    text.replace("%2F", "/").replace("%23", "#").replace("%25", "%")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_subject_forms_anothers_key() {
        let names = ["a", "a/b", "a%2Fb", "a#b", "a%23b", "%", "%25", "", ".", ":.c:a", ":.c/S:a", ":.c%2FS:a"];
        let mut keys: Vec<String> = names.iter().map(|name| Key::Head(Subject::parse(name)).pk()).collect();
        keys.sort();
        keys.dedup();
        assert_eq!(keys.len(), names.len());
    }

    #[test]
    fn escapes_are_undone() {
        for name in ["a/b#c%d", "%25", "%252F", "plain", "", "%2F/"] {
            assert_eq!(unescape(&escape(name)), name);
        }
    }

    #[test]
    fn keys_of_known_items() {
        let subject = Subject::parse(":.c:a/b");
        let version = Version::FIRST;
        let id = SchemaId::new(7).unwrap();
        let resource = Resource { name: "t".into(), namespace: "c".into(), id: "a/b".into() };
        for (key, pk, sk) in [
            (Key::Head(subject.clone()), ".c/S/a%2Fb", "!"),
            (Key::Version(subject.clone(), version), ".c/S/a%2Fb", "V#0000000001"),
            (Key::Usage(subject.clone(), id, version), ".c/I/7", "U#a/b\u{1}#0000000001"),
            (Key::Settings(Scope::Shared, 3), "CFG//3", "#"),
            (Key::Counter(ContextName::default_context(), SchemaId::FIRST), "./N", "#"),
            (Key::Counter(ContextName::default_context(), id), "./N", "#0000000007"),
            (Key::Resource("a/b".into()), "A/topic/a%2Fb", "#"),
            (Key::ResourceByName(resource.clone()), "AN/topic/t", "c#a%2Fb"),
            (Key::ResourceByNamespace(resource), "AS/topic/c", "t#a%2Fb"),
            (Key::Namespace("c".into()), "AS", "=c"),
            (Key::Association(subject.clone(), "a#b".into(), AssociationType::Key), ".c/S/a%2Fb", "A#a%23b#key"),
        ] {
            assert_eq!((key.pk().as_str(), key.sk().as_str()), (pk, sk));
        }
    }
}
