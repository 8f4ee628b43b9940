//! Finds out what a new compatibility level does to existing subjects. A registry checks no version when a level
//! changes, so a subject whose history violates it is noticed only when its next version is refused.

use super::levels::{LevelledSubject, SubjectLevel, read_levels};
use crate::failure::Failure;
use crate::terminal::Terminal;
use registrar_api::Schema;
use registrar_client::calls::{self, Setting};
use registrar_client::coverage::SettingCoverage;
use registrar_client::view::{ScopeConfig, opts_out};
use registrar_client::{RegistryClient, Transport, Whole, Workers};
use registrar_model::{ConfigOption, ContextName, Level, Subject};
use registrar_schema_files::registered::is_denied_or_missing;
use registrar_schema_files::review::{StoredSubject, violation_warning};
use registrar_text::name_some;
use std::collections::{BTreeSet, HashMap};

/// The effect of giving a level to a subject or context. It is the same before and after the change.
pub(crate) struct LevelImpact {
    level: Level,
    is_of_context: bool,
    /// The number of subjects to which the level applies.
    pub(crate) reached: usize,
    /// The subjects whose latest version violates the level, sorted. For a context, only a transitive level has any,
    /// since another one lets a harmless change pass whatever came before.
    pub(crate) violating: Vec<String>,
    /// The subjects whose level or versions the caller may not read, sorted.
    pub(crate) unchecked: Vec<String>,
    /// The contexts and subjects within the context that keep another level, because it is their own.
    pub(crate) missed: Vec<Subject>,
}

impl LevelImpact {
    /// Checks the history of `scope`, or of each subject that inherits its level from the context `scope`.
    pub(crate) async fn find(client: &RegistryClient, scope: &Subject, level: Level) -> Result<Self, Failure> {
        let is_of_context = scope.is_context();
        let (violating, unchecked, missed) = Default::default();
        let mut impact =
            Self { level, is_of_context, reached: usize::from(!is_of_context), violating, unchecked, missed };
        let mut candidates = vec![Candidate { subject: scope.to_string(), state: None }];
        if is_of_context {
            let inheriting = impact.survey_context(client, scope.context()).await?;
            candidates = with_listed_states(client, inheriting).await?;
        }

        let check = async |Candidate { subject, state }| {
            let state = match state {
                Some(state) => state,
                None => StoredSubject::read(client, &subject).await,
            };
            match state.is_violated_by_latest(client, level, None).await {
                // A caller may be allowed to configure a subject, and not to read its versions.
                Err(why) if is_denied_or_missing(&why) => Ok((subject, None)),
                verdict => Ok((subject, Some(verdict?))),
            }
        };
        let workers = Workers { count: Workers::USUAL, reporter: &Terminal::Normal };
        for (subject, is_violated) in workers.each("histories", candidates, check).await? {
            match is_violated {
                Some(true) => impact.violating.push(subject),
                Some(false) => {}
                None => impact.unchecked.push(subject),
            }
        }
        impact.violating.sort_unstable();
        impact.unchecked.sort_unstable();
        Ok(impact)
    }

    /// Records which subjects the level of `context` reaches or misses. Returns those whose history must be checked.
    async fn survey_context(
        &mut self,
        client: &RegistryClient,
        context: &ContextName,
    ) -> Result<Vec<LevelledSubject>, Failure> {
        // From here on, each subject is named in full.
        client.keep_to_default_context();
        let prefix = format!(":{}:", if context.is_global() { "*" } else { context.as_str() });
        let subjects = read_levels(client, &prefix).await?;

        // The level of the global context ends at each context that has its own.
        let mut exempt_contexts = BTreeSet::new();
        if context.is_global() {
            for inner in subjects.iter().map(|one| one.subject.context()).collect::<BTreeSet<_>>() {
                let scope = Subject::new(inner.clone(), "");
                let Some(own_level) = own_level_of_context(client, &scope).await? else { continue };
                exempt_contexts.insert(inner.clone());
                self.missed.extend((own_level != self.level).then_some(scope));
            }
        }

        let mut candidates = Vec::new();
        for one in subjects {
            let LevelledSubject { subject, level, version_count, .. } = &one;
            match *level {
                SubjectLevel::Own(own) => self.missed.extend((own != self.level).then(|| subject.clone())),
                _ if exempt_contexts.contains(subject.context()) => {}
                SubjectLevel::Unknown => self.unchecked.push(subject.to_string()),
                SubjectLevel::Inherited(_) => {
                    self.reached += 1;
                    if self.level.is_transitive() && *version_count != Some(1) {
                        candidates.push(one);
                    }
                }
            }
        }
        Ok(candidates)
    }

