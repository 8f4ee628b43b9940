//! A Protobuf subject `Service` that is shaped like the API of a real service: a large file with many versions, whose
//! many imports have versions of their own. No schema is small enough to be copied into its version row.

use crate::schemas::subject;
use registrar_model::ContentRule;
use registrar_registry::{PRESETS, ReferenceRequest, RegisterOptions, Registry, SchemaRequest};

/// The number of versions of `Service`. Each but the first imports a new version of one part.
pub const VERSIONS: usize = 120;
/// The number of files that `Service` imports directly. Each of them imports `Common`.
pub const PARTS: usize = 24;
const MESSAGES: usize = 30;
const FIELDS: usize = 10;

/// Registers the imports and all versions of `Service`.
pub async fn register(registry: &Registry) {
    let mut files = vec![("Common".to_owned(), file("Common", &[], ""))];
    files.extend((0..PARTS).map(|number| part(number, 1)));
    for version in 1..=VERSIONS {
        if version > 1 {
            let number = (version - 2) % PARTS;
            files.push(part(number, version_of_part(number, version)));
        }
        // Only the first version has this field, so a finding about it shows that all versions were searched.
        let first = if version == 1 { "string first = 9999;" } else { "" };
        files.push(("Service".to_owned(), service(version, &format!("{first} {}", notes(version)))));
    }

    let options = RegisterOptions { force: true, ..RegisterOptions::default() };
    for (name, request) in files {
        let outcome = Box::pin(registry.register(&subject(&name), request, &options)).await;
        assert!(outcome.is_ok(), "{name}: {outcome:?}");
    }
}

/// Returns the request for the latest version of `Service`, with `fields` added to the message that versions change.
pub fn edit(fields: &str) -> SchemaRequest {
    service(VERSIONS, &format!("{} {fields}", notes(VERSIONS)))
}

/// Returns the rule of the preset `evolution-lint`, which searches the whole history.
pub fn evolution_lint() -> ContentRule {
    PRESETS.iter().find(|preset| preset.name == "evolution-lint").unwrap().rule().unwrap()
}

fn service(version: usize, changing_fields: &str) -> SchemaRequest {
    let imports: Vec<_> =
        (0..PARTS).map(|number| (format!("Part{number}"), version_of_part(number, version))).collect();
    file("Service", &imports, changing_fields)
}

fn part(number: usize, version: usize) -> (String, SchemaRequest) {
    let name = format!("Part{number}");
    let request = file(&name, &[("Common".to_owned(), 1)], &notes(version));
    (name, request)
}

/// Returns the version of a part that a version of `Service` imports.
fn version_of_part(number: usize, service_version: usize) -> usize {
    1 + (service_version + PARTS - 2 - number) / PARTS
}

/// Returns the fields of which each version of a file adds one.
fn notes(version: usize) -> String {
    (1..=version).map(|number| format!("string note_{number} = {number};")).collect::<Vec<_>>().concat()
}

/// Returns a file whose messages use the first message of each import. The message `Changing` has `changing_fields`.
fn file(name: &str, imports: &[(String, usize)], changing_fields: &str) -> SchemaRequest {
    let mut lines = vec![format!("syntax = 'proto3'; package {};", name.to_lowercase())];
    lines.extend(imports.iter().map(|(import, _)| format!("import '{import}.proto';")));
    for message in 0..MESSAGES {
        lines.push(format!("message M{message} {{"));
        for field in 1..=FIELDS {
            // Names that hardly repeat keep the compressed file as large as a real one.
            let noise = (message * FIELDS + field).wrapping_mul(0x9e37_79b9_7f4a_7c15);
            lines.push(format!("string field_{noise:x} = {field};"));
        }
        if let Some((import, _)) = imports.get(message % imports.len().max(1)) {
            lines.push(format!("{}.M0 imported = {};", import.to_lowercase(), FIELDS + 1));
        }
        lines.push("}".to_owned());
    }
    lines.push(format!("message Changing {{ {changing_fields} }}"));

    let reference = |(import, version): &(String, usize)| ReferenceRequest {
        name: Some(format!("{import}.proto")),
        subject: Some(import.clone()),
        version: (*version).try_into().ok(),
    };
    SchemaRequest {
        schema: Some(lines.join("\n")),
        schema_type: Some("PROTOBUF".to_owned()),
        references: imports.iter().map(reference).collect(),
        ..SchemaRequest::default()
    }
}
