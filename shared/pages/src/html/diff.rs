//! Renders the diff of two texts with line numbers, and folds the lines that are far from a change.

use super::changed_lines::{self, Line};
use super::code::{MAX_COLOURED_BYTES, highlight};
use super::cut::{self, TruncatedList};
use crate::page::Page;
use maud::{Markup, html};

/// The number of unchanged lines that a diff shows before and after each change.
const AROUND: usize = 3;
/// The most lines of a diff that is shown in full. A longer diff has no highlighting, and leaves its folded lines out.
const MAX_WHOLE_LINES: usize = 4_000;
/// The factor by which line numbers and highlighting are assumed to enlarge a text in a diff. It decides whether the
/// page has room for them.
const GROWTH: usize = 20;

pub(crate) fn of(page: &Page<'_>, old: &str, new: &str) -> Markup {
    let lines = changed_lines::of(old, new);
    let is_whole =
        lines.len() <= MAX_WHOLE_LINES && old.len().max(new.len()) <= MAX_COLOURED_BYTES.min(page.room.left() / GROWTH);
    let parts = parts(&lines);
    let show = |part: &&[Line<'_>]| {
        html! {
            @if let [only] = part {
                (line(only, is_whole))
            } @else if is_whole {
                details {
                    summary { samp { (part.len()) } " unchanged lines" }
                    @for one in *part { (line(one, true)) }
                }
            } @else {
                p { samp { (part.len()) } " unchanged lines are left out" }
            }
        }
    };
    let shown = TruncatedList::of(page, parts.len(), parts.iter().map(show));
    html! {
        (shown.note("lines and folds", "Download the texts to compare all of them."))
        div.diff { (shown) }
    }
}

/// Splits the lines of a diff into parts. Each part is one visible line, or several unchanged lines that are folded.
fn parts<'l, 'a>(lines: &'l [Line<'a>]) -> Vec<&'l [Line<'a>]> {
    let mut all = Vec::new();
    let mut done = 0;
    for run in lines.chunk_by(|one, next| one.is_changed() == next.is_changed()) {
        let start = if done == 0 { 0 } else { AROUND };
        done += run.len();
        let end = if done == lines.len() { run.len() } else { run.len().saturating_sub(AROUND) };
        if run[0].is_changed() || end <= start + AROUND {
            all.extend(run.chunks(1));
        } else {
            all.extend(run[..start].chunks(1).chain([&run[start..end]]).chain(run[end..].chunks(1)));
        }
    }
    all
}

fn line(line: &Line<'_>, has_colours: bool) -> Markup {
    let text = cut::line(line.text);
    let text = if has_colours {
        highlight(&text)
    } else {
        html! { (text) }
    };
    let class = line.is_changed().then_some(if line.old.is_some() { "removed" } else { "added" });
    html! {
        code class=[class] {
            @for number in [line.old, line.new] { i { @if let Some(number) = number { (number) } } }
            @if line.is_changed() { mark { (text) } } @else { span { (text) } }
        }
    }
}
