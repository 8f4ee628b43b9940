//! Builds the URLs of the web UI's pages.
//!
//! Names are in the query, never in the path: a browser would resolve a subject `..` there, however it is escaped.

use maud::Render;
use registrar_model::{ContextName, Subject};
use std::fmt;
use strum::{EnumString, IntoStaticStr};

/// The name of a page of the web UI, which is the last segment of its path, as in `/ui/subjects`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumString, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub(crate) enum PageName {
    Subjects,
    Subject,
    Version,
    Versions,
    Difference,
    Field,
    Check,
    Register,
    Download,
    Keys,
    Drafts,
    Draft,
    State,
    Delete,
    Restore,
    Settings,
    Contexts,
    Exporters,
    Lookup,
    Decode,
    Statistics,
    Webhooks,
    Audit,
    Refusals,
    Api,
    SignIn,
    SignOut,
    Authorize,
    Callback,
}

/// A URL path with its query parameters, such as the target of a link to a page of the web UI.
#[derive(Clone, Debug)]
pub(crate) struct Address {
    path: String,
    query: Vec<(String, String)>,
}

impl Address {
    /// Returns an address without a query. `path` must be percent-encoded already.
    pub(crate) fn new(path: impl Into<String>) -> Self {
        Self { path: path.into(), query: Vec::new() }
    }

    /// Sets the query parameter `name`, in place of any earlier value. An empty `value` removes the parameter.
    pub(crate) fn with(mut self, name: &str, value: impl fmt::Display) -> Self {
        let value = value.to_string();
        self.query.retain(|(other, _)| other != name);
        self.query.extend((!value.is_empty()).then(|| (name.to_owned(), value)));
        self
    }

    pub(crate) fn with_some(self, name: &str, value: Option<impl fmt::Display>) -> Self {
        self.with(name, value.map(|value| value.to_string()).unwrap_or_default())
    }

    pub(crate) fn flag(self, name: &str, is_set: bool) -> Self {
        self.with_some(name, is_set.then_some(true))
    }

    /// Sets the query parameter `context`, or removes it for the default context.
    pub(crate) fn within(self, context: &ContextName) -> Self {
        self.with_some("context", (!context.is_default()).then(|| context.as_str()))
    }

    /// Returns whether the percent-encoded address is at most `bytes` long. If one query value alone is longer, it
    /// returns `false` without the work of encoding.
    pub(crate) fn fits(&self, bytes: usize) -> bool {
        self.query.iter().all(|(_, value)| value.len() <= bytes) && self.to_string().len() <= bytes
    }

    pub(crate) fn of_version(self, subject: &Subject, version: u32) -> Self {
        self.with("subject", subject).with("version", version)
    }
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let query = form_urlencoded::Serializer::new(String::new()).extend_pairs(&self.query).finish();
        // A REST API does not read `+` as a space.
        write!(f, "{}{}{}", self.path, if query.is_empty() { "" } else { "?" }, query.replace('+', "%20"))
    }
}

impl Render for Address {
    fn render_to(&self, buffer: &mut String) {
        self.to_string().render_to(buffer);
    }
}
