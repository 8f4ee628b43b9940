//! Reads when the versions of a subject were last fetched, following all pages of the response.

use crate::{Transport, calls};
use registrar_api::{SubjectUsage, UsageDetails};
use std::fmt::Display;

const PAGE: usize = 100;

/// Reads when the versions of a subject were last fetched by clients, following all pages. `version` limits it to one.
pub async fn whole_usage<T: Transport>(
    registry: &T,
    subject: &(impl Display + Sync),
    version: Option<u32>,
) -> Result<SubjectUsage<'static>, T::Error> {
    Ok(usage_details(registry, subject, version).await?.usage)
}

/// Reads what [`whole_usage`] does, and whether some users are hidden from the caller.
pub async fn usage_details<T: Transport>(
    registry: &T,
    subject: &(impl Display + Sync),
    version: Option<u32>,
) -> Result<UsageDetails<'static>, T::Error> {
    let page = |offset| {
        let call = calls::usage(subject).with_each("version", version).with("offset", offset).with("limit", PAGE);
        call.read_as::<UsageDetails<'static>>()
    };

    let mut whole = registry.call(page(0)).await?;
    let mut asked = PAGE;
    while whole.usage.versions.len() == asked {
        let next = registry.call(page(asked)).await?;
        whole.usage.versions.extend(next.usage.versions);
        whole.users_hidden = whole.users_hidden.or(next.users_hidden);
        asked += PAGE;
    }
    Ok(whole)
}
