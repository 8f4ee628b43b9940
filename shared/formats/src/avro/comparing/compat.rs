//! Checks whether an Avro reader's schema can read data written with a writer's schema (avro-canonical.md, Avro
//! compatibility).
//!
//! Pairs of types are compared once and remembered, as in Avro for Java 1.12. A pair that is met again while it is
//! being compared counts as compatible. One that is met again later has the same differences, with the paths of the
//! first time. The remembered lists are shared, not copied, so that types used in many places do not multiply the work.

use std::collections::{HashMap, HashSet};

use super::candidates::Candidates;
use super::differences::{DifferenceDetail, FoundDifference, FoundDifferences, FoundEntry, PathId, PathStep, TypePair};
use crate::avro::model::{Field, Graph, NodeId, Record, SchemaKind};
use crate::avro::primitive::Primitive;
use crate::avro::printing::text;
use crate::budget::{Budget, Exceeded};
use crate::difference::Difference;
use crate::difference_lists::{DifferenceEntry, List};

/// The most pairs of a reader's and a writer's type that one Avro compatibility check may remember. It bounds the
/// check's memory, and a check that needs more ends without a verdict.
pub const MAX_PAIRS: usize = 250_000;

/// A memory limit on the differences, and the entries in lists of them, that one comparison stores. Beyond it, each
/// pair of types keeps only what the verdict needs. It is far above [`MAX_DIFFERENCES`](crate::MAX_DIFFERENCES), the
/// number of differences that are reported.
const MAX_REMEMBERED: usize = 500_000;

/// How much each new pair of types counts towards the compatibility check's limit of work, for starting to compare the
/// pair and for caching its result.
const PAIR_STEPS: usize = 4;

/// The reader's or the writer's schema in a comparison: its graph of types, and its top type.
#[derive(Clone, Copy)]
pub(crate) struct Side<'a> {
    pub(crate) graph: &'a Graph,
    pub(crate) root: NodeId,
}

/// The differences that keep `reader` from reading `writer`.
///
/// # Errors
/// [`Exceeded`] if the check exceeds the budget or [`MAX_PAIRS`].
pub(crate) fn compare(reader: Side<'_>, writer: Side<'_>, budget: &mut Budget) -> Result<Vec<Difference>, Exceeded> {
    let mut checker = Checker::new(reader.graph, writer.graph, budget);
    match checker.run((reader.root, writer.root)) {
        Ok(list) => Ok(checker.findings.report(list, reader.graph, writer.graph)),
        Err(EarlyExit::Exception(info)) => Ok(vec![Difference::unexpected_exception("/", info)]),
        Err(EarlyExit::Exceeded(what)) => Err(what),
    }
}

/// All differences that a check has found, also those within the branches of unions, and whether each compared pair of
/// types is compatible.
type Trace = (FoundDifferences, HashMap<TypePair, bool>);

/// Runs the compatibility check, and returns all differences that it has met, with the verdict for each pair of types.
/// Returns `None` where Avro's Java library throws an exception, which `compare` reports as a difference.
pub(crate) fn trace(reader: Side<'_>, writer: Side<'_>, budget: &mut Budget) -> Result<Option<Trace>, Exceeded> {
    let mut checker = Checker::new(reader.graph, writer.graph, budget);
    match checker.run((reader.root, writer.root)) {
        Ok(_) => {}
        Err(EarlyExit::Exception(_)) => return Ok(None),
        Err(EarlyExit::Exceeded(what)) => return Err(what),
    }
    let fits = |(pair, state)| (pair, matches!(state, PairState::Done(list) if list == List::EMPTY));
    Ok(Some((checker.findings, checker.memo.into_iter().map(fits).collect())))
}

/// Why a comparison of two Avro schemas stops before it has compared all their types.
enum EarlyExit {
    /// Avro's Java library would throw an exception with this message when it compares the two schemas.
    Exception(String),
    /// The compatibility check would exceed its limit of work or memory.
    Exceeded(Exceeded),
}

impl From<Exceeded> for EarlyExit {
    fn from(what: Exceeded) -> Self {
        Self::Exceeded(what)
    }
}

enum PairState {
    InProgress,
    Done(List),
}

