//! The tables `metadata` and `rules` of `registrar.toml`. They are read into the server's types when the file is loaded, so
//! that no later check meets one that it cannot read. A registry would drop a mistyped member in silence.

use registrar_explain::hazards::Rules;
use serde::{Deserialize, Deserializer, Serialize, de};
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;

/// A text, or a number or boolean that a registry stores as one.
#[derive(Serialize)]
#[serde(transparent)]
struct Scalar(Value);

impl<'de> Deserialize<'de> for Scalar {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let why = match toml::Value::deserialize(deserializer)? {
            toml::Value::Table(_) => "a text is expected here; put a name with dots in quotes, as in \"a.b\" = \"c\"",
            toml::Value::Array(_) => "a text is expected here, and not a list",
            toml::Value::Datetime(_) => "a text is expected here; put the date in quotes",
            toml::Value::Float(number) if !number.is_finite() => "a text is expected here; put the value in quotes",
            scalar => return Ok(Self(json!(scalar))),
        };
        Err(de::Error::custom(why))
    }
}

#[derive(Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
struct MetadataTable {
    properties: Option<BTreeMap<String, Scalar>>,
    tags: Option<BTreeMap<String, Tags>>,
    sensitive: Option<Vec<Scalar>>,
}

#[derive(Deserialize, Serialize)]
#[serde(
    untagged,
    expecting = "a list of tags is expected here; put a path with dots in quotes, as in \"A.b\" = [\"PII\"]"
)]
enum Tags {
    List(Vec<Scalar>),
}

#[derive(Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
struct RulesTable {
    #[serde(rename = "domainRules")]
    domain: Option<Vec<CheckedRule>>,
    #[serde(rename = "migrationRules")]
    migration: Option<Vec<CheckedRule>>,
    #[serde(rename = "encodingRules")]
    encoding: Option<Vec<CheckedRule>>,
}

#[derive(Deserialize, Serialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
struct RuleTable {
    name: Option<Scalar>,
    doc: Option<Scalar>,
    kind: Option<Scalar>,
    mode: Option<Scalar>,
    r#type: Option<Scalar>,
    tags: Option<Vec<Scalar>>,
    params: Option<BTreeMap<String, Scalar>>,
    expr: Option<Scalar>,
    on_success: Option<Scalar>,
    on_failure: Option<Scalar>,
    disabled: Option<Scalar>,
}

/// A rule that the server's types can hold.
#[derive(Deserialize, Serialize)]
#[serde(try_from = "RuleTable")]
struct CheckedRule(Map<String, Value>);

impl TryFrom<RuleTable> for CheckedRule {
    type Error = serde_json::Error;

    fn try_from(table: RuleTable) -> Result<Self, Self::Error> {
        let mut members = given_members(&table);
        // A registry takes these only in capitals.
        for key in ["kind", "mode"] {
            if let Some(Value::String(choice)) = members.get_mut(key) {
                choice.make_ascii_uppercase();
            }
        }

        Rules::from_json(&json!({"ruleSet": {"domainRules": [members]}}))?;
        Ok(Self(members))
    }
}

fn given_members(table: &impl Serialize) -> Map<String, Value> {
    let Value::Object(mut members) = json!(table) else { return Map::new() };
    members.retain(|_, value| !value.is_null());
    members
}

pub(super) fn read_metadata<'de, D: Deserializer<'de>>(table: D) -> Result<Option<Map<String, Value>>, D::Error> {
    Ok(Some(given_members(&MetadataTable::deserialize(table)?)))
}

pub(super) fn read_rules<'de, D: Deserializer<'de>>(table: D) -> Result<Option<Map<String, Value>>, D::Error> {
    Ok(Some(given_members(&RulesTable::deserialize(table)?)))
}
