//! Reads a stored key back into a [`Key`]. No other code splits the keys of the current layout.
//!
//! A scan has both parts of a key, and calls [`Key::parse`]. A query knows its partition, and calls [`Partition::key`]
//! with each sort key. Shards are not checked, since they follow from the rest of a key; compare [`Key::address`] where
//! that matters.

use super::key::{Key, NAME_END, Scope, unescape};
use crate::access::key::{KEYS_PK, POLICY_PK};
use crate::associations::key::{ASSOCIATION_PREFIX, NAMESPACES_PK};
use crate::audit::key::EVENT_PREFIX;
use crate::contexts::key::CONTEXTS_PK;
use crate::counts::key::BASE_SK;
use crate::drafts::key::DRAFTS;
use crate::exporters::key::{EXPORTER_PREFIX, EXPORTERS_PK, PROGRESS_PREFIX};
use crate::feed::key::{FEED_PK, LOG_PK, OrderingKey};
use crate::fetches::parse_way;
use crate::key_registry::key::KEKS_PK;
use crate::references::key::PIN_PREFIX;
use crate::schemas::key::{COUNTER_PREFIX, USAGE_PREFIX};
use crate::search::key::HINT_DIGITS;
use crate::settings::key::CONFIG_SK;
use crate::subjects::key::HEAD;
use crate::versions::key::VERSION_PREFIX;
use crate::{DraftNumber, EventId, FetchedSchema, IntentId, KeyId, PinKey, StoreError};
use registrar_model::{
    AssociationType, ContextName, DekName, DekSubject, Guid, KekName, Resource, SchemaId, Sha256Hash, Subject, TOPIC,
    Version,
};

/// The sort key of the main or only item of a partition.
const MAIN: &str = "#";
/// The most parts that a partition key has when it is split at its slashes.
const MAX_PARTS: usize = 4;

/// A parsed partition key. For some lists that are spread over several partitions, it omits the partition's number.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Partition {
    Subject(Subject),
    Schema(ContextName, SchemaId),
    Fingerprint(ContextName, Sha256Hash),
    Share(ContextName, Sha256Hash, u8),
    Directory(ContextName),
    Associated(ContextName),
    SearchHints(ContextName),
    Counters(ContextName),
    Guid(Guid),
    Chunk(Sha256Hash, IntentId, u16),
    Settings(Scope, u8),
    Intents(u8),
    Namesakes(String),
    Contexts,
    Resource(String),
    ResourcesByName(String),
    ResourcesByNamespace(String),
    Namespaces,
    Keks,
    Deks(KekName),
    ApiKeys,
    KeyCopy(KeyId, u8),
    KeyUses,
    Policy,
    Epoch(u8),
    ResponseEpoch(u8),
    Exporters,
    ExportMarks(u64),
    Notes(NotePartition),
    Events,
    EventsCopied(String),
    Feed(FeedPartition),
    Counts(u8),
    Layout,
}

/// The partitions whose keys begin with `USE/`, which hold auxiliary records such as who has fetched a schema. Older
/// releases tolerate unknown items in them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum NotePartition {
    Fetches(FetchedSchema),
    FetchesBy(String),
    DraftIndex,
    Refusals,
    EndedSessions,
    /// A partition that this release does not know, because a later release has added it.
    Unknown,
}

/// The partitions of the feed of changes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum FeedPartition {
    Head,
    Turn(OrderingKey),
    Outbox,
    Log,
    Progress(String),
    DeadLetters(String),
}

impl Key {
    /// Parses a partition key and a sort key, as the inverse of [`Key::address`]. Returns `None` for an item that this
    /// release does not know. The key of a `SearchHint` stores only the first half of its hash, so the second half is
    /// zero.
    pub fn parse(pk: &str, sk: &str) -> Option<Self> {
        Partition::parse(pk)?.key(sk)
    }
}

/// The error for an item whose sort key is not of the kind that a query has asked for.
pub(crate) fn unexpected_key(kind: &str, sk: &str) -> StoreError {
    StoreError::Broken(format!("{kind} key {sk}"))
}

impl Partition {
    pub(crate) fn parse(pk: &str) -> Option<Self> {
        // Most reads pass here, so the parts stay on the stack.
        let mut parts = [""; MAX_PARTS];
        let mut count = 0;
        for part in pk.splitn(MAX_PARTS, '/') {
            parts[count] = part;
            count += 1;
        }
        if pk.starts_with('.') {
            Self::parse_in_context(parse_context(parts[0])?, &parts[1..count])
        } else if let Some(sink) = pk.strip_prefix("EVC/") {
            // The name of a sink is not escaped.
            Some(Self::EventsCopied(sink.to_owned()))
        } else {
            Self::parse_global(&parts[..count])
        }
    }

