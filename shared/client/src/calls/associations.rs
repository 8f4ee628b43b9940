//! Requests for associations, which link topics to subjects.

use crate::Call;
use crate::text::encoded;
use http::Method;
use registrar_api::{Association, AssociationResponse};
use serde::de::IgnoredAny;
use serde_json::Value;
use std::fmt::Display;

/// Lists the associations, which link a topic to subjects, by the topic's namespace and name. `-` matches any.
pub fn by_name(namespace: &str, name: &str) -> Call<Vec<Association<'static>>> {
    Call::new(Method::GET, format!("/associations/resources/{}/{}", encoded(namespace), encoded(name)), None)
}

/// Lists the associations, which link a topic to subjects, by the topic's resource id.
pub fn by_id(id: impl Display) -> Call<Vec<Association<'static>>> {
    Call::new(Method::GET, format!("/associations/resources/{}", encoded(id)), None)
}

/// Lists the associations that link topics to this subject.
pub fn by_subject(subject: impl Display) -> Call<Vec<Association<'static>>> {
    Call::new(Method::GET, format!("/associations/subjects/{}", encoded(subject)), None)
}

/// Creates or changes the associations that link a topic to subjects. `id` is the topic's resource id.
pub fn set(id: impl Display, body: Value) -> Call<AssociationResponse<'static>> {
    Call::new(Method::PUT, format!("/associations/resources/{}", encoded(id)), Some(body))
}

/// Deletes the associations that link a topic to subjects. `id` is the topic's resource id.
pub fn delete(id: impl Display) -> Call<IgnoredAny> {
    Call::new(Method::DELETE, format!("/associations/resources/{}", encoded(id)), None)
}
