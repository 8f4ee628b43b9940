//! Implements `registrar apply`: registers the schemas of a folder that a registry lacks, and lets the registry assign
//! the ids. It deletes no version.

mod configuration;
mod content_rules;
mod faults;

pub use configuration::ConfigurationRefusal;

use crate::api::{Api, live_versions};
use crate::entries::EntryKind;
use crate::finding::{Finding, FindingKind};
use crate::inventory::{Inventory, SettingKind, shown};
use crate::order::waves;
use crate::origins::folder::{self, FolderIds, ReadSchema};
use crate::version::{NamedVersion, StoredVersion, VersionKey};
use crate::{config, soundness};
use registrar_api::RegisterSchemaResponse;
use registrar_client::calls::{self, Setting};
use registrar_client::view::ConfigChange;
use registrar_client::{Call, Failure, RegistryClient, Transport, plain, without_quoted_schema};
use registrar_formats::NamedText;
use registrar_model::{Subject, SubjectGlob};
use serde_json::{Value, json};
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

/// The place of a version's number in the body of its registration, as after a revert or a change of tags.
const VERSION_PROPERTY: &str = "/metadata/properties/confluent:version";

/// The schemas and configurations that were read from a folder for `apply`, which lets the registry assign the ids.
pub struct SchemaFolder(Inventory);

impl SchemaFolder {
    /// Reads a folder that has a subfolder for each subject, with files such as `v1.avsc`. If `only` has patterns, it
    /// reads only the matching subjects and what they refer to.
    pub fn read(path: &Path, read_schema: ReadSchema, only: &[String]) -> Result<Self, Failure> {
        let ids = FolderIds::Unused(read_schema);
        let globs: Vec<_> = only.iter().cloned().map(SubjectGlob).collect();
        let mut inventory =
            if only.is_empty() { folder::read(path, ids)? } else { folder::read_selection(path, ids, &globs)? };
        crate::import::selection::limit(&mut inventory, only)?;
        Ok(Self(inventory))
    }
}

/// Returns whether a version of the folder belongs in the registry: it is neither disabled nor soft-deleted, and its
/// subject is no alias. A registration under an alias would go to another subject.
fn is_applied(folder: &Inventory, key: &VersionKey) -> bool {
    folder.versions.get(key).is_some_and(StoredVersion::is_usable) && !folder.is_alias(&key.subject)
}

/// A subject in which `apply` will register new versions.
pub struct PlannedSubject<'a> {
    /// The subject's name, with its context.
    pub name: String,
    /// The subject's configuration in the folder.
    pub config: Option<&'a Value>,
    /// The versions that the registry lacks, in the order of their registration.
    pub versions: Vec<PlannedVersion>,
}

/// A version in a folder of schemas that the registry lacks, and that `apply` will register.
pub struct PlannedVersion {
    /// The version's number in the folder.
    pub number: u32,
    /// The version's file.
    pub file: PathBuf,
    /// The body of the request that registers the version. Its references have the folder's version numbers.
    pub body: Value,
    /// That body with the registry's version numbers, if the registry can judge it before anything else is written.
    pub trial: Option<Value>,
    /// The texts of all schemas that the version refers to.
    pub referenced: Vec<NamedText>,
}

/// The request that registers one version.
type Registration = Call<RegisterSchemaResponse<'static>>;

/// What the caller's review has decided about a planned version.
#[derive(Clone, Copy)]
pub enum Verdict {
    /// The version may be registered, unless the registry calls it incompatible.
    Passes,
    /// The version would be refused, but its findings are approved.
    Approved,
    /// The version is incompatible.
    Incompatible,
    /// The version is refused for another reason.
    Refused,
}

