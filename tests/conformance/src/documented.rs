//! Compares answers with the OpenAPI document, and the document with all answers.

use crate::Result;
use crate::case::{Case, CaseStep};
use crate::exchange::Request;
use crate::json_schema::{Schemas, Validators};
use crate::suite::Answers;
use crate::transcript::TranscriptLine;
use serde_json::Value;
use std::collections::BTreeSet;
use std::sync::LazyLock;

/// Members that only a whole server fills, mostly by its background work. `tests/integration` shows them.
const OF_A_SERVER: [&str; 15] = [
    "DeadLetter.",
    "ExporterStatus.lag",
    "ExporterStatus.trace",
    "Health.problem",
    "PrincipalUsage.partial",
    "PrincipalUsage.since",
    "Refusals.alone",
    "Refusals.partial",
    "SchemaUse.",
    "SchemaUser.",
    "SubjectUsage.since",
    "SubjectUsage.usersHidden",
    "UsingVersion.",
    "VersionUsage.lastDay",
    "Webhook.",
];

/// A member that no response repeats, because a request that sets it is refused.
const REFUSED: &str = "ConfigUpdateRequest.provenanceAlgorithm";

/// The document, and the parts of it that the cases have shown.
struct Document {
    json: Value,
    validators: Validators,
    members: BTreeSet<String>,
    parameters: BTreeSet<String>,
}

/// Checks each answer of the service against the document's description of its operation. If all cases ran (`all`),
/// every member and parameter of the document must be shown by a case. Returns a line for the report.
pub fn check(cases: &[Case], answers: &Answers, all: bool) -> Result<String> {
    let mut document = Document::load()?;
    let (mut checked, mut problems) = (0, Vec::new());
    for case in cases {
        let Some(lines) = answers.of(case) else { continue };
        for (at, (step, line)) in case.steps.iter().zip(lines).enumerate() {
            let Some(line) = line else { continue };
            match document.holds(step, line) {
                Ok(documented) => checked += usize::from(documented),
                Err(what) => {
                    problems.push(format!("{}/{} {} {}: {what}", case.id, at + 1, step.method, step.path));
                }
            }
        }
    }
    if all {
        problems.extend(document.unshown());
    }
    if !problems.is_empty() {
        return Err(format!("not as docs/reference/openapi.json says:\n{}", problems.join("\n")));
    }
    let (members, parameters) = (document.members.len(), document.parameters.len());
    Ok(format!("OpenAPI document: {checked} answers as documented; {members} members, {parameters} parameters shown"))
}

/// Returns the `operationId` of a request; `None` if the document does not describe its path.
pub(crate) fn operation_id(request: &Request) -> Option<&'static str> {
    static DOCUMENT: LazyLock<Result<Document>> = LazyLock::new(Document::load);
    let document = DOCUMENT.as_ref().ok()?;
    let pattern = document.pattern(request.path_and_query().0)?;
    document.json["paths"][pattern][request.method.to_ascii_lowercase()]["operationId"].as_str()
}

impl Document {
    fn load() -> Result<Self> {
        let json = serde_json::from_str(registrar_http::DOCUMENT).map_err(|error| error.to_string())?;
        Ok(Self { json, validators: Validators::default(), members: BTreeSet::new(), parameters: BTreeSet::new() })
    }

