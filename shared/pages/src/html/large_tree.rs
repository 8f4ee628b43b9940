//! What makes a long tree of fields readable: folds, an index of its types, and a filter.

use super::cut::{TruncatedList, unbroken};
use crate::page::Page;
use maud::{Markup, html};
use registrar_formats::review::{SubschemaRole, TreeRow};

/// The deepest level of indentation in a tree of fields. Deeper rows begin in the same column, and have no folds of
/// their own. Their level is still told to a screen reader.
const MAX_INDENT: usize = 8;
/// The most bytes of HTML that surround a row of the tree: its list item, and the element that folds its children.
pub(super) const FRAME_BYTES: usize = 200;

/// A row of a schema's tree of fields that fits on the page, with its index and its rendered HTML.
pub(super) struct Entry<'a> {
    pub(super) at: usize,
    pub(super) row: &'a TreeRow<'a>,
    pub(super) markup: &'a Markup,
    pub(super) is_type: bool,
}

impl Entry<'_> {
    pub(super) fn item(&self, inner: &Markup) -> Markup {
        html! {
            li id={ "field-" (self.at) } class={ "level-" (self.level()) } aria-level=(self.row.depth + 1) {
                div.row { (self.markup) }
                (inner)
            }
        }
    }

    fn level(&self) -> usize {
        self.row.depth.min(MAX_INDENT)
    }

    /// Returns the name under which the index of types lists this row: the type's name without its namespace.
    /// Definitions of JSON Schema may share a name, so they keep their path.
    fn short_name(&self) -> String {
        let name = self.row.name.as_str();
        if let (Some(path), SubschemaRole::Definition) = (&self.row.path, self.row.declaration.facts.role) {
            return path.replace(".definitions.", ".").replace(".$defs.", ".").trim_start_matches("$.").to_owned();
        }
        match name.rsplit_once('.') {
            Some((namespace, own)) if namespace.starts_with(char::is_lowercase) => own.to_owned(),
            _ => name.to_owned(),
        }
    }
}

pub(super) fn of(page: &Page<'_>, entries: &[Entry<'_>]) -> Markup {
    let mut types: Vec<_> = entries.iter().filter(|entry| entry.is_type).collect();
    types.sort_by_cached_key(|entry| entry.short_name().to_lowercase());
    let link =
        |entry: &&Entry<'_>| html! { a href={ "#field-" (entry.at) } { bdi { (unbroken(&entry.short_name())) } } };
    let index = TruncatedList::of(page, types.len(), types.iter().map(link));
    html! {
        div.outline {
            div.finder {
                div.field data-scripted hidden {
                    label for="filter" { "Filter types and fields" }
                    input #filter type="text" autocomplete="off" autocapitalize="none" spellcheck="false";
                    span.muted #filtered role="status" {}
                }
                @if types.len() > 1 {
                    nav.index aria-label="Types" { (index) (index.note("types", "The tree has the others.")) }
                }
            }
            ul.tree aria-label="Types and fields" { (nested(entries)) }
        }
    }
}

/// Groups the rows of a field tree: returns each outermost row with the rows that are nested below it.
fn families<'e, 'a>(entries: &'e [Entry<'a>]) -> Vec<(&'e Entry<'a>, &'e [Entry<'a>])> {
    let level = entries.first().map_or(0, Entry::level);
    entries.chunk_by(|_, next| next.level() > level).filter_map(<[_]>::split_first).collect()
}

/// Renders rows of the tree as nested lists that can be folded. It recurses at most [`MAX_INDENT`] times.
fn nested(entries: &[Entry<'_>]) -> Markup {
    let all = families(entries);
    let fold = |entry: &Entry<'_>, within: &[Entry<'_>]| {
        html! {
            // An only child, such as the type of a field, opens with its parent.
            @if !within.is_empty() {
                details.fold open[entry.at == 0 || all.len() == 1] {
                    summary { samp { (within.len()) } @if within.len() == 1 { " row" } @else { " rows" } }
                    ul { (nested(within)) }
                }
            }
        }
    };
    html! { @for (entry, within) in &all { (entry.item(&fold(entry, within))) } }
}
