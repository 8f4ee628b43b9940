//! Why a lookup does not find a version, and what fixes that.

use super::producer_advice::ProducerAdvice::{BuildFromFile, KeepJavaStrings, Normalize, RemoveJavaStrings};
use super::spelling::{JAVA_STRING, remove_java_strings};
use super::{Change, Outline, first_changes, outline};
use crate::cause::brief;
use crate::{Schema, SchemaType};
use registrar_model::Reference;

const CHANGE_BYTES: usize = 1 << 20;
/// The distance of a version with the same fields in another spelling.
const SAME_FIELDS: usize = 2;
const NAMED_CHANGES: usize = 3;
const REGISTER: &str = "register the producer's schema";

/// How a schema that was looked up differs from a version.
#[derive(Clone, Debug)]
pub struct Mismatch {
    /// The lower, the nearer the version is.
    pub distance: usize,
    /// The difference and its fix, as they follow the name of the version in a sentence.
    pub text: String,
}

impl Mismatch {
    /// Returns whether the two are of one language, and differ in more than their spelling.
    #[doc(hidden)]
    pub fn is_other_schema(&self) -> bool {
        self.distance > SAME_FIELDS && self.distance < usize::MAX
    }
}

/// Compares the schema of a failed lookup with a version, each with its references. The id of that version is ignored,
/// because a producer with a fixed id writes wrong records once it is upgraded.
pub fn mismatch(
    (sent, sent_references): (&Schema, &[Reference]),
    (stored, references): (&Schema, &[Reference]),
    _older_id: Option<u64>,
) -> Mismatch {
    let found = |distance, text: &str| Mismatch { distance, text: text.to_owned() };
    if sent.schema_type() != stored.schema_type() {
        let stored_type = stored.schema_type().name();
        let sent_type = sent.schema_type().name();
        return found(
            usize::MAX,
            &format!(
                "is {stored_type} and the request is {sent_type}; use the serializer for {stored_type}, or send that schemaType"
            ),
        );
    }

    let is_equal = sent.equality_text() == stored.equality_text();
    let is_inlined = sent.schema_type() == SchemaType::Avro && sent_references.is_empty();
    let has_same_text = is_equal || sent.text() == stored.text();
    if has_same_text && sent_references != references && !is_inlined {
        let is_reordered =
            sent_references.len() == references.len() && sent_references.iter().all(|one| references.contains(one));
        if is_reordered {
            return found(
                1,
                &format!(
                    "has its references in another order; register the schema with --normalize, and {Normalize} in the producer"
                ),
            );
        }
        let changes = reference_changes(references, sent_references).join(", ");
        return found(
            1,
            &format!(
                "has the same text, but in the request {}; send the same references, or {BuildFromFile}",
                brief(&changes)
            ),
        );
    }
    if is_equal {
        return found(
            0,
            &format!(
                "has the same text, but other metadata or rules than the request, which by default has those of the latest version; to get that version, {BuildFromFile}"
            ),
        );
    }

    let sent_normal = sent.normalized();
    let stored_normal = stored.normalized();
    let sent_normal = sent_normal.as_ref().unwrap_or(sent);
    let stored_normal = stored_normal.as_ref().unwrap_or(stored);
    if sent_normal.text() == stored.text() {
        return found(
            1,
            &format!("is the normalized form of this schema; {Normalize} in the producer, or give --normalize"),
        );
    }

    let (sent, stored) =
        if sent.schema_type() == SchemaType::Protobuf { (sent_normal, stored_normal) } else { (sent, stored) };
    let (sent, sent_java_strings) = remove_java_strings(sent);
    let (stored, stored_java_strings) = remove_java_strings(stored);
    let (Ok(new), Ok(old)) = (outline(&sent), outline(&stored)) else {
        return found(usize::MAX, &format!("has another text; {REGISTER}"));
    };
    let changes = first_changes(&old, &new, CHANGE_BYTES);
    if sent_normal.text() == stored_normal.text() {
        return found(
            1,
            &format!(
                "differs only in spelling or order, and was not normalized; register the schema with --normalize, and {Normalize} in the producer"
            ),
        );
    }

    if changes.count == 0 && sent_java_strings != stored_java_strings {
        let text = if stored_java_strings == 0 {
            format!("lacks only {JAVA_STRING}; {RemoveJavaStrings} in the producer")
        } else if sent_java_strings == 0 {
            format!("differs only in having {JAVA_STRING}; leave avro.remove.java.properties off, {BuildFromFile}")
        } else {
            format!("has {JAVA_STRING} in other places; {KeepJavaStrings}")
        };
        return Mismatch { distance: SAME_FIELDS, text };
    }

    by_changes(&changes.changes, changes.count, &new)
}

fn by_changes(changes: &[Change], count: usize, sent: &Outline) -> Mismatch {
    // The order of a record is that of its fields. The order of a field is an attribute for sorting.
    let is_of_type = |change: &Change| sent.types.iter().any(|one| one.head.name == change.path);
    let are_all = |aspects: &[&str]| {
        changes.iter().all(|one| one.aspect.as_deref().is_some_and(|aspect| aspects.contains(&aspect)))
    };

    let text = match changes.first().map(|first| brief(&first.path)) {
        None => format!("has the same fields in another text; {REGISTER}"),
        Some(path) if are_all(&["doc", "description"]) => {
            format!(
                "differs in the doc of {path}; {BuildFromFile}. If its generator drops that doc, remove it from the file"
            )
        }
        Some(path) if are_all(&["order"]) && !changes.iter().any(is_of_type) => {
            format!(
                "differs in the sorting attribute \"order\" of {path}; {BuildFromFile}. If its generator drops that attribute, as .NET's does, remove it from the file"
            )
        }
        Some(path) if are_all(&["order"]) && changes.iter().all(is_of_type) => {
            format!("has the fields of {path} in another order; use that order, or {REGISTER}")
        }
        Some(_) => {
            let mut named: Vec<_> = changes.iter().take(NAMED_CHANGES).map(clause).collect();
            if count > NAMED_CHANGES {
                named.push(format!("and makes {} more changes", count - NAMED_CHANGES));
            }
            return Mismatch {
                distance: SAME_FIELDS + count,
                text: format!("is another schema, since the request {}; {REGISTER}", named.join(", ")),
            };
        }
    };
    Mismatch { distance: SAME_FIELDS, text }
}

fn clause(Change { path, aspect, old, new }: &Change) -> String {
    let path = brief(path);
    let shown = |value: &Option<String>| brief(value.as_deref().unwrap_or("none"));
    match (aspect, new) {
        (Some(aspect), _) => format!("changes the {} of {path} from {} to {}", brief(aspect), shown(old), shown(new)),
        (None, Some(_)) => format!("adds {path}"),
        (None, None) => format!("lacks {path}"),
    }
}

/// Returns a clause for each reference that differs.
pub fn reference_changes(old: &[Reference], new: &[Reference]) -> Vec<String> {
    let mut all = Vec::new();
    for one in new {
        let Reference { name, subject, version } = one;
        match old.iter().find(|before| before.name == *name) {
            Some(before) if before == one => {}
            Some(before) => all.push(format!(
                "the reference {name} is {subject}@{version} in place of {}@{}",
                before.subject, before.version
            )),
            None => all.push(format!("the reference {name} is added")),
        }
    }
    let removed = old.iter().filter(|before| new.iter().all(|one| one.name != before.name));
    all.extend(removed.map(|before| format!("the reference {} is missing", before.name)));
    if all.is_empty() && old != new {
        all.push("the references have another order".to_owned());
    }
    all
}
