//! Renders the lines around the error in an invalid schema that the user has submitted.

use super::posted::SchemaForm;
use crate::error::PageError;
use crate::html::editor::link_to_line;
use crate::page::Page;
use maud::{Markup, html};
use registrar_explain::Declarations;
use registrar_text::shorten;

/// How many lines are shown before and after the line of an error. A parser often notices a missing character only in
/// the next line.
const LINES_AROUND: usize = 2;
const MAX_LINE_CHARS: usize = 200;

/// Renders the lines around the error in a posted schema. It renders nothing if the error has no line,
/// as for a reference to a subject that does not exist.
pub(super) async fn excerpt(page: &Page<'_>, posted: &SchemaForm) -> Result<Markup, PageError> {
    let Some(references) = posted.referenced_texts(page).await? else { return Ok(Markup::default()) };
    let fault = posted.fault(&references);
    let Some(line) =
        fault.and_then(|fault| Declarations::new(posted.schema_type, &posted.schema).line_of_fault(&fault))
    else {
        return Ok(Markup::default());
    };

    // An unexpected end is reported behind the last line.
    let line = line.min(posted.schema.lines().count());
    let around = (1_usize..).zip(posted.schema.lines()).filter(|(number, _)| number.abs_diff(line) <= LINES_AROUND);
    Ok(html! {
        div.diff.excerpt {
            @for (number, text) in around {
                code.faulty[number == line] { i { (number) } span { (shorten(text, MAX_LINE_CHARS)) } }
            }
        }
        p { (link_to_line(line)) }
    })
}
