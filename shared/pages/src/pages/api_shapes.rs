//! Renders the types and descriptions of the OpenAPI document for the API reference pages.

use super::api::text;
use crate::address::PageName;
use crate::html::controls::table;
use crate::html::notice::badge;
use crate::page::Page;
use maud::{Markup, html};
use serde_json::Value;

/// Renders a description from the OpenAPI document. Its only Markdown is paragraphs, and code between backticks.
pub(crate) fn prose(markdown: &str) -> Markup {
    html! {
        @for paragraph in markdown.split("\n\n").filter(|paragraph| !paragraph.is_empty()) {
            p.prose {
                @for (at, part) in paragraph.split('`').enumerate() {
                    @if at % 2 == 1 {
                        code { (part) }
                    } @else { (part) }
                }
            }
        }
    }
}

/// Renders an OpenAPI type in a few words, such as "list of string". A named type becomes a link and is not followed,
/// so the recursion goes no deeper than the document's own nesting.
pub(crate) fn shape(page: &Page<'_>, schema: &Value) -> Markup {
    let branches = ["anyOf", "oneOf", "enum", "type"].iter().find_map(|keyword| schema[keyword].as_array());
    html! {
        @if let Some((_, name)) = text(schema, "$ref").rsplit_once('/') {
            a href=(page.to_here(PageName::Api).with("type", name)) { (name) }
        } @else if let Some(first) = schema["allOf"].get(0) {
            (shape(page, first))
        } @else if let Some(items) = schema.get("items") {
            "list of "
            (shape(page, items))
        } @else if let Some(branches) = branches {
            @for (at, branch) in branches.iter().enumerate() {
                @if at > 0 { " or " }
                @if branch.is_object() { (shape(page, branch)) } @else {
                    code { (branch.as_str().map_or_else(|| branch.to_string(), str::to_owned)) }
                }
            }
        } @else {
            code { (schema["type"].as_str().unwrap_or("any")) }
        }
    }
}

/// Renders the table of an OpenAPI type's members, or nothing if the type has none.
pub(crate) fn members(page: &Page<'_>, schema: &Value) -> Markup {
    let Some(members) = schema["properties"].as_object().filter(|members| !members.is_empty()) else {
        return Markup::default();
    };
    let is_required =
        |name: &str| schema["required"].as_array().is_some_and(|names| names.iter().any(|one| one == name));
    let row = |(name, member): (&String, &Value)| {
        [
            html! {
                code { (name) }
                @if is_required(name) { " " (badge("required")) }
            },
            shape(page, member),
            prose(text(member, "description")),
        ]
    };
    table("Members", ["Member", "Type", "Meaning"], members.iter().map(row))
}
