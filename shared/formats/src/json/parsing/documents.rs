//! Holds the JSON documents of a schema and of its references, and finds places in them by name and by JSON pointer.

use std::borrow::Cow;
use std::cell::OnceCell;
use std::collections::HashMap;
use std::sync::Arc;

use super::anchors::Anchors;
use super::ids::{self, LocationsById};
use super::location::{SchemaLocation, base_within};
use super::read::Reader;
use super::tolerance::Tolerance;
use super::uri;
use crate::json::draft::Draft;
use crate::json::model::DocumentHeader;
use crate::json::text;
use crate::json_text::{Json, JsonKind, Value};
use crate::{NamedText, SchemaError};

pub(crate) struct Documents<'a> {
    pub(crate) tolerance: Tolerance,
    list: Vec<Document>,
    /// The texts of all references, under each name by which a `$ref` can find them. Each is loaded on its first use.
    waiting: HashMap<String, Waiting<'a>>,
    read: HashMap<String, usize>,
    /// The subschemas of all documents read so far, by their URIs. Only drafts from 2019-09 on use this.
    anchors: Anchors,
}

/// A reference to which no `$ref` may have led yet.
#[derive(Clone)]
struct Waiting<'a> {
    reference: &'a NamedText,
    /// Its parsed text, if that had to be checked in advance.
    json: Option<Arc<Json>>,
}

struct Document {
    json: Arc<Json>,
    name: Arc<str>,
    draft: Draft,
    /// The URI by which the document was found; empty for the schema itself.
    uri: Arc<str>,
    /// For drafts 4 to 7, an index of the document's subschemas by their ids. It is built when first needed.
    ids: Option<LocationsById>,
    /// The base URI within the document's root, from which every pointer starts. It is resolved when first needed.
    root_base: OnceCell<Result<Arc<str>, String>>,
}

impl<'a> Documents<'a> {
    /// Creates the set of documents for the schema `root` and its `references`, in which a `$ref` is looked up.
    pub(crate) fn new(
        draft: Draft,
        tolerance: Tolerance,
        root: Arc<Json>,
        references: &'a [NamedText],
    ) -> Result<Self, SchemaError> {
        let uri = own_uri(draft, &root)?;
        let mut documents = Self::empty(tolerance);
        for reference in references {
            documents.announce(draft, &uri, reference)?;
        }
        documents.add(Document::new(root, "", draft, "".into()))?;
        Ok(documents)
    }

    /// Creates a set with only the document `root` and no references, for loading one of its subschemas by itself.
    pub(crate) fn of_part(draft: Draft, tolerance: Tolerance, root: Arc<Json>) -> Self {
        Self { list: vec![Document::new(root, "", draft, "".into())], ..Self::empty(tolerance) }
    }

    fn empty(tolerance: Tolerance) -> Self {
        Self { tolerance, list: Vec::new(), waiting: HashMap::new(), read: HashMap::new(), anchors: Anchors::default() }
    }

    /// Registers a referenced schema under the names by which a `$ref` can find it. It fails if the name is no valid
    /// URI. In drafts 4 to 7, it also fails if the text is no JSON object.
    fn announce(&mut self, draft: Draft, base: &str, reference: &'a NamedText) -> Result<(), SchemaError> {
        let name = &reference.name;
        let in_name = |what: String| SchemaError::new(format!("in the name of the reference {name}: {what}"));
        uri::check(name).map_err(in_name)?;
        if draft == Draft::Draft2019On {
            if uri::scheme(name).is_none() && !name.starts_with('.') {
                self.waiting.insert(format!("./{name}"), Waiting { reference, json: None });
            }
            self.waiting.insert(name.clone(), Waiting { reference, json: None });
            return Ok(());
        }
        // The older drafts read all documents, also unused ones, and resolve their names against the schema's own URI.
        let json = read_reference(reference)?;
        if json.root().kind() != JsonKind::Object {
            return Err(SchemaError::new(format!("in the reference {name}: expected an object at the root")));
        }
        self.waiting.insert(uri::resolve(base, name), Waiting { reference, json: Some(json) });
        Ok(())
    }

    fn add(&mut self, document: Document) -> Result<usize, SchemaError> {
        let number = self.list.len();
        self.list.push(document);
        let document = &self.list[number];
        match (document.draft, self.tolerance) {
            (Draft::Draft2019On, Tolerance::Strict) => self.anchors.read(number, &document.reader(), &document.uri)?,
            (Draft::Draft2019On, Tolerance::Tolerant) => {
                let top = self.top(number)?;
                self.anchors.read_tolerantly(&top, document.json.root(), &document.name);
            }
            _ => {}
        }
        Ok(number)
    }