/// One run of `apply`, which plans and then writes what a folder of schemas has and a registry lacks.
pub struct FolderApply<'a> {
    api: &'a Api,
    folder: &'a Inventory,
    /// The registry's version number for each version of the folder that the registry is known to have.
    numbers: RefCell<BTreeMap<VersionKey, u32>>,
    /// The request of each missing version that depends on no other change of the plan.
    trials: RefCell<BTreeMap<VersionKey, Value>>,
    /// By subject, the stored metadata and rules of each version that `write` has registered.
    registered: RefCell<BTreeMap<String, Vec<Value>>>,
    /// The changes of metadata and rules that the plan makes in each scope's configuration.
    config_changes: RefCell<BTreeMap<Subject, ConfigChange>>,
}

impl<'a> FolderApply<'a> {
    /// Prepares to apply a folder, without sending a request.
    pub fn new(api: &'a Api, folder: &'a SchemaFolder) -> Self {
        Self {
            api,
            folder: &folder.0,
            numbers: RefCell::default(),
            trials: RefCell::default(),
            registered: RefCell::default(),
            config_changes: RefCell::default(),
        }
    }

    /// Returns how many lines of an `apply` plan are refusals, such as an incompatible version, and not changes.
    pub fn refusals(plan: &[Finding]) -> usize {
        plan.iter().filter(|step| ![FindingKind::Configure, FindingKind::Register].contains(&step.kind)).count()
    }

    /// Returns whether the plan refuses nothing except incompatible versions, so that `review` can be called.
    pub fn can_review(plan: &[Finding]) -> bool {
        plan.iter()
            .all(|step| [FindingKind::Configure, FindingKind::Register, FindingKind::Incompatible].contains(&step.kind))
    }

    /// Returns the subjects and contexts that the folder has.
    pub fn scopes(&self) -> Vec<Subject> {
        self.folder.scopes().into_iter().collect()
    }

    /// Compares the folder with the registry, and returns a line for each change and each refusal. It writes nothing.
    pub async fn plan(&self) -> Result<Vec<Finding>, Failure> {
        let faults = faults::of_folder(self.folder);
        if !faults.is_empty() {
            return Ok(faults);
        }
        self.warn_of_missing_keks().await?;

        let workers = self.api.workers;
        let configs =
            workers.each("reading", self.folder.scopes(), async |scope| self.plan_config(&scope).await).await?;
        let changing: BTreeSet<_> = configs.iter().flatten().map(|step| &step.subject).collect();
        let versions =
            workers.in_waves("comparing", self.missing(), async |key| self.plan_version(key, &changing).await).await?;
        let mut plan: Vec<_> = configs.into_iter().chain(versions).flatten().collect();
        self.apply_content_rules(&mut plan).await?;
        plan.extend(faults::of_modes(self.api, &plan).await?);
        plan.sort_by(|left, right| left.subject.cmp(&right.subject));
        Ok(plan)
    }

    /// Returns a finding for each subject whose highest-numbered file in the folder is already registered, but not as
    /// the latest version. That happens after a revert, and applying the file does not make it the latest. Call this
    /// after `plan`, which looks the files up.
    pub async fn older(&self) -> Result<Vec<Finding>, Failure> {
        let applied = self.folder.versions.keys().filter(|key| is_applied(self.folder, key));
        let last: BTreeMap<_, _> = applied.map(|key| (&key.subject, key)).collect();
        let known: Vec<_> =
            last.into_values().filter_map(|key| Some((key, *self.numbers.borrow().get(key)?))).collect();
        let compare = async |(key, number): (&VersionKey, u32)| {
            let latest =
                self.api.numbers(live_versions(&key.subject)).await?.pop_last().filter(|&latest| latest > number);
            let message = |latest| format!("v{} equals version {number}, but the latest stays {latest}", key.number);
            Ok(latest.map(|latest| Finding::new(FindingKind::Older, &key.subject, message(latest))))
        };
        let mut older: Vec<_> =
            self.api.workers.each("comparing", known, compare).await?.into_iter().flatten().collect();
        older.sort();
        Ok(older)
    }

