//! Compares the subjects of two contexts or registries, each by its latest version, its level and its owner.

use super::versions::{Registered, VersionComparer, contract_differences};
use crate::failure::Failure;
use crate::subjects::levels::{SubjectLevel, read_levels};
use crate::terminal::Terminal;
use registrar_client::coverage::SettingCoverage;
use registrar_client::{RegistryClient, Transport, Workers, calls};
use registrar_formats::advice::FieldChange;
use registrar_model::{ContextName, Subject, SubjectGlob};
use registrar_schema_files::registered::is_denied_or_missing;
use std::collections::{BTreeMap, BTreeSet};

/// The number of subjects up to which a request for each is cheaper than a scan of the registry's table.
const FEW_SUBJECTS: usize = 100;

/// The live subjects of one context, or of a whole registry, that the caller may read.
pub(crate) struct Environment<'a> {
    client: &'a RegistryClient,
    context: Option<ContextName>,
    /// The subjects by the names under which they are paired. Those have a context only for a whole registry.
    subjects: BTreeMap<String, LiveSubject>,
}

struct LiveSubject {
    level: SubjectLevel,
    /// The option `owner` in force.
    owner: Option<String>,
    /// The latest version, or `None` if all versions are disabled or the registry cannot decrypt it.
    latest: Option<Registered>,
}

/// How one subject differs between two environments.
pub(crate) enum SubjectDifference {
    OnlyOld,
    OnlyNew,
    Changed(SubjectChanges),
}

/// The differences of a subject that both environments have.
#[derive(Default)]
pub(crate) struct SubjectChanges {
    /// The changes of rules, tags, metadata and the owner, and that of the level if a side has its own.
    pub(crate) settings: Vec<FieldChange>,
    /// The change of the level, if both sides inherit it.
    pub(crate) inherited_level: Option<FieldChange>,
    /// The changes of references, types and fields.
    pub(crate) schema: Vec<FieldChange>,
    /// The parts that could not be compared, each with the reason.
    pub(crate) uncompared: Vec<String>,
}

impl SubjectChanges {
    /// Whether the subject has no difference, apart from an inherited level.
    pub(crate) fn is_only_inherited(&self) -> bool {
        self.settings.is_empty() && self.schema.is_empty() && self.uncompared.is_empty()
    }
}

/// The result of comparing two environments.
pub(crate) struct EnvironmentChanges {
    /// The subjects that differ, sorted by name.
    pub(crate) differing: Vec<(String, SubjectDifference)>,
    /// The number of subjects that either side has.
    pub(crate) subject_count: usize,
}

impl<'a> Environment<'a> {
    /// Reads the subjects of `context`, or of all contexts for `None`. A `pattern` selects among their names.
    pub(crate) async fn read(
        client: &'a RegistryClient,
        context: Option<&ContextName>,
        pattern: Option<&SubjectGlob>,
    ) -> Result<Self, Failure> {
        // From here on, each subject is named in full.
        client.keep_to_default_context();
        let prefix = format!(":{}:", context.map_or("*", ContextName::as_str));
        let name_of =
            |subject: &Subject| if context.is_some() { subject.name().to_owned() } else { subject.to_string() };

        let mut subjects = BTreeMap::new();
        for one in read_levels(client, &prefix).await? {
            let name = name_of(&one.subject);
            if pattern.is_none_or(|pattern| pattern.matches(&Subject::parse(&name))) {
                subjects.insert(name, LiveSubject { level: one.level, owner: one.owner, latest: None });
            }
        }

        let call =
            calls::schemas().with("subjectPrefix", &prefix).flag("latestOnly", true).read_as::<Vec<Registered>>();
        for version in client.list(call).await? {
            let name = name_of(&Subject::parse(version.typed.subject.as_deref().unwrap_or_default()));
            if let Some(subject) = subjects.get_mut(&name) {
                subject.latest = Some(version);
            }
        }
        Ok(Self { client, context: context.cloned(), subjects })
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.subjects.is_empty()
    }

    /// Returns whether the registry confirms that the caller may read every subject here. Another product cannot.
    async fn is_known_to_hide_nothing(&self) -> bool {
        let context = self.context.clone().unwrap_or_else(ContextName::global);
        let coverage = SettingCoverage::read(self.client, &context, usize::MAX).await;
        coverage.is_ok_and(|coverage| coverage.is_complete && !coverage.has_hidden)
    }

