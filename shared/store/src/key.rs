//! Where each item lives: partition and sort keys (design: `docs/internals/storage.md`).
//!
//! `%`, `/` and `#` in names are escaped, so no subject or context can form another's key. Keys of a context start
//! with its dot; the few global ones do not.

use crate::items::{IntentId, PinKey};
use crate::table::{Address, limits};
use crate::{DraftNumber, EventId, KeyId};
use registrar_model::{
    AssociationType, ContextName, DekName, Guid, KekName, NamePattern, Resource, SchemaId, Sha256Hash, Subject, TOPIC,
    Version,
};
use std::borrow::Cow;

/// How many identical copies of a scope's settings there are: registrations check one each, so that they do not
/// conflict with each other on a single item.
pub const COPIES: u8 = 16;

/// Partitions of the directory of a context, of the intents, and of the census.
pub(crate) const SHARDS: u8 = 4;

/// The part of the registry that a settings item is for.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Scope {
    /// The top level and `.__GLOBAL`, two parts of one item.
    Shared,
    /// Any other context.
    Context(ContextName),
}

impl Scope {
    /// The scope that settings for a whole context live in.
    pub fn of(context: &ContextName) -> Self {
        if context.is_default() || context.is_global() { Self::Shared } else { Self::Context(context.clone()) }
    }

    /// The copy that operations on `subject` look at.
    pub fn copy_for(subject: &Subject) -> u8 {
        let hash = fnv1a(subject.to_string().as_bytes());
        u8::try_from(hash % u64::from(COPIES)).unwrap_or_default()
    }
}

/// The address of one item.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
#[allow(missing_docs, reason = "`items` and docs/internals/storage.md say what each item holds")]
pub enum Key {
    Head(Subject),
    Version(Subject, Version),
    Lookup(Subject, Sha256Hash),
    /// The tokens of a content of a subject, under the hash of its lookup row.
    SearchHint(Subject, Sha256Hash),
    /// That a schema may refer to a version.
    Pin(PinKey),
    /// What a registration writes beside its transaction, by the subject of the registration.
    Intent(Subject, IntentId),
    /// One copy of the guard item of a scope.
    Settings(Scope, u8),
    /// The configurations of a scope, if they are too large for its guard items.
    ScopeConfig(Scope),
    /// The configuration of a subject, if it is too large for its head.
    SubjectConfig(Subject),
    /// The list of the drafts of a subject.
    Drafts(Subject),
    /// The content of one of them.
    Draft(Subject, DraftNumber),
    Schema(ContextName, SchemaId),
    Chunk(Sha256Hash, IntentId, u16),
    Usage(Subject, SchemaId, Version),
    Fingerprint(ContextName, Sha256Hash),
    /// A second id of a content, given by IMPORT.
    OtherId(ContextName, Sha256Hash, SchemaId),
    /// The uses of a content by the subjects of one copy ([`Scope::copy_for`]).
    Share(ContextName, Sha256Hash, u8),
    Guid(Guid, ContextName, SchemaId),
    Directory(Subject),
    /// A subject in the list of those that have associations.
    Associated(Subject),
    /// That a subject outside the default context has had a version, by its name.
    Namesake(Subject),
    Context(ContextName),
    /// How far the ids of a range have come, by its first id.
    Counter(ContextName, SchemaId),
    /// A resource's associations, by its id.
    Resource(String),
    /// The same, by name and namespace.
    ResourceByName(Resource),
    /// The same, by namespace and name.
    ResourceByNamespace(Resource),
    /// A namespace that may have resources.
    Namespace(String),
    /// One association, beside the head of its subject.
    Association(Subject, String, AssociationType),
    /// A KEK of the key registry.
    Kek(KekName),
    /// All versions of a DEK.
    Dek(DekName),
    /// A key of a principal in the list of all.
    ListedKey(KeyId),
    /// One of the copies that requests read.
    KeyCopy(KeyId, u8),
    /// The day of its last use.
    KeyUse(KeyId),
    Policy,
    /// One copy of the policy's epoch.
    Epoch(u8),
    /// An audit event beside its subject.
    Event(Subject, EventId),
    /// The same event among those of all subjects.
    EventByTime(EventId),
    /// How far the events are copied to the sink of this name.
    EventsCopied(String),
    /// One counter of subjects, versions and schemas.
    Census(u8),
    /// The numbers that the counters lack.
    CensusBase,
    /// One shard of the numbers that processes of 0.1.0 save.
    OldCensus(u8),
    Layout,
}

