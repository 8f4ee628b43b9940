//! Whether terms hold of a content, and where.

use std::collections::BTreeSet;

use registrar_model::SchemaContent;

use super::path_pattern::PathSteps;
use super::searched::{name_tree, owners, tags_by_path};
use super::terms::{SearchTerms, Term, TermKind};
use crate::name_tree::NameTree;
use crate::{EntityKind, SchemaError};

/// Most entities that are shown of one content. No further one is added after [`SHOWN_BYTES`].
const MAX_SHOWN: usize = 20;
const SHOWN_BYTES: usize = 16 << 10;

/// What the terms found in a content.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Matches {
    /// The first 20 entities: exact names, then in the order of the text. Empty if the terms match only the subject,
    /// the owner or the namespace.
    pub shown: Vec<MatchedEntity>,
    /// How many entities there are, shown or not.
    pub count: usize,
    /// The values of the properties `owner` and `owner_…` that are not sensitive.
    pub owners: Vec<String>,
}

/// A named type or a field.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MatchedEntity {
    /// Which of the two it is.
    pub kind: EntityKind,
    /// The full name, as tags of metadata name it: `shop.Order.email`, or `$.address.street` in JSON Schema.
    pub path: String,
    /// Its tags, those in the text and those of the metadata, sorted.
    pub tags: Vec<String>,
}

impl Matches {
    /// The bytes of its texts.
    pub fn bytes(&self) -> usize {
        let texts = self.shown.iter().flat_map(|entity| entity.tags.iter().chain([&entity.path]));
        texts.chain(&self.owners).map(String::len).sum()
    }
}

impl SearchTerms {
    /// Returns what the terms find in a content of a subject of this name; `None` unless all of them hold.
    ///
    /// # Errors
    /// [`SchemaError`] if the text cannot be read, or if its paths take too long to compare.
    pub fn matches(&self, subject: &str, content: &SchemaContent) -> Result<Option<Matches>, SchemaError> {
        self.matches_counting(subject, content, &mut PathSteps::default())
    }

    /// As [`SearchTerms::matches`], and counts the work on paths in `steps`.
    ///
    /// # Errors
    /// The errors of [`SearchTerms::matches`].
    pub fn matches_counting(
        &self,
        subject: &str,
        content: &SchemaContent,
        steps: &mut PathSteps,
    ) -> Result<Option<Matches>, SchemaError> {
        let is_owner = |term: &Term| owners(content).any(|owner| term.names(owner));
        if !self.of(TermKind::Subject).all(|term| term.names(subject)) || !self.of(TermKind::Owner).all(is_owner) {
            return Ok(None);
        }

        let tree = name_tree(content)?;
        let mut judge = EntityJudge { tree: &tree, content, steps };
        let Some(mut found) = judge.described(self)? else { return Ok(None) };

        // If other terms have selected entities, words must match too, but add no entities to the result.
        let shows_words = found.is_empty();
        let words = self.of(TermKind::Word).collect::<Vec<_>>();
        let mut exact = BTreeSet::new();
        for group in words.chunk_by(|one, other| one.group == other.group) {
            let mut with_all_words: Option<Vec<usize>> = None;
            for word in group {
                let mut places = judge.with_word(word)?;
                if places.is_empty() && !word.is_in(subject) && !owners(content).any(|owner| word.is_in(owner)) {
                    return Ok(None);
                }
                if let Some(before) = &with_all_words {
                    places.retain(|at| before.binary_search(at).is_ok());
                }
                with_all_words = Some(places);
            }

            for at in with_all_words.into_iter().flatten() {
                let node = &tree.nodes[at];
                if !shows_words || node.kind.is_none() {
                    continue;
                }
                let letters = node.name.chars().filter(|letter| letter.is_alphanumeric()).flat_map(char::to_lowercase);
                if letters.eq(group.iter().flat_map(|word| word.text.chars())) {
                    exact.insert(at);
                }
                found.insert(at);
            }
        }

        let mut matches = Matches { count: found.len(), ..Matches::default() };
        for &at in exact.iter().chain(found.difference(&exact)).take(MAX_SHOWN) {
            if matches.bytes() <= SHOWN_BYTES {
                matches.shown.extend(judge.entity(at)?);
            }
        }
        Ok(Some(Matches { owners: owners(content).map(str::to_owned).collect(), ..matches }))
    }
}

/// Judges the nodes of one content, each named by its position.
struct EntityJudge<'a> {
    tree: &'a NameTree,
    content: &'a SchemaContent,
    steps: &'a mut PathSteps,
}

