//! The fields of a schema as a tree.

use super::cut::{self, TruncatedList, visible};
use super::encryption::EncryptionMarks;
use super::large_tree::{self, Entry};
use super::notice::badge;
use crate::address::PageName;
use crate::error::PageError;
use crate::page::Page;
use crate::type_names::{Definition, Imported, TypeNames, labels};
use maud::{Markup, html};
use registrar_explain::tokens;
use registrar_formats::review::{Declaration, Outline, SubschemaRole, TreeRow, field_tree};
use registrar_model::Subject;
use serde_json::Value;
use std::collections::HashMap;
use std::hash::{DefaultHasher, Hasher};

/// The most rows of a tree of fields that is shown unfolded. A longer tree is folded, and gets an index and a filter.
const UNFOLDED_ROWS: usize = 50;
/// The most uses of a type that its row in the tree of fields lists unfolded. A longer list is folded.
const UNFOLDED_USES: usize = 3;
const MAX_USES: usize = 100;
/// The attributes of a type or field that its row in the tree shows. Most of them restrict the valid values.
const SHOWN_ATTRIBUTES: [&str; 21] = [
    "format",
    "enum",
    "const",
    "default",
    "oneof",
    "size",
    "pattern",
    "minLength",
    "maxLength",
    "minimum",
    "exclusiveMinimum",
    "maximum",
    "exclusiveMaximum",
    "multipleOf",
    "minItems",
    "maxItems",
    "uniqueItems",
    "minContains",
    "maxContains",
    "minProperties",
    "maxProperties",
];

/// One use of a named type: a row in some schema's tree of fields that refers to that type.
pub(crate) struct TypeUse {
    /// The version that uses the type, or `None` if the use is in the schema that defines the type.
    pub(crate) version: Option<(Subject, u32)>,
    /// The index of the row that uses the type, in its schema's tree of fields.
    pub(crate) row: usize,
    pub(crate) label: String,
}

/// The places that use each named type, by the type's full name, or in JSON Schema by its fragment, such as
/// `#/$defs/Address`.
pub(crate) type Uses = HashMap<String, Vec<TypeUse>>;

/// Returns the HTML id of the row with this full name. It is a hash, since the name may be long and have any letters.
pub(crate) fn anchor(path: &str) -> String {
    let mut hash = DefaultHasher::new();
    hash.write(path.as_bytes());
    format!("n{:x}", hash.finish())
}

fn link(definition: &Definition<'_>, text: &str) -> Markup {
    html! {
        a href={ @if let Some(page) = definition.page { (page) } "#" (anchor(&definition.key)) } { (text) }
    }
}

fn linked_kind(row: &TreeRow<'_>, types: &TypeNames<'_>) -> Markup {
    let kind = cut::line(&row.declaration.kind);
    let shown = Declaration { kind: kind.to_string(), ..Declaration::default() };
    html! {
        @if let Some(reference) = types.reference(row) {
            @if row.declaration.bare_reference().is_none() { (kind) " " }
            @let text = cut::line(&reference);
            @if let Some(definition) = types.referenced(&reference) { (link(&definition, &text)) } @else { (text) }
        } @else if types.is_json() {
            (kind)
        } @else {
            @for (name, punctuation) in shown.type_words() {
                @if let Some(definition) = types.named(name, row) {
                    (link(&definition, name.rsplit('.').next().unwrap_or(name)))
                } @else { (cut::breakable(name)) }
                (punctuation)
            }
        }
    }
}

/// Renders links to the fields that use a type, with one line for each schema. A long list is folded.
fn used_by(page: &Page<'_>, mut uses: Vec<&TypeUse>) -> Markup {
    uses.sort_by(|first, second| first.version.cmp(&second.version));
    let shown_uses = &uses[..uses.len().min(MAX_USES)];
    let lines = html! {
        @for uses_in_schema in shown_uses.chunk_by(|first, second| first.version == second.version) {
            (line_of_uses(page, uses_in_schema))
        }
        @if uses.len() > MAX_USES { p.uses { "The other uses are left out." } }
    };

    html! {
        @if uses.len() > UNFOLDED_USES {
            details.uses {
                summary { "Used in " samp { (uses.len()) } " places" }
                (lines)
            }
        } @else { (lines) }
    }
}

/// Renders "Used by …" for one or more uses, which all lie in the same schema.
fn line_of_uses(page: &Page<'_>, uses: &[&TypeUse]) -> Markup {
    let version = uses[0].version.as_ref();
    let address = version.map(|(subject, number)| page.to_version(subject, *number).to_string());
    html! {
        p.uses {
            @for (index, type_use) in uses.iter().enumerate() {
                (if index == 0 { "Used by " } else { ", " })
                a href={ (address.as_deref().unwrap_or_default()) "#field-" (type_use.row) } {
                    bdi { (visible(&type_use.label)) }
                }
            }
            @if let Some((subject, number)) = version { " in " bdi { (subject.to_string()) "@" (number) } }
        }
    }
}