/// An unfinished comparison of a reader's type with a writer's type, with the differences found so far.
struct OpenPair {
    pair: TypePair,
    place: PathId,
    entries: Vec<FoundEntry>,
    next: usize,
    shape: Shape,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Shape {
    /// Two arrays or two maps, whose element types are compared. The text is the path's step: `items` or `values`.
    Element(&'static str),
    /// Two unions: the reader is compared with each branch of the writer.
    Unions,
    /// Only the writer's type is a union. The reader's type is compared with each of its branches.
    WriterUnion,
    /// Only the reader's type is a union. Its branches are tried until one can read the writer's type.
    ReaderUnion,
    /// Two records, whose fields are compared. `fields` is the path of the reader's list of fields.
    Records { fields: PathId },
}

/// The result of starting to compare two types: their differences, or an open pair whose children must be compared.
enum ComparisonStart {
    Decided(Vec<FoundEntry>),
    Opened(OpenPair),
}

struct Checker<'a> {
    reader: &'a Graph,
    writer: &'a Graph,
    memo: HashMap<TypePair, PairState>,
    findings: FoundDifferences,
    candidates: Candidates<'a>,
    budget: &'a mut Budget,
}

impl<'a> Checker<'a> {
    fn new(reader: &'a Graph, writer: &'a Graph, budget: &'a mut Budget) -> Self {
        Self {
            reader,
            writer,
            memo: HashMap::new(),
            findings: FoundDifferences::new(),
            candidates: Candidates::new(reader),
            budget,
        }
    }

    /// Compares the `root` pair of types and all pairs inside it, and returns the differences.
    ///
    /// This is a depth-first search without recursion. `stack` holds the pairs that wait for the result of a child.
    fn run(&mut self, root: TypePair) -> Result<List, EarlyExit> {
        let mut stack: Vec<OpenPair> = Vec::new();
        let mut child_result = self.decide_or_push(root, PathId::ROOT, &mut stack)?;

        while let Some(parent) = stack.last_mut() {
            let is_decided = match child_result {
                Some(differences) => self.add_child_result(parent, differences),
                None => false,
            };

            if !is_decided && let Some((child, place)) = self.next_child(parent)? {
                child_result = self.decide_or_push(child, place, &mut stack)?;
            } else if let Some(finished) = stack.pop() {
                child_result = Some(self.remember(finished.pair, finished.entries));
            }
        }
        Ok(child_result.unwrap_or(List::EMPTY))
    }

    /// Returns the differences of a pair if they are known at once. If its children must be compared first, pushes the
    /// pair onto `stack` and returns `None`.
    fn decide_or_push(
        &mut self,
        pair: TypePair,
        place: PathId,
        stack: &mut Vec<OpenPair>,
    ) -> Result<Option<List>, EarlyExit> {
        match self.memo.get(&pair) {
            Some(PairState::InProgress) => return Ok(Some(List::EMPTY)),
            Some(PairState::Done(differences)) => return Ok(Some(*differences)),
            None => {}
        }

        match self.begin(pair, place)? {
            ComparisonStart::Decided(entries) => Ok(Some(self.remember(pair, entries))),
            ComparisonStart::Opened(open) => {
                self.memo.insert(open.pair, PairState::InProgress);
                stack.push(open);
                Ok(None)
            }
        }
    }

    fn remember(&mut self, pair: TypePair, entries: Vec<FoundEntry>) -> List {
        let list = self.findings.keep(entries);
        self.memo.insert(pair, PairState::Done(list));
        list
    }

    /// Starts to compare a reader's type with a writer's type, at the path `place`. Types without children are decided
    /// at once. The others are returned as an open pair, whose children the caller compares.
    fn begin(&mut self, pair: TypePair, place: PathId) -> Result<ComparisonStart, EarlyExit> {
        if self.memo.len() >= MAX_PAIRS {
            return Err(Exceeded::Pairs(MAX_PAIRS).into());
        }
        self.budget.spend(PAIR_STEPS)?;

        let reader = self.reader.kind(pair.0);
        let writer = self.writer.kind(pair.1);
        let shape = match (reader, writer) {
            (SchemaKind::Array(_), SchemaKind::Array(_)) => Shape::Element("items"),
            (SchemaKind::Map(_), SchemaKind::Map(_)) => Shape::Element("values"),
            (SchemaKind::Union(_), SchemaKind::Union(_)) => Shape::Unions,
            (_, SchemaKind::Union(_)) => Shape::WriterUnion,
            (SchemaKind::Union(_), _) => Shape::ReaderUnion,
            (SchemaKind::Record(_), SchemaKind::Record(_)) => {
                let fields = self.findings.locate(place, PathStep::Word("fields"));
                let entries = self.check_names(pair, place);
                return Ok(ComparisonStart::Opened(OpenPair {
                    pair,
                    place,
                    entries,
                    next: 0,
                    shape: Shape::Records { fields },
                }));
            }
            _ => return Ok(ComparisonStart::Decided(self.compare_leaves(pair, place)?)),
        };
        Ok(ComparisonStart::Opened(OpenPair { pair, place, entries: Vec::new(), next: 0, shape }))
    }

