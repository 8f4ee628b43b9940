//! Reads and renders the form in which a user enters a schema to check or register.

use super::imports;
use super::inherited::Inherited;
use crate::address::{Address, PageName};
use crate::api::answers::{Content, references};
use crate::byte_budget;
use crate::error::PageError;
use crate::html::code::pretty;
use crate::html::controls::{check_box, hidden, hidden_context, long_text_area, select, subject_field};
use crate::html::{editor, links};
use crate::page::Page;
use maud::{Markup, html};
use registrar_client::{Transport, calls};
use registrar_explain::recognize_language;
use registrar_formats::json_text::indented;
use registrar_formats::{NamedText, SchemaError, Strictness, parse};
use registrar_model::{Reference, SchemaType};
use serde_json::{Value, json};

/// The members of a registration that are entered as JSON, each with its label.
const JSON_MEMBERS: [(&str, &str); 3] =
    [("references", "References"), ("metadata", "Metadata"), ("ruleSet", "Rule set")];

/// What the visitor has entered in the form that checks or registers a schema.
pub(crate) struct SchemaForm {
    pub(crate) schema_type: SchemaType,
    /// Whether the schema type is chosen in the form's menu. Otherwise it is detected anew whenever the form is sent.
    is_type_chosen: bool,
    pub(crate) schema: String,
    /// The JSON texts of the references, the metadata and the rule set, in the order of [`JSON_MEMBERS`].
    members: [String; 3],
    normalizes: bool,
}

/// Returns the name of the file that the visitor has chosen. It is in the field `loaded` if the page's script has moved
/// the file's text into the text area.
fn file_name<'a>(page: &'a Page<'_>) -> &'a str {
    page.fields.given("filename").unwrap_or(page.fields.text("loaded"))
}

/// Detects the schema type of a text. If the text does not decide it, the subject's type does, or else the file's
/// extension. The default is Avro.
async fn recognized_type(page: &Page<'_>, schema: &str) -> Result<SchemaType, PageError> {
    page.ui_request.admit(schema.len()).await;
    if let Some(language) = recognize_language(schema) {
        return Ok(language);
    }
    if let Some(language) = type_of_subject(page).await? {
        return Ok(language);
    }

    let (_, extension) = file_name(page).rsplit_once('.').unwrap_or_default();
    Ok(match extension {
        "json" => SchemaType::Json,
        "proto" => SchemaType::Protobuf,
        _ => SchemaType::Avro,
    })
}

async fn type_of_subject(page: &Page<'_>) -> Result<Option<SchemaType>, PageError> {
    let Ok(subject) = page.fields.subject() else { return Ok(None) };
    let summary = imports::unless_refused(page.api.through_alias().summary(&subject).await)?;
    Ok(summary.and_then(|summary| SchemaType::parse(summary.schema_type.as_deref()?)))
}

impl SchemaForm {
    /// Reads the form from the fields of the request. An uploaded file takes precedence over the text area. If the
    /// field `from` names a version, the form is filled with that version instead.
    pub(crate) async fn read(page: &Page<'_>) -> Result<Self, PageError> {
        let fields = &page.fields;
        if let Some(version) = fields.number("from")? {
            let content = page.api.version(&fields.subject()?, version).await?.content;
            let references = content.references_json().map(|list| indented(&list.to_string()));
            // Metadata and rules stay empty, because a new version inherits them.
            let members = [references.unwrap_or_default(), String::new(), String::new()];
            let is_type_chosen = recognize_language(&content.schema) != Some(content.schema_type);
            return Ok(Self {
                schema_type: content.schema_type,
                is_type_chosen,
                schema: pretty(&content),
                members,
                normalizes: false,
            });
        }

        let schema = fields.given("file").unwrap_or(fields.text("schema"));
        let chosen_type = fields.given("language").and_then(SchemaType::parse);
        let schema_type = match chosen_type {
            Some(language) => language,
            None => recognized_type(page, schema).await?,
        };

        let mut form = Self {
            schema_type,
            is_type_chosen: chosen_type.is_some(),
            schema: schema.to_owned(),
            members: JSON_MEMBERS.map(|(name, _)| fields.text(name).to_owned()),
            normalizes: fields.flag("normalize"),
        };
        form.add_references(page, imports::chosen(page).await?);
        Ok(form)
    }

