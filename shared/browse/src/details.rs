//! Reads the details of many subjects from `GET /x/subjects`, and filters and sorts by them.

use crate::names::name_sort_key;
use crate::paged::{ListPart, read_list};
use registrar_api::SubjectDetails;
use registrar_client::{Call, Transport};
use registrar_model::{Level, Mode, SchemaType, Subject};
use strum::{EnumString, IntoStaticStr, VariantNames};

/// The length of a URL after which no further subject is added to it. Gateways take about 8,000 bytes.
const URL_BYTES: usize = 4_500;

/// A subject's format, number of versions, settings, state, last change and owners, as the registry has sent them.
pub type Details = SubjectDetails<'static>;

/// The state of a subject, by which a list can be filtered. It is that of its latest version.
#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumString, IntoStaticStr, VariantNames)]
#[strum(serialize_all = "lowercase", ascii_case_insensitive)]
pub enum ListedState {
    /// The latest version is enabled.
    Enabled,
    /// The latest version is deprecated.
    Deprecated,
    /// All live versions are disabled.
    Disabled,
    /// All versions are soft-deleted.
    Deleted,
}

/// A setting that a subject has for itself and does not inherit, by which a list can be filtered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumString, IntoStaticStr, VariantNames)]
#[strum(serialize_all = "lowercase", ascii_case_insensitive)]
pub enum OwnSetting {
    /// The compatibility level.
    Level,
    /// The mode.
    Mode,
    /// The level or the mode.
    Any,
}

impl OwnSetting {
    /// Whether a subject has this setting, or `None` if the caller may not read that.
    fn is_had_by(self, details: &Details) -> Option<bool> {
        match (self, details.own_level, details.own_mode) {
            (Self::Level, own, _) | (Self::Mode, _, own) => own,
            (Self::Any, Some(true), _) | (Self::Any, _, Some(true)) => Some(true),
            (Self::Any, level, mode) => level.and(mode),
        }
    }
}

/// What a subject's details must be for the subject to be listed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct DetailsFilter {
    /// The compatibility level in force.
    pub level: Option<Level>,
    /// The format of the latest version.
    pub schema_type: Option<SchemaType>,
    /// The state of the subject.
    pub state: Option<ListedState>,
    /// The mode in force.
    pub mode: Option<Mode>,
    /// The setting that the subject must have for itself.
    pub own: Option<OwnSetting>,
}

impl DetailsFilter {
    /// Whether every subject passes, so that no details need to be read.
    pub fn is_empty(self) -> bool {
        self == Self::default()
    }

    /// Whether a subject passes. One whose settings the caller may not read has none to match.
    pub fn passes(self, details: &Details) -> bool {
        self.verdicts(details).all(|verdict| verdict == Some(true))
    }

    /// Counts the subjects that the filter cannot judge, because the caller may not read their settings.
    pub fn count_unjudged<'a>(self, subjects: impl IntoIterator<Item = &'a Details>) -> usize {
        let may_pass = |details: &&Details| self.verdicts(details).all(|verdict| verdict != Some(false));
        subjects.into_iter().filter(may_pass).filter(|details| !self.passes(details)).count()
    }

    /// Returns for each condition whether the subject meets it, or `None` if that is hidden from the caller.
    fn verdicts(self, details: &Details) -> impl Iterator<Item = Option<bool>> {
        let verdicts = [
            self.level.map(|level| details.compatibility_level.as_deref().map(|name| name == level.name())),
            self.mode.map(|mode| details.mode.as_deref().map(|name| name == mode.name())),
            self.own.map(|own| own.is_had_by(details)),
            self.schema_type.map(|format| Some(details.schema_type.as_deref() == Some(format.name()))),
            self.state.map(|state| Some(details.state.parse() == Ok(state))),
        ];
        verdicts.into_iter().flatten()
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

    /// Returns a text by which a subject is sorted in this column. Unlike the details, it fits into a page's cursor.
    pub fn sort_key(self, details: &Details) -> String {
        match self {
            Self::Name => name_sort_key(&Subject::parse(&details.subject)),
            Self::Type => details.schema_type.as_deref().unwrap_or_default().to_owned(),
            Self::Level => details.compatibility_level.as_deref().unwrap_or_default().to_owned(),
            Self::Versions => format!("{:020}", details.version_count),
            Self::State => details.state.to_string(),
            Self::Change => format!("{:020}", details.ts.unwrap_or_default()),
        }
    }
}

/// Reads the details of these subjects, in their order. One that has no versions any more is left out. `list` is the
/// request for the list, which says whether it has the owners.
pub async fn details_by_name<R: Transport>(
    registry: &R,
    list: &Call<Vec<Details>>,
    subjects: &[&Subject],
) -> Result<Vec<Details>, R::Error> {
    let mut details = Vec::with_capacity(subjects.len());
    for call in naming_subjects(list, subjects, usize::MAX) {
        details.extend(registry.call(call).await?);
    }
    Ok(details)
}

/// Returns as many copies of `request` as it takes to name all `subjects` in the parameter `subject`, each with at most
/// `most` of them.
pub fn naming_subjects<T>(request: &Call<T>, subjects: &[&Subject], most: usize) -> Vec<Call<T>> {
    let mut calls = Vec::new();
    let mut rest = subjects.iter().peekable();
    while rest.peek().is_some() {
        let mut call = request.clone();
        let mut named = rest.by_ref().take(most);
        while call.path.len() < URL_BYTES
            && let Some(subject) = named.next()
        {
            // A name without a context would be taken for one in the context of the registry's URL.
            call = call.with("subject", format!(":{}:{}", subject.context().as_str(), subject.name()));
        }
        calls.push(call);
    }
    calls
}

/// Reads the details of the subjects that a `subjectPrefix` selects, but stops after the page with the `most`th.
pub async fn details_by_prefix<R: Transport>(
    registry: &R,
    list: Call<Vec<Details>>,
    prefix: Option<&str>,
    with_deleted: bool,
    most: usize,
) -> Result<ListPart<Details>, R::Error> {
    let call = list.with_each("subjectPrefix", prefix).flag("deleted", with_deleted);
    read_list(registry, call, None, |items, _| items.len() >= most).await
}
