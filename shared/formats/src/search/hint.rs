//! Builds and queries a search hint, which is a Bloom filter of a schema's words and names (its tokens). It may say
//! that a token is there which is not, and never the opposite.
//!
//! A token is a word, or a whole name with its kind; each also counts with its first three letters, for prefixes. Hints
//! are stored, so a change of tokens or hashes needs another [`FORMAT`]. A hint of another format rules nothing out.

use std::collections::HashSet;

use foldhash::fast::RandomState;
use registrar_model::SchemaContent;

use super::searched::{name_tree, owners, tags_by_path};
use super::terms::{SearchTerms, Term, TermKind};
use super::words::words;
use crate::name_tree::NameTree;
use crate::{EntityKind, Schema, SchemaError};

/// The largest size of a search hint, which is a Bloom filter of a schema's words. With its key, a hint of this size
/// still costs only one DynamoDB write unit.
pub const MAX_HINT_BYTES: usize = 768;

const FORMAT: u8 = 1;
const MIN_FILTER_BYTES: usize = 16;
const BITS_PER_TOKEN: usize = 12;
const PROBES: u64 = 4;
/// The most words, names and prefixes that a schema's Bloom filter takes. More would set nearly every bit, so such a
/// schema gets no filter, and no search can skip it on that basis.
const MAX_TOKENS: usize = 4_096;
const PREFIX_LETTERS: usize = 3;

/// Builds the search hint of a schema: a Bloom filter of its names, words, tags and owners. The hint is empty, and
/// rules nothing out, if the schema has too many tokens or cannot be read.
pub fn hint_of(content: &SchemaContent) -> Vec<u8> {
    filter_of(content, name_tree(content))
}

/// Builds the same hint as [`hint_of`] from `schema`, the parsed text of `content`.
#[doc(hidden)]
pub fn hint_of_parsed(content: &SchemaContent, schema: &Schema) -> Vec<u8> {
    filter_of(content, schema.name_tree())
}

fn filter_of(content: &SchemaContent, tree: Result<NameTree, SchemaError>) -> Vec<u8> {
    let Some(tokens) = tree.ok().and_then(|tree| tokens_of(content, &tree)) else { return Vec::new() };
    let length = (tokens.len() * BITS_PER_TOKEN).div_ceil(8).clamp(MIN_FILTER_BYTES, MAX_HINT_BYTES - 1);
    let mut hint = vec![0; 1 + length];
    hint[0] = FORMAT;
    for (byte, bit) in tokens.into_iter().flat_map(|token| places(token, length)) {
        hint[1 + byte] |= bit;
    }
    hint
}

fn tokens_of(content: &SchemaContent, tree: &NameTree) -> Option<HashSet<u64, RandomState>> {
    let mut tokens = HashSet::default();
    let mut add = |kind: TermKind, text: &str| {
        if kind != TermKind::Word {
            tokens.extend(token_and_prefix(kind, text));
        }
        for word in words(text) {
            tokens.extend(token_and_prefix(TermKind::Word, word));
            (tokens.len() <= MAX_TOKENS).then_some(())?;
        }
        (tokens.len() <= MAX_TOKENS).then_some(())
    };
    owners(content).try_for_each(|owner| add(TermKind::Owner, owner))?;
    tags_by_path(content).try_for_each(|(_, tag)| add(TermKind::Tag, tag))?;
    for node in &tree.nodes {
        match node.kind {
            Some(EntityKind::Field) => add(TermKind::Field, &node.name)?,
            Some(EntityKind::Record) => add(TermKind::Record, &node.name)?,
            None => add(TermKind::Word, &node.name)?,
        }
        node.tags.iter().try_for_each(|tag| add(TermKind::Tag, tag))?;
        node.docs.iter().try_for_each(|doc| add(TermKind::Word, doc))?;
    }
    Some(tokens)
}

