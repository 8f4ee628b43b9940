//! Builds the JSON responses about drafts, which are schemas that wait for approval.

use registrar_api as api;
use registrar_model::Subject;
use registrar_store::{Draft, DraftEntry};
use std::borrow::Cow;

/// Builds the response to the creation of a draft. It has no timestamp.
pub(crate) fn show_created<'a>(subject: &Subject, entry: &'a DraftEntry) -> api::Draft<'a> {
    api::Draft {
        subject: subject.to_string().into(),
        draft: entry.number.0,
        schema_type: entry.schema_type.name().into(),
        created_by: entry.author.as_deref().map(Cow::Borrowed),
        ..api::Draft::default()
    }
}

pub(crate) fn show_entry<'a>(subject: &Subject, entry: &'a DraftEntry) -> api::Draft<'a> {
    api::Draft { ts: Some(entry.created), ..show_created(subject, entry) }
}

pub(crate) fn show_draft<'a>(subject: &Subject, Draft { entry, content }: &'a Draft) -> api::Draft<'a> {
    api::Draft {
        references: content.references.iter().map(Into::into).collect(),
        metadata: content.metadata.as_ref().map(Into::into),
        rule_set: content.rule_set.as_ref().map(Into::into),
        schema: Some(Cow::Borrowed(&content.text)),
        ..show_entry(subject, entry)
    }
}
