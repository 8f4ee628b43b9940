//! Requests that list subjects with their details, or the subjects that import a subject. Only registrar has these
//! routes.

use crate::Call;
use crate::text::encoded;
use http::Method;
use registrar_api::{Importer, SubjectDetails};
use std::fmt::Display;

/// Lists subjects with their format, number of versions, level, state and last change.
pub fn details() -> Call<Vec<SubjectDetails<'static>>> {
    Call::new(Method::GET, "/x/subjects", None)
}

/// Lists subjects as [`details`] does, and with their owners. For those, the registry must read large schemas.
pub fn details_with_owners() -> Call<Vec<SubjectDetails<'static>>> {
    details().flag("owners", true)
}

/// Lists the subjects whose latest version refers to `subject`, each with the version that it refers to.
pub fn importers(subject: impl Display) -> Call<Vec<Importer<'static>>> {
    Call::new(Method::GET, format!("/x/subjects/{}/importers", encoded(subject)), None)
}
