//! Reads the details of many subjects from `GET /x/subjects`, and filters and sorts by them.

use super::paged::{ListPart, read_list};
use registrar_api::SubjectDetails;
use registrar_client::{Transport, calls};
use registrar_model::{Level, SchemaType, Subject};
use std::cmp::Ordering;
use strum::{EnumString, IntoStaticStr, VariantNames};

/// The length of a URL after which no further subject is added to it. Gateways take about 8,000 bytes.
const URL_BYTES: usize = 4_500;

/// A subject's format, number of versions, level, state and last change, as the registry has sent them.
pub type Details = SubjectDetails<'static>;

/// The state of a subject, by which a list can be filtered. It is that of its latest version.
#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumString, IntoStaticStr, VariantNames)]
#[strum(serialize_all = "lowercase", ascii_case_insensitive)]
pub enum SubjectState {
    /// The latest version is enabled.
    Enabled,
    /// The latest version is deprecated.
    Deprecated,
    /// All live versions are disabled.
    Disabled,
    /// All versions are soft-deleted.
    Deleted,
}

/// What a subject's details must be for the subject to be listed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct DetailsFilter {
    /// The compatibility level in force.
    pub level: Option<Level>,
    /// The format of the latest version.
    pub schema_type: Option<SchemaType>,
    /// The state of the subject.
    pub state: Option<SubjectState>,
}

impl DetailsFilter {
    /// Whether every subject passes, so that no details need to be read.
    pub fn is_empty(self) -> bool {
        self == Self::default()
    }

    /// Whether a subject passes. One whose level the caller may not read has no level to match.
    pub fn passes(self, details: &Details) -> bool {
        self.level.is_none_or(|level| details.compatibility_level.as_deref() == Some(level.name()))
            && self.schema_type.is_none_or(|format| details.schema_type.as_deref() == Some(format.name()))
            && self.state.is_none_or(|state| details.state.parse() == Ok(state))
    }

    /// Counts the subjects that the filter cannot judge, because the caller may not read their level.
    pub fn count_unjudged<'a>(self, subjects: impl IntoIterator<Item = &'a Details>) -> usize {
        let by_the_rest = Self { level: None, ..self };
        let is_unjudged = |details: &&Details| details.compatibility_level.is_none() && by_the_rest.passes(details);
        if self.level.is_some() { subjects.into_iter().filter(is_unjudged).count() } else { 0 }
    }
}

/// A column by which a list of subjects can be sorted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumString, IntoStaticStr, VariantNames)]
#[strum(serialize_all = "lowercase")]
pub enum SortColumn {
    /// The context and name.
    Name,
    /// The format.
    Type,
    /// The compatibility level.
    Level,
    /// The number of versions.
    Versions,
    /// The state.
    State,
    /// The time of the last change.
    Change,
}

impl SortColumn {
    /// Whether people mostly want the highest values first: the longest histories, and the newest changes.
    pub fn is_usually_descending(self) -> bool {
        matches!(self, Self::Versions | Self::Change)
    }

    /// Compares two subjects by this column.
    pub fn order(self, is_descending: bool, one: &Details, other: &Details) -> Ordering {
        let (one, other) = if is_descending { (other, one) } else { (one, other) };
        match self {
            Self::Name => Subject::parse(&one.subject).cmp(&Subject::parse(&other.subject)),
            Self::Type => one.schema_type.cmp(&other.schema_type),
            Self::Level => one.compatibility_level.cmp(&other.compatibility_level),
            Self::Versions => one.version_count.cmp(&other.version_count),
            Self::State => one.state.cmp(&other.state),
            Self::Change => one.ts.cmp(&other.ts),
        }
    }
}

/// Reads the details of these subjects, in their order. One that has no versions any more is left out.
pub async fn details_by_name<R: Transport>(registry: &R, subjects: &[&Subject]) -> Result<Vec<Details>, R::Error> {
    let mut details = Vec::with_capacity(subjects.len());
    let mut rest = subjects.iter().peekable();
    while rest.peek().is_some() {
        let mut call = calls::subject_lists::details();
        while call.path.len() < URL_BYTES
            && let Some(subject) = rest.next()
        {
            // A name without a context would be taken for one in the context of the registry's URL.
            call = call.with("subject", format!(":{}:{}", subject.context().as_str(), subject.name()));
        }
        details.extend(registry.call(call).await?);
    }
    Ok(details)
}

/// Reads the details of the subjects that a `subjectPrefix` selects, but stops after the page with the `most`th.
pub async fn details_by_prefix<R: Transport>(
    registry: &R,
    prefix: Option<&str>,
    with_deleted: bool,
    most: usize,
) -> Result<ListPart<Details>, R::Error> {
    let call = calls::subject_lists::details().with_each("subjectPrefix", prefix).flag("deleted", with_deleted);
    read_list(registry, call, None, |items, _| items.len() >= most).await
}
