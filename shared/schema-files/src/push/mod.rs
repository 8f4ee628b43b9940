//! The command `push`, which registers the schema files of a project. A [`Submission`] does the same for one file and a
//! given subject. A push has four stages, and only the last one writes:
//!
//! 1. [`Push::compare`] finds out which files and settings the registry lacks.
//! 2. [`Push::survey`] adds what the other files and subjects show about each of them.
//! 3. [`Push::dry_run`] checks each change, and returns the [`Plan`].
//! 4. [`Push::write`] carries out a plan of which no step is refused.

mod context_move;
mod defaults;
mod dry_run;
mod earlier_names;
mod encryption;
mod explicit_references;
mod judged;
mod judging;
mod levels;
mod named_files;
mod neighbours;
mod pending;
mod plan;
mod planning;
mod pulled_files;
mod pulled_references;
mod read_back;
mod revert;
mod roles;
mod series;
mod single;
mod spelling;
mod spent_approvals;
mod status;
mod step;
mod targets;
mod unseen_fields;
mod warnings;
mod writing;
mod written;

pub use explicit_references::GivenReference;
pub use judged::JudgedStep;
pub use neighbours::Coverage;
pub use plan::{ClearedPlan, Compared, Plan, PlanError, StepCounts, Surveyed};
pub use single::{JudgedSubmission, Submission};
pub use status::{FileStatus, FoundVersion};
pub use step::{Action, Step};
pub use written::WrittenStep;

use crate::files::tree::FileTree;
use crate::project::graph::{ImportGraph, read_files};
use crate::project::search::FileSearch;
use crate::review::{GroupedWarnings, ImportedFiles, ReferringText, Review};
use registrar_api::SchemaReference;
use registrar_client::{Failure, RegistryClient, Reporter, Workers, calls};
use registrar_explain::judge::{Approvals, Effort};
use registrar_model::Subject;
use serde_json::Value;
use std::cell::{Cell, OnceCell, RefCell};
use std::collections::{BTreeMap, HashMap, HashSet};
use std::num::NonZeroU16;
use std::path::PathBuf;
use std::rc::Rc;
use step::Purpose;

/// One push of schema files to a registry. It plans the changes, checks them with dry runs, and writes them.
pub struct Push<'a> {
    client: &'a RegistryClient,
    graph: ImportGraph,
    /// The indices of the schemas that get no step, because they are copies which no schema imports.
    unused_copies: HashSet<usize>,
    /// The pulled files that refer to registered versions of their shared types, and not to files, by their places.
    earlier_imports: HashMap<usize, ReferringText>,
    /// The warnings of the running stage, which are printed when all its steps are done.
    warnings: GroupedWarnings,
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
    /// Whether the files are those of the command `push`. It is false for the imports of a single schema, as in
    /// `register`. For such an import, a version that a producer has registered in its own spelling is enough.
    is_push_command: bool,
    options: PushOptions,
    review: Review,
    /// The files that have `accept` entries, once a step is judged.
    files_with_entries: OnceCell<ImportedFiles>,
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

/// Returns a reference called `name` to a `version` of the subject `target`. As serializers do, it leaves out the
/// target's context if the importing subject `user` is in the same one.
fn reference(user: &str, name: &str, target: &str, version: u32) -> SchemaReference<'static> {
    let parsed = Subject::parse(target);
    let subject = if parsed.context() == Subject::parse(user).context() { parsed.name() } else { target };
    SchemaReference { name: name.to_owned().into(), subject: subject.to_owned().into(), version: version.cast_signed() }
}

impl<'a> Push<'a> {
    /// Reads the schema files at `paths` and their imports. No request is sent yet.
    pub fn new(
        client: &'a RegistryClient,
        search: &FileSearch,
        paths: &[PathBuf],
        options: PushOptions,
    ) -> Result<Self, Failure> {
        Self::of_files(client, &FileTree::Disk, search, paths, options)
    }

    /// Sets the approvals that the command line gives, beside the project's `accept` entries.
    pub fn set_approvals(&mut self, approvals: Approvals) {
        self.review.approvals = approvals;
    }

