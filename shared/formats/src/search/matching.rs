//! Decides whether a schema matches the terms of a search, and which of its types and fields do.

use std::collections::BTreeSet;
use std::sync::Arc;

use registrar_model::SchemaContent;

use super::imports::ImportedNames;
use super::path_pattern::{PathPatterns, PathSteps};
use super::searched::{name_tree, owners, tags_by_path};
use super::terms::{SearchTerms, Term, TermKind};
use crate::name_tree::NameTree;
use crate::{EntityKind, SchemaError};

/// The most matching types and fields that a search result lists for one schema. No further one is listed once their
/// paths and tags exceed [`SHOWN_BYTES`].
const MAX_SHOWN: usize = 20;
const SHOWN_BYTES: usize = 16 << 10;

/// The types and fields of one schema that match the terms of a search, with the schema's owners.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Matches {
    /// At most 20 of the matching types and fields. In a search for plain words, those whose name is exactly such a
    /// word come first. Empty if the terms match only the subject, the owner or the namespace.
    pub shown: Vec<MatchedEntity>,
    /// The number of matching types and fields, including those that `shown` leaves out.
    pub count: usize,
    /// The subject's configured owner, or else the values of the metadata properties `owner` and `owner_…` that are not
    /// marked as sensitive.
    pub owners: Vec<String>,
}

/// What a search knows of a version besides its content.
#[derive(Clone, Copy, Debug, Default)]
pub struct Surroundings<'a> {
    /// The name of the subject, without its context.
    pub subject: &'a str,
    /// The subject's configured owner. For the term `owner:`, it replaces the owners in the metadata.
    pub owner: Option<&'a str>,
    /// The imported schemas whose types and fields count as the version's own.
    pub imports: &'a [Arc<ImportedNames>],
}

/// A named type or a field of a schema that matches a search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MatchedEntity {
    /// Whether the match is a named type or a field.
    pub kind: EntityKind,
    /// The full name of the type or field, such as `shop.Order.email`, or `$.address.street` in JSON Schema. The path
    /// patterns of a schema's metadata tags are matched against this name.
    pub path: String,
    /// How many earlier fields of the schema have the same path, in other branches of a JSON Schema.
    pub namesakes: usize,
    /// The sorted tags of the type or field, both from the schema's text and from its metadata.
    pub tags: Vec<String>,
}

impl Matches {
    /// Returns the total length in bytes of the shown paths and tags, and of the owners.
    pub fn bytes(&self) -> usize {
        let texts = self.shown.iter().flat_map(|entity| entity.tags.iter().chain([&entity.path]));
        texts.chain(&self.owners).map(String::len).sum()
    }
}

impl SearchTerms {
    /// Returns the types and fields that the search terms find in a schema of `subject`, or `None` unless every term
    /// matches.
    ///
    /// # Errors
    /// [`SchemaError`] if the text cannot be read, or if its paths take too long to compare.
    pub fn matches(&self, subject: &str, content: &SchemaContent) -> Result<Option<Matches>, SchemaError> {
        self.matches_counting(Surroundings { subject, ..Surroundings::default() }, content, &mut PathSteps::default())
    }

    /// Whether the terms `subject:` and `owner:` hold for a subject of this name and with these owners.
    pub fn admits(&self, subject: &str, owners: &[impl AsRef<str>]) -> bool {
        let is_owner = |term: &Term| owners.iter().any(|owner| term.names(owner.as_ref()));
        let is_subject = |term: &Term| term.names(subject);
        let is_wanted = self.of(TermKind::Subject).all(is_subject) && self.of(TermKind::Owner).all(is_owner);
        let is_excluded =
            self.negated_of(TermKind::Subject).any(is_subject) || self.negated_of(TermKind::Owner).any(is_owner);
        is_wanted && !is_excluded
    }