    /// Adds the references that the visitor has `chosen` for missing imports to the form's JSON field `references`,
    /// unless it has their names already. If the form is invalid, it stays as it was typed, and the check says why.
    fn add_references(&mut self, page: &Page<'_>, mut chosen: Vec<Reference>) {
        if !chosen.is_empty()
            && let Ok(mut content) = self.content(page)
        {
            chosen.retain(|new| content.references.iter().all(|typed| typed.name != new.name));
            content.references.extend(chosen);
            self.members[0] = indented(&content.references_json().unwrap_or_default().to_string());
        }
    }

    /// Returns the texts of all schemas that the form's schema refers to. Returns `None` if the form is empty, too
    /// large or has a bad reference, which the check reports.
    pub(super) async fn referenced_texts(&self, page: &Page<'_>) -> Result<Option<Vec<NamedText>>, PageError> {
        let Ok(content) = self.content(page) else { return Ok(None) };
        imports::unless_refused(page.api.texts(&page.fields.context(), &content).await)
    }

    /// Parses and validates the form's schema with these `references`, and returns the error, or `None` if the schema
    /// is valid.
    pub(super) fn fault(&self, references: &[NamedText]) -> Option<SchemaError> {
        parse(self.schema_type, &self.schema, references, Strictness::New)
            .and_then(|schema| schema.validate(false))
            .err()
    }

    /// Returns a form with the corrected text `schema`, and with the type, references, metadata and rules of `content`.
    pub(crate) fn fixed(page: &Page<'_>, content: &Content, schema: &str) -> Self {
        let members = [&content.references_json(), &content.metadata, &content.rule_set]
            .map(|value| value.as_ref().map(|value| indented(&value.to_string())).unwrap_or_default());
        Self {
            schema_type: content.schema_type,
            is_type_chosen: true,
            schema: schema.to_owned(),
            members,
            normalizes: page.fields.flag("normalize"),
        }
    }

    /// Renders the button "Apply the fix", which posts this form for a check, so that the visitor can register it next.
    /// Beside the editor, it posts the editor's text instead. Returns `None` if the form does not fit on the page.
    pub(crate) fn fix_button(&self, page: &Page<'_>) -> Option<Markup> {
        let bytes: usize = self.members.iter().chain([&self.schema]).map(|text| byte_budget::of_text(text)).sum();
        // The visible form needs as much again.
        if bytes > page.room.left() / 3 {
            return None;
        }

        let note = html! { p.muted { "This checks the edited schema, and stores nothing." } };
        if matches!(page.name, PageName::Check | PageName::Register) {
            return Some(html! {
                div.actions {
                    // Enter presses the first button of a form, and must only check.
                    button hidden form="editing" {}
                    button form="editing" name="fix" value="true" { "Apply the fix" }
                    (note)
                }
            });
        }
        page.room.take(bytes).then(|| {
            html! {
                form.actions method="post" action=(page.to(PageName::Check)) enctype="multipart/form-data" {
                    (hidden("token", &page.token))
                    (hidden_context(page))
                    (hidden("subject", &page.fields.text("subject")))
                    (hidden("language", &self.schema_type.name()))
                    (hidden("schema", &self.schema))
                    @for ((name, _), text) in JSON_MEMBERS.iter().zip(&self.members) { (hidden(name, text)) }
                    (hidden("normalize", &self.normalizes))
                    button { "Apply the fix" }
                    (note)
                }
            }
        })
    }

    /// Whether the schema is a Protobuf file with a comment. It scans the characters, because a list of the file's
    /// tokens would take many times its memory.
    pub(super) fn has_comments(&self) -> bool {
        // A descriptor in base64 has slashes, but no spaces.
        if self.schema_type != SchemaType::Protobuf || !self.schema.contains(' ') {
            return false;
        }
        let mut quote = None;
        let mut letters = self.schema.chars().peekable();
        while let Some(letter) = letters.next() {
            match (quote, letter) {
                (None, '/') if matches!(letters.peek(), Some('/' | '*')) => return true,
                (None, '"' | '\'') => quote = Some(letter),
                (Some(_), '\\') => _ = letters.next(),
                (Some(open), _) if open == letter => quote = None,
                _ => {}
            }
        }
        false
    }

