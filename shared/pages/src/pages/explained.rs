//! Renders what a new schema would break in a subject, how to fix that, and who is affected. It is used for checks,
//! drafts and refused requests.

use super::assessment::Assessed;
use super::difference;
use super::gate::{CheckedSchema, trial_body};
use super::posted::SchemaForm;
use crate::api::answers::{Content, Summary, Violation};
use crate::api::name_of;
use crate::api::subject_reader::PageSchema;
use crate::comparison::{Comparison, Incompatibilities, LevelResult};
use crate::error::PageError;
use crate::html::cut::TruncatedList;
use crate::html::editor::EditorLines;
use crate::html::notice::section_or_notice;
use crate::html::{changes, code, cut, diff, links, verdicts};
use crate::page::Page;
use maud::{Markup, html};
use registrar_client::{DryRun, Pending};
use registrar_explain::assess::keep_passing_edits;
use registrar_explain::assess::{Assessment, Linked, Selection};
use registrar_explain::exposure::StandingExposure;
use registrar_explain::hazards::{Hazard, encryption_note};
use registrar_explain::judge::{Overreach, Problem};
use registrar_explain::violations::checks_for;
use registrar_explain::{
    Advice, Fix, FixCaveat, Rename, SettingPlace, SettingSources, Suggestions, Version, affected, for_caller,
    with_line_breaks,
};
use registrar_formats::advice::Cause;
use registrar_model::{Level, SchemaType, Subject};
use std::sync::Arc;

/// The most bytes of the earlier versions against which a suggested fix is checked. All of them are in memory at once.
const ADVICE_BYTES: usize = 1_000_000;
const MAX_LOSSES: usize = 300;

/// The explanation of a new schema, with the text of the suggested fix if it has a button that applies one.
#[derive(Default)]
pub(super) struct Explained {
    pub(super) markup: Markup,
    pub(super) fix: Option<String>,
}

/// Renders what `judged` has found, or why nothing could be compared.
pub(super) async fn findings(
    page: &Page<'_>,
    judged: &mut CheckedSchema<'_>,
    violations: &mut Vec<Violation>,
) -> Result<Explained, PageError> {
    let Some(assessed) = &mut judged.assessed else { return Ok(Explained::default()) };
    changes(page, &judged.subject, judged.summary.as_ref(), judged.content, assessed, violations).await
}

/// Renders why the subject's level refuses a new schema, which values it loses, other warnings, and a suggested fix.
/// The violations of content rules that it shows as lost values are removed from `violations`.
pub(super) async fn changes(
    page: &Page<'_>,
    subject: &Subject,
    summary: Option<&Summary>,
    content: &Content,
    assessed: &mut Assessed,
    violations: &mut Vec<Violation>,
) -> Result<Explained, PageError> {
    let advice = match &assessed.schema {
        Ok(schema) => find_advice(page, subject, content, schema, assessed).await,
        Err(error) => {
            return Ok(Explained {
                markup: section(page, "Not judged", std::slice::from_ref(&error.message)),
                fix: None,
            });
        }
    };
    // The findings must be shown even without advice, because the visitor may confirm them.
    let advice = match advice {
        Err(error) => Suggestions { ways_out: vec![Advice::Note(error.for_form()?.message)], ..Suggestions::default() },
        Ok(advice) => advice,
    };
    assessed.comparison.name_remedies(&advice, assessed.level);
    let (comparison, level) = (&assessed.comparison, assessed.level);
    let alternatives = advice.alternatives();

    let lines = EditorLines::of(page, content);
    let fix_button = advice.fix().and_then(|fix| SchemaForm::fixed(page, content, &fix.schema).fix_button(page));

    let markup = html! {
        @if let (LevelResult::Incompatible(incompatibilities), Some(summary)) = (comparison.verdict(level), summary) {
            h2 { "Why " (level.name()) " refuses it" }
            (changes::incompatibilities(page, &summary.subject, &incompatibilities, &lines))
            (omissions(summary, level, content, &incompatibilities))
        }
        (losses(page, comparison, level, violations, &lines))
        (hazards(page, &assessed.assessment))
        @if let Some(fix) = advice.fix() { (suggested(page, content, fix, fix_button.as_ref())) }
        @if !alternatives.is_empty() {
            h2 { "What else you can do" }
            (code::plain("What else you can do", &alternatives.join("\n")))
        }
    };
    Ok(Explained { markup, fix: fix_button.and(advice.fix()).map(|fix| fix.schema.clone()) })
}

