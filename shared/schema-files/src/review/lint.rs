//! `lint`: the changes that pass the compatibility check and still do harm.
//!
//! A schema fails for a lint rule of `formats`, for a loss of values (the rule `data-loss`), and for the end of a
//! field's encryption. Other hazards are warnings.

use super::approval::Approval;
use super::finding::Finding;
use super::hazards::{find_file_hazards, review_contract};
use super::history::{Histories, History};
use super::losses::{ReviewedField, review_change};
use super::moved_types::{TypeMove, find_type_moves};
use super::report::{SchemaReport, SchemaResult};
use super::subject_history::ConfiguredSubject;
use super::unapplied_rules::{SubjectRules, UnappliedRules};
use super::verdict::Review;
use crate::files::text::LinkedSchema;
use crate::project::config::settings::Settings;
use registrar_client::{Failure, RegistryClient};
use registrar_formats::review::{Checks, DATA_LOSS_RULE, LintRule, LossKind, NamedHarms};
use registrar_formats::succession::Reach;
use registrar_text::shell_word;
use std::collections::{HashMap, HashSet};
use std::path::Path;

const ADD_ALIAS: &str = "If this is a rename, add the old name to its \"aliases\".";

/// The options of one `lint` command.
pub struct Linter<'a> {
    /// What all checks of the command share, such as the compatibility level and policy from the command line.
    pub review: &'a Review,
    /// The names of the lint rules that the user allows, so that their findings are not reported.
    pub allowed_rules: &'a [String],
    /// The names of the types and fields that the user gives with `--ignore`, so that their findings are not reported.
    pub ignored_paths: &'a [String],
    /// Whether the files are compared with an earlier state, such as a Git revision or a subject's latest version.
    /// Only then is it known which record types are new.
    pub has_revision: bool,
    /// Whether an attribute without effect is reported only if it is new, and not if the previous version had it too.
    pub reports_only_new: bool,
}

/// The changes in other files that affect the lint of one file: types that have moved in or out, and changed imports.
#[derive(Default)]
struct Neighbours<'a> {
    moved_in: Vec<&'a TypeMove>,
    moved_out: Vec<&'a TypeMove>,
    /// Whether the file has a changed import that this command does not lint.
    has_outside_change: bool,
}

impl<'a> Linter<'a> {
    /// Returns a linter that reports only the problems which a change introduces, as `lint --git` does.
    pub(super) fn of_change(review: &'a Review) -> Self {
        Self { review, allowed_rules: &[], ignored_paths: &[], has_revision: true, reports_only_new: true }
    }

    /// Lints each schema of `histories` against its earlier versions, and returns one report for each. The reports of
    /// the files that could not be compared follow.
    pub fn lint_files(&self, histories: Histories) -> Result<Vec<SchemaReport>, Failure> {
        let is_uncompared = |history: &History| history.settings.version.is_some() && history.earlier.is_empty();
        if !self.has_revision && histories.all.iter().any(is_uncompared) {
            self.review.reporter.warn(
                "files that are versions of one subject are not compared with each other; to find the losses of new ones, run \
                 `registrar lint --git main`",
            );
        }
        let moves = find_type_moves(&histories);
        let linted: HashSet<_> = histories.all.iter().map(|history| history.new.own.path().as_os_str()).collect();
        let mut reports = Vec::new();
        for (position, history) in histories.all.iter().enumerate() {
            let neighbours = Neighbours {
                moved_in: moves.iter().filter(|moved| moved.to == position).collect(),
                moved_out: moves.iter().filter(|moved| moved.from == Some(position)).collect(),
                has_outside_change: has_changed_import(history, |file| !linted.contains(file.as_os_str())),
            };
            // A version that is committed already is not its own predecessor.
            let mut earlier = history.versions();
            earlier.pop_if(|last| last.has_texts_of(&history.new));
            reports.push(self.lint(history, &earlier, &neighbours, find_file_hazards(history)?)?);
        }
        reports.extend(histories.unchecked);
        Ok(reports)
    }