    pub(crate) fn into_list(self) -> Vec<Arc<Json>> {
        self.list.into_iter().map(|document| document.json).collect()
    }

    pub(crate) fn headers(&self) -> Vec<DocumentHeader> {
        self.list
            .iter()
            .map(|document| DocumentHeader { name: Arc::clone(&document.name), draft: document.draft })
            .collect()
    }

    pub(crate) fn json(&self, document: usize) -> Arc<Json> {
        Arc::clone(&self.list[document].json)
    }

    pub(crate) fn name(&self, document: usize) -> Arc<str> {
        Arc::clone(&self.list[document].name)
    }

    pub(crate) fn draft(&self, document: usize) -> Draft {
        self.list[document].draft
    }

    /// Returns the location of a document's root, with the base URI of the references in it.
    pub(crate) fn top(&self, document: usize) -> Result<SchemaLocation, SchemaError> {
        let entry = &self.list[document];
        let root = entry.json.root();
        if self.tolerance == Tolerance::Tolerant && document > 0 && entry.draft != Draft::Draft2019On {
            // The name of the reference counts, and not the id within.
            return Ok(SchemaLocation { document, value: root.id(), base: Arc::clone(&entry.uri) });
        }
        let base = entry.root_base.get_or_init(|| base_within(entry.draft, self.tolerance, &entry.uri, root));
        let base = base.clone().map_err(|what| entry.reader().error(root, &what))?;
        Ok(SchemaLocation { document, value: root.id(), base })
    }

    /// Whether one of the schema's references can be found under `name`. From draft 2019-09 on, a reference named
    /// `a.json` is also found as `./a.json`.
    pub(crate) fn has(&self, name: &str) -> bool {
        self.waiting.contains_key(name)
    }

    /// Returns the number of the referenced document with this `uri`, if there is one, and parses it on first use.
    /// `from` is the draft of the schema that refers to it.
    pub(crate) fn by_uri(&mut self, uri: &str, from: Draft) -> Result<Option<usize>, SchemaError> {
        if let Some(document) = self.read.get(uri) {
            return Ok(Some(*document));
        }
        let Some(Waiting { reference, json }) = self.waiting.get(uri).cloned() else {
            return Ok(None);
        };
        let name = &reference.name;
        let json = json.map_or_else(|| read_reference(reference), Ok)?;
        text::check_root(&json).map_err(|error| in_reference(name, &error))?;
        let draft = if self.tolerance == Tolerance::Strict { from.of_referenced(json.root()) } else { Ok(from) };
        let draft = draft.map_err(|what| SchemaError::new(what).at(name, "/$schema"))?;
        let document = self.add(Document::new(json, name, draft, uri.into()))?;
        self.read.insert(uri.to_owned(), document);
        Ok(Some(document))
    }

    /// Finds the subschema of `document` whose `$id` or `id` is written exactly as `id`. It is for drafts 4 to 7.
    pub(crate) fn by_id(&mut self, document: usize, id: &str) -> Result<Option<SchemaLocation>, SchemaError> {
        let entry = &mut self.list[document];
        let ids = match entry.ids.take() {
            Some(ids) => ids,
            None => ids::within(entry.draft, self.tolerance, &entry.reader(), entry.json.root(), &entry.uri)?,
        };
        let found = ids.get(id).cloned();
        entry.ids = Some(ids);
        Ok(found.map(|(value, base)| SchemaLocation { document, value, base }))
    }

    /// Finds the subschema with this `uri` among the documents read so far. It is for drafts from 2019-09 on.
    pub(crate) fn by_anchor(&self, uri: &str) -> Option<SchemaLocation> {
        self.anchors.get(uri).cloned()
    }

    /// Returns the next subschema with a URI that the loader still has to read. From draft 2019-09 on, all of them must
    /// be readable, even those that nothing refers to.
    pub(crate) fn next_unread(&mut self) -> Option<SchemaLocation> {
        self.anchors.next_unread()
    }

    /// Returns the `$id` of a subschema as it is written, or else the URI by which its document was found. It is for
    /// drafts from 2019-09 on.
    pub(crate) fn written_uri(&self, place: &SchemaLocation) -> Result<Arc<str>, SchemaError> {
        let entry = &self.list[place.document];
        match entry.json.value(place.value).get("$id") {
            Some(id) => entry.reader().string(id).map(Arc::from),
            None => Ok(Arc::clone(&entry.uri)),
        }
    }