    fn parse_in_context(context: ContextName, parts: &[&str]) -> Option<Self> {
        Some(match *parts {
            ["S", name] => Self::Subject(Subject::new(context, unescape(name))),
            ["I", id] => Self::Schema(context, parse_id(id)?),
            ["F", hash] => Self::Fingerprint(context, Sha256Hash::parse(hash)?),
            ["F", hash, copy] => Self::Share(context, Sha256Hash::parse(hash)?, copy.parse().ok()?),
            ["D", "A"] => Self::Associated(context),
            ["D", _] => Self::Directory(context),
            ["T", _] => Self::SearchHints(context),
            ["N"] => Self::Counters(context),
            _ => return None,
        })
    }

    /// Parses a partition key that belongs to no context, from its parts between slashes. Returns `None` for an unknown
    /// key.
    fn parse_global(parts: &[&str]) -> Option<Self> {
        Some(match *parts {
            ["G", guid] => Self::Guid(Guid::parse(guid)?),
            ["C", hash, intent, number] => {
                Self::Chunk(Sha256Hash::parse(hash)?, IntentId::parse(intent)?, number.parse().ok()?)
            }
            ["CFG", "", copy] => Self::Settings(Scope::Shared, copy.parse().ok()?),
            ["CFG", context, copy] => Self::Settings(Scope::Context(parse_context(context)?), copy.parse().ok()?),
            ["INT", shard] => Self::Intents(shard.parse().ok()?),
            ["N", name] => Self::Namesakes(unescape(name)),
            [CONTEXTS_PK] => Self::Contexts,
            ["A", TOPIC, id] => Self::Resource(unescape(id)),
            ["AN", TOPIC, name] => Self::ResourcesByName(unescape(name)),
            ["AS", TOPIC, namespace] => Self::ResourcesByNamespace(unescape(namespace)),
            [NAMESPACES_PK] => Self::Namespaces,
            [KEKS_PK] => Self::Keks,
            ["DEK", kek] => Self::Deks(KekName::parse(kek)?),
            [KEYS_PK] => Self::ApiKeys,
            [KEYS_PK, "USE"] => Self::KeyUses,
            [KEYS_PK, id, copy] => Self::KeyCopy(KeyId::parse(id)?, copy.parse().ok()?),
            [POLICY_PK] => Self::Policy,
            [POLICY_PK, copy] => Self::Epoch(copy.parse().ok()?),
            ["EPO", copy] => Self::ResponseEpoch(copy.parse().ok()?),
            [EXPORTERS_PK] => Self::Exporters,
            [EXPORTERS_PK, instance] => Self::ExportMarks(u64::from_str_radix(instance, 16).ok()?),
            ["USE", ref rest @ ..] => Self::Notes(NotePartition::parse(rest).unwrap_or(NotePartition::Unknown)),
            ["EV", _] => Self::Events,
            [FEED_PK] => Self::Feed(FeedPartition::Head),
            ["TURN", lane] => Self::Feed(FeedPartition::Turn(OrderingKey::parse(lane)?)),
            ["OUT", _] => Self::Feed(FeedPartition::Outbox),
            [LOG_PK] => Self::Feed(FeedPartition::Log),
            ["CON", kind] => Self::Feed(FeedPartition::Progress(kind.to_owned())),
            ["DEAD", consumer] => Self::Feed(FeedPartition::DeadLetters(unescape(consumer))),
            ["CNT", shard] => Self::Counts(shard.parse().ok()?),
            ["META"] => Self::Layout,
            _ => return None,
        })
    }

