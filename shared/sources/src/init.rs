//! A first `registrar.toml`, from the files of a folder.

use crate::push::graph::Unit;
use crate::push::read_tree;
use crate::search::Search;
use crate::subjects::path_below;
use crate::tree::real_path;
use glob::Pattern;
use registrar_client::Failure;
use registrar_model::SchemaType;
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

const HINTS: &str = r#"
# include = ["third_party"]
# exclude = ["drafts"]
# context = "shop"
# level = "BACKWARD"

# The first rule that matches a file gives its subjects. Without one, a file has its import path, its full record name or its path.
# [[subjects]]
# files = "order.avsc"
# topic = "orders"

# [environments.production]
# level = "FULL_TRANSITIVE"
"#;

/// Returns the text of a configuration for `folder`, and the count of the schemas that it covers.
pub fn first_project_file(folder: &Path, note: fn(&str)) -> Result<(String, usize), Failure> {
    let (top, units) = (real_path(folder)?, read_tree(&Search::default(), &[folder.to_owned()], note)?.units);
    let (inside, outside): (Vec<_>, Vec<_>) = units.iter().partition(|unit| unit.schema.own.path().starts_with(&top));
    let relative = |path: &PathBuf| {
        let shared = top.ancestors().enumerate().find(|(_, above)| path.starts_with(above));
        let (up, shared) = shared.unwrap_or((0, top.as_path()));
        Some("../".repeat(up) + &path_below(path, shared))
            .filter(|text| !text.is_empty())
            .unwrap_or_else(|| ".".to_owned())
    };
    let (roots, above): (BTreeSet<_>, BTreeSet<_>) =
        roots_of(&inside).into_iter().partition(|root| root.starts_with(&top));
    let mut text =
        "# `registrar push` and `registrar check` read these folders. Paths of subjects begin at them.\n".to_owned();
    if above.is_empty() {
        text.extend(["roots = ", &json!(roots.iter().map(relative).collect::<Vec<_>>()).to_string(), "\n"]);
    } else {
        text += "# roots = [\".\"]\n";
    }
    let include: BTreeSet<_> = outside.iter().map(|unit| &unit.root).chain(&above).map(relative).collect();
    let hints = if include.is_empty() {
        HINTS.to_owned()
    } else {
        HINTS.replace("# include = [\"third_party\"]", &format!("include = {}", json!(include)))
    };
    Ok((text + &hints + &rules_for_shared_subjects(&inside, &top), inside.len()))
}

/// Returns the import roots of Protobuf, and for each other language the folder that has all its files.
fn roots_of(units: &[&Unit]) -> BTreeSet<PathBuf> {
    let of = |language| units.iter().filter(move |unit| unit.schema.own.schema_type == language);
    let mut roots: BTreeSet<_> = of(SchemaType::Protobuf).map(|unit| unit.root.clone()).collect();
    for language in [SchemaType::Avro, SchemaType::Json] {
        let first = of(language).next().map(|unit| unit.schema.own.path());
        let has_all = |folder: &&Path| of(language).all(|unit| unit.schema.own.path().starts_with(folder));
        roots.extend(first.and_then(|file| file.ancestors().skip(1).find(has_all)).map(Path::to_owned));
    }
    roots
}

fn rules_for_shared_subjects(units: &[&Unit], top: &Path) -> String {
    let mut owners = BTreeMap::<_, Vec<_>>::new();
    for unit in units {
        owners.entry(&unit.subjects[0]).or_default().push(&unit.schema.own);
    }
    let mut rules = BTreeMap::new();
    for (subject, all) in owners.into_iter().filter(|(_, all)| all.len() > 1) {
        for own in all {
            let file = path_below(own.path(), top);
            let name = if own.member.is_some() { format!("{file}-{{record}}") } else { file.clone() };
            let (files, name, subject) = (json!(format!("/{}", Pattern::escape(&file))), json!(name), json!(subject));
            rules.insert(file, format!("\n# Several files would have the subject {subject}.\n[[subjects]]\nfiles = {files}\nsubject = {name}\n"));
        }
    }
    rules.into_values().collect()
}
