//! Renders forms, form controls, tables and pagers.

use super::cut::TruncatedList;
use crate::address::{Address, PageName};
use crate::byte_budget;
use crate::error::PageError;
use crate::fields::OPENED_FIELD;
use crate::page::Page;
use maud::{Markup, Render, html};

/// Renders a form that posts to a page, with the session's CSRF token.
pub(crate) fn post(page: &Page<'_>, to: PageName, content: &Markup) -> Markup {
    html! {
        form method="post" action=(page.to(to)) { (hidden("token", &page.token)) (content) }
    }
}

pub(crate) fn hidden(name: &str, value: &impl ToString) -> Markup {
    html! {
        input type="hidden" name=(name) value=(value.to_string());
    }
}

/// Renders a hidden form field with the schema context that the visitor is browsing, unless that is the default one.
pub(crate) fn hidden_context(page: &Page<'_>) -> Markup {
    let context = page.fields.context();
    html! {
        @if !context.is_default() { (hidden("context", &context.as_str())) }
    }
}

pub(crate) fn text_field(label: &str, name: &str, value: &str) -> Markup {
    html! {
        div.field {
            label for=(name) { (label) }
            input id=(name) type="text" name=(name) value=(value) autocomplete="off" autocapitalize="none" spellcheck="false";
        }
    }
}

/// Renders the text field for the name of a subject. What the visitor types into it is trimmed.
pub(crate) fn subject_field(page: &Page<'_>) -> Markup {
    let name = page.fields.text("subject");
    html! { (hidden(OPENED_FIELD, &name)) (text_field("Subject", "subject", name)) }
}

pub(crate) fn text_area(label: &str, name: &str, value: &str, rows: u8) -> Markup {
    html! {
        div.field.wide {
            label for=(name) { (label) }
            // Browsers drop the first line end of a text area.
            textarea id=(name) name=(name) rows=(rows) autocapitalize="none" spellcheck="false" { "\n" (value) }
        }
    }
}

/// Renders a text area whose value may be too long for the page. Such a value is left out entirely, with a notice,
/// because a part of it could be posted as if it were all.
pub(crate) fn long_text_area(page: &Page<'_>, label: &str, name: &str, value: &str, rows: u8) -> Markup {
    let fits = page.room.take(byte_budget::of_text(value));
    html! {
        @if !fits { (too_long_to_edit(label)) }
        (text_area(label, name, if fits { value } else { "" }, rows))
    }
}

/// Renders the notice that the text area with this label is empty, because its text does not fit on the page.
pub(super) fn too_long_to_edit(label: &str) -> Markup {
    html! {
        p.notice { (label) ": the text is too long for this page, so the field is empty. Enter it again before you send the form." }
    }
}

/// Renders a drop-down menu with its label. Each of `options` is a value and the text that is shown for it.
pub(crate) fn select<V: AsRef<str>>(
    label: &str,
    name: &str,
    chosen: &str,
    options: impl IntoIterator<Item = (V, impl Render)>,
) -> Markup {
    html! {
        div.field {
            label for=(name) { (label) }
            select id=(name) name=(name) {
                @for (value, text) in options {
                    option value=(value.as_ref()) selected[value.as_ref() == chosen] { (text) }
                }
            }
        }
    }
}

/// Renders a menu of settings with the choice "Not set", and beside it one sentence for each of the other `choices`.
pub(crate) fn explained_select(label: &str, name: &str, chosen: &str, choices: &[(&str, &str)]) -> Markup {
    let options = [("", "Not set")].into_iter().chain(choices.iter().map(|&(value, _)| (value, value)));
    html! {
        div.explained {
            (select(label, name, chosen, options))
            dl {
                @for (value, sentence) in choices { div { dt { code { (value) } } dd { (sentence) } } }
            }
        }
    }
}

/// Renders the menu that chooses whether a list shows live items, soft-deleted items or both.
pub(crate) fn state_filter(chosen: &str) -> Markup {
    select("State", "state", chosen, [("", "Not deleted"), ("deleted", "Soft-deleted"), ("all", "Both")])
}

/// Renders the filters of a list. On a phone they are folded, and their summary says how many are in use.
pub(crate) fn folded_filters(active_count: usize, filters: &Markup) -> Markup {
    html! {
        details.folded {
            summary { "Filters" @if active_count > 0 { " (" samp { (active_count) } " in use)" } }
            div.filters { (filters) }
        }
    }
}

