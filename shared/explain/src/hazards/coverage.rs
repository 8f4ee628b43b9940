//! Which fields of one version the rules select for encryption, and whether clients can encrypt them.

use super::contract::{Contract, has_type, rule_name, rule_tags};
use super::hazard::{Hazard, HazardKind};
use super::tagged_fields::TaggedFields;
use registrar_formats::SchemaError;
use registrar_formats::field_graph::FieldNode;
use registrar_formats::review::Site;
use registrar_model::{Rule, RuleKind, RuleMode};

/// The field types that clients can encrypt. Cipher text takes the place of the value, so it fits no other type.
const ENCRYPTABLE_TYPES: [&str; 2] = ["string", "bytes"];

/// A field that a rule selects for encryption.
pub struct SelectedField<'a> {
    /// The field's full name, against which the paths of tags in the metadata are matched.
    pub full_name: String,
    /// Where the schema declares the field.
    pub site: Site,
    /// The first rule that selects the field for encryption.
    pub rule: &'a Rule,
    /// Whether the field has a type that some clients write as plain text, or fail on.
    pub has_unsupported_type: bool,
}

/// Returns the fields that clients are told to encrypt, also those of referenced schemas.
pub fn find_selected_fields(contract: Contract<'_>) -> Result<Vec<SelectedField<'_>>, SchemaError> {
    if !contract.runs_in_clients() {
        return Ok(Vec::new());
    }

    let fields = TaggedFields::build(contract)?;
    let mut selected = Vec::new();
    for field in fields.graph.fields() {
        let Some(rule) = contract.active_rules().find(|rule| selects(&fields, field, rule)) else { continue };
        selected.push(SelectedField {
            full_name: field.full_name.clone(),
            site: field.site.clone(),
            rule,
            has_unsupported_type: unsupported_type(&fields, field, rule).is_some(),
        });
    }
    Ok(selected)
}

/// Returns why a rule encrypts nothing in a version, as the end of a sentence; `None` if it selects a field or the
/// payload.
pub fn why_rule_is_idle(contract: Contract<'_>, rule: &Rule) -> Result<Option<String>, SchemaError> {
    if rule.disabled {
        return Ok(Some("it is disabled".to_owned()));
    }
    if !transforms_writes(rule) {
        return Ok(Some("it needs the kind TRANSFORM and the mode WRITEREAD".to_owned()));
    }
    if has_type(rule, "ENCRYPT_PAYLOAD") {
        return Ok(None);
    }

    let fields = TaggedFields::build(contract)?;
    if fields.graph.fields().any(|field| selects(&fields, field, rule)) {
        return Ok(None);
    }
    let tags: Vec<_> = rule_tags(rule).collect();
    if tags.is_empty() {
        return Ok(Some("no field has a scalar type".to_owned()));
    }
    Ok(Some(format!(
        "no scalar field has the tag {}; put that into the field's list \"confluent:tags\", or in Protobuf into \
         (confluent.field_meta).tags",
        tags.join(" or ")
    )))
}

pub(super) fn check_types(fields: &TaggedFields<'_>) -> Vec<Hazard> {
    let mut hazards = Vec::new();
    for field in fields.graph.fields() {
        let Some(rule) = fields.contract.active_rules().find(|rule| selects(fields, field, rule)) else { continue };
        let Some(type_name) = unsupported_type(fields, field, rule) else { continue };
        let message = format!(
            "The rule {} selects {}, but some clients write the type {type_name} as plain text, or fail; make it a string.",
            rule_name(rule),
            field.full_name
        );
        hazards.push(Hazard::of_field(HazardKind::TypeNotEncrypted, field, message));
    }
    hazards
}

fn unsupported_type<'f>(fields: &TaggedFields<'_>, field: &'f FieldNode, rule: &Rule) -> Option<&'f str> {
    if has_type(rule, "ENCRYPT_PAYLOAD") {
        return None;
    }
    // The client for Go skips such a map, and the one for Python fails on it.
    if field.is_protobuf_map {
        return Some("map");
    }
    let mut types = field.types.iter().map(String::as_str);
    types.find(|name| !ENCRYPTABLE_TYPES.contains(name) && !fields.graph.records.contains_key(*name))
}

/// Returns whether the field has at least one type that clients encrypt under this rule.
pub(super) fn can_encrypt(field: &FieldNode, rule: &Rule) -> bool {
    let has_encryptable_type = field.types.iter().any(|name| ENCRYPTABLE_TYPES.contains(&name.as_str()));
    has_type(rule, "ENCRYPT_PAYLOAD") || (has_encryptable_type && !field.is_protobuf_map)
}

pub(super) fn selects(fields: &TaggedFields<'_>, field: &FieldNode, rule: &Rule) -> bool {
    encrypts(rule, "ENCRYPT_PAYLOAD")
        || (encrypts(rule, "ENCRYPT") && fields.graph.has_scalar(field) && fields.is_selected(field, rule))
}

pub(super) fn encrypts(rule: &Rule, rule_type: &str) -> bool {
    has_type(rule, rule_type) && transforms_writes(rule)
}

fn transforms_writes(rule: &Rule) -> bool {
    rule.kind == RuleKind::Transform && matches!(rule.mode, RuleMode::Write | RuleMode::WriteRead)
}
