//! The route `/x/subjects`, which lists subjects with their format, number of versions, settings, state and owners.

use crate::Limits;
use crate::endpoints::subjects::parameters::DELETED_ONLY;
use crate::endpoints::subjects::routes::listed_subjects;
use crate::protocol::parameters::{CURSOR, DELETED, LIMIT, OFFSET, Parameter, SUBJECT_PREFIX, flag, texts};
use crate::protocol::request_error::RequestError;
use crate::protocol::shape::Shape::{List, Named};
use crate::service::call::{Call, HandlerResult, json_page};
use crate::service::route::{Route, RouteInfo, Success};
use crate::service::rule::AccessRule;
use registrar_access::Action;
use registrar_api as api;
use registrar_model::Subject;
use registrar_registry::{ListedOwners, Paged, SubjectDetails};

/// A page of this size has about 400 KB, which also a load balancer in front of a function can send.
const PAGE: Limits = Limits { default: 2_000, max: 2_000 };
/// The owners of a large schema are read with its text, so a page with owners is shorter.
const PAGE_WITH_OWNERS: Limits = Limits { default: 500, max: 500 };

static OWNERS: Parameter = flag("owners", "Whether the owners are listed too. A page then has up to 500 subjects.");
static NAMED_SUBJECTS: Parameter = texts(
    "subject",
    "Only these subjects, in this order and also if they are soft-deleted. The other parameters that select are then ignored.",
);

pub(crate) static LIST: Route = Route::get(
    "/x/subjects",
    &list,
    RouteInfo {
        id: "listSubjectDetails",
        rule: AccessRule::EachFound(Action::ReadSubject),
        group: "Subjects",
        summary: "List subjects with their details",
        activity: "listing subjects",
        success: Success::json("The subjects that the caller may read.", List(&Named(api::SubjectDetails::NAME))),
    },
)
.details("Selected and sorted as in `GET /subjects`. A page has up to 2,000 subjects. Only in registrar.")
.query(&[&SUBJECT_PREFIX, &DELETED, &DELETED_ONLY, &NAMED_SUBJECTS, &OWNERS, &OFFSET, &LIMIT, &CURSOR]);

async fn list(call: Call) -> HandlerResult {
    let (owners, page) = if call.query.flag(&OWNERS) {
        (ListedOwners::Included, PAGE_WITH_OWNERS)
    } else {
        (ListedOwners::Omitted, PAGE)
    };
    let named: Vec<_> = call.query.all(&NAMED_SUBJECTS).map(Subject::parse).collect();
    if named.len() > page.max as usize {
        return Err(RequestError::BadRequest(format!(
            "Query parameter 'subject' is given more than {} times",
            page.max
        )));
    }

    let subjects =
        if named.is_empty() { listed_subjects(&call, page).await? } else { Paged { items: named, next: None } };
    let items = call.registry().subject_details(&subjects.items, owners).await?;
    json_page(&Paged { items, next: subjects.next }, show)
}

fn show(details: &SubjectDetails) -> api::SubjectDetails<'_> {
    api::SubjectDetails {
        subject: details.subject.to_string().into(),
        schema_type: details.schema_type.map(|schema_type| schema_type.name().into()),
        version_count: details.version_count,
        compatibility_level: details.level.map(|level| level.name().into()),
        mode: details.mode.map(|mode| mode.name().into()),
        state: details.state.map_or(api::SubjectDetails::DELETED, |state| state.name()).into(),
        ts: details.changed,
        own_level: details.level.map(|_| details.own.level),
        own_mode: details.mode.map(|_| details.own.mode),
        owners: details.owners.clone(),
        configured_owner: details.configured_owner.clone(),
        aliased: details.is_alias,
    }
}
