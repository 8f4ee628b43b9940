//! Parses the metadata and rules of a data contract as a user has typed them, and refuses unknown keys, which a
//! registry would drop silently.
//!
//! The type parameter `Scalar` parses each single value, so that a caller that reads TOML can give its own advice on a
//! wrong one.

use crate::hazards::Rules;
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;
use std::marker::PhantomData;

#[derive(Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
struct MetadataTable<Scalar> {
    properties: Option<BTreeMap<String, Scalar>>,
    tags: Option<BTreeMap<String, Tags<Scalar>>>,
    sensitive: Option<Vec<Scalar>>,
}

#[derive(Deserialize, Serialize)]
#[serde(
    untagged,
    expecting = "a list of tags is expected here; put a path with dots in quotes, as in \"A.b\" = [\"PII\"]"
)]
enum Tags<Scalar> {
    List(Vec<Scalar>),
}

#[derive(Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
struct RulesTable<Scalar: Serialize> {
    #[serde(rename = "domainRules")]
    domain: Option<Vec<CheckedRule<Scalar>>>,
    #[serde(rename = "migrationRules")]
    migration: Option<Vec<CheckedRule<Scalar>>>,
    #[serde(rename = "encodingRules")]
    encoding: Option<Vec<CheckedRule<Scalar>>>,
}

#[derive(Deserialize, Serialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
struct RuleTable<Scalar> {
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

/// The JSON members of a data contract rule that a user has written, after a check that the server can parse them.
#[derive(Deserialize, Serialize)]
#[serde(try_from = "RuleTable<Scalar>", bound(deserialize = "Scalar: Deserialize<'de>"))]
struct CheckedRule<Scalar: Serialize> {
    #[serde(flatten)]
    members: Map<String, Value>,
    #[serde(skip)]
    scalar: PhantomData<Scalar>,
}

impl<Scalar: Serialize> TryFrom<RuleTable<Scalar>> for CheckedRule<Scalar> {
    type Error = serde_json::Error;

    fn try_from(table: RuleTable<Scalar>) -> Result<Self, Self::Error> {
        let mut members = given_members(&table);
        // A registry takes these only in capitals.
        for key in ["kind", "mode"] {
            if let Some(Value::String(choice)) = members.get_mut(key) {
                choice.make_ascii_uppercase();
            }
        }

        Rules::from_json(&json!({"ruleSet": {"domainRules": [members]}}))?;
        Ok(Self { members, scalar: PhantomData })
    }
}

fn given_members(table: &impl Serialize) -> Map<String, Value> {
    let Value::Object(mut members) = json!(table) else { return Map::new() };
    members.retain(|_, value| !value.is_null());
    members
}

/// Reads metadata as a user has typed it, and returns it as the member `metadata` of a request. Unknown keys fail.
pub fn read_metadata<'de, Scalar: Deserialize<'de> + Serialize, D: Deserializer<'de>>(
    table: D,
) -> Result<Map<String, Value>, D::Error> {
    Ok(given_members(&MetadataTable::<Scalar>::deserialize(table)?))
}

/// Reads rules as a user has typed them, and returns them as the member `ruleSet` of a request. Unknown keys fail.
pub fn read_rules<'de, Scalar: Deserialize<'de> + Serialize, D: Deserializer<'de>>(
    table: D,
) -> Result<Map<String, Value>, D::Error> {
    Ok(given_members(&RulesTable::<Scalar>::deserialize(table)?))
}

/// Fails if the JSON member `name` of a registration or configuration holds metadata or rules that are malformed, as
/// by a mistyped key, which a registry would drop silently. Other members always pass.
pub fn check_member(name: &str, value: &Value) -> Result<(), serde_json::Error> {
    // The registry itself refuses what is no object, and a wrong `enableAt`.
    let Value::Object(members) = value else { return Ok(()) };
    match name {
        "metadata" | "defaultMetadata" | "overrideMetadata" => read_metadata::<Value, _>(value).map(drop),
        "ruleSet" | "defaultRuleSet" | "overrideRuleSet" => {
            let mut lists = members.clone();
            lists.remove("enableAt");
            read_rules::<Value, _>(&Value::Object(lists)).map(drop)
        }
        _ => Ok(()),
    }
}
