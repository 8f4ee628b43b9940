//! The types and parsers for subjects, versions and references in command-line arguments.

use super::no_effect::Search;
use crate::failure::{Exit, Failure};
use registrar_client::RegistryClient;
use registrar_schema_files::push::GivenReference;
use serde::Serialize;
use std::fmt;
use std::num::NonZeroU32;
use std::str::FromStr;

/// A subject as the user has typed it. The type has no `Display`, so that a command must resolve its context with
/// `SubjectResolver` before it can send the name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct SubjectArgument(pub(super) String);

/// The name of a subject, or a context such as `:.team:`, after `SubjectResolver` has resolved it. It is ready to be
/// sent to a registry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub(crate) struct SubjectName(pub(super) String);

/// A subject's version as an argument names it: a number, or `latest`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum VersionName {
    #[default]
    Latest,
    Number(NonZeroU32),
}

impl SubjectArgument {
    /// Returns whether the argument names its context.
    pub(crate) fn is_qualified(&self) -> bool {
        super::resolver::is_qualified(&self.0)
    }

    pub(crate) fn has_star(&self) -> bool {
        self.0.contains('*')
    }
}

impl SubjectName {
    pub(crate) fn as_str(&self) -> &str {
        &self.0
    }

    /// Passes on the result of a request about this subject. To a "not found" failure it adds a hint if it finds one,
    /// such as "did you mean orders-value?".
    pub(crate) async fn or_suggest<T>(
        &self,
        client: &RegistryClient,
        result: Result<T, Failure>,
    ) -> Result<T, Failure> {
        let failure = match result {
            Err(failure) if failure.exit() == Exit::NotFound => failure,
            other => return other,
        };
        Err(match super::no_effect::suggestion(client, self.as_str(), Search::Thorough).await {
            Some(hint) => with_hint(&failure, &hint),
            None => failure,
        })
    }

    /// Adds a hint as [`Self::or_suggest`] does, for a command that is meant for soft-deleted subjects. For a pattern,
    /// it advises `subjects` with these `flags`.
    pub(crate) async fn or_suggest_deleted<T>(
        &self,
        client: &RegistryClient,
        flags: &[&str],
        result: Result<T, Failure>,
    ) -> Result<T, Failure> {
        match result {
            Err(failure) if failure.exit() == Exit::NotFound && self.0.contains('*') => {
                Err(with_hint(&failure, &super::no_effect::advice_for_pattern(&self.0, flags)))
            }
            result => self.or_suggest(client, result).await,
        }
    }
}

fn with_hint(failure: &Failure, hint: &str) -> Failure {
    failure.kind.because(format!("{}; {hint}", failure.to_string().trim_end_matches('.')))
}

/// Refuses `.`, `..` and an empty name. The last, as from an unset variable, would address the whole registry.
impl FromStr for SubjectArgument {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        if matches!(text, "" | "." | "..") { Err("not the name of a subject") } else { Ok(Self(text.to_owned())) }
    }
}

impl FromStr for VersionName {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        if text == "latest" {
            return Ok(Self::Latest);
        }
        text.parse().map(Self::Number).map_err(|_| "a version is a number from 1, or latest")
    }
}

/// Parses an argument of the form `SUBJECT` or `SUBJECT@VERSION`. Without a version, it means `latest`.
pub(crate) fn parse_version(text: &str) -> Result<(SubjectArgument, VersionName), &'static str> {
    let (subject, version) = text.rsplit_once('@').unwrap_or((text, "latest"));
    Ok((subject.parse()?, version.parse()?))
}

/// Parses the value of `--reference`, which is `NAME=SUBJECT` or `NAME=SUBJECT@VERSION`. Without a version, it means
/// the latest.
pub(crate) fn parse_reference(text: &str) -> Result<GivenReference, &'static str> {
    const FORM: &str = "not NAME=SUBJECT[@VERSION]";
    let (name, target) = text.split_once('=').ok_or(FORM)?;
    let (subject, version) = target.rsplit_once('@').unwrap_or((target, "latest"));
    let SubjectArgument(subject) = subject.parse()?;
    let version = if version == "latest" { None } else { Some(version.parse().map_err(|_| FORM)?) };
    Ok(GivenReference { name: name.to_owned(), subject, version })
}

impl fmt::Display for SubjectName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl fmt::Display for VersionName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Latest => f.write_str("latest"),
            Self::Number(number) => number.fmt(f),
        }
    }
}
