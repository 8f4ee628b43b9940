//! Whether a schema that a client has sent is a file in the client's own spelling.

use super::changes::Change;
use crate::likeness::Likeness;
use crate::{Schema, SchemaType, Strictness, parse};

/// Java's code generator adds this property to each string and map.
pub const JAVA_STRING: &str = "avro.java.string";

/// Compares a client's schema with a file. Avro and Protobuf are compared with all that they refer to, and JSON Schema alone.
pub fn likeness(sent: &Schema, file: &Schema) -> Likeness {
    match (sent, file) {
        (Schema::Protobuf(sent), Schema::Protobuf(file)) => sent.likeness(file),
        _ if sent.schema_type() == file.schema_type()
            && plain_text(sent).is_some_and(|text| Some(text) == plain_text(file)) =>
        {
            Likeness::Same
        }
        _ => Likeness::Different,
    }
}

fn plain_text(schema: &Schema) -> Option<String> {
    let plain = match schema {
        // The printed text has no blanks, and within a string its quotes would be escaped.
        Schema::Avro(avro) => {
            let text = avro.resolved().replace(&format!(",\"{JAVA_STRING}\":\"String\""), "");
            parse(SchemaType::Avro, &text, &[], Strictness::Existing).ok()?
        }
        other => other.clone(),
    };
    Some(plain.normalized().unwrap_or(plain).text().to_owned())
}

/// Whether a change only adds or removes [`JAVA_STRING`].
pub fn is_of_java(change: &Change) -> bool {
    let property = format!("{JAVA_STRING}=\"String\"");
    let bare = |kind: &String| kind.replace(&format!("({property})"), "").replace(&format!("{property}, "), "");
    change.old.as_ref().map(bare) == change.new.as_ref().map(bare)
}