    fn of_files(
        client: &'a RegistryClient,
        tree: &FileTree<'_>,
        search: &FileSearch,
        paths: &[PathBuf],
        options: PushOptions,
    ) -> Result<Self, Failure> {
        let mut graph = read_files(tree, search, paths, options.reporter)?;
        graph.mark_included_copies(&search.include, paths)?;
        let unused_copies = graph.unused_copies();
        graph.refuse_unreachable_imports();
        let push = Self { unused_copies, ..Self::of_graph(client, graph, options) };
        push.note_named_copies(paths);
        push.refuse_only_copies(search)?;
        Ok(push)
    }

    fn of_graph(client: &'a RegistryClient, graph: ImportGraph, options: PushOptions) -> Self {
        Self {
            client,
            graph,
            unused_copies: HashSet::new(),
            earlier_imports: HashMap::new(),
            warnings: GroupedWarnings::default(),
            versions: RefCell::default(),
            registrations: RefCell::default(),
            alignments: RefCell::default(),
            is_known_registrar: Cell::new(false),
            is_push_command: true,
            options,
            review: Review { effort: Effort::Problems, ..Review::new(options.reporter) },
            files_with_entries: OnceCell::new(),
        }
    }

    async fn subjects_of_context(&self) -> Result<Vec<String>, Failure> {
        let context = &self.graph.context;
        let prefix = (!context.is_default()).then(|| Subject::new(context.clone(), "").to_string());
        let mut all = self.client.list(calls::subjects().with_each("subjectPrefix", prefix)).await?;
        all.retain(|name| Subject::parse(name).context() == context);
        Ok(all)
    }

    /// Runs `work` on the steps in parallel, but finishes each depth of the import graph before it starts the next.
    /// Steps of the same subject run one after another.
    async fn by_depth<T>(
        &self,
        label: &'static str,
        items: Vec<T>,
        step_of: fn(&T) -> &Step,
        work: impl AsyncFn(T) -> Result<(), Failure>,
    ) -> Result<(), PlanError> {
        let mut waves = BTreeMap::<_, Vec<_>>::new();
        let mut turns = HashMap::<_, usize>::new();
        for item in items {
            let step = step_of(&item);
            let depth = self.graph.nodes[step.node].depth;
            let turn = turns.entry((depth, step.target())).or_default();
            *turn += 1;
            waves.entry((depth, *turn)).or_default().push(item);
        }

        let first_error = OnceCell::new();
        let located = async |item: T| {
            let (file, subject) = (step_of(&item).file.clone(), step_of(&item).subject.clone());
            work(item).await.inspect_err(|cause| {
                first_error.get_or_init(|| PlanError { file, subject, cause: cause.clone() });
            })
        };
        let workers = Workers { count: self.options.parallel, reporter: self.options.reporter };

        // The workers return the same error, but without its step.
        drop(workers.in_waves(label, waves.into_values().collect(), located).await);
        self.warnings.print(self.options.reporter);
        first_error.into_inner().map_or(Ok(()), Err)
    }

    /// Returns the subjects that the registry has in the project's context, and that belong to no file of this push.
    pub async fn subjects_without_files(&self) -> Result<Vec<String>, Failure> {
        let mut names = self.subjects_of_context().await?;
        let known: HashSet<_> = self.graph.nodes.iter().flat_map(|node| &node.subjects).collect();
        names.retain(|name| !known.contains(name));
        Ok(names)
    }

    fn body(&self, step: &Step) -> Value {
        let node = &self.graph.nodes[step.node];
        let mut body = step.settings.complete(match &step.referring {
            Some(referring) => referring.text.request(&referring.references),
            None => node.sent_text().request(&self.references(&step.subject, &node.imports)),
        });
        match step.purpose {
            Purpose::Restore(_) => body["version"] = revert::NEXT_VERSION.into(),
            Purpose::Inline(version) => body["version"] = version.into(),
            Purpose::Edit | Purpose::OwnSpelling(_) => {}
        }
        body
    }
}

#[cfg(test)]
mod fake_registry_test;
#[cfg(test)]
mod tests;
