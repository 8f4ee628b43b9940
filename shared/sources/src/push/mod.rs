//! Registers a tree as it lies. `graph` orders and names its schemas, [`Push::plan`] compares them with the registry,
//! [`Push::dry_run`] asks what it would refuse, and [`Push::write`] registers.
//! `single` does the same for one file and a given subject.

mod copies;
mod defaults;
mod dry_run;
pub(crate) mod graph;
mod pending;
mod revert;
mod single;
mod spelling;
mod step;

pub use single::{GivenReference, Submission};
pub use step::{Action, Step};

use crate::registered::{self, cause_first};
use crate::review::{Finding, Review, SchemaReport, Verdict, level_in};
use crate::search::{Listing, Search};
use crate::tree::{FileTree, real_path};
use graph::{Graph, Unit};
use registrar_api::{ErrorCode, SchemaReference};
use registrar_client::calls::{self, Setting};
use registrar_client::{Error, ErrorKind, RegistryClient, Reporter, Transport, Workers};
use registrar_model::{Level, Policy, Subject};
use serde_json::Value;
use std::cell::RefCell;
use std::collections::{BTreeMap, HashMap, HashSet};
use std::num::NonZeroU16;
use std::path::PathBuf;

/// A tree on its way into a registry.
pub struct Push<'a> {
    client: &'a RegistryClient,
    graph: Graph,
    /// The version that each subject has of its schema.
    versions: RefCell<HashMap<String, u32>>,
    options: PushOptions,
    review: Review,
}

/// How a tree is pushed.
#[derive(Clone, Copy)]
pub struct PushOptions {
    /// How many calls run at one time.
    pub parallel: NonZeroU16,
    /// Whether a file may equal a version that is not the latest.
    pub allows_older: bool,
    /// Whether the plan is for another principal, who may approve and force.
    pub is_dry_run: bool,
    /// Takes the lines for the user.
    pub reporter: &'static dyn Reporter,
}

/// Reads the schemas at `paths`, and all that they import.
pub(crate) fn read_tree(search: &Search, paths: &[PathBuf], reporter: &'static dyn Reporter) -> Result<Graph, Error> {
    let (mut readers, mut all) = (Vec::new(), Vec::new());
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
    Graph::new(&mut readers, all, &search.project, search.project.context())
}

/// Returns a reference as serializers write it: without the context that it shares with its user.
fn reference(user: &str, name: &str, target: &str, version: u32) -> SchemaReference<'static> {
    let parsed = Subject::parse(target);
    let subject = if parsed.context() == Subject::parse(user).context() { parsed.name() } else { target };
    SchemaReference { name: name.to_owned().into(), subject: subject.to_owned().into(), version: version.cast_signed() }
}

/// Through an alias, two files can mean one subject.
fn refuse_shared_aliases(steps: &mut [Step]) {
    let (aliased, direct): (Vec<_>, Vec<_>) = steps.iter_mut().partition(|step| step.alias_of.is_some());
    let mut owners: HashMap<_, _> =
        direct.iter().map(|step| (Subject::parse(&step.subject), step.file.clone())).collect();
    for step in aliased {
        let Some(target) = step.alias_of.clone() else { continue };
        let first = owners.entry(target.clone()).or_insert_with(|| step.file.clone());
        if *first != step.file {
            let why = format!(
                "{} is an alias of {target}, which is also the subject of {first}; exclude one of the files",
                step.subject
            );
            step.refuse(SchemaReport::failed(&step.file, Verdict::Refused, Finding::new(graph::SUBJECT_TAKEN, why)));
        }
    }
}

impl<'a> Push<'a> {
    /// Reads the files. Nothing is called yet.
    pub fn new(
        client: &'a RegistryClient,
        search: &Search,
        paths: &[PathBuf],
        options: PushOptions,
    ) -> Result<Self, Error> {
        let mut graph = read_tree(search, paths, options.reporter)?;
        graph.mark_copies(search, Vec::new())?;
        graph.refuse_unreachable_imports();
        Ok(Self { client, graph, versions: RefCell::default(), options, review: Review::new(options.reporter) })
    }