    /// Returns the types and fields that the terms find in a schema, with exact names first, or `None` unless all terms
    /// hold. Unlike [`SearchTerms::matches`], it adds the work of comparing paths to the caller's `steps`.
    ///
    /// # Errors
    /// The errors of [`SearchTerms::matches`].
    pub fn matches_counting(
        &self,
        Surroundings { subject, owner, imports }: Surroundings<'_>,
        content: &SchemaContent,
        steps: &mut PathSteps,
    ) -> Result<Option<Matches>, SchemaError> {
        let owners = content.owners(owner);
        if !self.admits(subject, &owners) {
            return Ok(None);
        }
        if !self.needs_text() {
            return Ok(Some(Matches { owners, ..Matches::default() }));
        }

        let mut tree = name_tree(content)?;
        for import in imports {
            tree.append(&import.0);
        }
        let mut judge = EntityJudge { tree: &tree, content, steps };
        let Some(mut entities) = judge.select_entities(self)? else { return Ok(None) };
        let Some(mut exact_matches) = judge.match_words(self, subject, &mut entities)? else { return Ok(None) };
        let Some(entities) = judge.without_negated(self, subject, entities)? else { return Ok(None) };
        exact_matches.retain(|position| entities.contains(position));

        let mut matches = Matches { count: entities.len(), ..Matches::default() };
        for &position in exact_matches.iter().chain(entities.difference(&exact_matches)).take(MAX_SHOWN) {
            if matches.bytes() <= SHOWN_BYTES {
                matches.shown.extend(judge.entity(position)?);
            }
        }
        Ok(Some(Matches { owners, ..matches }))
    }
}

/// Whether a name is exactly these words in their order, apart from case and punctuation.
fn consists_of_words(name: &str, words: &[&Term]) -> bool {
    let letters = name.chars().filter(|letter| letter.is_alphanumeric()).flat_map(char::to_lowercase);
    letters.eq(words.iter().flat_map(|word| word.text.chars()))
}

/// Whether the `negated` term is a `field:` term that cannot mean a field which the search selects, as in
/// `field:email -field:consent`. Just as two `field:` terms ask for two fields, it then asks that the schema lacks one.
fn names_other_field(terms: &SearchTerms, negated: &Term) -> bool {
    let mut fields = terms.of(TermKind::Field).peekable();
    negated.kind == TermKind::Field && fields.peek().is_some() && !fields.any(|field| field.overlaps(negated))
}

/// Tests the types and fields of one schema against search terms. Each is identified by its position in `tree`.
struct EntityJudge<'a> {
    tree: &'a NameTree,
    content: &'a SchemaContent,
    steps: &'a mut PathSteps,
}

impl<'a> EntityJudge<'a> {
    /// Returns the positions of the types and fields that the terms `field:`, `record:`, `doc:` and `tag:` select
    /// together. The set is empty if the search has no such term. Returns `None` if nothing matches, or if one of the
    /// `field:` terms matches no field.
    fn select_entities(&mut self, terms: &SearchTerms) -> Result<Option<BTreeSet<usize>>, SchemaError> {
        let Some(mut candidates) = self.initial_candidates(terms) else { return Ok(Some(BTreeSet::new())) };

        // Each further term narrows the candidates.
        for term in &terms.wanted {
            if matches!(term.kind, TermKind::Doc | TermKind::Record | TermKind::Tag) {
                candidates = self.matching(term, candidates)?;
            }
        }

        let selected = candidates.into_iter().collect();
        Ok(self.has_each_field(terms, &selected).then_some(selected))
    }

    /// Whether `entities` has a field for each `field:` term, and is not empty.
    fn has_each_field(&self, terms: &SearchTerms, entities: &BTreeSet<usize>) -> bool {
        let has_field = |field| entities.iter().any(|&index| self.is_field_named(index, field));
        !entities.is_empty() && terms.of(TermKind::Field).all(has_field)
    }

    /// Returns those of the sorted `positions` whose node matches `term`. A type matches a `field:` term if it has such
    /// a field.
    fn matching(&mut self, term: &Term, positions: Vec<usize>) -> Result<Vec<usize>, SchemaError> {
        let nodes = &self.tree.nodes;
        match term.kind {
            TermKind::Subject | TermKind::Owner => Ok(Vec::new()),
            TermKind::Record => retained(positions, |index| self.is_within(index, term)),
            TermKind::Doc => retained(positions, |index| Ok(nodes[index].docs.iter().any(|doc| term.is_in(doc)))),
            TermKind::Word => {
                let with_word = self.with_word(term)?;
                retained(positions, |index| Ok(with_word.binary_search(&index).is_ok()))
            }
            TermKind::Field => {
                let fields = (0..nodes.len()).filter(|&index| self.is_field_named(index, term));
                let named: BTreeSet<_> =
                    fields.flat_map(|index| [Some(index), nodes[index].record]).flatten().collect();
                retained(positions, |index| Ok(named.contains(&index)))
            }
            TermKind::Tag => {
                let patterns = self.metadata_tag_patterns(|tag| term.names(tag));
                let has_inline_tag = |index: usize| nodes[index].tags.iter().any(|tag| term.names(tag));
                retained(positions, |index| {
                    Ok(has_inline_tag(index)
                        || (nodes[index].kind.is_some() && !self.tags_at(index, &patterns)?.is_empty()))
                })
            }
        }
    }

