//! The tables `metadata` and `rules` of `registrar.toml`. They are read into the server's types when the file is
//! loaded, so that no later check meets one that it cannot read.

use registrar_client::view::Rules;
use registrar_explain::strict_contract;
use serde::{Deserialize, Deserializer, Serialize, de};
use serde_json::{Map, Value, json};

/// The metadata property with which a registry numbers a text that it stores a second time.
pub const VERSION_PROPERTY: &str = "confluent:version";

/// The metadata and rules of one subject, as `pull` records them.
#[derive(Clone, Debug, Default, Deserialize, PartialEq, Eq)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct ContractTables {
    #[serde(deserialize_with = "read_metadata")]
    pub(crate) metadata: Option<Map<String, Value>>,
    #[serde(deserialize_with = "read_rules")]
    pub(crate) rules: Option<Map<String, Value>>,
}

impl ContractTables {
    /// Returns the tables for a registered `version`. They lack the property that a registry gives its own versions,
    /// and the values of sensitive properties, which do not belong in Git.
    pub(crate) fn of_version(version: &Value) -> Self {
        let mut metadata = version["metadata"].clone();
        let secrets: Vec<_> =
            version["metadata"]["sensitive"].as_array().into_iter().flatten().filter_map(Value::as_str).collect();
        if let Some(properties) = metadata.get_mut("properties").and_then(Value::as_object_mut) {
            properties.retain(|name, _| name != VERSION_PROPERTY && !secrets.contains(&name.as_str()));
        }

        let mut rules = version["ruleSet"].clone();
        let lists = rules.as_object_mut().into_iter().flat_map(Map::values_mut).filter_map(Value::as_array_mut);
        for rule in lists.flatten().filter_map(Value::as_object_mut) {
            rule.retain(|_, value| !is_unset(value));
        }
        Self { metadata: table_of(metadata), rules: table_of(rules) }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.metadata.is_none() && self.rules.is_none()
    }

    /// Returns the owners that the metadata name. They count where no configuration names one.
    pub(crate) fn owners(&self) -> Vec<String> {
        let metadata = self.parsed().and_then(|parsed| parsed.metadata);
        metadata.iter().flat_map(registrar_model::Metadata::owners).map(str::to_owned).collect()
    }

    /// Returns the metadata and rules as a registry would store them, or `None` if they cannot be read.
    pub(crate) fn parsed(&self) -> Option<Rules> {
        Rules::from_json(&json!({"metadata": self.metadata, "ruleSet": self.rules})).ok()
    }
}

fn is_unset(value: &Value) -> bool {
    [Value::Null, json!(false), json!([]), json!({})].contains(value)
}

fn table_of(json: Value) -> Option<Map<String, Value>> {
    let Value::Object(mut table) = json else { return None };
    table.retain(|_, value| !is_unset(value));
    (!table.is_empty()).then_some(table)
}

/// A value in `metadata` or `rules`: a string, or a number or boolean, which a registry stores as a string.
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

pub(super) fn read_metadata<'de, D: Deserializer<'de>>(table: D) -> Result<Option<Map<String, Value>>, D::Error> {
    strict_contract::read_metadata::<Scalar, D>(table).map(Some)
}

pub(super) fn read_rules<'de, D: Deserializer<'de>>(table: D) -> Result<Option<Map<String, Value>>, D::Error> {
    strict_contract::read_rules::<Scalar, D>(table).map(Some)
}