    /// Compares two types without looking at any nested types: two primitives, enums or fixed types, or two types of
    /// different kinds, of which neither is a union.
    fn compare_leaves(&mut self, pair: TypePair, place: PathId) -> Result<Vec<FoundEntry>, EarlyExit> {
        Ok(match (self.reader.kind(pair.0), self.writer.kind(pair.1)) {
            (SchemaKind::Primitive(reader), SchemaKind::Primitive(writer)) if promotes(*writer, *reader) => Vec::new(),
            (SchemaKind::Fixed(reader), SchemaKind::Fixed(writer)) => {
                let mut entries = self.check_names(pair, place);
                if reader.size != writer.size {
                    entries.push(self.difference(
                        DifferenceDetail::FixedSize,
                        pair,
                        place,
                        Some(PathStep::Word("size")),
                    ));
                }
                entries
            }
            (SchemaKind::Enum(reader), SchemaKind::Enum(writer)) => {
                self.budget.spend(reader.symbols.len() + writer.symbols.len())?;
                let mut entries = self.check_names(pair, place);
                let known: HashSet<&String> = reader.symbols.iter().collect();
                let all_known = writer.symbols.iter().all(|symbol| known.contains(symbol));
                if reader.default.is_none() && !all_known {
                    entries.push(self.difference(
                        DifferenceDetail::Symbols,
                        pair,
                        place,
                        Some(PathStep::Word("symbols")),
                    ));
                }
                entries
            }
            _ => vec![self.difference(DifferenceDetail::Type, pair, place, None)],
        })
    }

    /// Advances `open` to its next pair of a reader's and a writer's child type, and returns that pair with its path.
    /// Returns `None` after the last one.
    fn next_child(&mut self, open: &mut OpenPair) -> Result<Option<(TypePair, PathId)>, EarlyExit> {
        self.budget.spend(1)?;
        if let Shape::Records { fields } = open.shape {
            return self.next_field(open, fields);
        }

        let (reader, writer) = open.pair;
        let index = open.next;
        open.next += 1;

        let child = match open.shape {
            Shape::Element(word) => {
                let children = self.reader.child(reader, index).zip(self.writer.child(writer, index));
                children.map(|pair| (pair, self.locate(pair, open.place, &[PathStep::Word(word)])))
            }
            Shape::WriterUnion => {
                let child_pair = self.writer.child(writer, index).map(|branch| (reader, branch));
                child_pair.map(|pair| (pair, self.locate(pair, open.place, &[PathStep::Index(index)])))
            }
            // The differences inside a branch of the reader's union are not reported, so these two need no path.
            Shape::Unions => self.writer.child(writer, index).map(|branch| ((reader, branch), PathId::ROOT)),
            Shape::ReaderUnion => {
                let branch = self.candidates.branch(reader, index, self.writer, writer);
                branch.map(|branch| ((branch, writer), PathId::ROOT))
            }
            Shape::Records { .. } => None,
        };

        // A compatible branch would have ended the comparison, so the reader's union has none.
        if child.is_none() && open.shape == Shape::ReaderUnion {
            open.entries = vec![self.difference(DifferenceDetail::Branch, open.pair, open.place, None)];
        }
        Ok(child)
    }

    /// Advances the comparison of two records to the next field whose types must be compared, and returns these types
    /// with their path, or `None` at the end. On the way, it records a difference for a field that the writer lacks,
    /// unless the field or its enum type has a default.
    fn next_field(
        &mut self,
        open: &mut OpenPair,
        fields_path: PathId,
    ) -> Result<Option<(TypePair, PathId)>, EarlyExit> {
        let reader_graph = self.reader;
        let writer_graph = self.writer;
        let (SchemaKind::Record(reader), SchemaKind::Record(writer)) =
            (reader_graph.kind(open.pair.0), writer_graph.kind(open.pair.1))
        else {
            return Ok(None);
        };

        while let Some(field) = reader.fields.get(open.next) {
            let index = open.next;
            open.next += 1;
            self.budget.spend(1 + field.aliases.len())?;

            let writer_field = self.partner(field, index, writer, open.pair.1)?;
            let writer_type = match writer_field {
                Some(writer_field) => writer_field.schema,
                None if field.default.is_some() => continue,
                // Java compares an enum with a default of its own with the record, by mistake.
                None if has_enum_default(reader_graph.kind(field.schema)) => open.pair.1,
                None if !self.has_room(&open.entries) => continue,
                None => {
                    let step = Some(PathStep::Index(index));
                    open.entries.push(self.difference(
                        DifferenceDetail::MissingDefault(index),
                        open.pair,
                        fields_path,
                        step,
                    ));
                    continue;
                }
            };

            let pair = (field.schema, writer_type);
            return Ok(Some((pair, self.locate(pair, fields_path, &[PathStep::Index(index), PathStep::Word("type")]))));
        }
        Ok(None)
    }