    /// Returns the key of this partition's item with the sort key `sk`, or `None` if this release knows no such item.
    pub(crate) fn key(self, sk: &str) -> Option<Key> {
        let if_main_item = |key| (sk == MAIN).then_some(key);
        Some(match self {
            Self::Subject(subject) => parse_in_subject(subject, sk)?,
            Self::Schema(context, id) if sk == MAIN => Key::Schema(context, id),
            Self::Schema(context, id) => {
                let (subject, version) = parse_usage(context, sk)?;
                Key::Usage(subject, id, version)
            }
            Self::Fingerprint(context, hash) if sk == MAIN => Key::Fingerprint(context, hash),
            Self::Fingerprint(context, hash) => Key::OtherId(context, hash, parse_id(sk.strip_prefix("I#")?)?),
            Self::Share(context, hash, copy) => if_main_item(Key::Share(context, hash, copy))?,
            Self::Directory(context) => Key::Directory(Subject::new(context, sk.strip_prefix('=')?)),
            Self::Associated(context) => Key::Associated(Subject::new(context, sk.strip_prefix('=')?)),
            Self::SearchHints(context) => parse_search_hint(context, sk)?,
            Self::Counters(context) if sk == COUNTER_PREFIX => Key::Counter(context, SchemaId::FIRST),
            Self::Counters(context) => Key::Counter(context, parse_id(sk.strip_prefix(COUNTER_PREFIX)?)?),
            Self::Guid(guid) => {
                let (context, id) = sk.split_once('#')?;
                Key::Guid(guid, parse_context(context)?, parse_id(id)?)
            }
            Self::Chunk(hash, intent, number) => if_main_item(Key::Chunk(hash, intent, number))?,
            Self::Settings(scope, 0) if sk == CONFIG_SK => Key::ScopeConfig(scope),
            Self::Settings(scope, copy) => if_main_item(Key::Settings(scope, copy))?,
            Self::Intents(shard) => Key::Intent(shard, IntentId::parse(sk)?),
            Self::Namesakes(name) => Key::Namesake(Subject::new(ContextName::parse(sk)?, name)),
            Self::Contexts => Key::Context(ContextName::parse(sk)?),
            Self::Resource(id) => if_main_item(Key::Resource(id))?,
            Self::ResourcesByName(name) => {
                let (namespace, id) = sk.split_once('#')?;
                Key::ResourceByName(Resource { name, namespace: unescape(namespace), id: unescape(id) })
            }
            Self::ResourcesByNamespace(namespace) => {
                let (name, id) = sk.split_once('#')?;
                Key::ResourceByNamespace(Resource { name: unescape(name), namespace, id: unescape(id) })
            }
            Self::Namespaces => Key::Namespace(sk.strip_prefix('=')?.to_owned()),
            Self::Keks => Key::Kek(KekName::parse(sk)?),
            Self::Deks(kek) => {
                let (subject, algorithm) = sk.split_once(NAME_END)?;
                Key::Dek(DekName { kek, subject: DekSubject::parse(subject)?, algorithm: algorithm.parse().ok()? })
            }
            Self::ApiKeys => Key::ListedKey(KeyId::parse(sk)?),
            Self::KeyCopy(id, copy) => if_main_item(Key::KeyCopy(id, copy))?,
            Self::KeyUses => Key::KeyUse(KeyId::parse(sk)?),
            Self::Policy => if_main_item(Key::Policy)?,
            Self::Epoch(copy) => if_main_item(Key::Epoch(copy))?,
            Self::ResponseEpoch(copy) => if_main_item(Key::ResponseEpoch(copy))?,
            Self::Exporters => match sk.strip_prefix(EXPORTER_PREFIX) {
                Some(name) => Key::Exporter(name.to_owned()),
                None => Key::ExporterProgress(u64::from_str_radix(sk.strip_prefix(PROGRESS_PREFIX)?, 16).ok()?),
            },
            Self::ExportMarks(instance) => {
                let (subject, part) = sk.split_once('#')?;
                Key::ExportMarks(instance, Sha256Hash::parse(subject)?, part.parse().ok()?)
            }
            Self::Notes(partition) => partition.key(sk)?,
            Self::Events => Key::EventByTime(EventId::parse(sk.strip_prefix(EVENT_PREFIX)?)?),
            Self::EventsCopied(sink) => if_main_item(Key::EventsCopied(sink))?,
            Self::Feed(partition) => partition.key(sk)?,
            Self::Counts(shard) if sk == MAIN => Key::OldCounts(shard),
            Self::Counts(0) if sk == BASE_SK => Key::CountsBase,
            Self::Counts(_) => Key::TableCounts(sk.strip_prefix("C#")?.parse().ok()?),
            Self::Layout => if_main_item(Key::Layout)?,
        })
    }
}

impl NotePartition {
    fn parse(parts: &[&str]) -> Option<Self> {
        Some(match *parts {
            ["D"] => Self::DraftIndex,
            ["R"] => Self::Refusals,
            ["S"] => Self::EndedSessions,
            ["P", principal] => Self::FetchesBy(unescape(principal)),
            ["G", guid] => Self::Fetches(FetchedSchema::Guid(Guid::parse(guid)?)),
            [context, id] => Self::Fetches(FetchedSchema::Id(parse_context(context)?, parse_id(id)?)),
            _ => return None,
        })
    }

