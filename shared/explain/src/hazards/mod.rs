//! Mistakes that no compatibility level sees (`docs/guides/evolve.md`): tags and rules that do not fit the schema,
//! and changes that harm a Kafka topic although every record stays readable.
//!
//! For example, suppose that the metadata marks `hotel.Guest.passport` with the tag `PII`, and a rule encrypts that tag.
//! Renaming the field with an alias is compatible, but the path then matches nothing, and producers write plain text.

mod alias;
mod branches;
mod cel;
mod contract;
mod coverage;
mod encryption;
mod hazard;
mod kafka;
mod latest;
mod lookups;
mod references;
mod tagged_fields;
mod tags;

pub use alias::ProducersRules;
pub use contract::Contract;
pub use coverage::{
    SelectedField, UnappliedRule, find_selected_fields, find_unapplied_rules, has_unselected_tag, why_rule_is_idle,
};
pub use hazard::{Hazard, HazardKind};
pub(crate) use latest::encrypted_in;
pub use latest::{LatestChange, RuledVersion, encryption_reminder};
pub use lookups::{InheritedRules, find_unfindable};
pub use references::find_version_conflicts;
pub use registrar_client::view::{Rules, is_encryption, rule_name};

use crate::fix::list_names;
use registrar_formats::SchemaError;
use registrar_formats::review::ProducerAdvice;
use std::collections::HashSet;
use tagged_fields::TaggedFields;

/// Returns the mistakes and risks in the version `new` that no compatibility level detects, such as a field whose
/// encryption ends, or a tag without an effect. `old` is the version that it follows, if there is one. The name of the
/// `subject` tells whether the risks for a Kafka topic apply.
pub fn find_hazards(subject: Option<&str>, old: Option<Contract<'_>>, new: Contract<'_>) -> Vec<Hazard> {
    let was_encrypted = old.is_some_and(Contract::encrypts_fields);
    let kind = if was_encrypted { HazardKind::EncryptionUnchecked } else { HazardKind::RulesUnchecked };
    let mut hazards = check_rules(old, new).unwrap_or_else(|error| unchecked(kind, &error));

    if let (Some(subject), Some(old)) = (subject, old) {
        hazards.extend(kafka::check_key(subject, old, new));
        hazards.extend(kafka::check_first_message(subject, old, new));
    }
    let mut seen = HashSet::new();
    hazards.retain(|hazard| seen.insert(hazard.message.clone()));
    hazards
}

/// Returns a warning for each field that was encrypted in one of the `older` versions, is missing in `latest`, and
/// comes back unencrypted in `new`. Only the last of the `older` versions that has the field counts.
pub fn find_returned_fields(older: &[Contract<'_>], latest: Contract<'_>, new: Contract<'_>) -> Vec<Hazard> {
    encryption::check_returned(older, latest, new).unwrap_or_else(|error| unchecked(HazardKind::RulesUnchecked, &error))
}

/// Returns a warning for each tagged field that clients write as plain text although they run an encryption rule for
/// its tag, as for a tag that is misplaced. It is for a version that exists already, and so has no report of its own.
pub fn find_ignored_tags(version: Contract<'_>) -> Vec<Hazard> {
    if version.client_encryption().is_empty() {
        return Vec::new();
    }
    let mut hazards = find_hazards(None, None, version);
    hazards.retain(|hazard| {
        matches!(hazard.kind, HazardKind::TagMisplaced | HazardKind::TagCase | HazardKind::TypeNotEncrypted)
    });
    hazards
}

/// Returns the full names of the fields that clients encrypt in `new`, but not in `old`. The result is empty if a
/// schema cannot be analysed.
pub fn find_newly_encrypted(old: Option<Contract<'_>>, new: Contract<'_>) -> Vec<String> {
    if new.client_encryption().is_empty() {
        return Vec::new();
    }
    // `find_hazards` reports a schema that cannot be analysed.
    encryption::newly_encrypted(old, new).unwrap_or_default()
}

/// Returns a note which says that `fields` must now be encrypted, and what producers need for that. It names only the
/// first few fields. Returns `None` if `fields` is empty.
pub fn encryption_note(fields: &[String]) -> Option<String> {
    (!fields.is_empty()).then(|| encryption_note_on(&list_names(fields.iter().map(String::as_str))))
}

/// Returns a note which says that some fields must now be encrypted, and what producers need for that. `names` is the
/// phrase for those fields, such as "a and b".
pub fn encryption_note_on(names: &str) -> String {
    format!(
        "{names} must now be encrypted, so restart the producers, which cache the former version. Even then, {}",
        ProducerAdvice::Encrypt
    )
}

fn unchecked(kind: HazardKind, error: &SchemaError) -> Vec<Hazard> {
    let message = format!("The tags and rules are not checked against the schema, because {error}.");
    vec![Hazard::of_schema(kind, message)]
}

fn check_rules(old: Option<Contract<'_>>, new: Contract<'_>) -> Result<Vec<Hazard>, SchemaError> {
    if !new.has_tags_or_rules() && !old.is_some_and(Contract::has_tags_or_rules) {
        return Ok(Vec::new());
    }
    let old = old.map(TaggedFields::build).transpose()?;
    let new = TaggedFields::build(new)?;
    let mut hazards = old.as_ref().map(|old| encryption::check(old, &new)).unwrap_or_default();
    hazards.extend(coverage::check_types(&new));
    hazards.extend(coverage::check_skipped_keywords(&new));
    hazards.extend(tags::check(old.as_ref(), &new)?);
    if let Some(old) = &old {
        hazards.extend(tags::check_dropped(old, &new, &hazards));
    }
    hazards.extend(cel::check(old.as_ref(), &new));
    Ok(hazards)
}