/// Renders a number with the noun that it counts, such as "3 subjects". The noun's plural must end in a plain s.
pub(crate) fn count_of(count: usize, noun: &str) -> Markup {
    html! { samp { (count) } " " (noun) @if count != 1 { "s" } }
}

pub(crate) fn date_field(label: &str, name: &str, value: &str) -> Markup {
    html! {
        div.field {
            label for=(name) { (label) }
            input id=(name) type="date" name=(name) value=(value);
        }
    }
}

pub(crate) fn check_box(label: &str, name: &str, is_checked: bool) -> Markup {
    html! {
        label.choice {
            input type="checkbox" name=(name) value="true" checked[is_checked];
            span { (label) }
        }
    }
}

/// Renders a table with one cell for each heading in every row. On a narrow screen, the rows become cards.
pub(crate) fn table<const N: usize>(
    label: &str,
    headings: [&str; N],
    rows: impl IntoIterator<Item = [Markup; N]>,
) -> Markup {
    let rows = html! {
        @for cells in rows { (row(&headings, cells)) }
    };
    framed(label, &headings, &rows)
}

/// Renders a table with as many of its `count` rows as fit on the page. If rows are left out, a notice says so, and
/// ends with `instead`, which tells where to find them.
pub(crate) fn long_table<const N: usize>(
    page: &Page<'_>,
    label: &str,
    headings: [&str; N],
    count: usize,
    rows: impl IntoIterator<Item = [Markup; N]>,
    instead: &str,
) -> Markup {
    let rows = TruncatedList::of(page, count, rows.into_iter().map(|cells| row(&headings, cells)));
    html! {
        (rows.note("rows", instead))
        (framed(label, &headings, &rows))
    }
}

/// Renders a table whose heading cells the caller supplies, so that they can be links that sort it.
pub(crate) fn sortable_table<const N: usize>(
    label: &str,
    columns: [(&str, Markup); N],
    rows: impl IntoIterator<Item = [Markup; N]>,
) -> Markup {
    let headings = columns.each_ref().map(|(heading, _)| *heading);
    html! {
        table.sortable aria-label=(label) {
            thead { tr { @for (_, cell) in columns { (cell) } } }
            tbody { @for cells in rows { (row(&headings, cells)) } }
        }
    }
}

fn framed(label: &str, headings: &[&str], rows: &impl Render) -> Markup {
    html! {
        table aria-label=(label) {
            thead {
                tr {
                    @for heading in headings {
                        th scope="col" { (heading) }
                    }
                }
            }
            tbody { (rows) }
        }
    }
}

/// Returns whether a table cell has a word so long that the browser must be allowed to break it. If every cell allowed
/// that, browsers would narrow the columns of short names too.
fn has_long_word(cell: &Markup) -> bool {
    const MAX_WORD_BYTES: usize = 24;
    // The texts are escaped, so each of these signs belongs to a tag.
    let mut texts = cell.0.split(['<', '>']).step_by(2);
    texts.any(|text| text.split(' ').any(|word| word.len() > MAX_WORD_BYTES))
}

fn row(headings: &[&str], cells: impl IntoIterator<Item = Markup>) -> Markup {
    html! {
        tr {
            @for (heading, cell) in headings.iter().zip(cells) {
                td data-label=(heading) data-long[has_long_word(&cell)] {
                    div { (cell) }
                }
            }
        }
    }
}

/// Renders the links to a list's first and next page. `first` is `None` on the first page, `next` on the last.
pub(crate) fn pager(first: Option<Address>, next: Option<Address>) -> Markup {
    html! {
        @if first.is_some() || next.is_some() {
            nav.actions aria-label="Pages" {
                @if let Some(first) = first {
                    a.button.quiet href=(first) { "First page" }
                }
                @if let Some(next) = next {
                    a.button.quiet rel="next" href=(next) { "Next page" }
                }
            }
        }
    }
}

/// The page of a list that the visitor has asked for, by its number or by a cursor.
pub(crate) struct PageOfList {
    /// The query parameter that has the number.
    parameter: &'static str,
    number: usize,
    page_count: usize,
    rows: usize,
    /// The index of the page's first entry.
    start: usize,
    /// The sort key of the page's last entry, if the next page is to continue after that.
    cursor: Option<String>,
    /// What follows the query in the links to other pages, such as `#inside`.
    fragment: &'static str,
}

impl PageOfList {
    /// How many pages before and after the shown one get a link, besides the first and the last.
    const NEARBY: usize = 2;