    /// Checks one exchange. Returns whether the document describes the request; the error says what differs.
    fn holds(&mut self, step: &CaseStep, line: &TranscriptLine) -> Result<bool> {
        let (path, query) = step.path.split_once('?').unwrap_or((&step.path, ""));
        let Some(pattern) = self.pattern(path) else { return Ok(false) };
        let method = if step.method == "HEAD" { "get".to_owned() } else { step.method.to_ascii_lowercase() };
        let operation = &self.json["paths"][&pattern][&method];
        if operation.is_null() {
            return Ok(false);
        }
        let id = operation["operationId"].as_str().unwrap_or_default();
        let names: BTreeSet<&str> = query.split('&').filter_map(|pair| pair.split('=').next()).collect();
        let named = query_parameters(operation).into_iter().filter(|name| names.contains(&**name));
        self.parameters.extend(named.map(|name| format!("{id} {name}")));
        let schemas = Schemas::new(&self.json);
        let response = schemas.resolved(&operation["responses"][line.status().to_string()]);
        if response.is_null() {
            return Err(format!("status {} is not documented", line.status()));
        }
        if step.method == "HEAD" || response["content"].is_null() {
            return if line.body().is_empty() { Ok(true) } else { Err("a body that is not documented".to_owned()) };
        }
        let content = &response["content"][line.content_type()];
        if content.is_null() {
            return Err(format!("type {} is not documented", line.content_type()));
        }
        let schema = &content["schema"];
        if schema.get("type").is_none() && schema.get("$ref").is_none() && schema.get("allOf").is_none() {
            return Ok(true);
        }
        let body: Value = serde_json::from_str(line.body()).map_err(|error| error.to_string())?;
        self.members.extend(schemas.check(&mut self.validators, schema, &body)?);
        Ok(true)
    }

    /// Finds the documented path of a path as sent, without a context prefix. Literal segments are tried first.
    fn pattern(&self, path: &str) -> Option<String> {
        let path = path.trim_start_matches('/').trim_end_matches('/');
        let segments: Vec<&str> = path.split('/').collect();
        let is_default = |context: &str| matches!(context, "." | ":.:");
        let segments = match segments.as_slice() {
            ["contexts", context] if is_default(context) => vec![""],
            ["contexts", context, scope @ ("config" | "mode")] if !is_default(context) => vec![*scope, *context],
            ["contexts", _, rest @ ..] if !rest.is_empty() => rest.to_vec(),
            all => all.to_vec(),
        };
        let paths = self.json["paths"].as_object()?;
        let mut fitting: Vec<&String> = paths.keys().filter(|pattern| fits(pattern, &segments)).collect();
        fitting.sort_by_key(|pattern| pattern.matches('{').count());
        fitting.first().map(|pattern| (*pattern).clone())
    }

    /// Members and parameters that the document names and no case has shown.
    fn unshown(&self) -> Vec<String> {
        let mut unshown = Vec::new();
        let operations = self.json["paths"].as_object().into_iter().flatten();
        for (_, methods) in operations {
            for operation in methods.as_object().into_iter().flatten().map(|(_, operation)| operation) {
                let id = operation["operationId"].as_str().unwrap_or_default();
                let names = query_parameters(operation).into_iter().map(|name| format!("{id} {name}"));
                unshown.extend(names.filter(|name| !self.parameters.contains(name)));
            }
        }
        let mut missing = Schemas::new(&self.json).answered().difference(&self.members).cloned().collect::<Vec<_>>();
        missing.retain(|name| name != REFUSED);
        unshown.extend(missing.into_iter().filter(|name| !OF_A_SERVER.iter().any(|start| name.starts_with(start))));
        unshown.iter().map(|what| format!("no case shows {what}")).collect()
    }
}

/// The names of an operation's query parameters.
pub(crate) fn query_parameters(operation: &Value) -> Vec<String> {
    let parameters = operation["parameters"].as_array().into_iter().flatten();
    let in_query = parameters.filter(|parameter| parameter["in"] == "query");
    in_query.filter_map(|parameter| parameter["name"].as_str().map(str::to_owned)).collect()
}

fn fits(pattern: &str, segments: &[&str]) -> bool {
    let wanted: Vec<&str> = pattern.trim_start_matches('/').split('/').collect();
    let fits = |(wanted, given): (&&str, &&str)| wanted == given || wanted.starts_with('{') && !given.is_empty();
    wanted.len() == segments.len() && wanted.iter().zip(segments).all(fits)
}
