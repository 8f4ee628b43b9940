//! The test schemas that `doctor --write` registers. Those with different `doc` are different schemas, and compatible
//! with each other.

use serde_json::{Value, json};

const FIELD_DOC: &str = "Only for a check";

/// The schema type of the test schemas that `doctor --write` registers.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum SampleFormat {
    Avro,
    Json,
    Protobuf,
}

impl SampleFormat {
    /// Returns the schema types whose names, such as `AVRO`, are in `accepted`, which is the registry's list of its
    /// types.
    pub(super) fn among(accepted: &[String]) -> Vec<Self> {
        let is_accepted = |sample: &Self| accepted.iter().any(|name| name == sample.language());
        [Self::Avro, Self::Json, Self::Protobuf].into_iter().filter(is_accepted).collect()
    }

    pub(super) fn language(self) -> &'static str {
        match self {
            Self::Avro => "AVRO",
            Self::Json => "JSON",
            Self::Protobuf => "PROTOBUF",
        }
    }

    /// Returns the request body that registers a test schema. Each `doc` gives a different but compatible schema, and
    /// must need no escapes in a string. The names in the schema satisfy the preset `production` of content rules.
    pub(super) fn request(self, doc: &str) -> Value {
        let integer = match self {
            Self::Avro => "long",
            Self::Json => "integer",
            Self::Protobuf => "int64",
        };
        self.request_with_type(doc, integer)
    }

    /// Returns the body that registers a schema which is incompatible with those of `request`: it has strings where
    /// they have integers.
    pub(super) fn incompatible_request(self) -> Value {
        self.request_with_type("incompatible", "string")
    }

    /// Returns the body that registers a schema with a reference to the test schema in version 1 of `subject`.
    pub(super) fn referrer_request(self, subject: &str) -> Value {
        let (name, schema) = match self {
            Self::Avro => {
                let fields = [("id", "long"), ("timestamp", "long"), ("doctor", "registrar.Doctor")]
                    .map(|(name, field_type)| json!({"name": name, "type": field_type, "doc": FIELD_DOC}));
                let record = json!({"type": "record", "name": "Visit", "namespace": "registrar", "doc": FIELD_DOC, "fields": fields});
                ("registrar.Doctor", record.to_string())
            }
            Self::Json => {
                let field = json!({"type": "integer", "description": FIELD_DOC});
                let doctor = json!({"$ref": "doctor.json", "description": FIELD_DOC});
                let fields = json!({"id": field, "timestamp": field, "doctor": doctor});
                let object =
                    json!({"title": "Visit", "description": FIELD_DOC, "type": "object", "properties": fields});
                ("doctor.json", object.to_string())
            }
            Self::Protobuf => {
                let file = "syntax = \"proto3\"; package registrar; import \"doctor.proto\"; \
                            message Visit { int64 id = 1; int64 timestamp = 2; Doctor doctor = 3; }";
                ("doctor.proto", file.to_owned())
            }
        };
        let reference = json!({"name": name, "subject": subject, "version": 1});
        json!({"schemaType": self.language(), "schema": schema, "references": [reference]})
    }

    fn request_with_type(self, doc: &str, field_type: &str) -> Value {
        let schema = match self {
            Self::Avro => {
                let mut fields = ["id", "timestamp"]
                    .map(|name| json!({"name": name, "type": field_type, "doc": FIELD_DOC}))
                    .to_vec();
                // A registry may ignore `doc` when it compares schemas, but not a default. Each sample has the field,
                // so no default is ever read, and no change loses data.
                let mark = doc.bytes().fold(0_u32, |hash, byte| hash.wrapping_mul(257).wrapping_add(byte.into()));
                fields.push(json!({"name": "mark", "type": "long", "default": mark, "doc": FIELD_DOC}));
                json!({"type": "record", "name": "Doctor", "namespace": "registrar", "doc": doc, "fields": fields})
                    .to_string()
            }
            Self::Json => {
                let field = json!({"type": field_type, "description": FIELD_DOC});
                let fields = json!({"id": field, "timestamp": field});
                json!({"title": "Doctor", "description": doc, "type": "object", "properties": fields}).to_string()
            }
            // A registry drops comments, but keeps options.
            Self::Protobuf => format!(
                "syntax = \"proto3\"; package registrar; option objc_class_prefix = \"{doc}\"; \
                 message Doctor {{ {field_type} id = 1; {field_type} timestamp = 2; }}"
            ),
        };
        json!({"schemaType": self.language(), "schema": schema})
    }
}

/// Whether a registry's response holds the test schema that `SampleFormat::request` makes for `doc`.
pub(super) fn has_doc(response: &Value, doc: &str) -> bool {
    let Some(text) = response["schema"].as_str() else { return false };
    // Another registry may write letters beyond ASCII as JSON escapes.
    match serde_json::from_str::<Value>(text) {
        Ok(schema) => schema["doc"] == doc || schema["description"] == doc,
        Err(_) => response["schemaType"] == SampleFormat::Protobuf.language() && text.contains(&format!("\"{doc}\"")),
    }
}