    /// Reads the page's number from `parameter`, for a list of `length` entries with `rows` on each page.
    pub(crate) fn read(
        page: &Page<'_>,
        parameter: &'static str,
        length: usize,
        rows: usize,
    ) -> Result<Self, PageError> {
        let page_count = length.div_ceil(rows).max(1);
        let number = page.fields.number(parameter)?.unwrap_or(1).clamp(1, page_count);
        Ok(Self { parameter, number, page_count, rows, start: (number - 1) * rows, cursor: None, fragment: "" })
    }

    /// Reads which page of a sorted `list` is asked for. Its next page continues after the last entry that was shown, so
    /// that entries which come or go meanwhile make no other one repeat or get lost. `key` returns an entry's sort key,
    /// and `follows` says whether an entry comes after a key.
    pub(crate) fn read_sorted<T>(
        page: &Page<'_>,
        parameter: &'static str,
        list: &[T],
        rows: usize,
        key: impl Fn(&T) -> String,
        follows: impl Fn(&T, &str) -> bool,
    ) -> Result<Self, PageError> {
        let mut list_page = Self::read(page, parameter, list.len(), rows)?;
        if let Some(after) = page.fields.given(&list_page.cursor_parameter()) {
            let start = list.partition_point(|entry| !follows(entry, after));
            let earlier_pages = start.div_ceil(rows);
            let page_count = earlier_pages + (list.len() - start).div_ceil(rows).max(1);
            list_page = Self { start, number: earlier_pages + 1, page_count, ..list_page };
        }
        Ok(Self { cursor: list_page.of(list).last().map(key), ..list_page })
    }

    /// Makes the links to other pages open at `fragment`, such as `#inside`.
    pub(crate) fn opening_at(self, fragment: &'static str) -> Self {
        Self { fragment, ..self }
    }

    fn cursor_parameter(&self) -> String {
        format!("{}After", self.parameter)
    }

    /// Returns the entries of `list` that are on this page.
    pub(crate) fn of<'l, T>(&self, list: &'l [T]) -> &'l [T] {
        list.get(self.start..list.len().min(self.start + self.rows)).unwrap_or_default()
    }

    /// Renders links to the other pages of the list at `here`, whose table has this `label`. If that list is one part
    /// of a longer list, `first` leads to the first part and `further` to the next one.
    pub(crate) fn pager(
        &self,
        label: &str,
        here: &Address,
        first: Option<&Address>,
        further: Option<Address>,
    ) -> Markup {
        let Self { number, page_count, fragment, .. } = *self;
        let to = |number| here.clone().with(self.parameter, number);
        let following = to(number + 1).with_some(&self.cursor_parameter(), self.cursor.as_ref());
        let next = if number < page_count { Some(following) } else { further };
        let is_linked = |other: usize| other == 1 || other == page_count || other.abs_diff(number) <= Self::NEARBY;
        html! {
            @if page_count > 1 || first.is_some() || next.is_some() {
                nav.actions.pages aria-label={ "Pages: " (label) } {
                    @if let Some(first) = first { a.button.quiet href=(first) { "First page" } }
                    @if number > 1 { a.button.quiet rel="prev" href={ (to(number - 1)) (fragment) } { "Previous page" } }
                    @for other in (1..=page_count).filter(|other| page_count > 1 && is_linked(*other)) {
                        @if other > 1 && !is_linked(other - 1) { span.muted { "…" } }
                        a href={ (to(other)) (fragment) } aria-current=[(other == number).then_some("page")] { (other) }
                    }
                    @if let Some(next) = next { a.button.quiet rel="next" href={ (next) (fragment) } { "Next page" } }
                }
            }
        }
    }
}

/// Renders the links to the first and the next page of a list that is paged by the query parameter `cursor`.
pub(crate) fn cursor_pager(page: &Page<'_>, first: Address, next: Option<String>) -> Markup {
    let next = next.map(|cursor| first.clone().with("cursor", cursor));
    pager(page.fields.given("cursor").map(|_| first), next)
}

/// Renders a link for sharing the result of a form, or a note if the URL would be too long for some gateway to accept.
pub(crate) fn share(address: &Address) -> Markup {
    const MAX_ADDRESS_BYTES: usize = 6_000;
    html! {
        p.muted {
            @if address.fits(MAX_ADDRESS_BYTES) {
                a href=(address) { "Address of this result" }
                ". It contains what you have entered."
            } @else { "The input is too long for an address. To show this result to a colleague, send the input." }
        }
    }
}