impl<'a> EntityJudge<'a> {
    /// Returns the entities that the terms `field`, `record`, `doc` and `tag` describe together. The set is empty if
    /// the search has no such term. Returns `None` if nothing matches, or if one of the `field` terms matches no field.
    fn described(&mut self, terms: &SearchTerms) -> Result<Option<BTreeSet<usize>>, SchemaError> {
        let has = |kind| terms.of(kind).next().is_some();
        let nodes = &self.tree.nodes;
        let is_named =
            |field: &Term, at: usize| nodes[at].kind == Some(EntityKind::Field) && field.names(&nodes[at].name);

        let mut found: Vec<usize> = (0..nodes.len()).filter(|&at| nodes[at].kind.is_some()).collect();
        if has(TermKind::Field) {
            found.retain(|&at| terms.of(TermKind::Field).any(|field| is_named(field, at)));
        } else if !has(TermKind::Doc) && !has(TermKind::Tag) {
            if !has(TermKind::Record) {
                return Ok(Some(BTreeSet::new()));
            }
            found.retain(|&at| nodes[at].kind == Some(EntityKind::Record));
        }

        let has_doc_word = |at: usize, word: &Term| nodes[at].docs.iter().any(|doc| word.is_in(doc));
        found.retain(|&at| terms.of(TermKind::Doc).all(|word| has_doc_word(at, word)));
        for record in terms.of(TermKind::Record) {
            found = retained(found, |at| self.is_within(at, record))?;
        }
        for wanted in terms.of(TermKind::Tag) {
            let patterns = self.patterns(|tag| wanted.names(tag));
            let is_inline = |at: usize| nodes[at].tags.iter().any(|tag| wanted.names(tag));
            found = retained(found, |at| Ok(is_inline(at) || !self.tags_at(at, &patterns)?.is_empty()))?;
        }

        let has_each_field = terms.of(TermKind::Field).all(|field| found.iter().any(|&at| is_named(field, at)));
        if found.is_empty() || !has_each_field {
            return Ok(None);
        }
        Ok(Some(found.into_iter().collect()))
    }

    /// Returns the nodes that have a word in their name, documentation or tags.
    fn with_word(&mut self, word: &Term) -> Result<Vec<usize>, SchemaError> {
        let nodes = &self.tree.nodes;
        let patterns = self.patterns(|tag| word.is_in(tag));
        retained((0..nodes.len()).collect(), |at| {
            let node = &nodes[at];
            let is_written = [&node.name].into_iter().chain(&node.docs).chain(&node.tags).any(|text| word.is_in(text));
            Ok(is_written || (node.kind.is_some() && !self.tags_at(at, &patterns)?.is_empty()))
        })
    }

    /// Whether a node is the type that a term names, or a field of it.
    fn is_within(&mut self, at: usize, term: &Term) -> Result<bool, SchemaError> {
        let Some(record) = self.tree.nodes[at].record else { return Ok(false) };
        Ok(term.names(&self.tree.nodes[record].name) || (term.is_path() && term.names(&self.path(record)?)))
    }

    fn patterns(&self, is_wanted: impl Fn(&str) -> bool) -> Vec<(&'a str, &'a str)> {
        tags_by_path(self.content).filter(|(_, tag)| is_wanted(tag)).collect()
    }

    /// Returns the tags of those patterns that fit a node.
    fn tags_at(&mut self, at: usize, patterns: &[(&'a str, &'a str)]) -> Result<Vec<&'a str>, SchemaError> {
        if patterns.is_empty() {
            return Ok(Vec::new());
        }
        let path = self.path(at)?;
        let fitting = retained(patterns.to_vec(), |(pattern, _)| self.steps.fits(pattern, &path))?;
        Ok(fitting.into_iter().map(|(_, tag)| tag).collect())
    }

    fn path(&mut self, at: usize) -> Result<String, SchemaError> {
        let path = self.tree.path(at);
        self.steps.take(path.len())?;
        Ok(path)
    }

    fn entity(&mut self, at: usize) -> Result<Option<MatchedEntity>, SchemaError> {
        let node = &self.tree.nodes[at];
        let of_metadata = self.tags_at(at, &self.patterns(|_| true))?;
        let tags: BTreeSet<&str> = node.tags.iter().map(String::as_str).chain(of_metadata).collect();
        let path = self.path(at)?;
        let tags = tags.into_iter().map(str::to_owned).collect();
        Ok(node.kind.map(|kind| MatchedEntity { kind, path, tags }))
    }
}

fn retained<T: Copy>(
    all: Vec<T>,
    mut holds: impl FnMut(T) -> Result<bool, SchemaError>,
) -> Result<Vec<T>, SchemaError> {
    all.into_iter().filter_map(|one| holds(one).map(|holds| holds.then_some(one)).transpose()).collect()
}
