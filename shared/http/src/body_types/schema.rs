//! Schemas and tags to register (rest-api.md §3.1, §4.2).

use super::shape::Shape::{Choice, Flag, Integer, List, Named, Text};
use super::shape::{Type, names, nullable};
use registrar_api as api;
use registrar_model::SchemaType;

pub(crate) fn schema_types() -> Vec<&'static str> {
    names(SchemaType::ALL, SchemaType::name)
}

pub(crate) static SCHEMA_REQUEST: Type = Type {
    name: "SchemaRequest",
    meaning: "A schema to register, to look up or to check.",
    members: &[
        nullable(
            "version",
            Integer(-1),
            "The number of the new version: that of the next version, -1 for the next or latest, 0 for any.",
        ),
        nullable("id", Integer(-1), "The id of the schema, which needs mode IMPORT; a negative number means no id."),
        nullable("schemaType", Choice(schema_types), "The schema language; AVRO if absent."),
        nullable("references", List(&Named(api::SchemaReference::NAME)), "The schemas it refers to."),
        nullable("metadata", Named(api::Metadata::NAME), "The metadata. Absent and empty metadata differ."),
        nullable("ruleSet", Named(api::RuleSet::NAME), "The rules."),
        nullable("schema", Text, "The schema text. Without it, the text of the latest version is registered."),
        nullable(
            "schemaTagsToAdd",
            List(&Named(api::SchemaTags::NAME)),
            "Tags to write into the text; on registration only.",
        ),
        nullable(
            "schemaTagsToRemove",
            List(&Named(api::SchemaTags::NAME)),
            "Tags to remove from the text; on registration only.",
        ),
        nullable(
            "propagateSchemaTags",
            Flag,
            "Whether the schema gets the tags of the latest version; on registration only.",
        ),
    ],
};

pub(crate) static TAG_REQUEST: Type = Type {
    name: "TagSchemaRequest",
    meaning: "The differences between a version and the copy to register.",
    members: &[
        nullable("newVersion", Integer(0), "The number of the copy; that of the next version if absent."),
        nullable("tagsToAdd", List(&Named(api::SchemaTags::NAME)), "Tags to write into the text."),
        nullable("tagsToRemove", List(&Named(api::SchemaTags::NAME)), "Tags to remove from the text."),
        nullable("metadata", Named(api::Metadata::NAME), "Metadata in place of those of the version."),
        nullable(
            "ruleSet",
            Named(api::RuleSet::NAME),
            "Rules in place of those of the version; not together with `rulesToMerge` and `rulesToRemove`.",
        ),
        nullable("rulesToMerge", Named(api::RuleSet::NAME), "Rules to add, or to replace by name."),
        nullable("rulesToRemove", List(&Text), "Names of rules to remove."),
    ],
};
