//! `registrar push`: registers a tree of schema files as it lies.

use crate::failure::{Exit, Failure};
use crate::flags::WorkerFlags;
use crate::help::online;
use crate::output::Output;
use crate::review::report::{ReportFlags, print_lines};
use crate::sources::{ExcludeFlag, SourceFlags};
use crate::subjects::{Intent, SubjectResolver};
use clap::Args;
use registrar_client::Reporter;
use registrar_sources::push::{self, Action, PushOptions, Step};
use serde_json::json;
use std::path::PathBuf;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar push proto --dry-run", "registrar push --env production"]))]
pub(crate) struct Push {
    /// Files and folders [default: the roots of registrar.toml, or .]
    #[arg(value_name = "PATH")]
    paths: Vec<PathBuf>,
    /// Print the plan, and write nothing
    #[arg(long)]
    dry_run: bool,
    /// Leave a subject as it is if its file equals an older version; this rolls nothing back
    #[arg(long)]
    allow_older: bool,
    #[command(flatten)]
    exclusions: ExcludeFlag,
    #[command(flatten)]
    report: ReportFlags,
    #[command(flatten)]
    workers: WorkerFlags,
    #[command(flatten)]
    sources: SourceFlags,
}

impl Push {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let mut search = self.sources.search(self.paths.first().map(PathBuf::as_path), &self.exclusions.exclude)?;
        let paths = if self.paths.is_empty() { search.project.default_paths() } else { self.paths.clone() };
        paths.iter().try_for_each(|path| search.project.check_covers(path))?;

        let client = self.sources.server.open().await?.uncounted().with_reference_cache();
        let resolver = SubjectResolver::new(&client, &search.project);
        resolver.check_target(Intent::SendFile)?;
        resolver.warn_of_other_url_context();
        if let Some(context) = resolver.chosen() {
            search.project.set_default_context(context.clone());
        }

        let output = self.sources.server.output;
        let parallel = self.workers.workers().count;
        let options = PushOptions {
            parallel,
            allows_older: self.allow_older,
            is_dry_run: self.dry_run,
            reporter: self.report.reporter(),
        };
        self.report.annotate(&search.report_project(&paths, options.reporter)?, output)?;
        let mut push = push::Push::new(&client, &search, &paths, options)?;
        push.warn_of_files_named_like_subjects(&search.project);

        let mut plan = push.plan().await?;
        push.dry_run(&mut plan).await?;

        if self.exclusions.exclude.is_empty() && search.reads_whole_project(&paths) {
            push.warn_of_idle_rules(&plan)?;
        }
        push.warn_of_missing_keks(&plan).await;
        // An environment has topics of its own.
        if search.project.environment().is_none() {
            push.note_namesakes(&plan).await;
        }
        Step::merge_causes(&mut plan);

        let is_whole_project = search.project.exists() && self.paths.is_empty() && self.exclusions.exclude.is_empty();
        if is_whole_project {
            search.note_files_outside_roots(options.reporter)?;
        }
        let without_files =
            if is_whole_project { subjects_without_files(&push, options.reporter).await } else { Vec::new() };

        let changes = plan.iter().filter(|step| step.is_change()).count();
        let refused = plan.iter().filter(|step| step.action == Action::Refused).count();
        let unchanged = plan.len() - changes - refused;
        let mut total =
            (!self.report.quiet).then(|| format!("changes: {changes}, unchanged: {unchanged}, refused: {refused}"));

        if matches!(output, Output::Table) {
            let style = self.report.style();
            // Nobody needs a plan of what the next lines report as written.
            let is_brief = !options.reporter.is_verbose() && !self.dry_run && refused == 0;
            let is_shown =
                |step: &&Step| step.needs_attention() || !(self.report.quiet || (is_brief && step.is_routine()));
            print_lines(plan.iter().filter(is_shown).flat_map(|step| step.planned(style)))?;
            if !is_brief {
                print_lines(total.take())?;
            }
        }

        let done = match refused {
            0 if self.dry_run => Ok(()),
            0 => push.write(&mut plan).await.map_err(Failure::from),
            _ => Err(Exit::Finding.because("nothing is written")),
        };

        let written: Vec<_> = plan.iter().filter_map(Step::written).collect();
        let count = written.len();
        match output {
            Output::Table if self.report.quiet && done.is_ok() => {}
            Output::Table if done.is_ok() => print_lines(written.into_iter().chain(total))?,
            Output::Table => print_lines(written)?,
            Output::Json => {
                let mut response = json!({"plan": plan, "changes": changes, "unchanged": unchanged, "refused": refused, "written": count});
                if !without_files.is_empty() {
                    response["withoutFiles"] = without_files.into();
                }
                output.show(&response, "")?;
            }
        }

        let with_progress = |why: Failure| {
            why.exit.because(format!("{why}; {count} of {changes} changes are written; run push again to continue"))
        };
        let can_continue = refused == 0 && !plan.iter().any(Step::has_dropped_encryption);
        if can_continue { done.map_err(with_progress) } else { done }
    }
}

/// Only counts more than a few, since the registry may also hold the subjects of other projects.
async fn subjects_without_files(push: &push::Push<'_>, reporter: &dyn Reporter) -> Vec<String> {
    const SHOWN: usize = 3;
    let listed = push.subjects_without_files().await;
    let all = listed
        .inspect_err(|why| reporter.note(&format!("the subjects without a file are not listed: {why}")))
        .unwrap_or_default();
    if !all.is_empty() {
        let shown = if all.len() <= SHOWN || reporter.is_verbose() {
            all.join(", ")
        } else {
            format!("{}; --verbose names them", all.len())
        };
        reporter.note(&format!("subjects without a file, which stay: {shown}"));
    }
    all
}
