//! Content rules.

use super::Shape::{Any, Choice, Flag, List, Text};
use super::Type;
use super::shape::{names, nullable};
use registrar_model::{ContentRuleType, SchemaType, Severity};

const NAME: &str = "Up to 100 letters, digits, `.`, `_` and `-`.";
const LEVEL: &str = "ERROR refuses a schema that breaks the rule; WARN registers it with a warning.";
const SUBJECTS: &str =
    "Subjects in which `*` is any text: `orders-*` in the default context, `:*:orders-*` in every one. None means all.";
const SCHEMA_TYPES: &str = "The languages that the rule holds for. None means all.";
const DESCRIPTION: &str = "What the rule is for.";

fn rule_types() -> Vec<&'static str> {
    names(ContentRuleType::ALL, ContentRuleType::name)
}

fn severities() -> Vec<&'static str> {
    names(Severity::ALL, Severity::name)
}

fn schema_types() -> Vec<&'static str> {
    names(SchemaType::ALL, SchemaType::name)
}

pub(crate) static CONTENT_RULE_REQUEST: Type = Type {
    name: "ContentRuleRequest",
    meaning: "A content rule, or a preset with what is to differ from it. Other members are refused.",
    members: &[
        nullable("name", Text, NAME),
        nullable("preset", Text, "The preset that gives name, `rule_type`, `config` and description."),
        nullable("rule_type", Choice(rule_types), "What the rule looks at. Case and underscores do not count."),
        nullable("config", Any, "The parameters of the type: an object, or its JSON text."),
        nullable("level", Choice(severities), LEVEL),
        nullable("subjects", List(&Text), SUBJECTS),
        nullable("schema_types", List(&Choice(schema_types)), SCHEMA_TYPES),
        nullable("description", Text, DESCRIPTION),
        nullable("active", Flag, "Whether the rule is applied; true if absent."),
    ],
};
