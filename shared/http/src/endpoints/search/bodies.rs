//! Builds the JSON results of a schema search.

use registrar_api as api;
use registrar_formats::EntityKind;
use registrar_formats::search::MatchedEntity;
use registrar_registry::FoundVersion;
use std::borrow::Cow;

pub(crate) fn show_found(found: &FoundVersion) -> api::FoundVersion<'_> {
    api::FoundVersion {
        subject: found.subject.to_string().into(),
        version: found.version.get(),
        id: found.id.get(),
        schema_type: found.schema_type.name().into(),
        deleted: found.deleted,
        owners: Cow::Borrowed(&found.matches.owners),
        match_count: found.matches.count,
        matches: found.matches.shown.iter().map(show_match).collect(),
        unjudged: found.is_unjudged,
    }
}

fn show_match(MatchedEntity { kind, path, namesakes, tags }: &MatchedEntity) -> api::SearchMatch<'_> {
    api::SearchMatch {
        kind: kind_name(*kind).into(),
        path: Cow::Borrowed(path),
        namesakes: (*namesakes > 0).then_some(*namesakes),
        tags: Cow::Borrowed(tags),
    }
}

/// Returns the name of a matched entity's kind, which is the word that search terms use for it.
fn kind_name(kind: EntityKind) -> &'static str {
    match kind {
        EntityKind::Field => "field",
        EntityKind::Record => "record",
    }
}
