//! Registers a tree as it lies. `graph` orders and names its schemas, [`Push::plan`] compares them with the registry,
//! [`Push::dry_run`] asks what it would refuse, and [`Push::write`] registers.
//! `single` does the same for one file and a given subject.

mod by_url;
mod context_move;
mod copies;
mod defaults;
mod dry_run;
mod encryption;
mod explicit_references;
mod forcing;
pub(crate) mod graph;
mod named_files;
mod pending;
mod read_back;
mod revert;
mod series;
mod single;
mod spelling;
mod status;
mod step;
mod warnings;

pub use explicit_references::GivenReference;
pub(crate) use series::is_compatible;
pub use single::Submission;
pub(crate) use status::VERSION_PROPERTY;
pub use status::{FileStatus, FoundVersion, compare_spelling, has_java_strings};
pub use step::{Action, Step};

use crate::registered::{self, cause_first};
use crate::review::{Finding, Review};
use crate::search::{FileSearch, Listing};
use crate::tree::{FileTree, real_path};
use graph::{ImportGraph, SchemaNode};
use http::StatusCode;
use registrar_api::SchemaReference;
use registrar_client::view::ScopeConfig;
use registrar_client::{Error, ErrorKind, RegistryClient, Reporter, Transport, Whole, Workers, calls};
use registrar_model::{Level, Subject};
use serde_json::Value;
use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, HashMap, HashSet};
use std::num::NonZeroU16;
use std::path::PathBuf;
use std::rc::Rc;

/// One push of schema files to a registry. It plans the changes, checks them with dry runs, and writes them.
pub struct Push<'a> {
    client: &'a RegistryClient,
    graph: ImportGraph,
    /// The version number that each schema is known to have in the registry, by the schema's index in the graph and its
    /// subject.
    versions: RefCell<HashMap<(usize, String), u32>>,
    /// The last registration that this push has sent to each subject, with the resulting version. Two modules may have
    /// copies of one file, and the equal request is then not sent twice.
    registrations: RefCell<HashMap<Subject, (Registration, FoundVersion)>>,
    /// For each subject with numbered version files, a cache of which registered version each file has become.
    alignments: RefCell<HashMap<String, Rc<series::SeriesAlignment>>>,
    /// Whether the registry has answered a dry run, which shows that it is a registrar server and not another product.
    is_known_registrar: Cell<bool>,
    /// Whether the files are judged as the command `push` judges them. It is false for the imports of a single schema,
    /// as in `register`. For such an import, a version that a producer has registered in its own spelling is enough,
    /// and the end of a field's encryption causes no refusal.
    is_push_command: bool,
    options: PushOptions,
    review: Review,
}

/// A registration request. Two steps of one subject with equal requests are sent only once.
#[derive(PartialEq)]
struct Registration {
    body: Value,
    is_normalized: bool,
}

/// The options for pushing schema files to a registry.
#[derive(Clone, Copy)]
pub struct PushOptions {
    /// The most schemas that the push compares, checks or registers at the same time.
    pub parallel: NonZeroU16,
    /// Whether to skip a file, rather than refuse it, if it equals a version before the latest, or if a file with a
    /// higher version number is registered already.
    pub allows_older: bool,
    /// Whether the push is only a dry run. The plan is then checked as if the caller had the permissions to approve and
    /// to force a registration.
    pub is_dry_run: bool,
    /// Receives the warnings, notes and progress for the user.
    pub reporter: &'static dyn Reporter,
}

/// Reads the schema files at `paths` and all that they import, and returns their import graph.
pub(crate) fn read_tree(
    search: &FileSearch,
    paths: &[PathBuf],
    reporter: &'static dyn Reporter,
) -> Result<ImportGraph, Error> {
    let mut readers = Vec::new();
    let mut all = Vec::new();
    let real = paths.iter().map(|path| real_path(path)).collect::<Result<Vec<_>, _>>()?;
    for (path, root) in paths.iter().zip(&real) {
        let Listing { reader, layout, schemas, mut rest } = search.list(&FileTree::Disk, "", path)?;
        // A hidden folder may be a path of its own.
        for inner in real.iter().filter(|other| *other != root).filter_map(|other| other.strip_prefix(root).ok()) {
            rest.unread.retain(|file, _| !file.starts_with(inner));
        }
        if let Some(own) = schemas.iter().find(|own| layout.has_manifest(own.path())) {
            return Err(ErrorKind::Usage
                .because(format!("{} is a version beside a subject.json; use `registrar apply`", own.label)));
        }
        rest.report_omissions(reporter);
        if schemas.is_empty() {
            rest.filled(path)?;
        }
        all.extend(schemas.into_iter().map(|own| (readers.len(), own)));
        readers.push(reader);
    }
    ImportGraph::new(&mut readers, all, &search.project, search.project.context())
}

