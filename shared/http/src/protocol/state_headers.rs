//! The headers of a response about a version that is deprecated or disabled (`docs/guides/versions.md`).

use super::response_headers::add;
use http::header::WARNING;
use http::{HeaderMap, HeaderName, HeaderValue};
use registrar_model::{DatedState, Version};

pub(crate) const DEPRECATION: HeaderName = HeaderName::from_static("deprecation");

/// The facts for the headers `Deprecation` and `Warning` of a response about a deprecated or disabled version.
#[derive(Clone, Copy, Debug)]
pub(crate) struct StateHeaders {
    version: Version,
    is_disabled: bool,
    /// When the version stopped being enabled, in milliseconds since 1970.
    since: u64,
}

impl StateHeaders {
    /// Returns the headers for a deprecated or disabled version, or `None` if the version is enabled.
    pub(crate) fn of(version: Version, state: DatedState) -> Option<Self> {
        state.since().map(|since| Self { version, is_disabled: state.is_disabled(), since })
    }

    /// Writes the headers `Deprecation` (RFC 9745) and `Warning` (RFC 7234, 5.5). The warning names the version but not
    /// its subject, whose name need not be ASCII.
    pub(crate) fn write(self, headers: &mut HeaderMap) {
        let state = if self.is_disabled { "disabled" } else { "deprecated" };
        let warning = format!("299 - \"Version {} is {state}\"", self.version);
        // Digits and these words are always values.
        if let (Ok(date), Ok(warning)) =
            (HeaderValue::try_from(format!("@{}", self.since / 1_000)), HeaderValue::try_from(warning))
        {
            headers.insert(DEPRECATION, date);
            add(headers, WARNING, warning);
        }
    }

    /// Returns the seed for the hash in the `ETag`: 1 for a deprecated version and 2 for a disabled one. Each state
    /// needs its own tag, because a 304 cannot remove a header from a cached response.
    pub(crate) fn seed(self) -> u64 {
        1 + u64::from(self.is_disabled)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_date_is_in_seconds() {
        let mut headers = HeaderMap::new();
        StateHeaders::of(Version::FIRST, DatedState::Deprecated(1_688_169_599_999)).unwrap().write(&mut headers);
        assert_eq!(headers["deprecation"], "@1688169599");
        assert_eq!(headers["warning"], "299 - \"Version 1 is deprecated\"");
    }
}
