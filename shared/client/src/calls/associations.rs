//! Associations of topics with subjects.

use crate::Call;
use crate::text::encoded;
use http::Method;
use registrar_api::{Association, AssociationResponse};
use serde::de::IgnoredAny;
use serde_json::Value;
use std::fmt::Display;

/// Lists the associations of the topics with this namespace and name. `-` stands for any.
pub fn by_name(namespace: &str, name: &str) -> Call<Vec<Association<'static>>> {
    Call::new(Method::GET, format!("/associations/resources/{}/{}", encoded(namespace), encoded(name)), None)
}

/// Lists the associations of the topic with this id.
pub fn by_id(id: impl Display) -> Call<Vec<Association<'static>>> {
    Call::new(Method::GET, format!("/associations/resources/{}", encoded(id)), None)
}

/// Lists the associations with a subject.
pub fn by_subject(subject: impl Display) -> Call<Vec<Association<'static>>> {
    Call::new(Method::GET, format!("/associations/subjects/{}", encoded(subject)), None)
}

/// Creates or changes the associations of a topic.
pub fn set(id: impl Display, body: Value) -> Call<AssociationResponse<'static>> {
    Call::new(Method::PUT, format!("/associations/resources/{}", encoded(id)), Some(body))
}

/// Deletes the associations of a topic.
pub fn delete(id: impl Display) -> Call<IgnoredAny> {
    Call::new(Method::DELETE, format!("/associations/resources/{}", encoded(id)), None)
}
