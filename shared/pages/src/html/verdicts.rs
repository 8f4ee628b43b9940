//! Renders the result of a compatibility check for one level, with its reasons and the versions that were skipped.

use super::cut::{self, TruncatedList};
use super::editor::EditorLines;
use super::notice::badge;
use super::{changes, links};
use crate::comparison::{Comparison, LevelResult};
use crate::page::Page;
use maud::{Markup, html};
use registrar_formats::succession::SkipReason;
use registrar_model::{Level, Subject};

const SKIPS: [(SkipReason, &str); 3] = [
    (SkipReason::Deleted, "Not compared (soft-deleted): "),
    (SkipReason::Disabled, "Not compared (disabled): "),
    (SkipReason::OtherGroup, "Not compared (another compatibility group): "),
];
/// The most versions that one list of compared or skipped versions names. The others are counted.
const MOST_NAMED: usize = 5;
const MOST_MESSAGES: usize = 1_000;

/// Returns the three table cells of a compatibility level: its name, its verdict, and the reasons. The reasons are
/// unfolded for the level that is in force.
pub(crate) fn row(
    page: &Page<'_>,
    subject: &Subject,
    comparison: &Comparison,
    level: Level,
    is_in_force: bool,
) -> [Markup; 3] {
    let (verdict, reasons) = match comparison.verdict(level) {
        LevelResult::Compatible => {
            let is_harmful = comparison.loss_despite(level).is_some();
            (if is_harmful { "loses data" } else { "compatible" }, promise(page, subject, comparison, level))
        }
        LevelResult::Misread(sentence) => ("incompatible", html! { samp { (cut::line(sentence)) } }),
        LevelResult::Undecided(reasons) => ("undecided", html! { samp { (cut::line(reasons)) } }),
        LevelResult::Incompatible(incompatibilities) => (
            "incompatible",
            html! {
                details open[is_in_force] {
                    summary { "Why" }
                    (messages(page, &comparison.reserved))
                    @if !incompatibilities.is_empty() { (changes::incompatibilities(page, subject, &incompatibilities, &EditorLines::default())) }
                }
            },
        ),
    };

    [
        html! {
            code { (level.name()) }
            @if is_in_force { " " (badge("in force")) }
        },
        badge(verdict),
        html! {
            (reasons)
            @if level != Level::None { (skipped(page, subject, comparison)) }
        },
    ]
}

/// Renders the registry's warning, if any, that a schema can lose or misread values of records. It begins with
/// "However", because it follows the sentence that the schema would be accepted.
pub(crate) fn loss_warning(loss: Option<&str>) -> Markup {
    html! { @if let Some(loss) = loss { " However, it can lose or misread data: " samp { (cut::line(loss)) } } }
}

/// Renders messages, such as errors or advice, as paragraphs: as many as fit on the page, and at most `MOST_MESSAGES`.
pub(crate) fn messages(page: &Page<'_>, texts: &[String]) -> Markup {
    let paragraph = |text: &String| {
        html! {
            p {
                samp { (cut::line(text)) }
            }
        }
    };
    let shown = TruncatedList::of(page, texts.len(), texts.iter().take(MOST_MESSAGES).map(paragraph));
    html! {
        (shown)
        (shown.note("messages", "Use the API for the full list."))
    }
}

fn promise(page: &Page<'_>, subject: &Subject, comparison: &Comparison, level: Level) -> Markup {
    let promise = match (level.checks_backward(), level.checks_forward()) {
        (true, true) => "Each reads the data of the other.",
        (true, false) => "The new schema reads old data.",
        (false, true) => "Old readers read new data.",
        (false, false) => {
            return html! { "Nothing is compared." };
        }
    };
    html! {
        @if comparison.compared.is_empty() { "No version is compared." } @else {
            @if !comparison.skipped.is_empty() { "Compared with " (versions(page, subject, &comparison.compared)) ". " }
            @if let Some(loss) = comparison.loss_despite(level) {
                "The level accepts it, but some values may not be read as they were written: "
                samp { (cut::line(&loss.cause.sentence)) }
            } @else { (promise) }
        }
    }
}

fn skipped(page: &Page<'_>, subject: &Subject, comparison: &Comparison) -> Markup {
    let with = |reason| -> Vec<u32> {
        comparison.skipped.iter().filter(|(_, skip)| *skip == reason).map(|(version, _)| *version).collect()
    };
    html! {
        @for (numbers, text) in SKIPS.map(|(reason, text)| (with(reason), text)) {
            @if !numbers.is_empty() {
                p.muted { (text) (versions(page, subject, &numbers)) "." }
            }
        }
    }
}

fn versions(page: &Page<'_>, subject: &Subject, numbers: &[u32]) -> Markup {
    html! {
        @for (index, number) in numbers.iter().take(MOST_NAMED).enumerate() {
            @if index > 0 { ", " }
            (links::version(page, subject, *number))
        }
        @if numbers.len() > MOST_NAMED { " and " (numbers.len() - MOST_NAMED) " more" }
    }
}
