//! A version as a file, or with its imports as a tar archive.

use crate::address::PageName;
use crate::api::answers::StoredVersion;
use crate::error::PageError;
use crate::html::controls::hidden;
use crate::page::{Page, PageResult};
use crate::response;
use http::header::CONTENT_DISPOSITION;
use http::{HeaderValue, StatusCode};
use maud::{Markup, html};
use registrar_formats::review::document_paths;
use registrar_formats::{NamedText, Schema, Strictness, parse};
use registrar_model::SchemaType;
use std::collections::BTreeMap;

const BLOCK: usize = 512;
const MAX_NAME: usize = 100;

pub(super) fn buttons(page: &Page<'_>, stored: &StoredVersion) -> Markup {
    html! {
        form action=(page.to(PageName::Download)) {
            (hidden("subject", &stored.subject))
            (hidden("version", &stored.version))
            button.quiet { "Download" }
            @if !stored.content.references.is_empty() {
                button.quiet name="imports" value="true" { "Download with imports" }
            }
        }
    }
}

pub(crate) async fn send(page: &Page<'_>) -> PageResult {
    let stored = page.api.version(&page.fields.subject()?, page.fields.needed("version")?).await?;
    let context = stored.subject.context();
    let content = &stored.content;
    page.ui_request.admit(content.schema.len()).await;

    let extension = match content.schema_type {
        SchemaType::Avro => ".avsc",
        SchemaType::Json => ".json",
        SchemaType::Protobuf => ".proto",
    };
    let stem = stored.subject.name().trim_end_matches(extension).replace(|letter| !is_plain(letter), "_");
    let name = format!("{}{extension}", &stem[stem.len().saturating_sub(MAX_NAME - extension.len())..]);

    let text = compilable(content.schema_type, &content.schema)?;
    let (name, body) = if !page.fields.flag("imports") {
        (name, text)
    } else if content.schema_type == SchemaType::Avro {
        (name, page.api.parsed(context, content, Strictness::Existing).await?.formatted("resolved"))
    } else if content.schema_type == SchemaType::Json {
        let own = format!("{}{extension}", stored.subject.name().trim_end_matches(extension));
        let archive =
            documents(if is_safe(&own) { &own } else { &name }, &text, &page.api.texts(context, content).await?)?;
        (name + ".tar", archive + &"\0".repeat(2 * BLOCK))
    } else {
        let mut archive = entry(&name, &text)?;
        for import in page.api.texts(context, content).await? {
            archive += &entry(&import.name, &compilable(content.schema_type, &import.text)?)?;
        }
        (name + ".tar", archive + &"\0".repeat(2 * BLOCK))
    };

    // All of it is text, so a gateway needs no binary media type.
    let mut response = response::protected(StatusCode::OK, "text/plain; charset=utf-8", "no-store", body.into());
    let disposition = HeaderValue::try_from(format!("attachment; filename=\"{name}\"")).map_err(PageError::unfit)?;
    response.headers_mut().insert(CONTENT_DISPOSITION, disposition);
    Ok(response)
}

/// Returns the entries of a JSON Schema and of its references, each where its `$ref` looks for it.
fn documents(path: &str, text: &str, references: &[NamedText]) -> Result<String, PageError> {
    let mut files = BTreeMap::new();
    for one in document_paths(path, text, references).map_err(PageError::unfit)? {
        let own = one.reference.map_or(text, |at| &references[at].text);
        if files.insert(one.path.clone(), own).is_some_and(|other| other != own) {
            return Err(PageError::unfit(format!("Two different schemas belong at {}.", one.path)));
        }
    }
    files.iter().map(|(path, text)| entry(path, text)).collect()
}

fn compilable(schema_type: SchemaType, text: &str) -> Result<String, PageError> {
    if schema_type == SchemaType::Protobuf
        && let Ok(Schema::Protobuf(file)) = parse(schema_type, text, &[], Strictness::Existing)
    {
        return file.text_with_zeros_first().map_err(PageError::unfit);
    }
    Ok(text.to_owned())
}

fn is_plain(letter: char) -> bool {
    letter.is_ascii_alphanumeric() || "-_.".contains(letter)
}

/// Whether a name fits an archive, and leads neither out of the folder nor to a hidden file.
fn is_safe(name: &str) -> bool {
    let is_part = |part: &str| {
        !part.is_empty()
            && !part.starts_with('.')
            && part.chars().all(|letter| is_plain(letter) || " @+".contains(letter))
    };
    name.len() <= MAX_NAME && name.trim_start_matches("./").split('/').all(is_part)
}

/// Returns a file of a tar archive.
fn entry(name: &str, text: &str) -> Result<String, PageError> {
    if !is_safe(name) {
        return Err(PageError::unfit(format!(
            "An archive cannot have the name {name}. Use the command registrar pull."
        )));
    }
    // Name, mode, owner, group, size and time. The checksum counts itself as spaces.
    let start = format!("{name:\0<MAX_NAME$}{:07o}\0{:07o}\0{:07o}\0{:011o}\0{:011o}\0", 0o644, 0, 0, text.len(), 0);
    let checksum: u32 = start.bytes().chain([b' '; 8]).map(u32::from).sum();
    let head = format!("{start}{checksum:06o}\0 ");
    Ok(format!("{head:\0<BLOCK$}{text}{}", "\0".repeat(text.len().next_multiple_of(BLOCK) - text.len())))
}