    /// Builds the JSON body of a registration request from the form. Fails if the schema is empty, or if one of the
    /// JSON fields is malformed.
    pub(crate) fn body(&self, page: &Page<'_>) -> Result<Value, PageError> {
        if self.schema.trim().is_empty() {
            return Err(PageError::invalid("Paste a schema, or choose a file."));
        }
        let mut body = json!({ "schemaType": self.schema_type.name(), "schema": self.schema });
        for ((name, label), text) in JSON_MEMBERS.iter().zip(&self.members).filter(|(_, text)| !text.trim().is_empty())
        {
            body[name] = page.json_member(name, label, text)?;
        }
        Ok(body)
    }

    pub(crate) fn content(&self, page: &Page<'_>) -> Result<Content, PageError> {
        let mut body = self.body(page)?;
        let mut member = |name| body.get_mut(name).map(Value::take).filter(|value| !value.is_null());
        let references = member("references").map(references).transpose();
        Ok(Content {
            schema_type: self.schema_type,
            schema: self.schema.clone(),
            references: references
                .map_err(|error| PageError::invalid(format!("References: {error}.")))?
                .unwrap_or_default(),
            metadata: member("metadata"),
            rule_set: member("ruleSet"),
            guid: None,
        })
    }

    /// Whether to send the schema with `normalize=true`: if the form asks for it, or if the subject has this Protobuf
    /// text only in its normalized form, as it does after `registrar push`.
    pub(crate) async fn normalizes(&self, page: &Page<'_>) -> Result<bool, PageError> {
        if self.normalizes || self.schema_type != SchemaType::Protobuf {
            return Ok(self.normalizes);
        }
        let call = calls::look_up(crate::api::name_of(&page.fields.subject()?), self.body(page)?);
        let api = page.api.through_alias();
        Ok(api.respond(&call.clone().flag("normalize", true)).await?.status().is_success()
            && !api.respond(&call).await?.status().is_success())
    }

    /// Returns a link to the Check page with this form's content in its query, so that the check can be shared.
    pub(crate) fn address(&self, page: &Page<'_>) -> Address {
        let address = page.to_here(PageName::Check).with("subject", page.fields.text("subject"));
        let address = address
            .flag("normalize", self.normalizes)
            .with("language", self.schema_type.name())
            .with("schema", &self.schema);
        JSON_MEMBERS.iter().zip(&self.members).fold(address, |address, ((name, _), text)| address.with(name, text))
    }

    fn type_menu(&self) -> Markup {
        let languages = SchemaType::ALL.iter().map(|one| (one.name(), links::language(*one)));
        let chosen = if self.is_type_chosen { self.schema_type.name() } else { "" };
        select("Type", "language", chosen, std::iter::once(("", "Automatic")).chain(languages))
    }

    /// Renders the form in which a schema is entered. The first of the `buttons` must be Check, because the Enter key
    /// presses it, and must not register anything.
    pub(crate) fn form(&self, page: &Page<'_>, imports: &Markup, inherited: &Inherited, buttons: &Markup) -> Markup {
        let has_details = self.normalizes || self.members.iter().any(|text| !text.is_empty());
        html! {
            form #editing.editing method="post" action=(page.to(PageName::Check)) enctype="multipart/form-data" data-drop {
                (hidden("token", &page.token))
                (hidden_context(page))
                div.filters {
                    div.grow { (subject_field(page)) }
                    (self.type_menu())
                }
                @if !self.is_type_chosen && !self.schema.trim().is_empty() {
                    p.muted { "The text was read as " (links::language(self.schema_type)) "." }
                }
                (imports)
                @if self.has_comments() {
                    p.notice { "This file has comments, which the registry does not store. Keep the file itself in Git." }
                }
                (editor::of(page, &self.schema))
                (inherited.dropped)
                div.actions { (buttons) }
                div.field {
                    label for="file" { "Or choose or drop a file" }
                    input #file type="file" name="file";
                    (hidden("loaded", &file_name(page)))
                }
                details open[has_details] {
                    summary { "References, metadata and rules" }
                    p.muted {
                        "A check offers the references that a schema needs. These fields are JSON, as in the API, such as "
                        code { r#"[{"name": "…", "subject": "…", "version": 1}]"# }
                        "."
                    }
                    @for ((name, label), text) in JSON_MEMBERS.iter().zip(&self.members) {
                        (long_text_area(page, label, name, text, 4))
                    }
                    (inherited.current)
                    (check_box("Normalize", "normalize", self.normalizes))
                }
            }
        }
    }
}