/// Renders a notice if the listed incompatibilities may not be all problems. The page stops at the first incompatible
/// version, and in JSON Schema an incompatibility can hide a loss of data.
fn omissions(summary: &Summary, level: Level, content: &Content, found: &[&Incompatibilities]) -> Markup {
    let has_older = |one: &&Incompatibilities| summary.versions.first().is_some_and(|&oldest| oldest < one.against);
    let omitted = if level.is_transitive() && found.iter().any(has_older) {
        "This list leaves out the older versions, against which there may be more breaks."
    } else if content.schema_type == SchemaType::Json {
        "These breaks can hide values that are lost."
    } else {
        return Markup::default();
    };
    html! { p.notice { (omitted) " The command registrar check lists them all." } }
}

fn suggested(page: &Page<'_>, content: &Content, fix: &Fix, button: Option<&Markup>) -> Markup {
    // A serializer sends its schema on one line, in which nobody would find the edit.
    let has_lines = content.schema.trim().contains('\n');
    let in_lines = |text: &str| if has_lines { text.to_owned() } else { with_line_breaks(content.schema_type, text) };
    html! {
        h2 { "Suggested fix" }
        @match &fix.objection {
            None => p { "This edit passes the whole check." }
            Some(FixCaveat::Guess(renames)) => p.notice.warn {
                "This edit passes, but the rename is a guess."
                @for Rename { old, new } in renames {
                    " It is right only if " code { (cut::line(old)) } " has become " code { (cut::line(new)) } "."
                }
            }
            Some(other) => p.notice.warn { "This edit passes, but " samp { (cut::line(&other.to_string())) } "." }
        }
        @if let Some(button) = button { (button) } @else {
            p.muted { "The schema is too long to be fixed on this page. Use the command registrar check --fix." }
        }
        (diff::of(page, &in_lines(&content.schema), &in_lines(&fix.schema)))
    }
}

/// Renders the values that the new schema loses, each with a link to its line. The `violations` of content rules that
/// are about the same values are named there, and removed from that list.
pub(super) fn losses(
    page: &Page<'_>,
    comparison: &Comparison,
    level: Level,
    violations: &mut Vec<Violation>,
    editor_lines: &EditorLines<'_>,
) -> Markup {
    let mut losses = Vec::new();
    for loss in comparison.losses(level) {
        let mut lines = loss.lines();
        let path = Some(loss.cause.path());
        let checks = checks_for(&loss.cause);
        let is_about_loss =
            |one: &mut Violation| one.path == path && checks.contains(&one.check.as_deref().unwrap_or_default());
        for violation in violations.extract_if(.., is_about_loss) {
            lines.push(format!("This breaks the content rule {}, of level {}.", violation.rule, violation.level));
        }
        losses.push((lines, &loss.cause));
    }
    let not_judged = section(page, "Not judged", &comparison.omissions());
    if losses.is_empty() {
        return not_judged;
    }

    let render = |(lines, cause): &(Vec<String>, &Cause)| {
        html! {
            @for (index, line) in lines.iter().enumerate() {
                p { samp { (cut::line(line)) } @if index == 0 { (editor_lines.to_cause(cause)) } }
            }
        }
    };
    let count = losses.len() + comparison.unlisted_loss_count(level);
    let shown = TruncatedList::of(page, count, losses.iter().take(MAX_LOSSES).map(render));
    html! {
        h2 { "Values that are lost" }
        (shown)
        (shown.note("losses", "The command registrar check lists more."))
        (not_judged)
    }
}

/// Renders the tags and rules that do not fit a new schema, and the risks for its topic.
fn hazards(page: &Page<'_>, assessment: &Assessment<PageSchema>) -> Markup {
    let (mut exposures, mut side_effects, mut warnings) = (Vec::new(), Vec::new(), Vec::new());
    for problem in &assessment.problems {
        match problem {
            Problem::Exposure(Hazard { message, .. }) | Problem::EncryptionUnjudged(message) => {
                exposures.push(message.clone());
            }
            Problem::NewKey(Hazard { message, .. }) | Problem::Target(Overreach { message, .. }) => {
                side_effects.push(message.clone());
            }
            Problem::Hazard(hazard) => warnings.push(hazard.message.clone()),
            _ => {}
        }
    }
    for StandingExposure { description, reason, field } in &assessment.exposures.standing {
        warnings.push(format!("{field} is not encrypted by {description}, because {reason}."));
    }
    html! {
        (section(page, "Fields in plain text", &exposures))
        (section(page, "What else would change", &side_effects))
        (section(page, "Warnings", &warnings))
        (section(page, "What producers need", encryption_note(&assessment.newly_encrypted).as_slice()))
    }
}