    /// Calls `review` for each subject that gets new versions, and returns the results in any order. Call it after a
    /// `plan` that `can_review` accepts.
    pub async fn review<R>(
        &self,
        review: impl AsyncFn(&RegistryClient, PlannedSubject<'_>) -> Result<R, Failure>,
    ) -> Result<Vec<R>, Failure> {
        let mut subjects = BTreeMap::<_, Vec<_>>::new();
        for key in self.missing().into_iter().flatten() {
            subjects.entry(&key.subject).or_default().push(key);
        }
        let version = |key: &VersionKey| PlannedVersion {
            number: key.number,
            file: self.folder.files[key].clone(),
            body: json!(self.folder.versions[key].content),
            trial: self.trials.borrow_mut().remove(key),
            referenced: soundness::referenced_texts(self.folder, key),
        };
        let work = async |(subject, keys): (&Subject, Vec<&VersionKey>)| {
            let config = self.planned_in_force(subject).await?;
            let config = config.as_ref();
            let versions = keys.into_iter().map(&version).collect();
            review(&self.api.client, PlannedSubject { name: shown(subject), config, versions }).await
        };
        self.api.workers.each("reviewing", subjects, work).await
    }

    /// Brings the lines of `plan` into line with the `verdicts` of a review, which are by subject and version number.
    pub fn record_verdicts(plan: &mut [Finding], verdicts: &BTreeMap<(String, u32), Verdict>) {
        for step in plan {
            let Some(number) = step.version else { continue };
            let (kind, detail) = match verdicts.get(&(shown(&step.subject), number)) {
                None | Some(Verdict::Passes) => continue,
                Some(Verdict::Approved) => (FindingKind::Register, ", whose findings are accepted"),
                Some(Verdict::Incompatible) => (FindingKind::Incompatible, ""),
                Some(Verdict::Refused) => (FindingKind::Refused, ""),
            };
            if step.kind != kind {
                (step.kind, step.message) = (kind, format!("v{number}{detail}"));
            }
        }
    }

    fn missing(&self) -> Vec<Vec<&VersionKey>> {
        let is_missing = |key: &&VersionKey| is_applied(self.folder, key) && !self.numbers.borrow().contains_key(key);
        waves(self.folder).into_iter().map(|wave| wave.into_iter().filter(is_missing).collect()).collect()
    }

    /// Warns of the folder's key encryption keys that the registry lacks, since `apply` copies no keys.
    async fn warn_of_missing_keks(&self) -> Result<(), Failure> {
        let keks = self.folder.entries.keys().filter(|key| key.kind == EntryKind::Kek);
        let mut missing: Vec<_> = keks.map(|key| key.name.clone()).collect();
        if missing.is_empty() {
            return Ok(());
        }

        // A caller who may not list the keys cannot tell, and gets the warning too.
        let response = self.api.respond(&calls::keks()).await?;
        if response.status().is_success() {
            let present = self.api.read(&calls::keks(), &response)?;
            missing.retain(|name| !present.contains(name));
        }
        if !missing.is_empty() {
            self.api.workers.reporter.warn(&format!(
                "apply copies no keys, and the registry does not show the KEK {}, so producers whose rules name it can fail; \
                 create it with `registrar keks create`, or copy everything with --keep-ids",
                registrar_text::name_some(&missing)
            ));
        }
        Ok(())
    }

    /// Returns the plan's line for the configuration of a scope, which is a change or a refusal. Returns `None` if
    /// nothing changes.
    async fn plan_config(&self, scope: &Subject) -> Result<Option<Finding>, Failure> {
        let current_config = config::tidy(&self.api.find_own_config(scope).await?.unwrap_or_default());
        if current_config["alias"].is_string()
            && self.folder.versions_of(scope).any(|(key, _)| is_applied(self.folder, key))
        {
            return Ok(Some(Finding::new(FindingKind::Alias, scope, "it is an alias in the registry")));
        }
        let Some(new_config) = self.folder.setting(SettingKind::Config, scope) else { return Ok(None) };
        let differences = config::differences(new_config, &current_config);
        if !differences.is_empty() {
            self.record_rule_change(scope, &current_config, new_config).await?;
        }

        // Metadata may be sensitive.
        let change = |name: &str| {
            if new_config[name].is_object() { name.to_owned() } else { format!("{name} = {}", new_config[name]) }
        };
        let changes: Vec<_> = differences.into_iter().map(change).collect();
        Ok((!changes.is_empty()).then(|| Finding::new(FindingKind::Configure, scope, changes.join(", "))))
    }

    /// Returns the plan's line for one version of the folder: it will be registered, or it is incompatible. Returns
    /// `None` if the registry has it already.
    async fn plan_version(
        &self,
        key: &VersionKey,
        reconfigured_scopes: &BTreeSet<&Subject>,
    ) -> Result<Option<Finding>, Failure> {
        let plan_line = |kind, detail: &str| {
            let line = Finding::new(kind, &key.subject, format!("v{}{detail}", key.number));
            Ok(Some(Finding { version: Some(key.number), ..line }))
        };
        let body = self.registration_body(key);
        if let Some(body) = &body
            && (self.look_up(key, body).await?.is_some() || self.find_in_history(key, body).await?)
        {
            return Ok(None);
        }

        if let Some(why) = faults::reserved_field(self.folder, key) {
            return plan_line(FindingKind::Refused, &format!(": {why}"));
        }

        let body = match body {
            Some(body) if !self.awaits_other_changes(key, reconfigured_scopes) => body,
            _ => return plan_line(FindingKind::Register, ", checked after the changes before it"),
        };

        self.trials.borrow_mut().insert(key.clone(), body.clone());
        match self.api.find(calls::check_compatibility(shown(&key.subject), body)).await? {
            Some(verdict) if !verdict.is_compatible => {
                let causes =
                    verdict.messages.iter().flatten().filter(|message| !registrar_client::quotes_old_schema(message));
                let causes: Vec<_> = causes.map(|message| without_quoted_schema(message)).collect();
                plan_line(FindingKind::Incompatible, &format!(": {}", plain(&json!(causes))))
            }
            _ => plan_line(FindingKind::Register, ""),
        }
    }

    /// Returns whether the compatibility of a version cannot be checked yet, because the plan first registers an
    /// earlier version, or changes a configuration that may apply to the subject.
    fn awaits_other_changes(&self, key: &VersionKey, reconfigured_scopes: &BTreeSet<&Subject>) -> bool {
        for (earlier_key, _) in self.folder.versions_of(&key.subject) {
            if earlier_key == key {
                break;
            }
            if is_applied(self.folder, earlier_key) && !self.numbers.borrow().contains_key(earlier_key) {
                return true;
            }
        }
        reconfigured_scopes.iter().any(|scope| scope.is_context() || **scope == key.subject)
    }

    /// Returns the body that registers a version, with the registry's version numbers in its references. Returns `None`
    /// if the registry lacks a referenced version.
    fn registration_body(&self, key: &VersionKey) -> Option<Value> {
        let mut content = self.folder.versions[key].content.clone();
        for reference in &mut content.references {
            reference.version = (*self.numbers.borrow().get(&reference.target(key.subject.context()))?).into();
        }
        Some(json!(content))
    }

    /// Looks up the schema in `body` in the subject of `key`, and returns the registry's version with it, if any. It
    /// also records that version's number. A match in another context does not count.
    async fn look_up(&self, key: &VersionKey, body: &Value) -> Result<Option<StoredVersion>, Failure> {
        let mut found = self.api.look_up(&key.subject, body).await?;
        if found.is_none() && body.pointer(VERSION_PROPERTY).is_some() {
            found = self.look_up_as_latest(&key.subject, body.clone()).await?;
        }
        let Some(found) = found.filter(|found| found.key().subject == key.subject) else { return Ok(None) };
        self.numbers.borrow_mut().insert(key.clone(), found.version);
        Ok(Some(found.stored))
    }

    /// Looks for a schema that has its number in its metadata as the subject's latest version. A registry sets that
    /// property to its own number, which may differ from the folder's.
    async fn look_up_as_latest(&self, subject: &Subject, mut body: Value) -> Result<Option<NamedVersion>, Failure> {
        let Some(latest) = self.api.numbers(live_versions(subject)).await?.pop_last() else { return Ok(None) };
        if let Some(property) = body.pointer_mut(VERSION_PROPERTY) {
            *property = latest.to_string().into();
        }
        let found = self.api.look_up(subject, &body).await?;
        Ok(found.filter(|found| json!(found.stored.content).pointer(VERSION_PROPERTY).is_some()))
    }

    /// Searches the subject's live versions for one with the same text and references, and notes its number. It does so
    /// only for a version that is not the subject's last in the folder. A lookup adds today's inherited metadata and
    /// rules, so it can miss such a version, and a second registration would make it the latest.
    async fn find_in_history(&self, key: &VersionKey, body: &Value) -> Result<bool, Failure> {
        let siblings = || self.folder.versions_of(&key.subject).map(|(one, _)| one);
        if !siblings().any(|one| one > key && is_applied(self.folder, one)) {
            return Ok(false);
        }
        let taken = siblings().filter_map(|one| self.numbers.borrow().get(one).copied()).collect();
        for &number in self.api.numbers(live_versions(&key.subject)).await?.difference(&taken) {
            if let Some(found) = self.api.version(&VersionKey::new(&key.subject, number)).await?
                && json!(found.stored.content)["references"] == body["references"]
                && soundness::is_stored_as(self.folder, key, &found.stored.content.schema)
            {
                self.numbers.borrow_mut().insert(key.clone(), number);
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Writes the configurations of an `apply` plan to the registry, and then registers the missing versions. The plan
    /// must have no refusals. `registration` makes the request for a subject, a number in the folder and a body.
    pub async fn write(
        &self,
        plan: &[Finding],
        registration: impl AsyncFn(&str, u32, Value) -> Result<Registration, Failure>,
    ) -> Result<(), Failure> {
        let configs = self.planned_configs(plan);
        let put = async |(scope, wanted)| {
            self.api.change(calls::set(Setting::Config, scope, config::request(wanted)).allowing_plain_text(true)).await
        };
        self.api.workers.each("configuring", configs, put).await?;
        self.api
            .workers
            .in_waves("registering", self.missing(), async |key| self.register(key, &registration).await)
            .await
            .map(drop)
    }

    /// Returns the scopes that a plan configures, each with its new configuration.
    pub fn planned_configs<'p>(&'p self, plan: &'p [Finding]) -> Vec<(&'p Subject, &'p Value)> {
        let scopes = plan.iter().filter(|step| step.kind == FindingKind::Configure).map(|step| &step.subject);
        scopes.filter_map(|scope| Some((scope, self.folder.setting(SettingKind::Config, scope)?))).collect()
    }

    async fn register(
        &self,
        key: &VersionKey,
        registration: &impl AsyncFn(&str, u32, Value) -> Result<Registration, Failure>,
    ) -> Result<(), Failure> {
        let body = self
            .registration_body(key)
            .ok_or_else(|| self.api.fault(&format!("a target of {key} is not found after its registration")))?;
        self.api.change(registration(&shown(&key.subject), key.number, body.clone()).await?).await?;
        // Most registries answer a registration with the id alone.
        let content = self.look_up(key, &body).await?.map(|stored| stored.content);
        let contract = content.map(|content| json!({"metadata": content.metadata, "ruleSet": content.rule_set}));
        self.registered.borrow_mut().entry(shown(&key.subject)).or_default().push(contract.unwrap_or_default());
        Ok(())
    }

    /// Returns the stored metadata and rules of each version that `write` has registered in a subject, the oldest
    /// first. A version that a lookup has not found is `null`.
    pub fn registered(&self, subject: &str) -> Vec<Value> {
        self.registered.borrow().get(subject).cloned().unwrap_or_default()
    }
}