/// Returns a reference called `name` to a `version` of the subject `target`. As serializers do, it leaves out the
/// target's context if the importing subject `user` is in the same one.
fn reference(user: &str, name: &str, target: &str, version: u32) -> SchemaReference<'static> {
    let parsed = Subject::parse(target);
    let subject = if parsed.context() == Subject::parse(user).context() { parsed.name() } else { target };
    SchemaReference { name: name.to_owned().into(), subject: subject.to_owned().into(), version: version.cast_signed() }
}

/// Refuses each step whose subject is an alias of a subject that another file of the push writes to.
fn refuse_shared_aliases(steps: &mut [Step], units: &[SchemaNode]) {
    let (aliased, direct): (Vec<_>, Vec<_>) = steps.iter_mut().partition(|step| step.alias_of.is_some());
    let mut owners: HashMap<_, _> = direct.iter().map(|step| (Subject::parse(&step.subject), step.unit)).collect();
    for step in aliased {
        let Some(target) = step.alias_of.clone() else { continue };
        let owner = &units[*owners.entry(target.clone()).or_insert(step.unit)];
        if !owner.may_share_subject(&units[step.unit]) {
            let first = &owner.schema.own.label;
            let why = format!(
                "{} is an alias of {target}, which is also the subject of {first}; exclude one of the files",
                step.subject
            );
            step.refuse_for(Finding::new(graph::SUBJECT_TAKEN, why));
        }
    }
}

impl<'a> Push<'a> {
    /// Reads the schema files at `paths` and their imports. No request is sent yet.
    pub fn new(
        client: &'a RegistryClient,
        search: &FileSearch,
        paths: &[PathBuf],
        options: PushOptions,
    ) -> Result<Self, Error> {
        let mut graph = read_tree(search, paths, options.reporter)?;
        graph.mark_copies(search, Vec::new())?;
        graph.refuse_unreachable_imports();
        Ok(Self::of_graph(client, graph, options))
    }

    fn of_graph(client: &'a RegistryClient, graph: ImportGraph, options: PushOptions) -> Self {
        Self {
            client,
            graph,
            versions: RefCell::default(),
            registrations: RefCell::default(),
            alignments: RefCell::default(),
            is_known_registrar: Cell::new(false),
            is_push_command: true,
            options,
            review: Review::new(options.reporter),
        }
    }

    /// Compares the files with the registry, and returns what to do for each schema and subject, imports first. It
    /// writes nothing, and leaves the compatibility checks to [`Self::dry_run`].
    pub async fn plan(&mut self) -> Result<Vec<Step>, Error> {
        self.keep_subjects_of_project().await?;
        self.graph.refuse_shared_subjects();
        let mut steps = Vec::new();
        for (place, unit) in self.graph.units.iter_mut().enumerate() {
            let mut fault = unit.take_fault();
            for subject in unit.subjects.iter().take(if fault.is_some() { 1 } else { usize::MAX }) {
                let mut step = Step::new(place, subject, &unit.schema.own.label);
                if let Some(report) = fault.take() {
                    step.refuse(report);
                }
                steps.push(step);
            }
        }
        steps.sort_by_cached_key(|step| (self.graph.units[step.unit].depth, step.subject.clone()));
        let open = steps.iter_mut().filter(|step| step.action != Action::Refused).collect();
        self.by_depth("comparing", open, async |step| self.compare(step).await).await?;
        refuse_shared_aliases(&mut steps, &self.graph.units);
        Ok(steps)
    }

    /// Gives each file that is named by its path the subject that a push of its whole project would give it, if the
    /// registry has that subject. So a file keeps its subject when it is later pushed alone.
    async fn keep_subjects_of_project(&mut self) -> Result<(), Error> {
        if self.graph.units.iter().all(|unit| unit.subject_in_project.is_none()) {
            return Ok(());
        }
        let known: HashSet<_> = self.subjects_of_context().await?.into_iter().collect();
        for unit in &mut self.graph.units {
            if let Some(subject) = unit.subject_in_project.take()
                && known.contains(&subject)
            {
                unit.subjects = vec![subject];
            }
        }
        Ok(())
    }

    async fn subjects_of_context(&self) -> Result<Vec<String>, Error> {
        let context = &self.graph.context;
        let prefix = (!context.is_default()).then(|| Subject::new(context.clone(), "").to_string());
        let mut all = self.client.list(calls::subjects().with_each("subjectPrefix", prefix)).await?;
        all.retain(|name| Subject::parse(name).context() == context);
        Ok(all)
    }