    /// Returns the names in `other` that this environment may have, although the caller may not read them here.
    async fn hidden_namesakes<'o>(&self, other: &'o Self) -> Result<Vec<&'o String>, Failure> {
        let unlisted: Vec<_> = other.subjects.keys().filter(|name| !self.subjects.contains_key(*name)).collect();
        if unlisted.len() > FEW_SUBJECTS && self.is_known_to_hide_nothing().await {
            return Ok(Vec::new());
        }

        let if_hidden = async |name: &'o String| {
            let subject =
                self.context.clone().map_or_else(|| Subject::parse(name), |context| Subject::new(context, name));
            let response = self.client.respond(&calls::versions(subject)).await?;
            Ok(matches!(response.status().as_u16(), 401 | 403).then_some(name))
        };
        let workers = Workers { count: Workers::USUAL, reporter: &Terminal::Normal };
        Ok(workers.each("comparing", unlisted, if_hidden).await?.into_iter().flatten().collect())
    }

    /// Compares each subject of this environment with its namesake in `new`.
    pub(crate) async fn changes_to(&self, new: &Self) -> Result<EnvironmentChanges, Failure> {
        let mut comparer = VersionComparer::new(self.client, new.client);
        let names: BTreeSet<_> = self.subjects.keys().chain(new.subjects.keys()).collect();
        let mut hidden = BTreeSet::from_iter(self.hidden_namesakes(new).await?);
        hidden.extend(new.hidden_namesakes(self).await?);

        let mut differing = Vec::new();
        for &name in &names {
            let difference = match (self.subjects.get(name), new.subjects.get(name)) {
                (Some(old), Some(new)) => {
                    let changes = compare_subjects(&mut comparer, old, new).await?;
                    if changes.is_only_inherited() && changes.inherited_level.is_none() {
                        continue;
                    }
                    SubjectDifference::Changed(changes)
                }
                _ if hidden.contains(name) => {
                    let uncompared = vec!["the subject, which you may read on only one side".to_owned()];
                    SubjectDifference::Changed(SubjectChanges { uncompared, ..SubjectChanges::default() })
                }
                (Some(_), None) => SubjectDifference::OnlyOld,
                (None, _) => SubjectDifference::OnlyNew,
            };
            differing.push((name.clone(), difference));
        }
        Ok(EnvironmentChanges { differing, subject_count: names.len() })
    }
}

async fn compare_subjects(
    comparer: &mut VersionComparer<'_>,
    old: &LiveSubject,
    new: &LiveSubject,
) -> Result<SubjectChanges, Failure> {
    let mut changes = SubjectChanges::default();
    match old.level.in_force().zip(new.level.in_force()) {
        None => changes.uncompared.push("the level, which you may not read".to_owned()),
        Some((before, after)) if before == after => {}
        Some((before, after)) => {
            let [before, after] = [before, after].map(|level| Some(level.name().to_owned()));
            let change = FieldChange { path: "(level)".to_owned(), aspect: None, old: before, new: after };
            if let (SubjectLevel::Inherited(_), SubjectLevel::Inherited(_)) = (old.level, new.level) {
                changes.inherited_level = Some(FieldChange { aspect: Some("inherited".to_owned()), ..change });
            } else {
                changes.settings.push(change);
            }
        }
    }

    if old.owner != new.owner {
        let [old, new] = [old, new].map(|side| side.owner.clone());
        changes.settings.push(FieldChange { path: "(owner)".to_owned(), aspect: None, old, new });
    }

    let Some((old, new)) = old.latest.as_ref().zip(new.latest.as_ref()) else {
        changes.uncompared.push("the schema, because a side has no enabled version that can be read".to_owned());
        return Ok(changes);
    };
    changes.settings.extend(contract_differences(old, new));
    match comparer.schema_changes(old, new).await {
        Err(why) if is_denied_or_missing(&why) => {
            changes.uncompared.push(format!("the schema, because an import cannot be read: {why}"));
        }
        found => changes.schema = found?,
    }
    Ok(changes)
}
