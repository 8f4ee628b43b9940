//! The route `/x/subjects/{subject}/importers`, which lists the subjects that refer to a subject.

use crate::Limits;
use crate::auth::sealing;
use crate::protocol::cursor;
use crate::protocol::parameters::{CURSOR, DELETED, LIMIT, Parameter, flag, text};
use crate::protocol::shape::Shape::{List, Named};
use crate::service::call::{Call, HandlerOutput, HandlerResult, json};
use crate::service::route::{Route, RouteInfo, Success};
use crate::service::rule::AccessRule;
use registrar_access::Action;
use registrar_api as api;
use registrar_api::ErrorCode::{InvalidVersion, SubjectNotFound, VersionNotFound};
use registrar_model::VersionSpec;
use registrar_registry::{Importer, ImporterCursor, ImportersQuery, ImportingVersions, RegistryError};

static IMPORTED_VERSION: Parameter =
    text("version", "Only the importers of this version, which is a number or `latest`; those of all if absent.");
static OLDER_VERSIONS: Parameter =
    flag("olderVersions", "Whether each live version of an importer is listed, and not only its latest one.");

pub(crate) static LIST: Route = Route::get(
    "/x/subjects/{subject}/importers",
    &list,
    RouteInfo {
        id: "listImporters",
        rule: AccessRule::Subject(Action::ReadSubject),
        group: "Subjects",
        summary: "List the subjects that import a subject",
        activity: "listing importers",
        success: Success::json("The importers that the caller may read.", List(&Named(api::Importer::NAME))),
    },
)
.details(
    "Each subject whose latest version refers directly to this one, with the version that it refers to, sorted by \
     subject. With `olderVersions` or `deleted`, which also lists soft-deleted versions, the importers of lower versions \
     come first. A page has up to 2,000 importers. Only in registrar.",
)
.query(&[&IMPORTED_VERSION, &OLDER_VERSIONS, &DELETED, &LIMIT, &CURSOR])
.errors(&[SubjectNotFound, VersionNotFound, InvalidVersion]);

async fn list(call: Call) -> HandlerResult {
    let version = |text: &str| VersionSpec::parse(text).ok_or_else(|| RegistryError::InvalidVersion(text.to_owned()));
    let importing = match (call.query.flag(&DELETED), call.query.flag(&OLDER_VERSIONS)) {
        (true, _) => ImportingVersions::All,
        (false, true) => ImportingVersions::Live,
        (false, false) => ImportingVersions::Latest,
    };
    let query = ImportersQuery {
        imported: call.query.first(&IMPORTED_VERSION).map(version).transpose()?,
        importing,
        after: cursor::read(&call.query, sealing(call.caller.as_ref()), ImporterCursor::parse)?,
        limit: call.page(Limits { default: 2_000, max: 2_000 })?.limit,
    };

    let page = call.registry().importers(&call.subject(), &query).await?;
    let importers: Vec<_> = page.importers.iter().map(show).collect();
    Ok(HandlerOutput { next: page.next.map(|cursor| cursor.to_string()), ..json(&importers)? })
}

fn show(importer: &Importer) -> api::Importer<'_> {
    api::Importer {
        subject: importer.subject.to_string().into(),
        version: importer.version.get(),
        id: importer.id.get(),
        latest: importer.is_latest,
        imported_version: importer.imported.get(),
    }
}
