//! The list of all calls (`endpoints.tsv`), each with the cases that show it.
//!
//! The columns: method, path, query parameters, status, ids of cases. The first three are those of
//! `tests/spec/endpoints.tsv`. The status is `yes`, or that of the refusal if the call is not supported.
//! In a call of the specification, parameters of our own come last, each with a `+`.

use crate::Result;
use crate::case::{Case, CaseStep};
use crate::documented::query_parameters;
use serde_json::Value;
use std::collections::BTreeSet;
use std::fmt::Write;
use std::path::Path;

/// A line of the list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Endpoint {
    method: String,
    path: String,
    parameters: String,
    answered: String,
    cases: Vec<String>,
}

/// Our list.
pub fn ours() -> Result<Vec<Endpoint>> {
    read(&Path::new(env!("CARGO_MANIFEST_DIR")).join("endpoints.tsv"))
}

/// Reads a list from a file; missing columns are empty.
pub fn read(path: &Path) -> Result<Vec<Endpoint>> {
    let text = std::fs::read_to_string(path).map_err(|error| format!("{}: {error}", path.display()))?;
    Ok(text.lines().skip(1).map(Endpoint::of).collect())
}

impl Endpoint {
    fn of(line: &str) -> Self {
        let mut cells = line.split('\t').map(str::to_owned);
        let mut next = || cells.next().unwrap_or_default();
        let (method, path, parameters, answered) = (next(), next(), next(), next());
        Self { method, path, parameters, answered, cases: next().split_whitespace().map(str::to_owned).collect() }
    }

    /// What the columns of parameters say of a line of the specification; `None` if they agree.
    fn differs_from(&self, specified: &Self) -> Option<String> {
        let listed = self.parameters.split('+').next().unwrap_or_default().trim_end_matches(',');
        let specified = &specified.parameters;
        (listed != specified)
            .then(|| format!("the specification has the parameters '{specified}', this list has '{listed}'"))
    }

    /// The first parameter that only one of this line and an operation of the OpenAPI document has.
    fn differs_from_route(&self, operation: &Value) -> Option<String> {
        let documented = query_parameters(operation);
        let routed: BTreeSet<&str> = documented.iter().map(String::as_str).collect();
        let listed: BTreeSet<&str> = self.parameters().collect();
        if let Some(name) = routed.difference(&listed).next() {
            return Some(format!("the route has the parameter {name}, this list does not"));
        }
        let name = listed.difference(&routed).next()?;
        Some(format!("this list has the parameter {name}, the route does not"))
    }

    /// The line as printed: the call, the status, the cases.
    pub fn line(&self) -> String {
        format!("{:<6} {:<80} {:<5} {}", self.method, self.path, self.answered, self.cases.join(" "))
    }

    /// The problems of this line.
    pub fn problems(&self, cases: &[Case]) -> Vec<String> {
        let mut problems = Vec::new();
        if self.cases.is_empty() {
            problems.push("no case shows it".to_owned());
        }
        for id in &self.cases {
            match cases.iter().find(|case| case.id == *id) {
                Some(case) => problems.extend(self.not_shown_by(case)),
                None => problems.push(format!("there is no case {id}")),
            }
        }
        problems.extend(self.unsent(cases).map(|name| format!("no case sends the parameter {name}")));
        problems.iter().map(|problem| format!("{} {}: {problem}", self.method, self.path)).collect()
    }

    fn not_shown_by(&self, case: &Case) -> Option<String> {
        let mut steps = case.steps.iter().filter(|step| self.is_called_by(step)).peekable();
        if steps.peek().is_none() {
            return Some(format!("case {} does not call it", case.id));
        }
        let is_shown = match self.answered.parse() {
            Ok(status) => steps.all(|step| step.expect.status.allows(status)),
            Err(_) => steps.any(|step| (200..400).any(|status| step.expect.status.allows(status))),
        };
        (!is_shown).then(|| format!("case {} does not expect the answer {}", case.id, self.answered))
    }

    fn is_called_by(&self, step: &CaseStep) -> bool {
        step.restart.is_none() && (self.method == "*" || self.method == step.method) && self.fits(&step.path)
    }

    /// Whether a path as sent matches. `{any other API path}` stands for one or more segments.
    fn fits(&self, sent: &str) -> bool {
        let path = sent.split('?').next().unwrap_or_default();
        let mut given = path.trim_start_matches('/').trim_end_matches('/').split('/');
        for wanted in self.path.trim_start_matches('/').split('/') {
            let Some(part) = given.next() else { return false };
            if wanted == "{any other API path}" {
                return !part.is_empty();
            }
            if wanted != part && (!wanted.starts_with('{') || part.is_empty()) {
                return false;
            }
        }
        given.next().is_none()
    }

    fn unsent<'a>(&'a self, cases: &'a [Case]) -> impl Iterator<Item = &'a str> {
        let calls = move || cases.iter().flat_map(|case| &case.steps).filter(|step| self.is_called_by(step));
        self.parameters().filter(move |name| !calls().any(|step| sends(&step.path, name)))
    }

    /// The parameter names alone, without defaults and the sign for a list.
    fn parameters(&self) -> impl Iterator<Item = &str> {
        let names = self
            .parameters
            .split(',')
            .map(|name| name.trim_start_matches('+').split(['[', '(']).next().unwrap_or_default());
        names.filter(|name| !name.is_empty() && *name != "as target")
    }
}