    /// Removes from `entities`, which the other terms have selected, those that match a negated term. Returns `None` if
    /// the schema then no longer matches. If no entities are selected, nothing in the schema may match such a term.
    fn without_negated(
        &mut self,
        terms: &SearchTerms,
        subject: &str,
        mut entities: BTreeSet<usize>,
    ) -> Result<Option<BTreeSet<usize>>, SchemaError> {
        let has_selection = !entities.is_empty();
        for group in terms.negated.chunk_by(|term, next| term.group == next.group) {
            let excluded = self.matching_all(group)?;
            // Without selected entities, or for another field than those, the term is about the schema as a whole.
            let is_about_schema = !has_selection || names_other_field(terms, &group[0]);
            if (is_about_schema && !excluded.is_empty()) || self.matches_what_all_share(group, subject, &excluded) {
                return Ok(None);
            }
            entities.retain(|index| excluded.binary_search(index).is_err());
        }

        if has_selection && !self.has_each_field(terms, &entities) {
            return Ok(None);
        }
        Ok(Some(entities))
    }

    /// Returns the positions of the types and fields that match all terms of a `group`, in ascending order.
    fn matching_all(&mut self, group: &[Term]) -> Result<Vec<usize>, SchemaError> {
        let mut positions: Vec<_> = (0..self.tree.nodes.len()).collect();
        for term in group {
            positions = self.matching(term, positions)?;
        }
        Ok(positions)
    }

    /// Whether a `group` of plain words matches what all entities of the schema share: the subject, an owner, or a
    /// namespace among the `matching` positions.
    fn matches_what_all_share(&self, group: &[Term], subject: &str, matching: &[usize]) -> bool {
        let is_all_in = |text: &str| group.iter().all(|word| word.is_in(text));
        group[0].kind == TermKind::Word
            && (is_all_in(subject)
                || owners(self.content).any(is_all_in)
                || matching.iter().any(|&index| self.tree.nodes[index].kind.is_none()))
    }

    /// Returns the positions of the entities that a search is about: the named fields for `field:`, all entities for
    /// `doc:` or `tag:`, and all types for `record:` alone. Returns `None` if the search has none of these terms.
    fn initial_candidates(&self, terms: &SearchTerms) -> Option<Vec<usize>> {
        let has_term = |kind| terms.of(kind).next().is_some();
        let nodes = &self.tree.nodes;
        let positions = 0..nodes.len();

        if has_term(TermKind::Field) {
            let is_named = |index: &usize| terms.of(TermKind::Field).any(|field| self.is_field_named(*index, field));
            Some(positions.filter(is_named).collect())
        } else if has_term(TermKind::Doc) || has_term(TermKind::Tag) {
            Some(positions.filter(|&index| nodes[index].kind.is_some()).collect())
        } else if has_term(TermKind::Record) {
            Some(positions.filter(|&index| nodes[index].kind == Some(EntityKind::Record)).collect())
        } else {
            None
        }
    }

    /// Whether the node at `position` is a field that `term` names.
    fn is_field_named(&self, position: usize, term: &Term) -> bool {
        let node = &self.tree.nodes[position];
        node.kind == Some(EntityKind::Field) && term.names(&node.name)
    }

