//! Subjects, versions and references as arguments.

use registrar_api::SchemaReference;
use serde::Serialize;
use std::fmt;
use std::num::NonZeroU32;
use std::str::FromStr;

/// A subject that is safe in a path. An empty one, as from an unset variable, would address the whole registry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub(crate) struct SubjectName(String);

/// A version, or `latest`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum VersionName {
    Latest,
    Number(NonZeroU32),
}

impl FromStr for SubjectName {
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

/// Reads `NAME=SUBJECT@VERSION`.
pub(crate) fn parse_reference(text: &str) -> Result<SchemaReference<'static>, &'static str> {
    const FORM: &str = "not NAME=SUBJECT@VERSION";
    let (name, target) = text.split_once('=').ok_or(FORM)?;
    let (subject, version) = target.rsplit_once('@').ok_or(FORM)?;
    let SubjectName(subject) = subject.parse()?;
    Ok(SchemaReference {
        name: name.to_owned().into(),
        subject: subject.into(),
        version: version.parse().map_err(|_| FORM)?,
    })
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
