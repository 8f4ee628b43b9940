//! The fields of a schema as a tree.

use super::cut::{self, Fitting};
use crate::address::PageName;
use crate::error::PageError;
use crate::page::Page;
use maud::{Markup, html};
use registrar_formats::review::{Outline, TreeRow, field_tree};
use serde_json::Value;

/// Deeper rows begin in the same column. Their level is still told to a screen reader.
const MAX_INDENT: usize = 8;

/// `metadata` is that of the version, whose tags count for the paths that they name.
pub(crate) fn of(page: &Page<'_>, outline: &Outline, metadata: Option<&Value>) -> Result<Markup, PageError> {
    let paths = metadata.and_then(|metadata| metadata["tags"].as_object()).into_iter().flatten();
    let tags: Vec<_> = paths
        .flat_map(|(path, tags)| tags.as_array().into_iter().flatten().filter_map(|tag| Some((&**path, tag.as_str()?))))
        .collect();
    let rows = field_tree(outline, &tags).map_err(PageError::unfit)?;
    let shown = Fitting::of(page, rows.len(), rows.iter().enumerate().map(|(at, one)| row(page, at, one)));
    Ok(html! {
        (shown.note("types and fields", "The schema text shows everything."))
        ul.tree aria-label="Types and fields" { (shown) }
    })
}

fn row(page: &Page<'_>, at: usize, row: &TreeRow<'_>) -> Markup {
    let declared = row.declaration;
    let search = |tag: &str| page.to_here(PageName::Subjects).with("q", format!("tag:\"{}\"", tag.replace('"', "")));
    html! {
        li id={ "field-" (at) } class={ "level-" (row.depth.min(MAX_INDENT)) } aria-level=(row.depth + 1) {
            a.name href={ "#field-" (at) } {
                bdi {
                    @if row.name.trim().is_empty() { "\"" (cut::line(&row.name)) "\"" } @else { (cut::line(&row.name)) }
                }
                @if let Some(number) = declared.number {
                    span.muted { " = " (number) }
                }
            }
            " "
            code.kind { (cut::line(&declared.kind)) }
            @for name in ["format", "enum", "const", "default", "oneof", "size"] {
                @if let Some(value) = declared.attributes.get(name) {
                    " "
                    span.muted {
                        (name)
                        " "
                        code { (cut::line(value)) }
                    }
                }
            }
            @if declared.attributes.get("required").is_some_and(|value| value == "true") {
                " "
                span.badge.plain { "required" }
            }
            @for tag in &row.tags {
                " "
                a.badge.tag href=(search(tag)) {
                    "#"
                    bdi { (tag) }
                }
            }
            @if let Some(doc) = &declared.facts.doc {
                p.muted {
                    bdi { (cut::line(doc)) }
                }
            }
        }
    }
}