    /// Writes the planned versions and settings to the registry, and records in each step what was written. The plan
    /// should have no refused step.
    pub async fn write(&self, plan: &mut [Step]) -> Result<(), Error> {
        let changes = plan.iter_mut().filter(|step| step.is_change()).collect();
        let written = self.by_depth("registering", changes, async |step| self.carry_out(step).await).await;
        self.report_dropped(plan);
        self.note_stored_encryption(plan);
        written
    }

    /// Runs `work` on the steps in parallel, but finishes each depth of the import graph before it starts the next.
    /// Steps of the same subject run one after another.
    async fn by_depth(
        &self,
        label: &'static str,
        steps: Vec<&mut Step>,
        work: impl AsyncFn(&mut Step) -> Result<(), Error>,
    ) -> Result<(), Error> {
        let mut waves = BTreeMap::<_, Vec<_>>::new();
        let mut turns = HashMap::<_, usize>::new();
        for step in steps {
            let depth = self.graph.units[step.unit].depth;
            let turn = turns.entry((depth, step.target())).or_default();
            *turn += 1;
            waves.entry((depth, *turn)).or_default().push(step);
        }
        let located = async |step: &mut Step| {
            work(&mut *step).await.map_err(|why| why.kind.because(format!("{} as {}: {why}", step.file, step.subject)))
        };
        let workers = Workers { count: self.options.parallel, reporter: self.options.reporter };
        workers.in_waves(label, waves.into_values().collect(), located).await.map(drop)
    }

    /// Returns the subjects that the registry has in the project's context, and that belong to no file of this push.
    pub async fn subjects_without_files(&self) -> Result<Vec<String>, Error> {
        let mut names = self.subjects_of_context().await?;
        let known: HashSet<_> = self.graph.units.iter().flat_map(|unit| &unit.subjects).collect();
        names.retain(|name| !known.contains(name));
        Ok(names)
    }

    fn body(&self, step: &Step) -> Value {
        let unit = &self.graph.units[step.unit];
        let mut body = unit.settings.complete(unit.sent_text().request(&self.references(&step.subject, &unit.imports)));
        if step.restores.is_some() {
            body["version"] = revert::NEXT_VERSION.into();
        } else if let Some(version) = step.explicit_version {
            body["version"] = version.into();
        }
        body
    }

    /// Compares a step's file and settings with its subject in the registry. It records in the step which level and
    /// policy must be set, and whether the file needs a new version. Nothing is written.
    async fn compare(&self, step: &mut Step) -> Result<(), Error> {
        let unit = &self.graph.units[step.unit];
        let subject = step.subject.clone();
        let config = registered::config(self.client, &subject).await;
        step.alias_of = config.as_ref().ok().and_then(|config| config.alias_target(&subject));

        let continues_series =
            unit.previous.is_some_and(|previous| self.graph.units[previous].subjects.contains(&subject));
        if continues_series {
            // The first file of a series creates and configures the subject.
            step.action = Action::Update;
        } else if !unit.is_copy {
            step.level = self.level_to_set(unit, &subject, config.clone())?.map(Level::name);
            if let Some(project_policy) = unit.settings.policy {
                let config = registered::config(self.client, &subject).await?;
                step.policy = (config.policy() != Some(project_policy)).then_some(project_policy.name());
            }
        }

        let latest_response = registered::find_whole(self.client, &subject, calls::version(&subject, "latest")).await?;
        // The configuration of an alias decides nothing.
        let deciding_config = match &step.alias_of {
            Some(target) => registered::config(self.client, &target.to_string()).await,
            None => config,
        };
        let latest_json = latest_response.as_ref().map(|response| &response.json);
        step.registry_rules = encryption::registry_rules(unit, latest_json, &deciding_config.unwrap_or_default());

        let Some(Whole { typed: latest, json: latest_json }) = latest_response else { return Ok(()) };
        step.latest = Some(latest.version);
        step.had_references = !latest.references.is_empty();
        step.had_rules = latest_json["ruleSet"].is_object();
        step.action = Action::Update;

        let status = Box::pin(self.lookup(step).status(&latest)).await?;
        if unit.settings.version.is_some() && !unit.is_copy {
            Box::pin(self.apply_status_in_series(step, status)).await?;
        } else {
            Box::pin(self.apply_status(step, status)).await?;
        }
        let is_up_to_date = matches!(status, FileStatus::Latest(_) | FileStatus::FollowedByEquivalent { .. });
        if is_up_to_date && step.action == Action::Unchanged {
            self.check_unchanged(step, &latest_json)?;
        }

        if step.version.is_some()
            && let Some(finding) = unit.missing_imports()
        {
            self.options.reporter.warn(&format!("{}: {}", step.file, finding.message));
        }
        Ok(())
    }

