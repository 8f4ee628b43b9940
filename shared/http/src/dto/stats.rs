//! The census as an answer.

use registrar_api as api;
use registrar_model::SchemaType;
use registrar_store::{Census, Gauge};

pub(crate) fn show_stats(census: Census) -> api::Stats {
    api::Stats {
        subjects: census.get(Gauge::Subjects),
        deleted_subjects: census.get(Gauge::DeletedSubjects),
        versions: census.get(Gauge::Versions),
        deleted_versions: census.get(Gauge::DeletedVersions),
        schemas: SchemaType::ALL.iter().map(|&of| (of.name().to_owned(), census.get(Gauge::of(of)))).collect(),
        needs_recount: census.needs_recount,
        as_of: census.as_of,
    }
}