    /// Lints a schema against the versions of a subject. Soft-deleted versions count too, because their records are
    /// still in topics.
    pub async fn lint_against_subject(
        &self,
        client: &RegistryClient,
        subject: &str,
        new: LinkedSchema,
        mut settings: Settings,
    ) -> Result<SchemaReport, Failure> {
        settings.level = self.review.level.or(settings.level);
        let configured = ConfiguredSubject::read(client, subject, &settings).await?;
        let history = configured.history(&new, Reach::WithdrawnRecords).await?;
        let contract = review_contract(client, subject, &new, &settings, false).await?;

        let mut unapplied = UnappliedRules::default();
        let in_subject = SubjectRules {
            rules: &contract.in_registry,
            keeps_latest: false,
            enclosing: &[],
            register: None,
            foreign: &[],
        };
        unapplied.add_file(&new, &settings, Some(in_subject))?;
        unapplied.report(self.review.reporter);

        // The latest version is to the file what the base revision is with `--git`.
        let has_version = !history.earlier.is_empty();
        let linter = Self { has_revision: has_version, reports_only_new: has_version, ..*self };
        linter.lint(&history, &history.versions(), &Neighbours::default(), contract.warnings)
    }

    /// Returns the lint report of one schema against its `earlier` versions, with the project's approvals applied.
    /// `hazards` are the findings about its tags and rules, and `neighbours` says how other files' changes affect it.
    fn lint(
        &self,
        history: &History,
        earlier: &[LinkedSchema],
        neighbours: &Neighbours<'_>,
        hazards: Vec<Finding>,
    ) -> Result<SchemaReport, Failure> {
        let History { new, settings, .. } = history;
        let equals_latest = history.earlier.back().is_some_and(|last| last.has_texts_of(new));
        // Even in an unchanged file, a changed import may have taken a type away.
        let may_be_invalid = !history.is_unchanged || !equals_latest;
        if may_be_invalid && let Err(error) = new.validated() {
            return Ok(SchemaReport::invalid_with_imports(new, &error));
        }

        let mut findings = Vec::new();
        if !history.is_unchanged || neighbours.has_outside_change {
            findings = self.compare_with_moves(history, earlier, neighbours)?;
        }

        let (refusals, mut warnings): (Vec<_>, Vec<_>) = hazards.into_iter().partition(Finding::is_refused_hazard);
        warnings.extend(findings.extract_if(.., |finding| finding.is_warning));
        // A change of rules alone can end an encryption. Its approval then refers to the latest version, which
        // `earlier` omits if the text is the same.
        let approval_base = if refusals.is_empty() { earlier.last() } else { history.earlier.back() };
        findings.extend(refusals.into_iter().map(|refusal| Finding { is_warning: false, ..refusal }));

        let mut report = SchemaReport {
            source: new.own.label.clone(),
            verdict: if findings.is_empty() { SchemaResult::Clean } else { SchemaResult::Flawed },
            findings,
            warnings,
            is_unedited: history.is_unchanged,
            ..SchemaReport::default()
        }
        .located_in(new);
        report.advice.is_verbose = self.review.reporter.is_verbose();

        // One approval gets a change past `check` too, so a failing report also shows what `check` would find.
        if let Some(latest) = earlier.last()
            && !report.findings.is_empty()
        {
            let last_change = History { settings: settings.clone(), ..History::new(new.clone(), vec![latest.clone()]) };
            report.add_breaks_and_hidden_losses(&last_change, self)?;
        }
        Approval::new(settings, approval_base, new).apply(&mut report, SchemaResult::Clean);
        Ok(report)
    }

    /// Returns the lint findings of a schema against `earlier`. A type that has moved between files is reported in its
    /// new file, against the versions of its old one.
    fn compare_with_moves(
        &self,
        history: &History,
        earlier: &[LinkedSchema],
        neighbours: &Neighbours<'_>,
    ) -> Result<Vec<Finding>, Failure> {
        let concerns = |moved: &TypeMove, finding: &Finding| {
            let path = finding.site().map(|site| &site.owner).or(finding.path.as_ref());
            path.is_some_and(|path| moved.contains(path))
        };
        let mut findings = self.compare(history, earlier)?;
        for moved in neighbours.moved_in.iter().chain(&neighbours.moved_out) {
            findings.retain(|finding| !concerns(moved, finding));
        }
        for moved in &neighbours.moved_in {
            findings
                .extend(self.compare(history, &moved.earlier)?.into_iter().filter(|finding| concerns(moved, finding)));
        }
        Ok(findings)
    }