    /// Returns the writer's field that the reader's `field` reads, by its name or an alias. As in Java, it fails if
    /// more than one of those names matches.
    fn partner<'w>(
        &self,
        field: &Field,
        index: usize,
        writer: &'w Record,
        writer_id: NodeId,
    ) -> Result<Option<&'w Field>, EarlyExit> {
        let names = std::iter::once(&field.name).chain(&field.aliases);
        let mut partners = names.filter_map(|name| writer.places.get(name)).filter_map(|at| writer.fields.get(*at));
        let partner = partners.next();
        if partners.next().is_some() {
            return Err(EarlyExit::Exception(format!(
                "Reader record field {} type:{} pos:{index} matches multiple fields in writer record schema {}",
                field.name,
                self.reader.kind(field.schema).upper_type_name(),
                text::print(self.writer, writer_id, [])
            )));
        }
        Ok(partner)
    }

    /// Records in the unfinished comparison `open` the differences of two nested types. Returns true if no further ones
    /// need comparing, because a branch of the reader's union can read the writer's type.
    fn add_child_result(&mut self, open: &mut OpenPair, list: List) -> bool {
        match open.shape {
            Shape::ReaderUnion => list == List::EMPTY,
            Shape::Unions => {
                if list != List::EMPTY && self.has_room(&open.entries) {
                    let index = open.next - 1;
                    let branch = self.writer.child(open.pair.1, index).unwrap_or(open.pair.1);
                    let pair = (open.pair.0, branch);
                    open.entries.push(self.difference(
                        DifferenceDetail::Branch,
                        pair,
                        open.place,
                        Some(PathStep::Index(index)),
                    ));
                }
                false
            }
            Shape::Element(_) | Shape::WriterUnion | Shape::Records { .. } => {
                if self.has_room(&open.entries) {
                    open.entries.extend((list != List::EMPTY).then_some(DifferenceEntry::Below(list, ())));
                }
                false
            }
        }
    }

    /// Returns the path of a pair of types, which is `parent` followed by `steps`. A pair that was met before needs no
    /// new path, because its differences keep their first one, so the result is then just `parent`.
    fn locate(&mut self, pair: TypePair, parent: PathId, steps: &[PathStep]) -> PathId {
        if self.memo.contains_key(&pair) {
            return parent;
        }
        steps.iter().fold(parent, |place, step| self.findings.locate(place, *step))
    }

    /// Whether the memory limit allows another difference in `entries`. It always allows the first, for the verdict.
    fn has_room(&self, entries: &[FoundEntry]) -> bool {
        entries.is_empty() || self.findings.size() <= MAX_REMEMBERED
    }

    fn check_names(&mut self, pair: TypePair, place: PathId) -> Vec<FoundEntry> {
        if self.candidates.names_match(pair.0, self.writer, pair.1) {
            return Vec::new();
        }
        vec![self.difference(DifferenceDetail::Name, pair, place, Some(PathStep::Word("name")))]
    }

    fn difference(
        &mut self,
        detail: DifferenceDetail,
        pair: TypePair,
        place: PathId,
        step: Option<PathStep>,
    ) -> FoundEntry {
        let place = step.map_or(place, |step| self.findings.locate(place, step));
        self.findings.add(FoundDifference { detail, pair, place })
    }
}

/// Whether Avro can read a value that was written as `from` as the type `to`, such as an `int` as a `long`.
pub(crate) fn promotes(from: Primitive, to: Primitive) -> bool {
    use Primitive::{Bytes, Double, Float, Int, Long, String};
    from == to
        || matches!(
            (from, to),
            (Int, Long | Float | Double) | (Long, Float | Double) | (Float, Double) | (String, Bytes) | (Bytes, String)
        )
}

fn has_enum_default(kind: &SchemaKind) -> bool {
    matches!(kind, SchemaKind::Enum(enumeration) if enumeration.default.is_some())
}
