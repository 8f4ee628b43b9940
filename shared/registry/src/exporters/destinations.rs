//! The operator's allow-list of the URLs to which exporters may send requests when they copy subjects to another
//! registry.

use registrar_model::ContextName;
use registrar_store::ExporterItem;

/// The name of the exporter setting that has the destination registry's URLs, separated by commas.
pub const EXPORTER_URL: &str = "schema.registry.url";
/// The name of the exporter setting that has the URL of the OAuth server's token endpoint.
pub const EXPORTER_TOKEN_URL: &str = "bearer.auth.issuer.endpoint.url";

/// The URLs to which the operator lets exporters send requests. They are matched whole and have no patterns, so no
/// client can choose a host, a port or a path.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Destinations(Vec<String>);

fn urls(list: &str) -> impl Iterator<Item = &str> {
    list.split(',').map(|url| url.trim().trim_end_matches('/'))
}

impl Destinations {
    /// Parses a comma-separated list of URLs. The error gives only the position of an invalid URL, since the URL may
    /// contain a password.
    pub fn parse(list: &str) -> Result<Self, String> {
        let is_plain = |byte: u8| byte.is_ascii_graphic() && !b"@?#*".contains(&byte);
        let is_valid = |url: &str| {
            let rest = url.strip_prefix("https://").or_else(|| url.strip_prefix("http://"));
            rest.is_some_and(|rest| !rest.starts_with('/') && rest.bytes().all(is_plain))
        };
        match urls(list).position(|url| !is_valid(url)) {
            Some(at) => {
                Err(format!("entry {} is not http://HOST or https://HOST, with an optional port and path", at + 1))
            }
            None => Ok(Self(urls(list).map(str::to_owned).collect())),
        }
    }

    /// Whether the operator has allowed no URL, so that no exporter can run.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the URLs of an exporter's destination. It fails if there are none, if one ends in a context, or if one
    /// of them or the OAuth server's URL is not in this list.
    pub fn check<'a>(&self, exporter: &'a ExporterItem) -> Result<Vec<&'a str>, String> {
        let destination = exporter.setting(EXPORTER_URL).ok_or_else(|| format!("{EXPORTER_URL} is missing"))?;
        let token_url = exporter.setting(EXPORTER_TOKEN_URL).filter(|url| !url.is_empty());
        let demand = |name: &str, url: &str| {
            if self.0.iter().any(|listed| listed == url) {
                return Ok(());
            }
            Err(format!("{name} is not listed in REGISTRAR_EXPORTER_DESTINATIONS (on AWS, ExporterDestinations)"))
        };
        urls(destination).try_for_each(|url| demand(EXPORTER_URL, url))?;
        if urls(destination).any(ContextName::ends_url) {
            return Err(format!(
                "{EXPORTER_URL} ends in a context, behind which subjects have other names; remove `/contexts/` and what follows, and name the context with contextType CUSTOM (--to-context)"
            ));
        }
        // The token URL is requested as it is written, so it cannot be a list. Some servers need a slash at its end.
        token_url.map_or(Ok(()), |url| demand(EXPORTER_TOKEN_URL, url.strip_suffix('/').unwrap_or(url)))?;
        Ok(urls(destination).collect())
    }
}
