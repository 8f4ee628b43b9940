//! Pagination (rest-api.md §1.7), applied after all filtering.

use super::parameters::{LIMIT, OFFSET};
use super::query::Query;
use super::request_error::RequestError;

/// The default and the maximum page size of a list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// The page size that applies if the request has no `limit`, or one outside 1 to `max`.
    pub default: u32,
    /// The highest page size that a request may ask for. A higher `limit` counts as absent.
    pub max: u32,
}

/// The part of a list that a request asks for with `offset` and `limit`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Page {
    pub(crate) offset: usize,
    pub(crate) limit: usize,
}

impl Page {
    /// Reads `offset` and `limit`. A limit outside 1 to the maximum means the default, not the nearest valid limit. A
    /// negative offset, which Confluent answers with 500, means 0.
    pub(crate) fn read(query: &Query, limits: Limits) -> Result<Self, RequestError> {
        let offset = query.integer(&OFFSET, 0)?;
        let limit = u32::try_from(query.integer(&LIMIT, -1)?).ok();
        let limit = limit.filter(|limit| (1..=limits.max).contains(limit)).unwrap_or(limits.default);
        Ok(Self { offset: usize::try_from(offset).unwrap_or(0), limit: usize::try_from(limit).unwrap_or(usize::MAX) })
    }

    /// Returns `offset + limit`, the index in the whole list at which this page ends.
    pub(crate) fn end(self) -> usize {
        self.offset.saturating_add(self.limit)
    }

    /// Returns the items of a whole list that belong to this page.
    pub(crate) fn of<T>(self, items: Vec<T>) -> Vec<T> {
        items.into_iter().skip(self.offset).take(self.limit).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn limits_out_of_range_mean_the_default() {
        let limits = Limits { default: 1000, max: 1000 };
        for (raw, offset, limit) in [
            ("", 0, 1000),
            ("limit=3", 0, 3),
            ("limit=1000", 0, 1000),
            ("limit=1001", 0, 1000),
            ("limit=0", 0, 1000),
            ("limit=-1&offset=2", 2, 1000),
            ("offset=-5", 0, 1000),
        ] {
            let page = Page::read(&Query::parse(raw).unwrap(), limits).unwrap();
            assert_eq!(page, Page { offset, limit }, "{raw}");
        }
        assert_eq!(Page { offset: 1, limit: 2 }.of(vec![1, 2, 3, 4]), [2, 3]);
        assert!(Page { offset: 9, limit: 2 }.of(vec![1, 2, 3, 4]).is_empty());
    }
}
