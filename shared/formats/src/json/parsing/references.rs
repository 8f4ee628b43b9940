//! Resolves the target of a `$ref` in a JSON Schema. Nothing is ever fetched (json-diff-rules.md §0; json-validity.md,
//! Refused).

use super::documents::Documents;
use super::location::{SchemaLocation, base_within};
use super::tolerance::Tolerance;
use super::uri;
use crate::SchemaError;
use crate::json::draft::Draft;

/// What a `$ref` points to: a place in the schema or its references, or a built-in meta-schema.
pub(crate) enum ReferenceTarget {
    Place(SchemaLocation),
    /// The `$ref` points to the built-in meta-schema with this URI, such as that of draft 7.
    MetaSchema(String),
}

/// Resolves the text of a `$ref` that is written at the location `from`. It fails if the target cannot be found.
pub(crate) fn find(
    documents: &mut Documents<'_>,
    from: &SchemaLocation,
    reference: &str,
) -> Result<ReferenceTarget, SchemaError> {
    let draft = documents.draft(from.document);
    let reference = if draft == Draft::Draft2019On && reference.is_empty() { "#" } else { reference };
    let find = match (draft, documents.tolerance) {
        (Draft::Draft2019On, Tolerance::Strict) => find_modern,
        (Draft::Draft2019On, Tolerance::Tolerant) => find_modern_tolerantly,
        _ => find_classic,
    };
    let resolved = find(documents, from, reference)?;
    if let Some(place) = resolved.place {
        return Ok(ReferenceTarget::Place(place));
    }
    let (document, fragment) = uri::split_fragment(&resolved.uri);
    if reference.is_empty() {
        return Err(SchemaError::new("a reference that is empty"));
    }
    if !draft.knows_meta_schema(document) {
        return Err(unknown(document));
    }
    let fragment = fragment.filter(|fragment| !fragment.is_empty());
    Ok(ReferenceTarget::MetaSchema(fragment.map_or_else(|| document.to_owned(), |_| resolved.uri.clone())))
}

/// A resolved `$ref`: the full URI of its target, and the target's location if the schema or a reference contains it.
struct ResolvedReference {
    uri: String,
    place: Option<SchemaLocation>,
}

/// Resolves a `$ref` that is written at `from`, by the rules of drafts 4 to 7. A subschema whose id is the full URI
/// takes precedence over a document with that URI. The result has no place if the document is unknown.
fn find_classic(
    documents: &mut Documents<'_>,
    from: &SchemaLocation,
    reference: &str,
) -> Result<ResolvedReference, SchemaError> {
    let draft = documents.draft(from.document);
    let tolerance = documents.tolerance;
    if tolerance == Tolerance::Tolerant && reference.starts_with('#') {
        // A pointer with characters that a URI cannot have is followed, too.
        return Ok(ResolvedReference {
            uri: reference.to_owned(),
            place: Some(in_document(documents, from.document, reference)?),
        });
    }

    let full_uri = uri::resolve_checked(&from.base, reference).map_err(SchemaError::new)?;
    if let Some(place) = documents.by_id(from.document, &full_uri)? {
        return Ok(ResolvedReference { uri: full_uri, place: Some(place) });
    }
    if reference.starts_with('#') {
        let place = in_document(documents, from.document, reference)?;
        return Ok(ResolvedReference { uri: full_uri, place: Some(place) });
    }

    let (document_uri, fragment) = uri::split_fragment(&full_uri);
    let fragment = fragment.map(|fragment| format!("#{fragment}")).unwrap_or_default();
    let Some(document) = documents.by_uri(document_uri, draft)? else {
        // No referenced document has this URI, but the schema may refer to itself by its id.
        let document_with_id =
            if reference.is_empty() { None } else { by_own_id(documents, from.document, document_uri)? };
        let place = document_with_id.map(|document| in_document(documents, document, &fragment)).transpose()?;
        return Ok(ResolvedReference { uri: full_uri, place });
    };

    let mut place = in_document(documents, document, &fragment)?;
    if tolerance == Tolerance::Strict {
        // The ids around the target do not count if the reference comes from another document.
        let json = documents.json(document);
        let base = base_within(documents.draft(document), tolerance, &document_uri.into(), json.value(place.value));
        place.base = base.map_err(SchemaError::new)?;
    }
    Ok(ResolvedReference { place: Some(place), uri: full_uri })
}

/// Returns the index of the document whose id is `name`, looking only at the document `from` and at the main schema. In
/// drafts 4 to 7, this lets a document refer to itself by its id, where Confluent would fetch that URI. The URI of the
/// built-in meta-schema of draft 4, 6 or 7 never matches.
fn by_own_id(documents: &Documents<'_>, from: usize, name: &str) -> Result<Option<usize>, SchemaError> {
    for document in [from, 0] {
        let is_own = uri::split_fragment(&documents.top(document)?.base).0 == name;
        if is_own && !documents.draft(from).knows_meta_schema(name) {
            return Ok(Some(document));
        }
    }
    Ok(None)
}