    /// Compares a schema with its `earlier` versions, and returns the broken lint rules and the data losses that the
    /// user has not exempted. A field that has both gets one finding.
    pub(super) fn compare(&self, history: &History, earlier: &[LinkedSchema]) -> Result<Vec<Finding>, Failure> {
        let reviewed = review_change(history, earlier, Checks::AllResolved, self.review)?;
        // Only a revision shows which records are new to a project. A file that equals its only version has none.
        let knows_new_records = self.has_revision && (history.earlier.is_empty() || !earlier.is_empty());

        let mut findings = Vec::new();
        let mut losses = Vec::new();
        for ReviewedField { facts, lint, loss } in reviewed.fields {
            let Some((lint, finding)) = facts.lint.zip(lint) else {
                losses.extend(loss);
                continue;
            };
            if self.is_exempt(history, lint.rule.into(), &lint.path) {
                // Teams allow the rules on reuse for the sake of renames, which must not hide the loss of a real reuse.
                if lint.rule.is_reuse() {
                    losses.extend(loss);
                }
                continue;
            }
            // An id or a time has no sensible default.
            if facts.needs_no_default && knows_new_records {
                continue;
            }
            if facts.is_new || !self.reports_only_new {
                findings.push(join_lint_and_loss(lint.rule, finding, loss, history));
            }
        }

        losses.extend(reviewed.unchecked);
        losses.retain(|loss| !self.is_exempt_loss(history, loss.path.as_deref().unwrap_or_default()));
        for loss in losses {
            let remedy = loss.path.as_ref().and_then(|path| how_to_ignore(history, path));
            findings.push(Finding { kind: DATA_LOSS_RULE, is_warning: false, remedy, ..loss });
        }

        mark_renumbering(&mut findings);
        findings.extend(reviewed.skipped_versions);
        Ok(findings)
    }

    pub(super) fn is_exempt_loss(&self, history: &History, path: &str) -> bool {
        self.is_exempt(history, DATA_LOSS_RULE, path)
    }

    fn is_exempt(&self, history: &History, rule: &str, path: &str) -> bool {
        self.allowed_rules.iter().any(|allowed| allowed == rule)
            || self.ignored_paths.iter().any(|ignored| history.new.is_name_of(ignored, path))
            || history.settings.exempts_finding(rule, &history.new, path)
    }
}

/// Gives a lint finding its remedy, and merges the data loss of the same field into it as its explanation.
fn join_lint_and_loss(rule: LintRule, mut lint: Finding, loss: Option<Finding>, history: &History) -> Finding {
    lint.remedy = match (rule, &loss, &lint.path) {
        // The sentence of a loss takes the place of the message, which has the remedy.
        (LintRule::RenameWithoutAlias, Some(_), _) => Some(ADD_ALIAS.to_owned()),
        (LintRule::NumberReused, None, Some(path)) => how_to_ignore(history, path),
        _ => None,
    };
    let Some(loss) = loss else { return lint };

    let mut ids = if lint.harms.ids.is_empty() || loss.harms.ids.is_empty() {
        Vec::new()
    } else {
        [lint.harms.ids, loss.harms.ids].concat()
    };
    ids.dedup();
    Finding { harms: NamedHarms { ids, implied_ids: Vec::new(), ..loss.harms }, explanation: loss.explanation, ..lint }
}

/// Returns the advice to add `--ignore` for `path`. Returns `None` in a project with a `registrar.toml`, which is
/// offered an `accept` entry instead.
fn how_to_ignore(history: &History, path: &str) -> Option<String> {
    history.settings.name.is_none().then(|| format!("If this is intended, add the flag --ignore {}", shell_word(path)))
}

/// Marks the findings that come from renumbering the fields of a Protobuf type, so that they are printed as one, with
/// the fix. A field that has taken another's number breaks up to five lint rules.
fn mark_renumbering(findings: &mut [Finding]) {
    let moves =
        findings.iter().filter_map(Finding::cause).filter(|cause| cause.loss_kind() == Some(LossKind::NumberChanged));
    let types: HashSet<String> = moves.map(|cause| cause.site.owner.clone()).collect();
    let reuse_rules: [&str; 2] = [LintRule::NumberReused.into(), LintRule::NameReused.into()];
    let reuses = findings.iter().filter(|finding| reuse_rules.contains(&finding.kind));
    let fields: HashSet<String> = reuses.filter_map(|finding| finding.path.clone()).collect();
    for finding in findings {
        if let Some(path) = &finding.path
            && let Some((owner, _)) = path.rsplit_once('.')
            && types.contains(owner)
            && fields.contains(path)
        {
            finding.renumbered_type = Some(owner.to_owned());
            finding.remedy =
                Some("To fix this, keep the old numbers, and give each new field an unused one.".to_owned());
        }
    }
}

fn has_changed_import(history: &History, counts: impl Fn(&Path) -> bool) -> bool {
    let Some(old) = history.earlier.back() else { return false };
    let old_texts: HashMap<_, _> = old.imports.iter().map(|import| (&import.name, &import.schema.text)).collect();
    let mut imports = history.new.imports.iter().filter(|import| counts(import.schema.path()));
    imports.any(|import| old_texts.get(&import.name).is_some_and(|text| **text != import.schema.text))
}