    /// Looks for the plain words of a search, and returns `None` if one of them occurs nowhere.
    ///
    /// Unless terms such as `field:` have selected `entities` already, it adds the types and fields that have the
    /// words. It returns those added entities whose names are exactly the words.
    fn match_words(
        &mut self,
        terms: &SearchTerms,
        subject: &str,
        entities: &mut BTreeSet<usize>,
    ) -> Result<Option<BTreeSet<usize>>, SchemaError> {
        let has_selection = !entities.is_empty();
        let words = terms.of(TermKind::Word).collect::<Vec<_>>();
        let mut exact_matches = BTreeSet::new();

        // A group has the words that were typed as one, such as `trace_id`.
        for group in words.chunk_by(|word, next_word| word.group == next_word.group) {
            let Some(positions) = self.with_all_words(group, subject)? else { return Ok(None) };
            if has_selection {
                continue;
            }

            for position in positions {
                let node = &self.tree.nodes[position];
                if node.kind.is_none() {
                    continue;
                }
                if consists_of_words(&node.name, group) {
                    exact_matches.insert(position);
                }
                entities.insert(position);
            }
        }
        Ok(Some(exact_matches))
    }

    /// Returns the positions of the types, fields and namespaces that have all `words` in their name, documentation or
    /// tags. Returns `None` if a word occurs in none of them, and neither in the subject nor in an owner.
    fn with_all_words(&mut self, words: &[&Term], subject: &str) -> Result<Option<Vec<usize>>, SchemaError> {
        let mut common_nodes: Option<Vec<usize>> = None;
        for word in words {
            let mut nodes = self.with_word(word)?;
            if nodes.is_empty() && !word.is_in(subject) && !owners(self.content).any(|owner| word.is_in(owner)) {
                return Ok(None);
            }
            if let Some(earlier_nodes) = &common_nodes {
                nodes.retain(|node| earlier_nodes.binary_search(node).is_ok());
            }
            common_nodes = Some(nodes);
        }
        Ok(Some(common_nodes.unwrap_or_default()))
    }

    /// Returns the positions of the types, fields and namespaces that have `word` in their name, documentation or tags.
    fn with_word(&mut self, word: &Term) -> Result<Vec<usize>, SchemaError> {
        let nodes = &self.tree.nodes;
        let patterns = self.metadata_tag_patterns(|tag| word.is_in(tag));
        retained((0..nodes.len()).collect(), |at| {
            let node = &nodes[at];
            let is_written = [&node.name].into_iter().chain(&node.docs).chain(&node.tags).any(|text| word.is_in(text));
            Ok(is_written || (node.kind.is_some() && !self.tags_at(at, &patterns)?.is_empty()))
        })
    }

    /// Whether the node at position `at` is the type that a `record:` term names, or is one of that type's fields.
    fn is_within(&mut self, at: usize, term: &Term) -> Result<bool, SchemaError> {
        let Some(record) = self.tree.nodes[at].record else { return Ok(false) };
        Ok(term.names(&self.tree.nodes[record].name) || (term.is_path() && term.names(&self.path(record)?)))
    }

    fn metadata_tag_patterns(&self, is_wanted: impl Fn(&str) -> bool) -> PathPatterns<'a, 'a> {
        tags_by_path(self.content).filter(|(_, tag)| is_wanted(tag)).collect()
    }

    /// Returns the tags among `patterns` whose path pattern matches the type or field at position `at`.
    fn tags_at(&mut self, at: usize, patterns: &PathPatterns<'a, 'a>) -> Result<Vec<&'a str>, SchemaError> {
        if patterns.is_empty() {
            return Ok(Vec::new());
        }
        let path = self.path(at)?;
        Ok(patterns.tags_at(&path, self.steps)?.into_iter().map(|(_, tag)| tag).collect())
    }

    fn path(&mut self, at: usize) -> Result<String, SchemaError> {
        let path = self.tree.path(at);
        self.steps.take(path.len())?;
        Ok(path)
    }

    fn entity(&mut self, at: usize) -> Result<Option<MatchedEntity>, SchemaError> {
        let node = &self.tree.nodes[at];
        let of_metadata = self.tags_at(at, &self.metadata_tag_patterns(|_| true))?;
        let tags: BTreeSet<&str> = node.tags.iter().map(String::as_str).chain(of_metadata).collect();
        let path = self.path(at)?;
        let tags = tags.into_iter().map(str::to_owned).collect();
        Ok(node.kind.map(|kind| MatchedEntity { kind, path, namesakes: self.tree.earlier_namesakes(at), tags }))
    }
}

fn retained<T: Copy>(
    all: Vec<T>,
    mut holds: impl FnMut(T) -> Result<bool, SchemaError>,
) -> Result<Vec<T>, SchemaError> {
    all.into_iter().filter_map(|one| holds(one).map(|holds| holds.then_some(one)).transpose()).collect()
}
