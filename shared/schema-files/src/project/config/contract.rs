//! The tables `metadata` and `rules` of `registrar.toml`. They are read into the server's types when the file is
//! loaded, so that no later check meets one that it cannot read.

use registrar_explain::strict_contract;
use serde::{Deserialize, Deserializer, Serialize, de};
use serde_json::{Map, Value, json};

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