    /// Returns the warnings about the level, which name every violating subject.
    pub(crate) fn warnings(&self) -> Vec<String> {
        let level = self.level.name();
        let mut warnings = Vec::new();
        match &self.violating[..] {
            [] => {}
            [subject] if !self.is_of_context => warnings.push(violation_warning(subject, self.level)),
            subjects => warnings.push(format!(
                "the history of {} of {} subjects violates {level}, so that they refuse even a new description unless they \
                 get a level of their own: {}",
                subjects.len(),
                self.reached,
                subjects.join(", ")
            )),
        }
        if !self.unchecked.is_empty() {
            let names = name_some(&self.unchecked);
            warnings
                .push(format!("not checked against {level}, because you may not read the level or history: {names}"));
        }
        warnings
    }
}

/// The most pages of the inventory that are read to save the requests for single subjects.
const MAX_INVENTORY_PAGES: usize = 50;

/// A subject whose history is to be checked, with its state if that is read already.
struct Candidate {
    subject: String,
    state: Option<StoredSubject>,
}

/// Reads the versions of `subjects`, which inherit their level, as one list for each context. That takes far fewer
/// requests than asking about each. A subject gets no state if the list or its context's configuration may not be all
/// that there is to know about it.
async fn with_listed_states(
    client: &RegistryClient,
    subjects: Vec<LevelledSubject>,
) -> Result<Vec<Candidate>, Failure> {
    let unread = |one: &LevelledSubject| Candidate { subject: one.subject.to_string(), state: None };
    if subjects.iter().all(|one| one.version_count.is_none()) {
        return Ok(subjects.iter().map(unread).collect());
    }

    let mut candidates = Vec::new();
    for of_context in subjects.chunk_by(|one, next| one.subject.context() == next.subject.context()) {
        let first = &of_context[0].subject;
        let config = ScopeConfig::read(client, &format!(":{}:", first.context().as_str())).await?;
        let configured = configured_subjects(client, first.context()).await?;
        let list = calls::schemas().with("subjectPrefix", format!(":{}:", first.context().as_str()));
        let mut versions = HashMap::<_, Vec<_>>::new();
        for version in client.list(list.read_as::<Vec<Whole<Schema<'static>>>>()).await? {
            versions.entry(Subject::parse(&version.typed.subject)).or_default().push(version);
        }

        for one in of_context {
            let mut live = versions.remove(&one.subject).filter(|live| one.version_count == Some(live.len() as u64));
            if configured.as_ref().is_none_or(|configured| configured.contains(&one.subject)) {
                live = None;
            }
            let state = live.map(|live| StoredSubject::of_listed(&one.subject.to_string(), config.clone(), live));
            candidates.push(Candidate { state, ..unread(one) });
        }
    }
    Ok(candidates)
}

/// Returns the subjects of `context` that may have other options in force than it, or `None` if that cannot be told.
async fn configured_subjects(
    client: &RegistryClient,
    context: &ContextName,
) -> Result<Option<BTreeSet<Subject>>, Failure> {
    let options: Vec<_> = ConfigOption::ALL.iter().map(|option| option.name()).collect();
    match SettingCoverage::read(client, context, MAX_INVENTORY_PAGES).await {
        Ok(coverage) if coverage.is_complete && !coverage.has_hidden => {
            Ok(Some(coverage.missed(&options).into_iter().collect()))
        }
        Err(why) if !is_denied_or_missing(&why) => Err(why),
        _ => Ok(None),
    }
}

/// Returns the level of the context `scope`, or `None` if it inherits that of the global context.
async fn own_level_of_context(client: &RegistryClient, scope: &Subject) -> Result<Option<Level>, Failure> {
    match client.call(calls::setting(Setting::Config, scope).flag("stored", true)).await {
        Err(why) if why.is_not_found() => Ok(None),
        Ok(stored) if opts_out(&stored, ConfigOption::Level.name()) => {
            Ok(ScopeConfig::read(client, &scope.to_string()).await?.checks().level)
        }
        stored => Ok(ScopeConfig::of(&stored?).checks().level),
    }
}
