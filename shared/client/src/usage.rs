//! Reads when the versions of a subject were last fetched, following all pages of the response.

use crate::{Transport, calls};
use registrar_api::SubjectUsage;
use std::fmt::Display;

const PAGE: usize = 100;

/// Reads when the versions of a subject were last fetched by clients, following all pages. `version` limits it to one.
pub async fn whole_usage<T: Transport>(
    registry: &T,
    subject: &(impl Display + Sync),
    version: Option<u32>,
) -> Result<SubjectUsage<'static>, T::Error> {
    let page = |offset| calls::usage(subject).with_each("version", version).with("offset", offset).with("limit", PAGE);

    let mut whole = registry.call(page(0)).await?;
    let mut asked = PAGE;
    while whole.versions.len() == asked {
        let next = registry.call(page(asked)).await?;
        whole.versions.extend(next.versions);
        whole.users_hidden = whole.users_hidden.or(next.users_hidden);
        asked += PAGE;
    }
    Ok(whole)
}
