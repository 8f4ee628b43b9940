//! The report of `registrar doctor`: the outcome of each check, as text or JSON.

use super::function::StackFunction;
use crate::failure::{Exit, Failure};
use crate::output::{plain, table};
use registrar_api::{ErrorBody, ErrorCode};
use registrar_client::ErrorKind;
use serde_json::{Value, json};

/// The failure of a check: what was observed, and its likely cause.
#[derive(Clone, Debug)]
pub(crate) struct Problem {
    pub(super) kind: ErrorKind,
    pub(super) seen: String,
    pub(super) cause: &'static str,
    /// The parsed error body of the response, if it comes from the registry itself and not from a gateway.
    pub(super) body: Option<ErrorBody>,
    /// The Lambda function whose log the report advises reading, in case the registry runs on AWS.
    pub(super) function: Option<StackFunction>,
}

impl Problem {
    /// Creates the failure of a check that got a response, but not the expected one. `seen` says what it got.
    pub(super) fn wrong(seen: impl Into<String>, cause: &'static str) -> Self {
        Self::new(ErrorKind::Conflict.because(seen), cause)
    }

    pub(super) fn new(error: Failure, cause: &'static str) -> Self {
        Self { kind: error.kind, seen: error.message, cause, body: None, function: None }
    }

    pub(super) fn in_function(self, function: StackFunction) -> Self {
        Self { function: Some(function), ..self }
    }

    fn likely_cause(&self) -> String {
        match self.function {
            Some(function) => format!("{}; in a stack on AWS, look at {}", self.cause, function.description()),
            None => self.cause.to_owned(),
        }
    }

    pub(super) fn error(&self) -> Failure {
        self.kind.because(&self.seen)
    }

    pub(super) fn code(&self) -> Option<ErrorCode> {
        self.body.as_ref()?.code()
    }

    /// Returns whether the registry's error message contains `text`.
    pub(super) fn quotes(&self, text: &str) -> bool {
        self.body.as_ref().is_some_and(|body| body.message.contains(text))
    }

    /// Returns the exit status of `doctor` for this failed check. A response with 404 or 409 gives the general status
    /// 1, and not that for "not found" or a finding, since the user has named no subject.
    pub(crate) fn exit(&self) -> Exit {
        match (self.kind, self.error().exit()) {
            (ErrorKind::Refused { .. }, Exit::NotFound | Exit::Finding) => Exit::Failed,
            (_, exit) => exit,
        }
    }
}

#[derive(Debug)]
pub(crate) enum CheckOutcome {
    Passed(String),
    Warning(String),
    LeftOut(String),
    Failed(Problem),
}

#[derive(Debug)]
pub(crate) struct DoctorCheck {
    pub(crate) name: &'static str,
    pub(crate) outcome: CheckOutcome,
}

#[derive(Debug, Default)]
pub(crate) struct DoctorReport {
    pub(crate) checks: Vec<DoctorCheck>,
}

impl DoctorReport {
    pub(super) fn note(&mut self, name: &'static str, outcome: CheckOutcome) {
        self.checks.push(DoctorCheck { name, outcome });
    }

    /// Adds the result of a check to the report, and returns whether it is `Ok`. A warning or a skipped check is `Ok`
    /// too, so a check must report its failure as `Err`.
    pub(super) fn add(&mut self, name: &'static str, result: Result<CheckOutcome, Problem>) -> bool {
        let has_passed = result.is_ok();
        self.note(name, result.unwrap_or_else(CheckOutcome::Failed));
        has_passed
    }

    pub(crate) fn json(&self) -> Value {
        let entry = |check: &DoctorCheck| {
            let (status, detail, cause) = check.outcome.parts();
            json!({"check": check.name, "status": status, "detail": detail, "likelyCause": cause})
        };
        self.checks.iter().map(entry).collect()
    }

    pub(crate) fn text(&self) -> String {
        let mut rows = Vec::new();
        for check in &self.checks {
            let (status, detail, cause) = check.outcome.parts();
            rows.push([status.to_owned(), check.name.to_owned(), plain(&detail.into())]);
            rows.extend(cause.map(|cause| [String::new(), "likely cause".to_owned(), cause]));
        }
        table(&rows)
    }
}

impl CheckOutcome {
    pub(super) fn left_out(why: &str) -> Self {
        Self::LeftOut(why.to_owned())
    }

    fn parts(&self) -> (&'static str, &str, Option<String>) {
        match self {
            Self::Passed(detail) => ("ok", detail, None),
            Self::Warning(detail) => ("warning", detail, None),
            Self::LeftOut(detail) => ("left out", detail, None),
            Self::Failed(problem) => ("failed", &problem.seen, Some(problem.likely_cause())),
        }
    }
}