    /// Returns a step for each subject, imports first. It writes nothing, and leaves the verdicts to [`Self::dry_run`].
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
        refuse_shared_aliases(&mut steps);
        Ok(steps)
    }

    /// A file that was pushed with its whole project stays in that subject when it is pushed alone.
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

    /// Makes the changes of a plan without refusals, and marks each step that is written.
    pub async fn write(&self, plan: &mut [Step]) -> Result<(), Error> {
        let changes = plan.iter_mut().filter(|step| step.is_change()).collect();
        self.by_depth("registering", changes, async |step| self.carry_out(step).await).await
    }

    /// Ends the steps of each depth before those of the next.
    async fn by_depth(
        &self,
        label: &'static str,
        steps: Vec<&mut Step>,
        work: impl AsyncFn(&mut Step) -> Result<(), Error>,
    ) -> Result<(), Error> {
        let mut waves = BTreeMap::<_, Vec<_>>::new();
        for step in steps {
            waves.entry(self.graph.units[step.unit].depth).or_default().push(step);
        }
        let located = async |step: &mut Step| {
            work(&mut *step).await.map_err(|why| why.kind.because(format!("{} as {}: {why}", step.file, step.subject)))
        };
        let workers = Workers { count: self.options.parallel, reporter: self.options.reporter };
        workers.in_waves(label, waves.into_values().collect(), located).await.map(drop)
    }

    /// Returns the subjects of the project's context that no file has.
    pub async fn subjects_without_files(&self) -> Result<Vec<String>, Error> {
        let mut names = self.subjects_of_context().await?;
        let known: HashSet<_> = self.graph.units.iter().flat_map(|unit| &unit.subjects).collect();
        names.retain(|name| !known.contains(name));
        Ok(names)
    }

    fn body(&self, step: &Step) -> Value {
        let unit = &self.graph.units[step.unit];
        let mut body = unit.settings.complete(unit.schema.own.request(&self.references(&step.subject, &unit.imports)));
        if step.restores.is_some() {
            body["version"] = revert::NEXT_VERSION.into();
        }
        body
    }

    /// Returns the version and id of a schema in a subject. Another tool may have registered it without normalizing.
    async fn look_up(&self, unit: &Unit, subject: &str, body: &Value) -> Result<Option<(u32, u32)>, Error> {
        let mut newest = None;
        for normalize in [false].into_iter().chain(unit.is_normalized().then_some(true)) {
            let call = calls::look_up(subject, body.clone()).flag("normalize", normalize);
            let found = match registered::find(self.client, subject, call).await {
                // It has no text that it cannot read. The dry run gives the reason.
                Err(Error { kind: ErrorKind::Refused { code: Some(ErrorCode::InvalidSchema), .. }, .. }) => None,
                found => found?,
            };
            newest = newest.max(found.map(|found| (found.version, found.id)));
        }
        Ok(newest)
    }

    async fn compare(&self, step: &mut Step) -> Result<(), Error> {
        let (unit, subject) = (&self.graph.units[step.unit], step.subject.clone());
        let config = registered::config(self.client, &subject).await;
        step.alias_of = config.as_ref().ok().and_then(|config| registered::alias_in(config, &subject));
        let level = if unit.is_copy { None } else { self.level_to_set(unit, &subject, config)? };
        step.level = level.map(Level::name);

        if let Some(wanted) = unit.settings.policy.map(Policy::name) {
            let config = registered::config(self.client, &subject).await?;
            step.policy = (config["compatibilityPolicy"] != wanted).then_some(wanted);
        }
        let Some(latest) = registered::latest(self.client, &subject).await? else { return Ok(()) };
        step.latest = Some(latest.version);
        step.action = Action::Update;
        if !self.are_registered(&unit.imports) || !unit.schema.parsed().is_ok_and(|one| one.validate(false).is_ok()) {
            return Ok(());
        }
        let found = match self.look_up(unit, &subject, &self.body(step)).await? {
            None => Box::pin(self.respelled(step, &latest)).await?,
            found => found,
        };
        if let Some((version, id)) = found {
            if let Some(Finding { message: why, .. }) = unit.missing_imports() {
                self.options.reporter.warn(&format!("{}: {why}", step.file));
            }
            self.found(step, version, id).await?;
        }
        Ok(())
    }

    /// A project without a level sets none, and relies on BACKWARD. So a subject that checks less is reported.
    fn level_to_set(&self, unit: &Unit, subject: &str, config: Result<Value, Error>) -> Result<Option<Level>, Error> {
        if let Some(wanted) = unit.settings.level {
            return Ok((level_in(&config?) != Some(wanted)).then_some(wanted));
        }
        match config.as_ref().map(level_in) {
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

    async fn carry_out(&self, step: &mut Step) -> Result<(), Error> {
        let (unit, subject) = (&self.graph.units[step.unit], &step.subject);
        let mut change = step.config();
        if !change.is_empty() {
            let carried = registrar_client::carry_inherited(&self.client.typed(), subject, &mut change).await?;
            self.client.typed().call(calls::set(Setting::Config, subject, change.into())).await?;
            if let Some(carried) = carried {
                self.options.reporter.note(&carried);
            }
            step.is_level_written = true;
        }
        if step.version.is_some() {
            return Ok(());
        }
        let body = self.body(step);
        let call = calls::register(subject, body.clone())
            .flag("force", step.accepted.is_some())
            .flag("normalize", unit.is_normalized());
        let answer = self.client.typed().call(call.whole()).await.map_err(cause_first)?.json;
        step.is_written = true;
        for warning in answer["warnings"].as_array().into_iter().flatten().filter_map(Value::as_str) {
            self.options.reporter.warn(&format!("{}: {warning}", step.file));
        }
        let number = |name: &str| answer[name].as_u64().and_then(|number| u32::try_from(number).ok());
        // Most registries answer a registration with the id alone.
        let (version, id) = match number("version").zip(number("id")) {
            Some(found) => found,
            None if step.restores.is_some() => self.restored(step).await?,
            None => self.look_up(unit, subject, &body).await?.ok_or("it is not found after its registration")?,
        };
        self.versions.borrow_mut().insert(subject.clone(), version);
        (step.version, step.id) = (Some(version), Some(id));
        Ok(())
    }
}
