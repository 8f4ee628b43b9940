//! Parses a search query, such as `field:email -tag:PII`, into terms.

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

const OPERATORS: [&str; 3] = ["NOT", "OR", "AND"];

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
pub struct SearchTerms {
    pub(super) wanted: Vec<Term>,
    /// The terms that were written with a minus. Those of one group exclude only what matches all of them.
    pub(super) negated: Vec<Term>,
}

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
    /// Reads terms such as `field:email -tag:PII cust*`.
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
        let words: Vec<_> = text.split_terminator(ends_term).filter(|written| !written.is_empty()).collect();
        refuse_operators(&words)?;

        let mut terms = Self { wanted: Vec::new(), negated: Vec::new() };
        for (group, written) in words.into_iter().enumerate() {
            let list = if written.starts_with('-') { &mut terms.negated } else { &mut terms.wanted };
            list.extend(terms_of(written)?.into_iter().map(|term| Term { group, ..term }));
        }
        match terms.wanted.len() + terms.negated.len() {
            0 => Err(BadTerms("needs a term, such as email or field:email".to_owned())),
            1..=MAX_TERMS => Ok(terms),
            count => Err(BadTerms(format!("has {count} terms; at most {MAX_TERMS} are allowed"))),
        }
    }

    /// Whether a word can only be meant as a part of a search: a term with its kind, such as `-tag:PII`, or an operator
    /// of other search languages, such as `NOT`.
    #[doc(hidden)]
    pub fn is_syntax(word: &str) -> bool {
        let name = word.strip_prefix('-').unwrap_or(word).split_once(':').map(|(name, _)| name);
        OPERATORS.contains(&word) || name.and_then(kind_named).is_some()
    }

    /// Returns the terms of one kind that are not negated.
    pub(super) fn of(&self, kind: TermKind) -> impl Iterator<Item = &Term> {
        self.wanted.iter().filter(move |term| term.kind == kind)
    }

    pub(super) fn negated_of(&self, kind: TermKind) -> impl Iterator<Item = &Term> {
        self.negated.iter().filter(move |term| term.kind == kind)
    }

    /// Whether a term asks for a tag or a field, which an imported type may have.
    pub fn reaches_imports(&self) -> bool {
        self.wanted.iter().chain(&self.negated).any(|term| matches!(term.kind, TermKind::Tag | TermKind::Field))
    }

    /// Whether a negated term is about the schema's text, so that further types and fields could end a match.
    pub fn negates_text(&self) -> bool {
        self.negated.iter().any(|term| !matches!(term.kind, TermKind::Subject | TermKind::Owner))
    }

    /// Whether a term needs the schema's text, and not only its subject and owners.
    pub fn needs_text(&self) -> bool {
        self.wanted.iter().chain(&self.negated).any(|term| !matches!(term.kind, TermKind::Subject | TermKind::Owner))
    }
}

fn kind_named(name: &str) -> Option<TermKind> {
    KINDS.iter().find(|(known, _)| known.eq_ignore_ascii_case(name)).map(|(_, kind)| *kind)
}

/// Refuses the operators of other search languages. As plain words they would find nothing, which looks like an answer.
fn refuse_operators(words: &[&str]) -> Result<(), BadTerms> {
    let Some(at) = words.iter().position(|word| OPERATORS.contains(word)) else { return Ok(()) };
    let advice = match words[at] {
        "NOT" => format!("negate a term with a minus, as in -{}", words.get(at + 1).unwrap_or(&"tag:PII")),
        "OR" => "all terms must match, so search once for each alternative".to_owned(),
        _ => "leave it out, since all terms must match anyway".to_owned(),
    };
    Err(BadTerms(format!("has the word {}, which is no operator here; {advice}", words[at])))
}

/// Parses one written search term. A name, as in `field:email`, gives one term. Plain text and `doc:` give one for each
/// word, and a word in camel case gives one for each of its parts.
fn terms_of(written: &str) -> Result<Vec<Term>, BadTerms> {
    let bad = |why: &str| BadTerms(format!("has the term '{written}', {why}"));
    let term = written.strip_prefix('-').unwrap_or(written);
    let (kind, rest) = match term.split_once(':').filter(|(name, _)| !name.contains('"')) {
        None => (TermKind::Word, term),
        Some((name, rest)) => {
            (kind_named(name).ok_or_else(|| bad("whose kind is not subject, record, field, doc, tag or owner"))?, rest)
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

    /// Whether some name matches both this term and `other`.
    pub(super) fn overlaps(&self, other: &Self) -> bool {
        let covers = |one: &Self, other: &Self| one.is_prefix && other.text.starts_with(&one.text);
        self.text == other.text || covers(self, other) || covers(other, self)
    }

    /// Whether this is a `record:` term with a dot, such as `record:shop.Order`, which may match a type's full name.
    pub(super) fn is_path(&self) -> bool {
        self.kind == TermKind::Record && self.text.contains('.')
    }
}
