//! Resolves the imports of Protobuf schemas from AWS Glue.
//!
//! Glue has no schema references. Its client library has some files built in, such as `additionalTypes/decimal.proto`,
//! which other clients lack. A version that needs such a file gets a reference to the target's subject of that name.

use crate::api::{Api, all_versions};
use crate::finding::Finding;
use crate::inventory::{Caveat, Inventory, shown};
use crate::soundness;
use crate::version::{StoredReference, VersionKey};
use registrar_client::Failure;
use registrar_formats::Schema;
use registrar_model::Subject;
use registrar_text::Command;
use std::collections::BTreeMap;

/// The imports of a version that nothing resolves.
struct Unresolved {
    paths: Vec<String>,
    /// Why the version cannot be used without them, or `None` if it names none of their types.
    fault: Option<String>,
}

/// Gives the versions of `source` the references without which they are unusable, and adds the referenced subjects of
/// the `target` to it. Returns a conflict for each version that stays unusable.
pub(super) async fn resolve(source: &mut Inventory, target: &Api) -> Result<Vec<Finding>, Failure> {
    let mut first_versions = BTreeMap::new();
    let mut conflicts = Vec::new();
    for key in source.versions.keys().cloned().collect::<Vec<_>>() {
        let Some(mut unresolved) = unresolved_of(source, &key) else { continue };

        if unresolved.fault.is_some() {
            for path in unresolved.paths {
                let subject = subject_of(&path, &key);
                if !first_versions.contains_key(&subject) {
                    first_versions.insert(subject.clone(), add_subject(source, target, &subject).await?);
                }
                if let (Some(number), Some(version)) = (first_versions[&subject], source.versions.get_mut(&key)) {
                    let reference = StoredReference { subject: path.clone(), name: path, version: number.into() };
                    version.content.references.push(reference);
                }
            }
            unresolved = unresolved_of(source, &key).unwrap_or(Unresolved { paths: Vec::new(), fault: None });
        }

        match unresolved.fault {
            Some(fault) => conflicts.push(conflict(&key, &unresolved.paths, &fault)),
            None => unresolved.paths.iter().for_each(|path| source.add_caveat(caveat(path))),
        }
    }
    Ok(conflicts)
}

/// Returns `None` unless the version is a Protobuf schema that has unresolved imports or references.
fn unresolved_of(source: &Inventory, key: &VersionKey) -> Option<Unresolved> {
    let content = &source.versions[key].content;
    if content.schema_type != "PROTOBUF" {
        return None;
    }
    // A text that cannot be parsed gets its own conflict later.
    let Ok(Schema::Protobuf(schema)) = soundness::parsed(source, key) else { return None };
    let paths = schema.unresolved_imports();
    if paths.is_empty() && content.references.is_empty() {
        return None;
    }
    Some(Unresolved { paths, fault: schema.validate(true).err().map(|error| error.to_string()) })
}

fn subject_of(path: &str, importer: &VersionKey) -> Subject {
    Subject::new(importer.subject.context().clone(), path)
}

/// Adds the target's versions of a subject to `source`, and returns the number of the first usable one. The first is
/// taken so that a later version of the file does not change what a repeated import writes.
async fn add_subject(source: &mut Inventory, target: &Api, subject: &Subject) -> Result<Option<u32>, Failure> {
    for number in target.numbers(all_versions(subject)).await? {
        let key = VersionKey::new(subject, number);
        if let Some(found) = target.version(&key).await? {
            source.insert(key, found.stored);
        }
    }
    Ok(source.versions_of(subject).find(|(_, version)| version.is_usable()).map(|(key, _)| key.number))
}

fn conflict(key: &VersionKey, paths: &[String], fault: &str) -> Finding {
    let number = key.number;
    if paths.is_empty() {
        let message = format!("version {number} is not valid with the target's subjects for its imports: {fault}");
        return Finding::unresolved(&key.subject, message);
    }

    let register = |path: &String| format!("`{}`", Command::new("register", &[&shown(&subject_of(path, key)), path]));
    let commands: Vec<_> = paths.iter().map(register).collect();
    let message = format!(
        "version {number} imports {}, which the target lacks ({fault}); take what is missing from the library of Glue's serializers, run {} against the target, and import again",
        paths.join(" and "),
        commands.join(" and ")
    );
    Finding::unresolved(&key.subject, message)
}

fn caveat(path: &str) -> Caveat {
    Caveat {
        summary: "a client that resolves every import needs the files that the warnings name",
        warning: format!(
            "schemas import {path}, which the target lacks; they use none of its types, so they are copied"
        ),
    }
}