/// Renders who is affected by a new schema, and how it differs from the latest version, if the subject has one.
pub(super) async fn changes_since_latest(page: &Page<'_>, judged: &CheckedSchema<'_>) -> Result<Markup, PageError> {
    let subject = &judged.subject;
    let Some(latest) = &judged.latest else { return Ok(Markup::default()) };

    let schema = page.api.comparable(subject.context(), judged.content).await?.schema;
    let mut affected = Markup::default();
    if judged.assessed.is_some() {
        let lines = affected::by_change(&page.api, subject, &schema, &std::collections::BTreeSet::new()).await;
        affected = section_or_notice(lines.map(|lines| section(page, "Who is affected", &lines)))?;
    }
    Ok(html! {
        (affected)
        h2 { "Changes since " (links::version(page, subject, latest.version)) }
        (difference::by_field(page, latest, &schema).await?)
    })
}

fn section(page: &Page<'_>, title: &str, lines: &[String]) -> Markup {
    html! { @if !lines.is_empty() { h2 { (title) } (verdicts::messages(page, lines)) } }
}

/// Suggests edits of the new schema, and other remedies such as a change of settings, if the comparison has found that
/// the schema is incompatible or loses values of records.
async fn find_advice(
    page: &Page<'_>,
    subject: &Subject,
    content: &Content,
    schema: &Version,
    Assessed { assessment, level, config, comparison, .. }: &Assessed,
) -> Result<Suggestions, PageError> {
    let level = *level;
    let has_losses = comparison.losses(level).next().is_some();
    let is_incompatible = matches!(comparison.verdict(level), LevelResult::Incompatible(_));
    if comparison.compared.is_empty() || (!has_losses && !is_incompatible) {
        return Ok(Suggestions::default());
    }

    let Some(earlier_versions) = parse_deciding_versions(&assessment.selection, level) else {
        let note = Advice::Note("This page cannot read all versions; registrar check looks for a fix.".to_owned());
        return Ok(Suggestions { ways_out: vec![note], ..Suggestions::default() });
    };

    let situation = settings_at_subject(subject);
    let advice_request = registrar_explain::AdviceRequest {
        new: schema,
        text: &content.schema,
        is_as_written: true,
        earlier: &earlier_versions,
        level,
        policy: config.checks().policy,
        protobuf: page.ui_request.settings().protobuf_rules,
        renames: &[],
        approved: &registrar_explain::ApprovedCauses::default(),
        situation: &situation,
    };
    let mut advice = advice_request.advice();
    keep_passing_edits(
        &mut advice,
        crate::comparison::proposal(page, schema, level, config),
        &assessment.selection,
        |_| false,
    );

    // Keep only the edits that the registry's dry run accepts, and mark the commands that the visitor may not run.
    advice.confirm(&page.api, &DryRun::new(name_of(subject), trial_body(content), Pending::for_assessment())).await?;
    for_caller(&page.api, &[], &mut advice.ways_out).await?;
    Ok(advice)
}

/// Returns the settings from which suggested commands are built. Such a command changes the compatibility level or
/// policy on `subject` itself, and has `FILE` in place of the schema's file name.
fn settings_at_subject(subject: &Subject) -> SettingSources {
    let place = SettingPlace::Subject(subject.to_string());
    SettingSources {
        level: place.clone(),
        policy: place,
        subject: Some(subject.to_string()),
        file: "FILE".to_owned(),
        flags: Vec::new(),
    }
}

/// Parses the earlier versions against which a fix must pass. Returns `None` if they are too many or too large for a
/// page, or if one cannot be parsed.
fn parse_deciding_versions(selection: &Selection<PageSchema>, level: Level) -> Option<Vec<Version>> {
    let bytes: usize = selection.deciding().map(PageSchema::bytes).sum();
    if bytes > ADVICE_BYTES || (level.is_transitive() && selection.unread.is_some()) {
        return None;
    }
    selection.deciding().map(|old| Arc::into_inner(old.parse().ok()?)).collect()
}
