//! What has changed between two states of a table, by the items of `docs/internals/storage.md`. It reads no event.

use registrar_harness::Items;
use registrar_harness::schemas::subject;
use registrar_store::Key;
use registrar_store::table::{Item, Value};
use std::collections::BTreeSet;

/// What a version item holds.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct StoredVersion {
    pub(super) number: u32,
    pub(super) id: u32,
    /// In hexadecimal.
    pub(super) hash: String,
}

impl StoredVersion {
    fn of(number: u32, item: &Item) -> Option<Self> {
        let (Value::Number(id), Value::Binary(hash)) = (item.get("id")?, item.get("sh")?) else { return None };
        let digits: Vec<_> = hash.iter().map(|byte| format!("{byte:02x}")).collect();
        Some(Self { number, id: id.try_into().ok()?, hash: digits.concat() })
    }
}

/// A change that a client can see.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Change {
    Added(StoredVersion),
    SoftDeleted(StoredVersion),
    /// With the name of the new state, in lower case.
    State(StoredVersion, String),
    Removed(StoredVersion),
    AllDeleted,
    DraftAdded(u64),
    DraftRemoved(u64),
    Config,
    Mode,
    ContentRules,
    /// With the id of the resource, in key form.
    Associations(String),
    Context,
    Kek,
    Deks,
    Exporter,
    Feed,
    FirstId,
    Keys,
    Policy,
}

/// Changes, each with the [`partition`] of its subject or scope.
pub(super) type Changes = BTreeSet<(String, Change)>;

/// Returns the partition key of a subject, of a context as `:.context:`, or of the registry as the empty name.
pub(super) fn partition(name: &str) -> String {
    Key::Head(subject(name)).pk()
}

/// Returns a name with the escapes that it has in keys.
pub(super) fn in_key_form(name: &str) -> String {
    partition(name).split_off(partition("").len())
}

pub(super) fn between(before: &Items, after: &Items) -> Changes {
    let pairs = before.keys().chain(after.keys()).map(|at| (at, Pair { old: before.get(at), new: after.get(at) }));
    let changed = pairs.filter(|(_, pair)| pair.old != pair.new);
    let mut changes: Changes = changed.flat_map(|((pk, sk), pair)| pair.changes(pk, sk)).collect();
    // Configurations and content rules of the registry move to an item of their own together, so a move is no change.
    let registry =
        [("cf", "", Change::Config), ("gc", ":.__GLOBAL:", Change::Config), ("vr", "", Change::ContentRules)];
    for (attribute, scope, change) in registry {
        let change = (partition(scope), change);
        changes.remove(&change);
        changes.extend((of_registry(before, attribute) != of_registry(after, attribute)).then_some(change));
    }
    changes
}

fn of_registry<'a>(items: &'a Items, attribute: &str) -> Option<Value<'a>> {
    ["#", "C"].into_iter().find_map(|sk| items.get(&("CFG//0".to_owned(), sk.to_owned()))?.get(attribute))
}

/// One item before and after.
struct Pair<'a> {
    old: Option<&'a Item>,
    new: Option<&'a Item>,
}

impl Pair<'_> {
    fn changes(&self, pk: &str, sk: &str) -> Vec<(String, Change)> {
        let is_kept = self.old.is_some() && self.new.is_some();
        match *pk.split('/').collect::<Vec<_>>() {
            ["KEY"] => vec![(partition(""), Change::Keys)],
            ["KEK"] if self.differs("bd") => vec![(partition(""), Change::Kek)],
            ["DEK", _] => vec![(partition(sk.split('\u{1}').next().unwrap_or_default()), Change::Deks)],
            ["EXP"] if sk.starts_with("D#") => vec![(partition(""), Change::Exporter)],
            ["FEED"] if self.differs("fd") => vec![(partition(""), Change::Feed)],
            ["META"] if self.differs("fi") => vec![(partition(""), Change::FirstId)],
            ["POL"] => vec![(partition(""), Change::Policy)],
            ["CTX"] if !is_kept || self.differs("ds") => vec![(partition(&format!(":{sk}:")), Change::Context)],
            ["CFG", "", "0"] => {
                [self.settings(&partition(""), "cf", "md"), self.settings(&partition(":.__GLOBAL:"), "gc", "gm")]
                    .concat()
            }
            ["CFG", context, "0"] => self.settings(&format!("{context}/S/"), "cf", "md"),
            [_, "S", _] => {
                let of_subject = self.of_subject(sk).map(|change| (pk.to_owned(), change));
                self.settings(pk, "cf", "md").into_iter().chain(of_subject).collect()
            }
            _ => Vec::new(),
        }
    }

    fn settings(&self, partition: &str, config: &str, mode: &str) -> Vec<(String, Change)> {
        let changed =
            [(config, Change::Config), (mode, Change::Mode)].into_iter().filter(|(name, _)| self.differs(name));
        changed.map(|(_, change)| (partition.to_owned(), change)).collect()
    }

    fn of_subject(&self, sk: &str) -> Option<Change> {
        match sk.split_once('#') {
            Some(("A", rest)) => Some(Change::Associations(rest.rsplit_once('#')?.0.to_owned())),
            Some(("V", number)) => self.of_version(number.parse().ok()?),
            Some(("DR", number)) if self.new.is_some() => Some(Change::DraftAdded(number.parse().ok()?)),
            Some(("DR", number)) => Some(Change::DraftRemoved(number.parse().ok()?)),
            _ => (self.old.is_some() && self.differs("fl")).then_some(Change::AllDeleted),
        }
    }

    fn of_version(&self, number: u32) -> Option<Change> {
        let version = StoredVersion::of(number, self.new.or(self.old)?)?;
        let has_other_state = self.differs("sa") || self.differs("sn");
        match self.new {
            None => Some(Change::Removed(version)),
            Some(new) if has_other_state && !["id", "sh", "dl"].iter().any(|name| self.differs(name)) => {
                let state = if let Some(Value::Text(name)) = new.get("sa") { name } else { "enabled".into() };
                Some(Change::State(version, state.to_lowercase()))
            }
            Some(_) if ["bn", "id", "sh"].iter().any(|name| self.differs(name)) => Some(Change::Added(version)),
            Some(_) => self.differs("dl").then_some(Change::SoftDeleted(version)),
        }
    }

    fn differs(&self, attribute: &str) -> bool {
        self.old.and_then(|item| item.get(attribute)) != self.new.and_then(|item| item.get(attribute))
    }
}
