//! Finds the configuration files and sample data that look like schemas, so that `init` can exclude them.

use crate::files::build_files::is_of_helm_chart;
use crate::files::input::{Syntax, is_example, is_schema_by_chance, lower_name};
use crate::files::text::LinkedSchema;
use crate::project::search::Listing;
use registrar_model::SchemaType;
use std::path::{Path, PathBuf};

/// Words in the name of a file or folder which suggest that it holds an application's configuration, not schemas.
const WORDS: [&str; 12] = [
    "application",
    "appsettings",
    "conf",
    "config",
    "configs",
    "configuration",
    "deploy",
    "deployment",
    "helm",
    "k8s",
    "kubernetes",
    "settings",
];

/// Returns the JSON and YAML files that look like schemas, but seem to be configuration or sample data. A file that a
/// schema imports, or that a rule matches, is never returned.
pub(super) fn find(Listing { mut reader, schemas, .. }: Listing<'_>, top: &Path) -> Vec<PathBuf> {
    // Files that cannot be linked are reported later.
    let linked: Vec<_> = schemas.into_iter().filter_map(|own| reader.link(own).ok()).collect();
    let imported = reader.imported.take();
    // In a repository that has only JSON Schemas, a name says too little.
    let trusts_names = linked.iter().any(|schema| schema.own.schema_type != SchemaType::Json);

    let mut found = Vec::new();
    for schema in &linked {
        let file = schema.own.path();
        if !matches!(Syntax::of(file), Some(Syntax::Json | Syntax::Yaml))
            || imported.contains(file)
            || reader.project.rule(file, top).is_some()
        {
            continue;
        }
        let is_named_so = trusts_names && schema.own.schema_type == SchemaType::Json && is_named_as_settings(file, top);
        if is_named_so || is_of_helm_chart(file, top) || is_data(schema) {
            found.push(file.to_owned());
        }
    }
    found
}

fn is_named_as_settings(file: &Path, top: &Path) -> bool {
    let below = file.strip_prefix(top).unwrap_or(file);
    let names: Vec<_> = below.ancestors().map(lower_name).collect();
    let is_among_schemas = names.iter().skip(1).any(|folder| folder.contains("schema") || folder == "json");
    !is_among_schemas && names.iter().any(|name| name.split('.').next().is_some_and(|stem| WORDS.contains(&stem)))
}

fn is_data(schema: &LinkedSchema) -> bool {
    let own = &schema.own;
    if lower_name(own.path()).contains(".schema.") {
        return false;
    }
    let is_nameless_avro = own.schema_type == SchemaType::Avro && own.links.defined.is_empty() && own.is_converted();
    is_schema_by_chance(&own.text) || ((is_nameless_avro || is_example(own.path())) && schema.validated().is_err())
}