impl Key {
    /// The share of a content that counts for a subject.
    pub fn share(subject: &Subject, hash: Sha256Hash) -> Self {
        Self::Share(subject.context().clone(), hash, Scope::copy_for(subject))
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
            Self::Intent(subject, _) => intent_pk(shard_of(subject)),
            Self::ScopeConfig(scope) => Self::Settings(scope.clone(), 0).pk(),
            Self::Chunk(hash, intent, number) => format!("C/{hash}/{intent}/{number}"),
            Self::Share(context, hash, copy) => format!("{}/F/{hash}/{copy}", escape(context.as_str())),
            Self::Associated(subject) => associated_pk(subject.context()),
            Self::Namesake(subject) => namesake_pk(subject.name()),
            Self::Settings(Scope::Shared, copy) => format!("CFG//{copy}"),
            Self::Settings(Scope::Context(context), copy) => format!("CFG/{}/{copy}", escape(context.as_str())),
            Self::Schema(context, id) => schema_pk(context, *id),
            Self::Usage(subject, id, _) => schema_pk(subject.context(), *id),
            Self::Fingerprint(context, hash) | Self::OtherId(context, hash, _) => {
                format!("{}/F/{hash}", escape(context.as_str()))
            }
            Self::Guid(guid, ..) => guid_pk(*guid),
            Self::Directory(subject) => directory_pk(subject.context(), shard_of(subject)),
            Self::SearchHint(subject, _) => search_hints_pk(subject.context(), shard_of(subject)),
            Self::Context(_) => CONTEXTS_PK.to_owned(),
            Self::Counter(context, _) => counter_pk(context),
            Self::Resource(id) => format!("A/{TOPIC}/{}", escape(id)),
            Self::ResourceByName(resource) => resource_name_pk(&resource.name),
            Self::ResourceByNamespace(resource) => namespace_pk(&resource.namespace),
            Self::Namespace(_) => NAMESPACES_PK.to_owned(),
            Self::Kek(_) => KEKS_PK.to_owned(),
            Self::Dek(name) => deks_pk(&name.kek),
            Self::ListedKey(_) => KEYS_PK.to_owned(),
            Self::KeyCopy(id, copy) => format!("KEY/{id}/{copy}"),
            Self::KeyUse(_) => KEY_USES_PK.to_owned(),
            Self::Policy => "POL".to_owned(),
            Self::Epoch(copy) => format!("POL/{copy}"),
            Self::EventByTime(id) => events_pk(id.shard()),
            Self::EventsCopied(sink) => format!("EVC/{sink}"),
            Self::Census(counter) => census_pk(counter % SHARDS),
            Self::CensusBase => census_pk(0),
            Self::OldCensus(shard) => census_pk(*shard),
            Self::Layout => "META".to_owned(),
        }
    }

    /// Both keys.
    pub fn address(&self) -> Address {
        Address { pk: self.pk(), sk: self.sk() }
    }

    /// The address, if an item can have it: a longer name than the table takes names nothing.
    pub(crate) fn possible_address(&self) -> Option<Address> {
        Some(self.address()).filter(|address| limits::fits(&address.pk, &address.sk))
    }

    /// The sort key.
    pub fn sk(&self) -> String {
        match self {
            Self::Head(_) => HEAD.to_owned(),
            Self::Version(_, version) => numbered(VERSION_PREFIX, version.get()),
            Self::Lookup(_, hash) => format!("L#{hash}"),
            Self::Drafts(_) => DRAFTS.to_owned(),
            Self::Draft(_, number) => format!("{DRAFTS}#{:010}", number.0),
            Self::SearchHint(subject, hash) => {
                format!("{}{:.HINT_DIGITS$}", search_hints_of(subject.name()), hash.to_string())
            }
            Self::Pin(pin) => format!("{}{}", pins_of_id(pin.version, &pin.context, pin.id), pin.intent),
            Self::Intent(_, intent) => intent.to_string(),
            Self::ScopeConfig(_) | Self::SubjectConfig(_) => CONFIG.to_owned(),
            Self::Usage(subject, _, version) => numbered(&usage_prefix(subject), version.get()),
            Self::Counter(_, SchemaId::FIRST) => COUNTER_PREFIX.to_owned(),
            Self::Counter(_, first) => format!("{COUNTER_PREFIX}{:010}", first.get()),
            Self::OtherId(_, _, id) => format!("I#{:010}", id.get()),
            Self::Guid(_, context, id) => format!("{}#{:010}", escape(context.as_str()), id.get()),
            Self::Directory(subject) | Self::Associated(subject) => directory_prefix(subject.name()),
            Self::Namesake(subject) => subject.context().as_str().to_owned(),
            Self::Context(context) => context.as_str().to_owned(),
            Self::ResourceByName(resource) => format!("{}#{}", escape(&resource.namespace), escape(&resource.id)),
            Self::ResourceByNamespace(resource) => format!("{}#{}", escape(&resource.name), escape(&resource.id)),
            Self::Namespace(namespace) => format!("={namespace}"),
            Self::Association(_, id, association_type) => {
                format!("{ASSOCIATION_PREFIX}{}#{}", escape(id), association_type.name())
            }
            Self::Kek(name) => name.to_string(),
            Self::Dek(name) => [name.subject.as_str(), NAME_END, name.algorithm.name()].concat(),
            Self::ListedKey(id) | Self::KeyUse(id) => id.to_string(),
            Self::Event(_, id) | Self::EventByTime(id) => format!("{EVENT_PREFIX}{id}"),
            Self::Census(counter) => format!("C#{counter:03}"),
            Self::CensusBase => "B".to_owned(),
            Self::KeyCopy(..)
            | Self::Policy
            | Self::Epoch(_)
            | Self::EventsCopied(_)
            | Self::Settings(..)
            | Self::Schema(..)
            | Self::Fingerprint(..)
            | Self::Share(..)
            | Self::Chunk(..)
            | Self::Resource(_)
            | Self::OldCensus(_)
            | Self::Layout => "#".to_owned(),
        }
    }
}

