//! Parses a search query, such as `field:email tag:PII`, into terms.

use std::fmt;

use super::words::{folded, parts, runs, words};

const MAX_BYTES: usize = 1_000;
const MAX_TERMS: usize = 16;

/// Where a search term must match, as chosen by a prefix such as `field:` or `tag:`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum TermKind {
    /// A plain word, which is sought in names, documentation, tags, owners and the subject.
    Word,
    Subject,
    Record,
    Field,
    Doc,
    Tag,
    Owner,
}

const KINDS: [(&str, TermKind); 6] = [
    ("subject", TermKind::Subject),
    ("record", TermKind::Record),
    ("field", TermKind::Field),
    ("doc", TermKind::Doc),
    ("tag", TermKind::Tag),
    ("owner", TermKind::Owner),
];

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Term {
    pub(super) kind: TermKind,
    /// The text to search for, in lower case. It can be empty only if the term is a prefix.
    pub(super) text: String,
    pub(super) is_prefix: bool,
    /// If this term was split from a word in camel case, the term for that whole word. A match of either one is enough,
    /// so that `PayPal` finds `paypal`.
    pub(super) whole: Option<Box<Self>>,
    /// A number shared by the terms that were split from one word of the query, such as `trace` and `id` of `trace_id`.
    pub(super) group: usize,
}

/// A parsed search query, such as `field:email tag:PII`. It has 1 to 16 terms, and a schema must match all of them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SearchTerms(pub(super) Vec<Term>);

/// Why a text is not a valid search. It prints as the end of a sentence, such as "has more than 1000 bytes".
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BadTerms(String);

impl fmt::Display for BadTerms {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for BadTerms {}

impl SearchTerms {
    /// Reads terms such as `field:email tag:PII cust*`.
    ///
    /// # Errors
    /// [`BadTerms`] names the wrong term, or the limit.
    pub fn parse(text: &str) -> Result<Self, BadTerms> {
        if text.len() > MAX_BYTES {
            return Err(BadTerms(format!("has more than {MAX_BYTES} bytes")));
        }
        if text.matches('"').count() % 2 == 1 {
            return Err(BadTerms("has a quotation mark that is not closed".to_owned()));
        }
        let mut is_quoted = false;
        let ends_term = |letter: char| {
            is_quoted ^= letter == '"';
            letter.is_whitespace() && !is_quoted
        };
        let mut terms = Vec::new();
        for written in text.split_terminator(ends_term).filter(|written| !written.is_empty()) {
            let group = terms.len();
            terms.extend(terms_of(written)?.into_iter().map(|term| Term { group, ..term }));
        }
        match terms.len() {
            0 => Err(BadTerms("needs a term, such as email or field:email".to_owned())),
            1..=MAX_TERMS => Ok(Self(terms)),
            count => Err(BadTerms(format!("has {count} terms; at most {MAX_TERMS} are allowed"))),
        }
    }

    pub(super) fn of(&self, kind: TermKind) -> impl Iterator<Item = &Term> {
        self.0.iter().filter(move |term| term.kind == kind)
    }
}

/// Parses one written search term. A name, as in `field:email`, gives one term. Plain text and `doc:` give one for each
/// word, and a word in camel case gives one for each of its parts.
fn terms_of(written: &str) -> Result<Vec<Term>, BadTerms> {
    let bad = |why: &str| BadTerms(format!("has the term '{written}', {why}"));
    let (kind, rest) = match written.split_once(':').filter(|(name, _)| !name.contains('"')) {
        None => (TermKind::Word, written),
        Some((name, rest)) => {
            let known = KINDS.iter().find(|(known, _)| known.eq_ignore_ascii_case(name));
            (known.ok_or_else(|| bad("whose kind is not subject, record, field, doc, tag or owner"))?.1, rest)
        }
    };
    let (rest, is_prefix) = rest.strip_suffix('*').map_or((rest, false), |stem| (stem, true));
    if rest.split('"').step_by(2).any(|unquoted| unquoted.contains('*')) {
        return Err(bad("with a * that is not at its end"));
    }
    let text = rest.replace('"', "");
    let mut texts = if matches!(kind, TermKind::Word | TermKind::Doc) { runs(&text).collect() } else { vec![&*text] };
    texts.retain(|text| !text.is_empty());
    if texts.is_empty() && is_prefix && text.is_empty() {
        texts.push("");
    }
    let last = texts.len().checked_sub(1).ok_or_else(|| bad("with nothing to search for"))?;
    Ok(texts.into_iter().enumerate().flat_map(|(at, text)| with_parts(kind, text, is_prefix && at == last)).collect())
}

/// Returns the search terms for `text`. A plain or `doc:` word in camel case, such as `orderId`, gives one term for
/// each part. Anything else gives a single term.
fn with_parts(kind: TermKind, text: &str, is_prefix: bool) -> Vec<Term> {
    let whole = Term { kind, text: folded(text), is_prefix, whole: None, group: 0 };
    let parts: Vec<_> = parts(text).collect();
    if parts.len() < 2 || !matches!(kind, TermKind::Word | TermKind::Doc) {
        return vec![whole];
    }
    let term = |(at, part): (usize, &&str)| Term {
        kind,
        text: folded(part),
        is_prefix: is_prefix && at + 1 == parts.len(),
        whole: Some(Box::new(whole.clone())),
        group: 0,
    };
    parts.iter().enumerate().map(term).collect()
}

impl Term {
    /// Whether the term equals `name`, ignoring case. A prefix such as `cust*` need only match the name's beginning.
    pub(super) fn names(&self, name: &str) -> bool {
        let mut letters = name.chars().flat_map(char::to_lowercase);
        !name.is_empty()
            && self.text.chars().all(|wanted| letters.next() == Some(wanted))
            && (self.is_prefix || letters.next().is_none())
    }

    /// Whether the term equals a word of `text`, ignoring case. A prefix such as `cust*` need only begin a word.
    pub(super) fn is_in(&self, text: &str) -> bool {
        words(text).any(|word| self.names(word) || self.whole.as_ref().is_some_and(|whole| whole.names(word)))
    }

    /// Whether this is a `record:` term with a dot, such as `record:shop.Order`, which may match a type's full name.
    pub(super) fn is_path(&self) -> bool {
        self.kind == TermKind::Record && self.text.contains('.')
    }
}
