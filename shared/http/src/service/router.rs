//! Matches a request's path against the route table.

use super::options::RouteSet;
use super::route::Route;
use crate::protocol::path::Params;
use http::Method;
use std::collections::HashSet;

/// The routes whose pattern matches a request's path, one for each HTTP method, with the path's parameters.
pub(crate) struct MatchedPath {
    pub(crate) routes: &'static [&'static Route],
    pub(crate) params: Params,
}

/// Finds the routes for a request's path. It tries the path patterns in the order of the route table.
pub(crate) struct Router(Vec<Path>);

impl Router {
    pub(crate) fn new(routes: &[&'static Route]) -> Self {
        let mut seen = HashSet::new();
        let patterns = routes.iter().map(|route| route.pattern).filter(|pattern| seen.insert(*pattern));
        Self(patterns.map(|pattern| Path::of(pattern, routes)).collect())
    }

    /// Returns the routes of the first path pattern that matches these decoded segments, or `None` if no pattern does.
    pub(crate) fn find(&'static self, segments: &[String]) -> Option<MatchedPath> {
        let path = self.0.iter().find(|path| path.matches(segments))?;
        let named = path
            .parts
            .iter()
            .zip(segments)
            .filter_map(|(part, segment)| Some((parameter_name(part)?, segment.clone())));
        Some(MatchedPath { routes: &path.routes, params: named.collect() })
    }
}

/// A path pattern such as `/subjects/{subject}`, split into segments, with its routes for the different methods.
struct Path {
    parts: Vec<&'static str>,
    routes: Vec<&'static Route>,
}

impl Path {
    fn of(pattern: &'static str, routes: &[&'static Route]) -> Self {
        let parts = pattern.split('/').filter(|part| !part.is_empty()).collect();
        Self { parts, routes: routes.iter().copied().filter(|route| route.pattern == pattern).collect() }
    }

    fn matches(&self, segments: &[String]) -> bool {
        let fits =
            |(part, segment): (&&str, &String)| part == segment || (part.starts_with('{') && !segment.is_empty());
        self.parts.len() == segments.len() && self.parts.iter().zip(segments).all(fits)
    }
}

fn parameter_name(part: &str) -> Option<&str> {
    part.strip_prefix('{')?.strip_suffix('}')
}

impl MatchedPath {
    /// Returns this path's route for an HTTP method, or `None` if it has none that `access` offers. HEAD gets the route
    /// of GET.
    pub(crate) fn route(&self, method: &Method, access: RouteSet) -> Option<&'static Route> {
        let method = if method == Method::HEAD { &Method::GET } else { method };
        self.routes.iter().find(|route| route.method == *method && route.is_open(access)).copied()
    }

    /// Returns the header `Allow` for this path: the methods that `access` offers, with OPTIONS, and with HEAD where
    /// there is GET.
    pub(crate) fn allow(&self, access: RouteSet) -> String {
        let open = self.routes.iter().filter(|route| route.is_open(access));
        let mut methods: Vec<&str> = open.map(|route| route.method.as_str()).collect();
        if methods.contains(&"GET") {
            methods.push("HEAD");
        }
        methods.push("OPTIONS");
        methods.sort_unstable();
        methods.join(", ")
    }
}