pub(crate) const CONTEXTS_PK: &str = "CTX";
pub(crate) const NAMESPACES_PK: &str = "AS";
pub(crate) const KEKS_PK: &str = "KEK";
pub(crate) const KEYS_PK: &str = "KEY";
pub(crate) const KEY_USES_PK: &str = "KEY/USE";
pub(crate) const EVENT_PREFIX: &str = "E#";
pub(crate) const ASSOCIATION_PREFIX: &str = "A#";
pub(crate) const VERSION_PREFIX: &str = "V#";
pub(crate) const USAGE_PREFIX: &str = "U#";
/// Follows the name in the key of a usage. No stored name has a control character, so usages are in the order of the names.
pub(crate) const NAME_END: &str = "\u{1}#";
/// The key of a search hint has half of a hash, since the longest name leaves no room for all of it.
pub(crate) const HINT_DIGITS: usize = 32;
pub(crate) const PIN_PREFIX: &str = "R#";
pub(crate) const HEAD: &str = "!";
pub(crate) const DRAFTS: &str = "DR";
pub(crate) const CONFIG: &str = "C";
/// The sort key of the counter of the range that begins with the first id, and the prefix of all others.
pub(crate) const COUNTER_PREFIX: &str = "#";

pub(crate) fn subject_pk(subject: &Subject) -> String {
    [&escape(subject.context().as_str()), "/S/", &escape(subject.name())].concat()
}

pub(crate) fn resource_name_pk(name: &str) -> String {
    format!("AN/{TOPIC}/{}", escape(name))
}

pub(crate) fn namespace_pk(namespace: &str) -> String {
    format!("AS/{TOPIC}/{}", escape(namespace))
}

/// How sort keys of [`resource_name_pk`] start for one namespace.
pub(crate) fn namespace_prefix(namespace: &str) -> String {
    format!("{}#", escape(namespace))
}