fn sends(path: &str, name: &str) -> bool {
    let query = path.split_once('?').map_or("", |(_, query)| query);
    query.split('&').any(|pair| pair.split('=').next() == Some(name))
}

/// Checks the line of a call with `differs`. Returns its problem, or that there is no line.
fn check(
    endpoints: &[Endpoint],
    (method, path): (&str, &str),
    differs: impl Fn(&Endpoint) -> Option<String>,
) -> Option<String> {
    let line = endpoints.iter().find(|line| line.method == method && line.path == path);
    let problem = line.map_or_else(|| Some("no line".to_owned()), differs)?;
    Some(format!("{method} {path}: {problem}"))
}

/// Returns the problems of the list beside an OpenAPI document, which has every route.
fn check_routes(endpoints: &[Endpoint], document: &Value) -> Vec<String> {
    let mut problems = Vec::new();
    for (path, operations) in document["paths"].as_object().into_iter().flatten() {
        for (method, operation) in operations.as_object().into_iter().flatten() {
            let call = (&*method.to_ascii_uppercase(), path.as_str());
            problems.extend(check(endpoints, call, |line| line.differs_from_route(operation)));
        }
    }
    problems
}

/// Returns the printed list and its problems. The list must have every line of `specified`, and the calls and parameters of the
/// OpenAPI `document`.
pub fn report(
    endpoints: &[Endpoint],
    specified: &[Endpoint],
    document: &Value,
    cases: &[Case],
) -> (String, Vec<String>) {
    let mut report = String::new();
    for endpoint in endpoints {
        // Writing to a string does not fail.
        let _ = writeln!(report, "{}", endpoint.line());
    }
    let mut problems: Vec<String> = endpoints.iter().flat_map(|endpoint| endpoint.problems(cases)).collect();
    let unspecified = |line: &Endpoint| check(endpoints, (&line.method, &line.path), |ours| ours.differs_from(line));
    problems.extend(specified.iter().filter_map(unspecified));
    problems.extend(check_routes(endpoints, document));
    (report, problems)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::case::parse;
    use serde_json::json;

    fn endpoint(line: &str) -> Endpoint {
        Endpoint::of(line)
    }

    #[test]
    fn paths_fit() {
        let at = |path: &str| endpoint(&format!("GET\t{path}"));
        for (pattern, path, expected) in [
            ("/", "/", true),
            ("/", "/subjects", false),
            ("/subjects/{subject}/versions", "/subjects/a%2Fb/versions/?deleted=true", true),
            ("/subjects/{subject}/versions", "/subjects//versions", false),
            ("/subjects/{subject}/versions", "/subjects/a/versions/1", false),
            ("/contexts/{context}/{any other API path}", "/contexts/.c/subjects/s", true),
            ("/contexts/{context}/{any other API path}", "/contexts/.c/", false),
            ("/associations:batchGet", "/associations:batchGet?includeSchemas=true", true),
        ] {
            assert_eq!(at(pattern).fits(path), expected, "{pattern} {path}");
        }
    }

    #[test]
    fn problems_are_told() {
        let cases = parse(
            r#"[{"id":"a-1","title":"t","section":"1","steps":[{"method":"GET","path":"/x?b=1","expect":{"status":404}}]}]"#,
        )
        .unwrap();
        for (line, expected) in [
            ("GET\t/x\tb\t404\ta-1", None),
            ("GET\t/x\tb[],c(:*:)\t404\ta-1", Some("no case sends the parameter c")),
            ("GET\t/x\t\tyes\ta-1", Some("case a-1 does not expect the answer yes")),
            ("PUT\t/x\t\t404\ta-1", Some("case a-1 does not call it")),
            ("GET\t/x\t\t404\ta-2", Some("there is no case a-2")),
            ("GET\t/x\t\t404\t", Some("no case shows it")),
        ] {
            let found = endpoint(line).problems(&cases);
            assert_eq!(found.len(), usize::from(expected.is_some()), "{line}: {found:?}");
            assert!(expected.is_none_or(|expected| found[0].ends_with(expected)), "{found:?}");
        }
        let list = [endpoint("GET\t/x\tb\t404\ta-1")];
        let problems = |specified: &str, document: &Value| report(&list, &[endpoint(specified)], document, &cases).1;
        let document = |names: &[&str]| {
            let parameters: Vec<Value> = names.iter().map(|name| json!({"in": "query", "name": name})).collect();
            json!({"paths": {"/x": {"get": {"parameters": parameters}}}})
        };
        assert!(problems("GET\t/x\tb\tsome purpose", &document(&["b"])).is_empty());
        assert_eq!(problems("GET\t/y\t\t", &document(&["b"])), ["GET /y: no line"]);
        let other = "GET /x: the specification has the parameters 'b,c', this list has 'b'";
        assert_eq!(problems("GET\t/x\tb,c\t", &document(&["b"])), [other]);
        for (names, problem) in [
            (&["b", "c"][..], "the route has the parameter c, this list does not"),
            (&[], "this list has the parameter b, the route does not"),
        ] {
            assert_eq!(problems("GET\t/x\tb\t", &document(names)), [format!("GET /x: {problem}")]);
        }
        let other_route = json!({"paths": {"/z": {"put": {}}}});
        assert_eq!(problems("GET\t/x\tb\t", &other_route), ["PUT /z: no line"]);
    }
}