/// Returns the tags in the metadata of a version, as pairs of a path and a tag.
fn metadata_tags(metadata: Option<&Value>) -> Vec<(&str, &str)> {
    let Some(tags_by_path) = metadata.and_then(|metadata| metadata["tags"].as_object()) else { return Vec::new() };
    let mut pairs = Vec::new();
    for (path, tags) in tags_by_path {
        for tag in tags.as_array().into_iter().flatten().filter_map(Value::as_str) {
            pairs.push((path.as_str(), tag));
        }
    }
    pairs
}

/// Renders the types and fields of a schema as a tree, with as many rows as fit on the page. The version's `metadata`
/// adds tags to fields. `imported` has the pages of referenced types, and `uses` the fields of other schemas that use
/// this schema's types.
pub(crate) fn of(
    page: &Page<'_>,
    outline: &Outline,
    metadata: Option<&Value>,
    imported: &Imported,
    mut uses: Uses,
    encryption: &EncryptionMarks,
) -> Result<Markup, PageError> {
    let tags = metadata_tags(metadata);
    let rows = field_tree(outline, &tags).map_err(PageError::unfit)?;
    let types = TypeNames::of(outline, &rows, imported);

    // Add the uses within this schema. The definition of one of its own types has no other page.
    for (at, (row, label)) in rows.iter().zip(labels(&rows)).enumerate() {
        for definition in types.used_by(row).into_iter().filter(|definition| definition.page.is_none()) {
            uses.entry(definition.key).or_default().push(TypeUse { version: None, row: at, label: label.to_owned() });
        }
    }

    let rendered_rows = rows.iter().enumerate().map(|(at, row)| render_row(page, at, row, &types, &uses, encryption));
    let fitting_rows = TruncatedList::framed(page, rows.len(), large_tree::FRAME_BYTES, rendered_rows);
    let mut entries = Vec::new();
    for (at, (row, markup)) in rows.iter().zip(fitting_rows.items()).enumerate() {
        entries.push(Entry { at, row, markup, is_type: types.is_defined_by(row) });
    }

    Ok(html! {
        (encryption.remarks(&rows))
        (fitting_rows.note("types and fields", "The schema text shows everything."))
        @if entries.len() > UNFOLDED_ROWS { (large_tree::of(page, &entries)) } @else {
            ul.tree aria-label="Types and fields" {
                @for entry in &entries { (entry.item(&Markup::default())) }
            }
        }
    })
}

/// Returns the `title` of a JSON Schema branch or array item, which otherwise is named only by its position.
fn title_of_part(row: &TreeRow<'_>) -> Option<String> {
    if row.depth == 0 || row.declaration.facts.role != SubschemaRole::Part {
        return None;
    }
    serde_json::from_str(row.declaration.attributes.get("title")?).ok()
}

/// Whether a type or field is marked `deprecated`. That is a keyword of JSON Schema, an option of Protobuf, and in Avro
/// a custom property whose value may be the reason.
fn is_deprecated(declared: &Declaration) -> bool {
    let has_option = |options: &String| {
        let tokens = tokens(options);
        let mut each = tokens.split(|token| token.is_sign && token.text == "," && token.depth == 0);
        each.any(|option| option.iter().map(|token| token.text).eq(["deprecated", "=", "true"]))
    };
    declared.attributes.get("deprecated").is_some_and(|value| !matches!(value.trim_matches('"'), "false" | "null"))
        || declared.attributes.get("options").is_some_and(has_option)
}

/// Renders one type or field of the tree: its name, type, constraints, tags and documentation, and the fields that use
/// it.
fn render_row(
    page: &Page<'_>,
    row_index: usize,
    row: &TreeRow<'_>,
    types: &TypeNames<'_>,
    uses: &Uses,
    encryption: &EncryptionMarks,
) -> Markup {
    let type_keys = types.keys(row);
    let uses: Vec<_> = type_keys.iter().filter_map(|key| uses.get(key)).flatten().collect();
    // A named type stands right below the field of its first use. If that is its only use, no link is needed.
    let is_only_used_above =
        !types.is_json() && matches!(uses[..], [only] if only.version.is_none() && only.row + 1 == row_index);

    let declared = row.declaration;
    let title = if types.is_json() { title_of_part(row) } else { None };
    let tag_search =
        |tag: &str| page.to_here(PageName::Subjects).with("q", format!("tag:\"{}\"", tag.replace('"', "")));

    html! {
        a.name id=[row.path.as_deref().map(anchor)] href={ "#field-" (row_index) } {
            @if let Some(title) = title { bdi { (cut::line(&title)) } " " }
            bdi { (visible(&row.name)) }
        }
        " "
        div {
            @if types.is_json() {
                @for key in &type_keys { span id=(anchor(key)) {} }
            }
            code.kind { (linked_kind(row, types)) }
            @for name in SHOWN_ATTRIBUTES {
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
            @if is_deprecated(declared) { " " (badge("deprecated")) }
            @for tag in &row.tags {
                " "
                a.badge.tag href=(tag_search(tag)) {
                    "#"
                    bdi { (tag) }
                }
            }
            (encryption.badges(row))
            @if let Some(doc) = &declared.facts.doc {
                p.muted.doc {
                    bdi { (cut::line(doc.trim())) }
                }
            }
            @if !is_only_used_above { (used_by(page, uses)) }
        }
        @if let Some(number) = declared.number { code.muted { " = " (number) } }
    }
}
