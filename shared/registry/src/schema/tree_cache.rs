//! A cache of parsed stored schemas, by their texts, so that a check need not parse the latest version and its imports.
//!
//! An entry has the texts from which it was parsed, and serves only a schema with the same ones. So no write can make it
//! untrue. A Protobuf file is kept without its imports, each of which is an entry of its own.

use registrar_formats::protobuf::ProtobufFile;
use registrar_formats::{NamedText, Schema, SchemaError};
use registrar_model::SchemaType;
use registrar_store::ByteCache;
use std::sync::Arc;
use xxhash_rust::xxh3::xxh3_64;

/// Parsed stored schemas, limited by the bytes of memory that they take.
#[derive(Debug)]
pub(super) struct TreeCache(ByteCache<TextKey, Arc<Entry>>);

/// The language and a quick hash of a text, under which the cache looks for its entry.
type TextKey = (SchemaType, u64);

struct Entry {
    text: Box<str>,
    parsed: Parsed,
}

enum Parsed {
    /// An Avro schema or a JSON Schema, with the texts of its references.
    Schema(Schema, Arc<[NamedText]>),
    File(ProtobufFile),
}

fn key_of(schema_type: SchemaType, text: &str) -> TextKey {
    (schema_type, xxh3_64(text.as_bytes()))
}

impl TreeCache {
    pub(super) fn new(bytes: usize) -> Self {
        Self(ByteCache::of_mixed_values(bytes))
    }

    /// Returns the Avro schema or JSON Schema that has `text` and these references, if it is cached.
    pub(super) fn schema(&self, schema_type: SchemaType, text: &str, referenced: &[NamedText]) -> Option<Schema> {
        match &self.entry(schema_type, text)?.parsed {
            Parsed::Schema(schema, own) if **own == *referenced => Some(schema.clone()),
            Parsed::Schema(..) | Parsed::File(_) => None,
        }
    }

    /// Returns the Protobuf file that has `text`, if it is cached.
    pub(super) fn file(&self, text: &str) -> Option<ProtobufFile> {
        match &self.entry(SchemaType::Protobuf, text)?.parsed {
            Parsed::File(file) => Some(file.clone()),
            Parsed::Schema(..) => None,
        }
    }

    /// Returns the imported Protobuf file that has `text`. If it is not cached, this parses and caches it.
    pub(super) fn import(&self, text: &str) -> Result<ProtobufFile, SchemaError> {
        if let Some(file) = self.file(text) {
            return Ok(file);
        }
        let file = ProtobufFile::parse(text)?;
        self.insert(SchemaType::Protobuf, text, Parsed::File(file.clone()));
        Ok(file)
    }

    /// Caches `schema` as the result of parsing the stored `text` with these references, unless that is cached.
    pub(super) fn keep(&self, text: &str, referenced: &Arc<[NamedText]>, schema: &Schema) {
        let schema_type = schema.schema_type();
        if let Schema::Protobuf(schema) = schema {
            if self.file(text).is_none() {
                self.insert(schema_type, text, Parsed::File(schema.own_file()));
            }
        } else if self.schema(schema_type, text, referenced).is_none() {
            self.insert(schema_type, text, Parsed::Schema(schema.clone(), Arc::clone(referenced)));
        }
    }

    pub(super) fn remove(&self, schema_type: SchemaType, text: &str) {
        self.0.remove(&key_of(schema_type, text));
    }

    fn entry(&self, schema_type: SchemaType, text: &str) -> Option<Arc<Entry>> {
        self.0.get(&key_of(schema_type, text)).filter(|entry| *entry.text == *text)
    }

    fn insert(&self, schema_type: SchemaType, text: &str, parsed: Parsed) {
        let bytes = match &parsed {
            Parsed::Schema(schema, referenced) => {
                let texts = referenced.iter().map(|one| size_of::<NamedText>() + one.name.len() + one.text.len());
                schema.memory() + texts.sum::<usize>()
            }
            Parsed::File(file) => file.memory(),
        };
        let entry = Arc::new(Entry { text: text.into(), parsed });
        self.0.insert(key_of(schema_type, text), entry, size_of::<Entry>() + text.len() + bytes);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use registrar_formats::{Strictness, parse};

    fn fixed(size: usize) -> Arc<[NamedText]> {
        [NamedText { name: "F".into(), text: format!(r#"{{"type":"fixed","name":"F","size":{size}}}"#) }].into()
    }

    #[test]
    fn an_entry_serves_only_its_own_texts() {
        let (cache, text) = (TreeCache::new(1_000_000), r#"["null","F"]"#);
        cache.keep(text, &fixed(1), &parse(SchemaType::Avro, text, &fixed(1), Strictness::Existing).unwrap());
        assert!(cache.schema(SchemaType::Avro, text, &fixed(1)).is_some());
        assert!(cache.schema(SchemaType::Avro, text, &fixed(2)).is_none());
        assert!(cache.schema(SchemaType::Json, text, &fixed(1)).is_none());

        cache.remove(SchemaType::Avro, text);
        assert!(cache.schema(SchemaType::Avro, text, &fixed(1)).is_none());
    }

    #[test]
    fn a_large_import_is_kept_within_the_limit() {
        let file = |number: usize| {
            let fields: Vec<_> = (1..3_000).map(|field| format!("string f{field} = {field};")).collect();
            format!("syntax = \"proto3\"; message M{number} {{ {} }}", fields.concat())
        };
        let cache = TreeCache::new(8_000_000);
        for number in 0..30 {
            cache.import(&file(number)).unwrap();
            assert!(cache.file(&file(number)).is_some());
            assert!(cache.0.bytes() <= 8_000_000);
        }
        assert!((0..30).any(|number| cache.file(&file(number)).is_none()));
    }
}
