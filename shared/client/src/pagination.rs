//! Reads a registry's paginated lists, page after page.

use crate::{Call, ErrorKind, Failure, PageReader, RegistryClient, Transport, next_query};
use http::Method;
use serde::de::DeserializeOwned;
use serde_json::Value;
use std::collections::HashSet;

/// The most entries that registrar puts on a page of a search or of the audit.
const PAGE: usize = 1_000;

impl RegistryClient {
    /// Reads all pages of a list of names or numbers, and drops duplicates.
    ///
    /// It follows `Link` headers if the registry sends them. Confluent's server cuts a list at its limit without saying
    /// so, so without links this raises `offset` until a page has nothing new or is refused.
    pub async fn list<T: DeserializeOwned>(&self, call: Call<Vec<T>>) -> Result<Vec<T>, Failure> {
        let items = self.all_pages(&call.path).await?;
        serde_json::from_value(items.into()).map_err(|error| self.unreadable(&call.method, &call.path, &error))
    }

    /// Reads up to `most` entries of a list from a route that only registrar has. Also returns whether more may follow.
    pub async fn first<T: DeserializeOwned>(&self, call: Call<Vec<T>>, most: usize) -> Result<(Vec<T>, bool), Failure> {
        let route = call.path.split('?').next().unwrap_or_default().to_owned();
        let mut call = call.with("limit", most.min(PAGE));
        let mut items = Vec::new();
        loop {
            let response = self.respond(&call).await?;
            items.extend(self.read_extension(&call, &response)?);
            let next = next_query(response.headers()).map(|query| format!("{route}?{query}"));
            match next {
                Some(next) if next == call.path => {
                    return Err(format!("the pagination of {route} does not advance").into());
                }
                Some(next) if items.len() < most => call.path = next,
                _ => {
                    let goes_on = next.is_some() || items.len() > most;
                    items.truncate(most);
                    return Ok((items, goes_on));
                }
            }
        }
    }

    async fn all_pages(&self, path: &str) -> Result<Vec<Value>, Failure> {
        let (route, separator) = path.split_once('?').map_or((path, '?'), |(route, _)| (route, '&'));
        let mut next = path.to_owned();
        let mut items = Vec::new();
        let mut seen = HashSet::new();
        let mut reader = PageReader::new(path);
        loop {
            let call = Call::new(Method::GET, &next, None);
            let response = reader.fetch(self, &next).await?;
            // Some registries refuse `offset`, or one at the end.
            if matches!(response.status().as_u16(), 400 | 404) && next.contains("offset=") {
                return Ok(items);
            }
            let Value::Array(page) = self.read(&call, &response)? else {
                return Err(ErrorKind::Unreadable.because("the response is not a list; check the URL"));
            };
            let known = items.len();
            items.extend(page.into_iter().filter(|item| seen.insert(item.to_string())));
            next = match next_query(response.headers()) {
                Some(query) if !next.ends_with(query) => format!("{route}?{query}"),
                _ if items.len() == known || next.contains("cursor=") => return Ok(items),
                _ => format!("{path}{separator}offset={}", items.len()),
            };
        }
    }
}
