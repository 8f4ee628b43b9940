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
    let mut usage = registry.call(page(0)).await?;
    let mut asked = PAGE;
    while usage.versions.len() == asked {
        usage.versions.extend(registry.call(page(asked)).await?.versions);
        asked += PAGE;
    }
    Ok(usage)
}
