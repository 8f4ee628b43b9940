//! The results of a search (`docs/guides/search.md`).

use super::Shape::{Choice, Flag, Integer, List, Object, Text};
use super::Type;
use super::shape::{always, names, sometimes};
use crate::dto::search::kind_name;
use registrar_formats::EntityKind;
use registrar_model::SchemaType;

pub(crate) static FOUND_VERSION: Type = Type {
    name: "FoundVersion",
    meaning: "A version of which all terms of a search hold.",
    members: &[
        always("subject", Text, "The subject, with its context."),
        always("version", Integer(1), "The number of the version."),
        always("id", Integer(0), "The schema id."),
        always("schemaType", Choice(|| names(SchemaType::ALL, SchemaType::name)), "The language."),
        sometimes("deleted", Flag, "`true` if the version is soft-deleted."),
        sometimes("owners", List(&Text), "The metadata properties `owner` and `owner_…` that are not sensitive."),
        always("matchCount", Integer(0), "How many types and fields match; 0 if only subject, owner or namespace do."),
        always("matches", List(&Object(&MATCH)), "The first of them, at most 20."),
    ],
};

static MATCH: Type = Type {
    name: "SearchMatch",
    meaning: "A named type or a field that matches.",
    members: &[
        always("kind", Choice(|| names(EntityKind::all(), kind_name)), "Which of the two it is."),
        always("path", Text, "The full name, such as `shop.Order.email`; in JSON Schema `$.address.street`."),
        always("tags", List(&Text), "Its tags, in the text or by metadata."),
    ],
};