pub(crate) fn schema_pk(context: &ContextName, id: SchemaId) -> String {
    [&escape(context.as_str()), "/I/", &id.get().to_string()].concat()
}

pub(crate) fn deks_pk(kek: &KekName) -> String {
    format!("DEK/{kek}")
}

pub(crate) fn guid_pk(guid: Guid) -> String {
    format!("G/{guid}")
}

pub(crate) fn counter_pk(context: &ContextName) -> String {
    format!("{}/N", escape(context.as_str()))
}

/// The first id of the range that a counter's sort key is of.
pub(crate) fn counted_from(sk: &str) -> Option<SchemaId> {
    match sk.strip_prefix(COUNTER_PREFIX)? {
        "" => Some(SchemaId::FIRST),
        first => first.parse().ok().and_then(SchemaId::new),
    }
}

pub(crate) fn directory_pk(context: &ContextName, shard: u8) -> String {
    format!("{}/D/{shard}", escape(context.as_str()))
}

pub(crate) fn search_hints_pk(context: &ContextName, shard: u8) -> String {
    format!("{}/T/{shard}", escape(context.as_str()))
}

/// How the sort keys of the search hints of a subject start.
pub(crate) fn search_hints_of(name: &str) -> String {
    directory_prefix(name) + NAME_END
}

pub(crate) fn associated_pk(context: &ContextName) -> String {
    format!("{}/D/A", escape(context.as_str()))
}

pub(crate) fn namesake_pk(name: &str) -> String {
    format!("N/{}", escape(name))
}

pub(crate) fn events_pk(shard: u32) -> String {
    format!("EV/{shard}")
}

pub(crate) fn census_pk(shard: u8) -> String {
    format!("CNT/{shard}")
}

/// The counter of the census for a subject. Subjects with one counter also check one copy of the settings ([`Scope::copy_for`]), so
/// the counters add no conflict between registrations.
pub(crate) fn counter_of(subject: &Subject) -> u8 {
    fnv1a(subject.to_string().as_bytes()).to_le_bytes()[0]
}

pub(crate) fn intent_pk(shard: u8) -> String {
    format!("INT/{shard}")
}

/// Sort keys of a directory start so, since a subject may be empty and a sort key may not.
pub(crate) fn directory_prefix(name: &str) -> String {
    format!("={name}")
}

pub(crate) fn usage_prefix(subject: &Subject) -> String {
    [USAGE_PREFIX, subject.name(), NAME_END].concat()
}

pub(crate) fn usages_of(names: &NamePattern) -> String {
    [USAGE_PREFIX, names.stem(), if matches!(names, NamePattern::Exactly(_)) { NAME_END } else { "" }].concat()
}

pub(crate) fn pin_prefix(version: Option<Version>) -> String {
    version.map_or_else(|| PIN_PREFIX.to_owned(), |version| format!("{PIN_PREFIX}{:010}#", version.get()))
}

/// How the keys of the pins of one schema id on one version start.
pub(crate) fn pins_of_id(version: Version, context: &ContextName, id: SchemaId) -> String {
    format!("{}{}{NAME_END}{:010}#", pin_prefix(Some(version)), context.as_str(), id.get())
}

/// The number with ten digits, so that keys are in its order. `format!` takes longer for this than a read from the cache.
fn numbered(prefix: &str, number: u32) -> String {
    let digits = number.to_string();
    [prefix, &"0000000000"[digits.len()..], &digits].concat()
}

pub(crate) fn shard_of(subject: &Subject) -> u8 {
    u8::try_from(fnv1a(subject.name().as_bytes()) % u64::from(SHARDS)).unwrap_or_default()
}

/// FNV-1a: spreads names over copies and shards. Stored data depend on it, so it must never change.
pub(crate) fn fnv1a(bytes: &[u8]) -> u64 {
    bytes.iter().fold(0xcbf2_9ce4_8422_2325, |hash, &byte| (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3))
}

fn escape(name: &str) -> Cow<'_, str> {
    if !name.bytes().any(|byte| matches!(byte, b'%' | b'/' | b'#')) {
        return name.into();
    }
    name.replace('%', "%25").replace('/', "%2F").replace('#', "%23").into()
}

/// Undoes [`escape`].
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
