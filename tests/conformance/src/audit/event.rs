//! An audit event, and the changes that it accounts for.

use super::changes::{Change, Changes, StoredVersion, in_key_form, partition};
use crate::Result;
use serde::Deserialize;

/// The members of an event that say who made the change.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Author {
    principal: String,
    method: String,
    key_id: Option<String>,
}

impl Author {
    /// Returns the author with this principal and id of a key, or the anonymous one.
    pub(super) fn of(key: Option<(&str, &str)>) -> Self {
        let (principal, method) = key.map_or(("anonymous", "anonymous"), |(principal, _)| (principal, "key"));
        Self { principal: principal.to_owned(), method: method.to_owned(), key_id: key.map(|(_, id)| id.to_owned()) }
    }
}

/// The members of an event that do not depend on the time.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Event {
    pub(super) request_id: String,
    subject: String,
    pub(super) outcome: String,
    pub(super) operation: String,
    #[serde(flatten)]
    pub(super) author: Author,
    version: Option<u32>,
    id: Option<u32>,
    before: Option<String>,
    after: Option<String>,
    pub(super) detail: Option<String>,
}

impl Event {
    /// Whether the event is the record of this change.
    fn records(&self, (at, change): &(String, Change)) -> bool {
        let fits = match (&*self.outcome, change) {
            ("registered" | "registeredUnchecked" | "imported" | "versionUndeleted", Change::Added(version)) => {
                self.names(version, self.after.as_deref())
            }
            (outcome, Change::State(version, state)) => {
                outcome.eq_ignore_ascii_case(&format!("version{state}")) && self.names(version, self.after.as_deref())
            }
            ("versionDeleted", Change::SoftDeleted(version))
            | ("versionDeletedPermanently", Change::Removed(version)) => self.names(version, self.before.as_deref()),
            ("associationsChanged" | "associationsDeleted", Change::Associations(resource)) => {
                let named = self.detail.as_deref().and_then(|detail| detail.split_once(", id "));
                named.is_some_and(|(_, id)| in_key_form(id) == *resource)
            }
            ("draftCreated", Change::DraftAdded(number))
            | ("draftDiscarded" | "draftApproved", Change::DraftRemoved(number)) => {
                self.detail.as_deref().and_then(|detail| detail.split(' ').nth(1)) == Some(&number.to_string())
            }
            ("subjectDeleted", Change::AllDeleted)
            | ("subjectDeletedPermanently" | "clearedForImport", Change::Removed(_))
            | ("configChanged" | "configDeleted", Change::Config)
            | ("modeChanged" | "modeDeleted", Change::Mode)
            | ("contentRuleChanged" | "contentRuleDeleted", Change::ContentRules)
            | ("contextDescribed" | "contextDeleted", Change::Context)
            | ("kekCreated" | "kekChanged" | "kekDeleted" | "kekDeletedPermanently" | "kekUndeleted", Change::Kek)
            | ("dekCreated" | "dekRewrapped" | "dekDeleted" | "dekDeletedPermanently" | "dekUndeleted", Change::Deks)
            | (
                "exporterCreated" | "exporterChanged" | "exporterDeleted" | "exporterPaused" | "exporterResumed"
                | "exporterReset",
                Change::Exporter,
            )
            | ("feedSwitchedOn" | "feedSwitchedOff", Change::Feed)
            | ("keyCreated" | "keyRotated" | "keyRevoked" | "keyRestored", Change::Keys)
            | ("idsReserved", Change::FirstId)
            | ("policyChanged", Change::Policy) => true,
            _ => false,
        };
        fits && *at == partition(&self.subject)
    }

    fn names(&self, version: &StoredVersion, hash: Option<&str>) -> bool {
        (self.version, self.id, hash) == (Some(version.number), Some(version.id), Some(&version.hash))
    }

    /// Whether the change is a consequence of the event, and so needs none of its own.
    fn implies(&self, (at, change): &(String, Change)) -> bool {
        let own = partition(&self.subject);
        match (&*self.outcome, change) {
            // The first write to a context creates it.
            (_, Change::Context) => own.starts_with(at),
            // Another schema moves the time of an association that exists.
            ("registered" | "registeredUnchecked" | "imported", Change::Associations(_)) => {
                own == *at && self.operation != "createAssociation"
            }
            // A new version replaces the soft-deleted ones of its content.
            ("registered" | "registeredUnchecked" | "imported", Change::Removed(_))
            // Settings end with the last version.
            | ("versionDeleted" | "versionDeletedPermanently" | "subjectDeleted", Change::Config | Change::Mode)
            | ("subjectDeletedPermanently", Change::AllDeleted | Change::Config | Change::Mode | Change::Associations(_))
            | ("clearedForImport", Change::AllDeleted | Change::Mode)
            // The first key begins an empty policy.
            | ("keyCreated" | "keyRestored", Change::Policy) => own == *at,
            _ => false,
        }
    }

    /// Whether the event may tell of a write of the value that was there.
    fn may_repeat_a_value(&self) -> bool {
        let outcomes = ["configChanged", "configDeleted", "modeChanged", "modeDeleted", "contextDescribed"];
        // The export of the keys is a read that is audited.
        (outcomes.contains(&&*self.outcome) && self.before == self.after) || self.outcome == "keysExported"
    }
}

/// Checks that each change of one request has one event, and each event a change.
pub(super) fn account(changes: &Changes, events: &[&Event], succeeded: bool) -> Result<()> {
    for change in changes {
        match events.iter().filter(|event| event.records(change)).count() {
            1 => {}
            0 if events.iter().any(|event| event.implies(change)) => {}
            count => return Err(format!("{change:?} has {count} events among {events:?}")),
        }
    }
    for (at, event) in events.iter().enumerate() {
        let is_repetition = succeeded && event.may_repeat_a_value() && !events[..at].contains(event);
        if !is_repetition && !changes.iter().any(|change| event.records(change)) {
            return Err(format!("{event:?} records none of {changes:?}"));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn missing_repeated_and_invented_events_are_found() {
        let event = |subject: &str, outcome: &str, version| Event {
            subject: subject.into(),
            outcome: outcome.into(),
            version,
            id: Some(7),
            after: version.map(|_| "ab".into()),
            ..Event::default()
        };
        let (right, mode) = (event("s", "registered", Some(1)), event("s", "modeChanged", None));
        let stored = StoredVersion { number: 1, id: 7, hash: "ab".into() };
        let (added, nothing) = (Changes::from([(partition("s"), Change::Added(stored))]), Changes::new());
        for (changes, events, succeeded, holds) in [
            (&added, vec![&right], true, true),
            (&added, vec![], true, false),
            (&added, vec![&right, &right], true, false),
            (&added, vec![&event("t", "registered", Some(1))], true, false),
            (&added, vec![&event("s", "registered", Some(2))], true, false),
            (&added, vec![&Event { id: Some(8), ..right.clone() }], true, false),
            (&added, vec![&Event { after: None, ..right.clone() }], true, false),
            (&nothing, vec![&right], true, false),
            (&nothing, vec![&mode], true, true),
            (&nothing, vec![&mode], false, false),
            (&nothing, vec![&mode, &mode], true, false),
        ] {
            assert_eq!(account(changes, &events, succeeded).is_ok(), holds, "{changes:?} {events:?}");
        }
    }
}