    pub(crate) fn key(self, sk: &str) -> Option<Key> {
        match self {
            Self::Fetches(schema) => {
                let (way, principal) = sk.split_once('#')?;
                let (kind, subject) = parse_way(way)?;
                Some(Key::Fetch(schema, kind, subject, principal.to_owned()))
            }
            Self::FetchesBy(principal) => Some(Key::FetchBy(principal, sk.to_owned())),
            Self::DraftIndex => Some(Key::Drafted(sk.to_owned())),
            Self::Refusals => Some(Key::Refusal(sk.to_owned())),
            Self::EndedSessions => Some(Key::EndedSession(sk.to_owned())),
            Self::Unknown => None,
        }
    }
}

impl FeedPartition {
    pub(crate) fn key(self, sk: &str) -> Option<Key> {
        match self {
            Self::Head => (sk == MAIN).then_some(Key::Feed),
            Self::Turn(lane) => (sk == MAIN).then_some(Key::Turn(lane)),
            Self::Outbox => {
                let (lane, turn) = sk.split_once('#')?;
                Some(Key::Outbox(OrderingKey::parse(lane)?, turn.parse().ok()?))
            }
            Self::Log => Some(Key::Logged(sk.parse().ok()?)),
            Self::Progress(kind) => Some(Key::Progress(kind, sk.to_owned())),
            Self::DeadLetters(consumer) => Some(Key::DeadLetter(consumer, sk.parse().ok()?)),
        }
    }
}

fn parse_in_subject(subject: Subject, sk: &str) -> Option<Key> {
    let (prefix, rest) = sk.split_at(sk.find('#').map_or(sk.len(), |at| at + 1));
    Some(match prefix {
        HEAD => Key::Head(subject),
        CONFIG_SK => Key::SubjectConfig(subject),
        DRAFTS => Key::Drafts(subject),
        VERSION_PREFIX => Key::Version(subject, parse_version(rest)?),
        "L#" => Key::Lookup(subject, Sha256Hash::parse(rest)?),
        "DR#" => Key::Draft(subject, DraftNumber(rest.parse().ok()?)),
        EVENT_PREFIX => Key::Event(subject, EventId::parse(rest)?),
        PIN_PREFIX => Key::Pin(parse_pin(subject, rest)?),
        ASSOCIATION_PREFIX => {
            let (id, association_type) = rest.split_once('#')?;
            Key::Association(subject, unescape(id), AssociationType::parse(association_type)?)
        }
        _ => return None,
    })
}

fn parse_pin(target: Subject, text: &str) -> Option<PinKey> {
    let (version, rest) = text.split_once('#')?;
    let (context, rest) = rest.split_once(NAME_END)?;
    let (id, intent) = rest.split_once('#')?;
    Some(PinKey {
        target,
        version: parse_version(version)?,
        context: ContextName::parse(context)?,
        id: parse_id(id)?,
        intent: IntentId::parse(intent)?,
    })
}

/// Parses the sort key of a [`Key::Usage`] into the subject and the version that use a schema id.
pub(crate) fn parse_usage(context: ContextName, sk: &str) -> Option<(Subject, Version)> {
    let (name, version) = sk.strip_prefix(USAGE_PREFIX)?.rsplit_once(NAME_END)?;
    Some((Subject::new(context, name), parse_version(version)?))
}

fn parse_search_hint(context: ContextName, sk: &str) -> Option<Key> {
    let (name, digits) = sk.strip_prefix('=')?.rsplit_once(NAME_END)?;
    if digits.len() != HINT_DIGITS {
        return None;
    }
    let mut hash = [0; 32];
    hash[..HINT_DIGITS / 2].copy_from_slice(&u128::from_str_radix(digits, 16).ok()?.to_be_bytes());
    Some(Key::SearchHint(Subject::new(context, name), Sha256Hash(hash)))
}

fn parse_context(escaped: &str) -> Option<ContextName> {
    ContextName::parse(&unescape(escaped))
}

fn parse_id(digits: &str) -> Option<SchemaId> {
    SchemaId::new(digits.parse().ok()?)
}

fn parse_version(digits: &str) -> Option<Version> {
    Version::new(digits.parse().ok()?)
}

#[cfg(test)]
mod tests;