/// Resolves a fragment within a document by the rules of drafts 4 to 7: as an id, or else as a pointer. A pointer's
/// text before the first `/` is ignored, so an unknown `#foo` means the whole document.
fn in_document(documents: &mut Documents<'_>, document: usize, fragment: &str) -> Result<SchemaLocation, SchemaError> {
    let top = documents.top(document)?;
    if fragment.is_empty() {
        return Ok(top);
    }
    if let Some(found) = documents.by_id(document, fragment)? {
        return Ok(found);
    }
    // Java's `split` gives no empty steps at the end.
    let steps = fragment.trim_end_matches('/').split('/').skip(1);
    documents.walk(top, steps)
}

/// Resolves a `$ref` by the rules of drafts from 2019-09 on. A referenced document whose name is the `$ref` as written
/// takes precedence over one with the full URI.
fn find_modern(
    documents: &mut Documents<'_>,
    from: &SchemaLocation,
    reference: &str,
) -> Result<ResolvedReference, SchemaError> {
    let written = uri::split_fragment(reference).0;
    let is_full = uri::scheme(reference).is_some() || documents.has(written);
    let base = if is_full { "" } else { &*from.base };
    let full = uri::extend(base, reference).map_err(SchemaError::new)?;
    // A schema without an id has an empty URI, but that is not a way to refer to it.
    let place = if full.is_empty() { None } else { find_uri(documents, &full)? };
    Ok(ResolvedReference { uri: full, place })
}

/// Finds the subschema with the URI `full` in drafts from 2019-09 on, and parses its document on first use.
fn find_uri(documents: &mut Documents<'_>, full: &str) -> Result<Option<SchemaLocation>, SchemaError> {
    let (name, fragment) = uri::split_fragment(full);
    if documents.by_anchor(name).is_none() {
        documents.by_uri(name, Draft::Draft2019On)?;
    }
    if let Some(found) = documents.by_anchor(full) {
        return Ok(Some(found));
    }
    let Some(around) = documents.by_anchor(name) else {
        return Ok(None);
    };
    // As in the reference implementation, what the target refers to is seen from the id as it is written.
    let base = documents.written_uri(&around)?;
    follow_pointer(documents, SchemaLocation { base, ..around }, fragment.unwrap_or_default()).map(Some)
}

/// Resolves a `$ref` of a draft from 2019-09 on in a text that the strict rules refuse. It first finds the document,
/// and then the fragment within it.
fn find_modern_tolerantly(
    documents: &mut Documents<'_>,
    from: &SchemaLocation,
    reference: &str,
) -> Result<ResolvedReference, SchemaError> {
    let (written, fragment) = uri::split_fragment(reference);
    let name = match written {
        "" => uri::split_fragment(&from.base).0.to_owned(),
        _ => uri::resolve_checked(&from.base, written).map_err(SchemaError::new)?,
    };
    let top = match written {
        "" => Some(documents.by_anchor(&name).map_or_else(|| documents.top(from.document), Ok)?),
        _ => find_document(documents, written, &name)?,
    };
    let Some(fragment) = fragment.filter(|fragment| !fragment.is_empty()) else {
        return Ok(ResolvedReference { uri: name, place: top });
    };
    let place = top.map(|top| {
        let anchor = documents.by_anchor(&format!("{}#{fragment}", uri::split_fragment(&top.base).0));
        anchor.map_or_else(|| follow_pointer(documents, top, fragment), Ok)
    });
    Ok(ResolvedReference { uri: format!("{name}#{fragment}"), place: place.transpose()? })
}

/// Finds the document that a `$ref` means: the reference named `written`, or else whatever has the URI `full`.
fn find_document(
    documents: &mut Documents<'_>,
    written: &str,
    full: &str,
) -> Result<Option<SchemaLocation>, SchemaError> {
    if let Some(document) = documents.by_uri(written, Draft::Draft2019On)? {
        return documents.top(document).map(Some);
    }
    if let Some(found) = documents.by_anchor(full) {
        return Ok(Some(found));
    }
    documents.by_uri(full, Draft::Draft2019On)?.map(|document| documents.top(document)).transpose()
}

/// Follows a fragment that is no anchor as a JSON pointer from `from`. Fails if it does not begin with `/`.
fn follow_pointer(
    documents: &Documents<'_>,
    from: SchemaLocation,
    fragment: &str,
) -> Result<SchemaLocation, SchemaError> {
    let Some(pointer) = fragment.strip_prefix('/') else {
        return Err(SchemaError::new(format!("neither an anchor nor a pointer: #{fragment}")));
    };
    documents.walk(from, pointer.split('/'))
}

/// Returns the error for a `$ref` to a document that is not among the schema's references. Its message depends on the
/// scheme of the document's URI.
fn unknown(document: &str) -> SchemaError {
    match uri::scheme(document) {
        Some("http" | "https") => SchemaError::remote_reference(format!(
            "Remote schema reference fetching over HTTP(S) is disabled: {document}"
        )),
        Some(scheme) => SchemaError::new(format!("unknown protocol {scheme}: {document}")),
        None => SchemaError::new(format!("no reference has the name {document}")),
    }
}
