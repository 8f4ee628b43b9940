//! Finds an Avro type that a schema's references reach in two versions. The registry uses the first, and some clients
//! the last.

use super::hazard::{Hazard, HazardKind};
use crate::registry::{Registry, visible};
use registrar_api::{SchemaReference, SchemaString};
use registrar_client::calls;
use registrar_formats::SchemaType;
use registrar_formats::review::links;
use registrar_model::{Reference, Subject};
use std::collections::{HashMap, HashSet};

/// A faulty server could name new versions for ever.
const MAX_VERSIONS: usize = 10_000;

/// The version in which a type is first reached.
struct Definition {
    label: String,
    text: String,
}

/// Follows the references of an Avro schema of `subject`, as far as the caller may read them.
pub async fn find_version_conflicts<R: Registry>(
    registry: &R,
    subject: &str,
    references: &[SchemaReference<'_>],
) -> Result<Vec<Hazard>, R::Error> {
    let mut unread = targets(&Subject::parse(subject), references);
    let mut seen = HashSet::new();
    let mut definitions: HashMap<String, Definition> = HashMap::new();
    let mut hazards = Vec::new();

    while let Some((target, version)) = unread.pop() {
        let label = format!("{target}@{version}");
        if !seen.insert(label.clone()) {
            continue;
        }
        if seen.len() > MAX_VERSIONS {
            let message = format!("Only the first {MAX_VERSIONS} referenced versions are compared with each other.");
            hazards.push(Hazard::of_schema(HazardKind::TypeInTwoVersions, message));
            break;
        }

        let call = calls::version(&target, version).flag("deleted", true).read_as::<SchemaString<'static>>();
        let Some(schema) = visible(registry, call).await? else { continue };
        if SchemaType::parse(&schema.schema_type) != Some(SchemaType::Avro) {
            continue;
        }
        unread.extend(targets(&target, &schema.references));

        let outermost = links(SchemaType::Avro, &schema.schema).into_iter().flat_map(|links| links.defined).next();
        let Some(name) = outermost else { continue };
        let definition = || Definition { label: label.clone(), text: schema.schema.to_string() };
        let first = definitions.entry(name.clone()).or_insert_with(definition);
        if first.text != schema.schema {
            let message = format!(
                "The references reach {name} in two versions, {} and {label}, and clients differ in which one they use; \
                 refer to one version everywhere.",
                first.label
            );
            hazards.push(Hazard { name, ..Hazard::of_schema(HazardKind::TypeInTwoVersions, message) });
        }
    }
    Ok(hazards)
}

/// Returns subjects and versions as a stack, the first on top.
fn targets(referrer: &Subject, references: &[SchemaReference<'_>]) -> Vec<(Subject, i32)> {
    let references = references.iter().rev().cloned().map(Reference::from);
    references.map(|reference| (reference.target(referrer.context()), reference.version)).collect()
}