    /// Follows a JSON pointer, given as its escaped `steps`, from the location `from`, and returns where it leads. It
    /// fails if a step leads nowhere or to an object with an invalid id.
    pub(crate) fn walk<'s>(
        &self,
        from: SchemaLocation,
        steps: impl Iterator<Item = &'s str>,
    ) -> Result<SchemaLocation, SchemaError> {
        let entry = &self.list[from.document];
        let json = &*entry.json;
        let mut value = json.value(from.value);
        let mut base = from.base;
        let mut in_defs = false;
        for step in steps {
            let step = unescape(step);
            let next = match value.kind() {
                JsonKind::Array => step.parse().ok().and_then(|index| value.item(index)),
                _ => value.get(&step).or_else(|| bridged(json, value, in_defs, &step)),
            };
            let Some(next) = next else {
                let at = json.root().pointer_to(value.id());
                return Err(SchemaError::new(format!("key [{step}] not found")).at(&entry.name, &at));
            };
            in_defs = value.id() == json.root().id() && step == "$defs";
            value = next;
            base = base_within(entry.draft, self.tolerance, &base, value)
                .map_err(|what| entry.reader().error(value, &what))?;
        }
        Ok(SchemaLocation { document: from.document, value: value.id(), base })
    }
}

impl Document {
    fn new(json: Arc<Json>, name: &str, draft: Draft, uri: Arc<str>) -> Self {
        Self { json, name: name.into(), draft, uri, ids: None, root_base: OnceCell::new() }
    }

    fn reader(&self) -> Reader<'_> {
        Reader { json: &self.json, name: &self.name }
    }
}

/// The fallback for a JSON pointer such as `#/$defs/A` that leads nowhere: it looks in the top-level `definitions`
/// instead of `$defs`. A pointer into `definitions` never falls back to `$defs`.
fn bridged<'v>(json: &'v Json, value: Value<'v>, in_defs: bool, step: &str) -> Option<Value<'v>> {
    let definitions = json.root().get("definitions").filter(|definitions| definitions.kind() == JsonKind::Object)?;
    if value.id() == json.root().id() && step == "$defs" {
        return Some(definitions);
    }
    if in_defs { definitions.get(step) } else { None }
}

/// Returns the URI in the `$id` of a schema's root, or in its `id` for draft 4. Without one, the result is empty.
fn own_uri(draft: Draft, root: &Json) -> Result<String, SchemaError> {
    let keyword = draft.id_keyword();
    let at_id = |what: String| SchemaError::new(format!("#/{keyword}: {what}"));
    let Some(id) = root.root().get(keyword) else {
        return Ok(String::new());
    };
    let Some(text) = id.as_str() else {
        if draft == Draft::Draft2019On {
            // To the newer drafts, an id that is no text is none.
            return Ok(String::new());
        }
        return Err(Reader { json: root, name: "" }.expected(id, "a string"));
    };
    uri::check(text).map_err(at_id)?;
    if draft == Draft::Draft2019On && uri::split_fragment(text).1.is_some_and(|fragment| !fragment.is_empty()) {
        return Err(at_id(format!("a URI with a fragment: {text}")));
    }
    Ok(text.to_owned())
}

fn read_reference(reference: &NamedText) -> Result<Arc<Json>, SchemaError> {
    text::read(&reference.text).map(Arc::new).map_err(|error| in_reference(&reference.name, &error))
}

fn in_reference(name: &str, error: &SchemaError) -> SchemaError {
    SchemaError::new(format!("in the reference {name}: {error}"))
}

/// Decodes a part of a URI, such as one segment of the JSON pointer in its fragment. It first decodes `%41` and `+` as
/// in HTML forms, and then the pointer escapes `~1` and `~0`.
pub(crate) fn unescape(step: &str) -> Cow<'_, str> {
    if !step.bytes().any(|byte| matches!(byte, b'+' | b'%' | b'~')) {
        return Cow::Borrowed(step);
    }
    let mut bytes = Vec::with_capacity(step.len());
    let mut rest = step.bytes();
    while let Some(byte) = rest.next() {
        let decoded = match byte {
            b'+' => b' ',
            b'%' => {
                let digits: Option<Vec<u8>> = [rest.next(), rest.next()].into_iter().collect();
                digits.and_then(|digits| hex(&digits)).unwrap_or(b'?')
            }
            _ => byte,
        };
        bytes.push(decoded);
    }
    Cow::Owned(registrar_text::unescape_pointer_step(&String::from_utf8_lossy(&bytes)))
}

fn hex(digits: &[u8]) -> Option<u8> {
    std::str::from_utf8(digits).ok().and_then(|digits| u8::from_str_radix(digits, 16).ok())
}
