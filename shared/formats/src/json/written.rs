//! The documents of a schema as they are written, in which a place has a pointer and a `$ref` can be followed.

use super::text;
use crate::NamedText;
use crate::json_text::{Json, KeyOrder, Value};
use std::cell::OnceCell;
use std::collections::HashMap;

const MAX_HOPS: usize = 16;

pub(super) struct Document<'a> {
    /// `None` for the schema itself.
    pub(super) name: Option<&'a str>,
    pub(super) json: Json,
    labels: OnceCell<Labels>,
}

/// The subschemas that have an anchor or an id.
#[derive(Default)]
struct Labels {
    values: HashMap<String, u32>,
    /// The value around each value, with the key that leads from there.
    parents: HashMap<u32, (u32, String)>,
}

/// Returns the schema itself first.
pub(super) fn documents<'a>(own: &str, references: &'a [NamedText]) -> Vec<Document<'a>> {
    let texts = std::iter::once((None, own)).chain(references.iter().map(|one| (Some(&*one.name), &*one.text)));
    texts
        .map_while(|(name, source)| Some(Document { name, json: text::read(source).ok()?, labels: OnceCell::new() }))
        .collect()
}

fn last_segment(uri: &str) -> &str {
    uri.trim_end_matches('#').rsplit('/').next().unwrap_or(uri)
}

impl Labels {
    fn of(root: Value<'_>) -> Self {
        let mut labels = Self::default();
        let mut waiting = vec![root];
        while let Some(value) = waiting.pop() {
            let text = |key| value.get(key).and_then(Value::as_str);
            if let Some(anchor) = text("$anchor").or(text("$dynamicAnchor")) {
                labels.values.insert(format!("#{anchor}"), value.id());
            }
            if let Some(id) = text("$id").or(text("id")) {
                labels.values.insert(id.to_owned(), value.id());
                labels.values.entry(last_segment(id).to_owned()).or_insert(value.id());
            }
            let items = value.items().enumerate().map(|(at, item)| (at.to_string(), item));
            for (key, child) in value.members().map(|(key, member)| (key.to_owned(), member)).chain(items) {
                labels.parents.insert(child.id(), (value.id(), key));
                waiting.push(child);
            }
        }
        labels
    }
}

/// A place in a document, which need not have a value.
#[derive(Clone)]
pub(super) struct Node<'a> {
    pub(super) documents: &'a [Document<'a>],
    pub(super) document: usize,
    pub(super) pointer: String,
    pub(super) value: Option<Value<'a>>,
}

impl<'a> Node<'a> {
    pub(super) fn root(documents: &'a [Document<'a>], document: usize) -> Self {
        Self { documents, document, pointer: "#".to_owned(), value: documents.get(document).map(|one| one.json.root()) }
    }

    pub(super) fn get(&self, key: &str) -> Option<Value<'a>> {
        self.value?.get(key)
    }

    pub(super) fn child(&self, key: &str) -> Self {
        let value = self.get(key).or_else(|| self.value?.item(key.parse().ok()?));
        Self { pointer: format!("{}/{}", self.pointer, key.replace('~', "~0").replace('/', "~1")), value, ..*self }
    }

    /// Returns the subschema of this document that has an anchor or an id.
    fn labelled(&self, label: &str) -> Option<Self> {
        let document = self.documents.get(self.document)?;
        let labels = document.labels.get_or_init(|| Labels::of(document.json.root()));
        let first = labels.parents.get(labels.values.get(label)?);
        let way: Vec<_> = std::iter::successors(first, |(parent, _)| labels.parents.get(parent)).collect();
        Some(way.iter().rev().fold(Self::root(self.documents, self.document), |node, (_, key)| node.child(key)))
    }

    /// Returns what the part of a `$ref` before its fragment names.
    fn resource(&self, name: &str) -> Option<Self> {
        if name.is_empty() {
            return Some(Self::root(self.documents, self.document));
        }
        let named = |fits: &dyn Fn(&str) -> bool| {
            let document = self.documents.iter().position(|other| other.name.is_some_and(fits))?;
            Some(Self::root(self.documents, document))
        };
        named(&|other| other == name)
            .or_else(|| self.labelled(name))
            .or_else(|| named(&|other| other.ends_with(name.trim_start_matches(['.', '/']))))
            .or_else(|| self.labelled(last_segment(name)))
    }

    pub(super) fn target(&self) -> Option<Self> {
        let reference = self.get("$ref").or(self.get("$dynamicRef"))?.as_str()?;
        let (name, fragment) = reference.split_once('#').unwrap_or((reference, ""));
        let resource = self.resource(name)?;
        if !fragment.is_empty() && !fragment.starts_with('/') {
            return resource.labelled(&format!("#{fragment}"));
        }
        let keys = fragment.split('/').skip(1).map(super::documents::unescape);
        Some(keys.fold(resource, |node, key| node.child(&key))).filter(|found| found.value.is_some())
    }

    pub(super) fn resolved(&self) -> Self {
        std::iter::successors(self.target(), Self::target).take(MAX_HOPS).last().unwrap_or_else(|| self.clone())
    }

    pub(super) fn text(&self) -> Option<String> {
        self.value.map(|value| value.to_text(KeyOrder::Kept))
    }
}
