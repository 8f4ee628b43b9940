//! Why a lookup does not find a version, and what fixes that.

use super::spelling::{JAVA_STRING, remove_java_strings};
use super::{Change, first_changes, outline};
use crate::cause::brief;
use crate::{Schema, SchemaType};
use registrar_model::Reference;
use std::cmp::Ordering;

const CHANGE_BYTES: usize = 1 << 20;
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

/// Compares the schema of a failed lookup with a version, each with its references. `older_id` is the id of that version,
/// unless it is the latest.
pub fn mismatch(
    (sent, sent_references): (&Schema, &[Reference]),
    (stored, references): (&Schema, &[Reference]),
    older_id: Option<u64>,
) -> Mismatch {
    let setting = older_id.map_or_else(|| "use.latest.version=true".to_owned(), |id| format!("use.schema.id={id}"));
    let found = |distance, text: &str| Mismatch { distance, text: text.to_owned() };
    if sent.schema_type() != stored.schema_type() {
        let own = stored.schema_type().name();
        let other = sent.schema_type().name();
        return found(
            usize::MAX,
            &format!("is {own} and the request is {other}; use the serializer for {own}, or send that schemaType"),
        );
    }
    let is_equal = sent.equality_text() == stored.equality_text();
    let is_inlined = sent.schema_type() == SchemaType::Avro && sent_references.is_empty();
    if (is_equal || sent.text() == stored.text()) && sent_references != references && !is_inlined {
        if sent_references.len() == references.len() && sent_references.iter().all(|one| references.contains(one)) {
            return found(
                1,
                "has its references in another order; register the schema with --normalize, and set normalize.schemas=true in the producer",
            );
        }
        let changes = reference_changes(references, sent_references).join(", ");
        return found(
            1,
            &format!(
                "has the same text, but in the request {}; send the same references, set {setting} in the producer, or {REGISTER}",
                brief(&changes)
            ),
        );
    }
    if is_equal {
        return found(
            0,
            &format!(
                "has the same text, but other metadata or rules; send the same ones, or set {setting} in the producer"
            ),
        );
    }
    let sent_normal = sent.normalized();
    let normal = stored.normalized();
    let sent_normal = sent_normal.as_ref().unwrap_or(sent);
    let normal = normal.as_ref().unwrap_or(stored);
    if sent_normal.text() == stored.text() {
        return found(
            1,
            "is the normalized form of this schema; set normalize.schemas=true in the producer, or give --normalize",
        );
    }
    let (sent, stored) =
        if sent.schema_type() == SchemaType::Protobuf { (sent_normal, normal) } else { (sent, stored) };
    let (sent, sent_java_strings) = remove_java_strings(sent);
    let (stored, stored_java_strings) = remove_java_strings(stored);
    let (Ok(new), Ok(old)) = (outline(&sent), outline(&stored)) else {
        return found(usize::MAX, &format!("has another text; {REGISTER}"));
    };
    let changes = first_changes(&old, &new, CHANGE_BYTES);
    if sent_normal.text() == normal.text() {
        return found(
            1,
            "differs only in spelling or order, and was not normalized; register the schema with --normalize, and set normalize.schemas=true in the producer",
        );
    }
    by_changes(&changes.changes, changes.count, sent_java_strings.cmp(&stored_java_strings), &setting)
}

/// `java_strings` says whether the request has [`JAVA_STRING`] in more places than the version.
fn by_changes(changes: &[Change], count: usize, java_strings: Ordering, setting: &str) -> Mismatch {
    let are_all = |aspects: &[&str]| {
        changes.iter().all(|one| one.aspect.as_deref().is_some_and(|aspect| aspects.contains(&aspect)))
    };
    let text = match changes.first().map(|first| brief(&first.path)) {
        None if java_strings.is_eq() => format!("has the same fields in another text; {REGISTER}"),
        None if java_strings.is_gt() => {
            format!("lacks only {JAVA_STRING}; set avro.remove.java.properties=true in the producer")
        }
        None => {
            format!("differs only in having {JAVA_STRING}; set {setting} in the producer, or {REGISTER}")
        }
        Some(path) if are_all(&["doc", "description"]) => {
            format!("differs in the doc of {path}; set {setting} in the producer, or {REGISTER}")
        }
        Some(path) if are_all(&["order"]) => {
            format!("has the fields of {path} in another order; use that order, or {REGISTER}")
        }
        Some(_) => {
            let mut named: Vec<_> = changes.iter().take(NAMED_CHANGES).map(clause).collect();
            named.extend((count > NAMED_CHANGES).then(|| format!("and makes {} more changes", count - NAMED_CHANGES)));
            return Mismatch {
                distance: 2 + count,
                text: format!("is another schema, since the request {}; {REGISTER}", named.join(", ")),
            };
        }
    };
    Mismatch { distance: 2, text }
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
