//! Where the documents of a JSON Schema lie in a folder, so that each `$ref` finds its file.

use super::inspect::links;
use crate::json::documents::unescape;
use crate::{NamedText, SchemaError, SchemaType};
use std::collections::{HashMap, HashSet};

/// How far a `$ref` may lead upwards from a schema, which is put into as many folders.
const MAX_LEVELS_UP: usize = 8;
/// At how many places one document may be needed. One that refers to an earlier version of itself would go on for ever.
const MAX_COPIES: usize = 8;

/// A document as a file.
#[derive(Clone, Debug)]
pub struct PlacedDocument {
    /// Its position among the references; `None` for the schema itself.
    pub reference: Option<usize>,
    /// Its path, with slashes. It comes from names that anybody may have chosen, so check that it stays in the folder.
    pub path: String,
    /// The URL that a `$ref` to it resolves to, if any.
    pub url: Option<String>,
    /// Whether it is found by its `$id`, wherever it lies.
    pub is_found_by_id: bool,
}

/// Returns what a `$ref` means in the document that has the name or URL `base`. A name keeps the `..` at its start.
pub fn relative_to(base: &str, written: &str) -> String {
    match base.rsplit_once('/') {
        Some((folder, _)) if !written.contains(':') => {
            let (scheme, folder) = folder.split_at(folder.find("://").map_or(0, |end| end + "://".len()));
            let path = match written.strip_prefix('/') {
                Some(_) if scheme.is_empty() => written.to_owned(),
                Some(rest) => format!("{}/{rest}", folder.split('/').next().unwrap_or(folder)),
                None => format!("{folder}/{written}"),
            };
            format!("{scheme}{}", without_dots(&path))
        }
        _ => written.to_owned(),
    }
}

/// Returns the URI that the parser of drafts 4 to 7 makes of a `$ref`, of an `$id` or of the name of a reference.
pub fn resolve_uri(base: &str, written: &str) -> String {
    crate::json::uri::resolve(base, written)
}

fn without_dots(path: &str) -> String {
    let mut parts = Vec::new();
    for part in path.split('/').filter(|part| !matches!(*part, "" | ".")) {
        if part != ".." || parts.pop_if(|last| *last != "..").is_none() {
            parts.push(part);
        }
    }
    format!("{}{}", if path.starts_with('/') { "/" } else { "" }, parts.join("/"))
}

/// Returns the path of the file for a document that is named by a URL.
pub fn path_of_url(url: &str) -> String {
    with_extension(unescape(url.split_once("://").map_or(url, |(_, address)| address)).replace(':', "_"))
}

/// Without an extension, a file would not be taken for a schema.
fn with_extension(path: String) -> String {
    let extension = path.rsplit('.').next().unwrap_or_default().to_ascii_lowercase();
    if matches!(&*extension, "json" | "yaml" | "yml") { path } else { path + ".json" }
}

/// Places a schema, if possible at `path`, and then all that it refers to.
pub fn document_paths(path: &str, text: &str, references: &[NamedText]) -> Result<Vec<PlacedDocument>, SchemaError> {
    let all = placed(path, text, references)?;
    let levels_up =
        all.iter().map(|one| one.path.split('/').take_while(|part| *part == "..").count()).max().unwrap_or(0);
    if levels_up == 0 {
        return Ok(all);
    }
    let (folder, name) = path.split_at(path.rfind('/').map_or(0, |slash| slash + 1));
    let deeper =
        format!("{}/", name.rsplit_once('.').map_or(name, |(stem, _)| stem)).repeat(levels_up.min(MAX_LEVELS_UP));
    placed(&format!("{folder}{deeper}{name}"), text, references)
}

fn placed(path: &str, text: &str, references: &[NamedText]) -> Result<Vec<PlacedDocument>, SchemaError> {
    let names: Vec<_> = references.iter().map(|one| one.name.split('#').next().unwrap_or_default()).collect();
    let places: HashMap<_, _> = names.iter().enumerate().rev().map(|(at, name)| (*name, at)).collect();
    let reference_links =
        references.iter().map(|one| links(SchemaType::Json, &one.text)).collect::<Result<Vec<_>, _>>()?;
    let root_links = links(SchemaType::Json, text)?;

    let mut all = vec![PlacedDocument { reference: None, path: path.to_owned(), url: None, is_found_by_id: false }];
    let mut copies = vec![HashSet::new(); references.len()];
    let mut next = 0;
    while let Some(referrer) = all.get(next).cloned() {
        next += 1;
        let referrer_links = referrer.reference.map_or(&root_links, |at| &reference_links[at]);
        let id = referrer_links.defined.first().filter(|id| id.contains("://") || id.starts_with('/'));
        let base = id
            .or(referrer.url.as_ref())
            .map(String::as_str)
            .or(referrer.reference.map(|at| names[at]))
            .unwrap_or_default();

        for written in &referrer_links.needed {
            let resolved = relative_to(base, written);
            let spellings = [&*resolved, written, written.trim_start_matches("./")];
            let Some(&at) = spellings.iter().find_map(|name| places.get(name)) else { continue };
            let document = referrer.beside(at, written, &resolved, reference_links[at].defined.contains(&resolved));
            if copies[at].len() < MAX_COPIES && copies[at].insert(document.path.clone()) {
                all.push(document);
            }
        }
    }

    // A reference that no document uses is placed beside the root, under its own name.
    let reached: HashSet<_> = all.iter().filter_map(|one| Some(&references[one.reference?].text)).collect();
    for at in (0..references.len()).filter(|&at| !reached.contains(&references[at].text)) {
        all.push(all[0].beside(at, names[at], names[at], false));
    }
    Ok(all)
}

impl PlacedDocument {
    /// Places the reference that this document calls `written`.
    fn beside(&self, reference: usize, written: &str, resolved: &str, has_that_id: bool) -> Self {
        let is_url = resolved.contains("://");
        let is_absolute = (is_url || has_that_id) && (written.contains(':') || written.starts_with('/'));
        let near = without_dots(&relative_to(&self.path, &unescape(written)));
        let path = if is_absolute {
            path_of_url(resolved.trim_start_matches('/'))
        } else if has_that_id {
            with_extension(near.clone())
        } else {
            near.clone()
        };
        let is_found_by_id = has_that_id && (self.is_found_by_id || path != near);
        Self { reference: Some(reference), path, url: is_url.then(|| resolved.to_owned()), is_found_by_id }
    }
}