    /// Returns the project's compatibility level for a schema, if its subject has another one. A project without a
    /// level sets none and relies on BACKWARD, so this warns of a subject that does not check backward compatibility.
    fn level_to_set(
        &self,
        unit: &SchemaNode,
        subject: &str,
        config: Result<ScopeConfig, Error>,
    ) -> Result<Option<Level>, Error> {
        if let Some(wanted) = unit.settings.level {
            return Ok((config?.checks().level != Some(wanted)).then_some(wanted));
        }
        match config.as_ref().map(|config| config.checks().level) {
            Ok(Some(level @ (Level::None | Level::Forward | Level::ForwardTransitive))) => {
                self.options.reporter.warn(&format!(
                    "{subject} has the level {}, which accepts changes that the project's BACKWARD refuses; name its `level` in registrar.toml",
                    level.name()
                ));
            }
            Ok(_) => {}
            Err(why) => self.options.reporter.warn(&format!("the level of {subject} is not checked: {why}")),
        }
        Ok(None)
    }

    /// Writes one step of the plan: first the subject's configuration, and then the new version if it is still needed.
    async fn carry_out(&self, step: &mut Step) -> Result<(), Error> {
        let unit = &self.graph.units[step.unit];
        if !step.config().is_empty() {
            Box::pin(self.configure(step)).await?;
        }
        if !step.adds_version() {
            return Ok(());
        }

        Box::pin(self.mark_rollback(step)).await?;
        // The plan found this schema only in a producer's spelling. If its imports have kept their existing versions
        // since then, a lookup may now find the file itself.
        if step.equivalent.is_some()
            && let Some(existing_version) = self.lookup(step).find().await?
            && !existing_version.is_unnormalized
        {
            self.keep_version(step, existing_version);
            return Ok(());
        }

        // Two modules may have copies of one file, and the same request is sent only once.
        let registration = Registration { body: self.body(step), is_normalized: unit.is_normalized() };
        if let Some((sent_registration, existing_version)) = self.registrations.borrow().get(&step.target())
            && *sent_registration == registration
        {
            step.is_written = true;
            self.record_version(step, *existing_version);
            return Ok(());
        }
        self.register(step, registration).await
    }

    /// Sends a step's registration, records the resulting version, and checks what the registry has stored.
    ///
    /// `step.equivalent` is an existing version that differs from the file only in spelling. If the caller may not
    /// write to the subject, the step uses that version instead of failing.
    async fn register(&self, step: &mut Step, registration: Registration) -> Result<(), Error> {
        let call = calls::register(&step.subject, registration.body.clone())
            .flag("force", step.is_forced())
            .with_each("ifLatest", self.compared_version(step).await?)
            .flag("normalize", registration.is_normalized);
        let response = match (self.client.typed().call(call.whole()).await, step.equivalent) {
            (
                Err(Error { kind: ErrorKind::Refused { status: StatusCode::FORBIDDEN, .. }, message }),
                Some(equivalent),
            ) => {
                self.keep_equivalent(step, equivalent, &message);
                return Ok(());
            }
            (response, _) => response.map_err(cause_first)?.json,
        };

        // If the caller may only read, registrar returns the existing version that differs only in spelling.
        if let Some(equivalent) = step.equivalent
            && response["id"] == equivalent.id
        {
            self.keep_equivalent(
                step,
                equivalent,
                "the registry returns that version, as it does to a key that may only read the subject",
            );
            return Ok(());
        }

        step.is_written = true;
        step.pass_on(
            response["warnings"].as_array().into_iter().flatten().filter_map(Value::as_str),
            self.options.reporter,
        );

        let read_number = |name: &str| response[name].as_u64().and_then(|number| u32::try_from(number).ok());
        // Most registries answer a registration with the id alone.
        let stored_version = match read_number("version").zip(read_number("id")) {
            Some((version, id)) => FoundVersion::new(version, id),
            None if step.restores.is_some() || step.explicit_version.is_some() => self.restored(step).await?,
            None => self.find_registered(step, read_number("id")).await?,
        };

        self.registrations.borrow_mut().insert(step.target(), (registration, stored_version));
        self.record_version(step, stored_version);
        Box::pin(self.read_back(step, stored_version, &response)).await
    }
}
