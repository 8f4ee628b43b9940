//! Reads a content rule, a check that the operator sets for new schemas, from a JSON request body.

use crate::protocol::read::{BodyError, Members, boolean, list, string};
use crate::protocol::request_error::RequestError;
use crate::protocol::shape::Shape::{Any, Choice, Flag, List, Text};
use crate::protocol::shape::{Type, names, nullable};
use registrar_formats::json_text::{JsonKind, KeyOrder, Value};
use registrar_model::{ContentRule, ContentRuleName, ContentRuleType, SchemaType, Severity, SubjectGlob};
use registrar_registry::{ContentRuleError, PRESETS, Preset, RegistryError};

const NAME: &str = "Up to 100 letters, digits, `.`, `_` and `-`.";
const LEVEL: &str = "ERROR refuses a schema that breaks the rule; WARN registers it with a warning.";
const SUBJECTS: &str =
    "Subjects in which `*` is any text: `orders-*` in the default context, `:*:orders-*` in every one. None means all.";
const SCHEMA_TYPES: &str = "The schema types to which the rule applies. None means all.";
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
        nullable("rule_type", Choice(rule_types), "What the rule looks at. Case and underscores are ignored."),
        nullable("config", Any, "The parameters of the type: an object, or its JSON text."),
        nullable("level", Choice(severities), LEVEL),
        nullable("subjects", List(&Text), SUBJECTS),
        nullable("schema_types", List(&Choice(schema_types)), SCHEMA_TYPES),
        nullable("description", Text, DESCRIPTION),
        nullable("active", Flag, "Whether the rule is applied; true if absent."),
    ],
};

/// Reads a content rule from a request body, and refuses unknown members. `named` is the rule's name in the request's
/// path, if the path has one.
pub(crate) fn read(value: Value<'_>, named: Option<&str>) -> Result<ContentRule, RequestError> {
    let members = Members::of(value, &CONTENT_RULE_REQUEST)?;
    let known = || CONTENT_RULE_REQUEST.members.iter().map(|member| member.name);
    // A misspelt `subjects` would make the rule hold for all.
    if let Some((name, _)) = value.members().find(|(name, _)| !known().any(|known| known == *name)) {
        return Err(unknown("member", name, known()));
    }
    let preset = members.get("preset", string)?.map(|name| preset(&name)).transpose()?;
    let rule_type = members.get("rule_type", string)?.map(|text| rule_type(&text)).transpose()?;
    let (rule_type, config) = match (&preset, rule_type, members.get("config", config)?) {
        (Some(preset), None, None) => (preset.rule_type, preset.config.clone()),
        (None, Some(rule_type), config) => (rule_type, config.unwrap_or_else(|| "{}".to_owned())),
        _ => return Err(invalid("it needs either preset, or rule_type with its config".to_owned())),
    };
    // Without its null, a list such as `[null]` would be empty, and make the rule hold for all.
    let has_null =
        |name: &&str| value.get(name).is_some_and(|list| list.items().any(|item| item.kind() == JsonKind::Null));
    if let Some(name) = ["subjects", "schema_types"].into_iter().find(has_null) {
        return Err(invalid(format!("the list {name} has a null")));
    }
    let texts = |name| members.get(name, |value| list(value, string)).map(Option::unwrap_or_default);
    Ok(ContentRule {
        name: name(members.get("name", string)?.as_deref(), named, preset.as_ref())?,
        rule_type,
        config,
        severity: members.get("level", string)?.map_or(Ok(Severity::Error), |text| severity(&text))?,
        subjects: texts("subjects")?.into_iter().map(SubjectGlob).collect(),
        schema_types: texts("schema_types")?.iter().map(|text| schema_type(text)).collect::<Result<_, _>>()?,
        description: members.get("description", string)?.or_else(|| preset?.description),
        is_active: members.get("active", boolean)?.unwrap_or(true),
    })
}

fn name(
    in_body: Option<&str>,
    in_path: Option<&str>,
    preset: Option<&ContentRule>,
) -> Result<ContentRuleName, RequestError> {
    if in_body.zip(in_path).is_some_and(|(one, other)| one != other) {
        return Err(invalid("name differs from the name in the path".to_owned()));
    }
    let text = in_path.or(in_body).or(preset.map(|preset| preset.name.as_str()));
    let reason = "name must be 1 to 100 letters, digits, '.', '_' and '-', the first a letter or digit";
    text.and_then(ContentRuleName::parse).ok_or_else(|| invalid(reason.to_owned()))
}

fn config(value: Value<'_>) -> Result<Option<String>, BodyError> {
    if value.kind() == JsonKind::Object { Ok(Some(value.to_text(KeyOrder::Kept))) } else { string(value) }
}

fn preset(name: &str) -> Result<ContentRule, RequestError> {
    let found = PRESETS.iter().find(|preset| preset.name == name).and_then(Preset::rule);
    found.ok_or_else(|| unknown("preset", name, PRESETS.iter().map(|preset| preset.name)))
}

fn rule_type(text: &str) -> Result<ContentRuleType, RequestError> {
    let known = ContentRuleType::ALL.iter().map(|one| one.name());
    ContentRuleType::parse(text).ok_or_else(|| unknown("rule_type", text, known))
}

fn severity(text: &str) -> Result<Severity, RequestError> {
    Severity::parse(text).ok_or_else(|| unknown("level", text, Severity::ALL.iter().map(|one| one.name())))
}

fn schema_type(text: &str) -> Result<SchemaType, RequestError> {
    let known = SchemaType::ALL.iter().map(|one| one.name());
    SchemaType::parse(&text.to_ascii_uppercase()).ok_or_else(|| unknown("schema type", text, known))
}

fn unknown(what: &str, text: &str, known: impl Iterator<Item = &'static str>) -> RequestError {
    invalid(format!("the {what} '{text:.100}' is unknown; there are {}", known.collect::<Vec<_>>().join(", ")))
}

fn invalid(reason: String) -> RequestError {
    RegistryError::from(ContentRuleError::Invalid(reason)).into()
}