/// Returns the token of `text` in lower case, and that of its first letters.
fn token_and_prefix(kind: TermKind, text: &str) -> [u64; 2] {
    fn both(kind: TermKind, letters: impl Iterator<Item = char> + Clone) -> [u64; 2] {
        [token(kind, letters.clone().take(PREFIX_LETTERS)), token(kind, letters)]
    }

    // Unicode's lower case takes several times as long.
    if text.is_ascii() {
        both(kind, text.bytes().map(|byte| char::from(byte.to_ascii_lowercase())))
    } else {
        both(kind, text.chars().flat_map(char::to_lowercase))
    }
}

/// Hashes a word or name together with its kind of search term, by FNV-1a, for the Bloom filter.
fn token(kind: TermKind, letters: impl Iterator<Item = char>) -> u64 {
    let kind = match kind {
        TermKind::Word | TermKind::Doc | TermKind::Subject => 'w',
        TermKind::Record => 'r',
        TermKind::Field => 'f',
        TermKind::Tag => 't',
        TermKind::Owner => 'o',
    };
    let step = |hash: u64, letter: char| (hash ^ u64::from(letter)).wrapping_mul(0x0100_0000_01b3);
    std::iter::once(kind).chain(letters).fold(0xcbf2_9ce4_8422_2325, step)
}

/// Returns the bits that stand for a word's hash, `token`, in a Bloom filter of `length` bytes. Each bit is given as
/// the index of its byte and a mask.
fn places(token: u64, length: usize) -> impl Iterator<Item = (usize, u8)> {
    (1..=PROBES).map(move |probe| {
        // FNV leaves similar words with similar hashes, so each probe mixes all bits.
        let mixed = token.wrapping_add(probe.wrapping_mul(0x9e37_79b9_7f4a_7c15));
        let mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let [low, high, bit, ..] = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb).to_be_bytes();
        (usize::from(u16::from_le_bytes([low, high])) % length, 1 << (bit % 8))
    })
}

impl SearchTerms {
    /// Whether a schema of `subject` may match the search, judging only by the subject's name and by `hint`, the Bloom
    /// filter of the schema's words. If not, [`SearchTerms::matches`] would find nothing in it. A filter cannot
    /// prove that a schema has a word, so a negated term rules nothing out here, unless it is about the subject.
    pub fn may_match(&self, subject: &str, hint: &[u8]) -> bool {
        self.may_match_with_any_owner(subject, hint) && self.of(TermKind::Owner).all(|term| may_have(hint, term))
    }

    /// Judges as [`SearchTerms::may_match`] does, but passes each term `owner:`. A configured owner is not in the hint.
    pub fn may_match_with_any_owner(&self, subject: &str, hint: &[u8]) -> bool {
        if self.negated_of(TermKind::Subject).any(|term| term.names(subject)) {
            return false;
        }
        self.wanted.iter().all(|term| match term.kind {
            TermKind::Subject => term.names(subject),
            TermKind::Owner => true,
            TermKind::Word => may_have(hint, term) || term.is_in(subject),
            _ => may_have(hint, term),
        })
    }
}

fn may_have(hint: &[u8], term: &Term) -> bool {
    if term.whole.as_ref().is_some_and(|whole| may_have(hint, whole)) {
        return true;
    }
    let [FORMAT, filter @ ..] = hint else { return true };
    let has = |kind, letters: &mut dyn Iterator<Item = char>| {
        filter.is_empty() || places(token(kind, letters), filter.len()).all(|(byte, bit)| filter[byte] & bit != 0)
    };
    match (term.is_path(), term.is_prefix) {
        // Of a full name the hint has only the last part, which is the name of the type or the end of it.
        (true, true) => true,
        (true, false) => {
            let tails = term.text.match_indices('.').map(|(at, _)| &term.text[at + 1..]);
            tails.chain([&*term.text]).any(|name| has(term.kind, &mut name.chars())) || term.text.starts_with('$')
        }
        (false, true) if term.text.chars().count() < PREFIX_LETTERS => true,
        (false, true) => has(term.kind, &mut term.text.chars().take(PREFIX_LETTERS)),
        (false, false) => has(term.kind, &mut term.text.chars()),
    }
}
