//! Collects the differences that a comparison of two Avro schemas finds. Paths and texts are made only for those that
//! are reported.

use std::collections::HashSet;

use super::difference_kind::AvroDifferenceKind;
use crate::avro::model::{Graph, NodeId, SchemaKind};
use crate::difference::Difference;
use crate::difference_lists::{DifferenceEntry, DifferenceLists, List, Visit};
use crate::json_text::utf16_order;
use crate::reported::DifferenceCollector;

/// Two types that are compared: one of the reader's schema, then one of the writer's.
pub(crate) type TypePair = (NodeId, NodeId);

/// All differences that a comparison of two Avro schemas has found so far, with the steps of their paths.
pub(crate) struct FoundDifferences {
    all: Vec<FoundDifference>,
    lists: DifferenceLists<DifferenceIndex, ()>,
    locations: Vec<(PathId, PathStep)>,
}

/// The index of one difference in `FoundDifferences::all`.
#[derive(Clone, Copy)]
pub(crate) struct DifferenceIndex(usize);

/// One difference between two types, or a link to the differences of two types nested in them.
pub(crate) type FoundEntry = DifferenceEntry<DifferenceIndex, ()>;

/// A handle to the path of a difference, such as `/fields/0/type`, whose steps `FoundDifferences` stores. A field has its index
/// in the reader's record, and a branch its index in the writer's union.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct PathId(usize);

#[derive(Clone, Copy)]
pub(crate) enum PathStep {
    Word(&'static str),
    Index(usize),
}

pub(crate) struct FoundDifference {
    pub(crate) detail: DifferenceDetail,
    pub(crate) pair: TypePair,
    pub(crate) place: PathId,
}

#[derive(Clone, Copy)]
pub(crate) enum DifferenceDetail {
    Type,
    Name,
    FixedSize,
    Symbols,
    Branch,
    /// The reader's field at this index has no default, and the writer lacks it.
    MissingDefault(usize),
}

impl PathId {
    pub(crate) const ROOT: Self = Self(0);
}

impl FoundDifferences {
    pub(crate) fn new() -> Self {
        Self { all: Vec::new(), lists: DifferenceLists::new(), locations: vec![(PathId::ROOT, PathStep::Word(""))] }
    }

    /// Returns the number of stored differences plus the entries in all lists of them, as a measure of memory.
    pub(crate) fn size(&self) -> usize {
        self.all.len() + self.lists.entries()
    }

    pub(crate) fn add(&mut self, finding: FoundDifference) -> FoundEntry {
        self.all.push(finding);
        DifferenceEntry::Own(DifferenceIndex(self.all.len() - 1), ())
    }

    pub(crate) fn locate(&mut self, parent: PathId, step: PathStep) -> PathId {
        self.locations.push((parent, step));
        PathId(self.locations.len() - 1)
    }

    pub(crate) fn keep(&mut self, entries: Vec<FoundEntry>) -> List {
        self.lists.keep(entries)
    }

    /// Flattens `list` and its nested lists into the differences to report, in order, up to the size limit of a report.
    pub(crate) fn report(&self, list: List, reader: &Graph, writer: &Graph) -> Vec<Difference> {
        let mut reported = DifferenceCollector::default();
        self.lists.walk(list, |visit| {
            if let Visit::Difference(id, ()) = visit {
                let difference = self.difference(&self.all[id.0], reader, writer);
                let bytes = difference.path.len() + difference.info.len();
                reported.add(difference, bytes);
            }
            !reported.is_full()
        });
        reported.into_vec()
    }

    pub(crate) fn all(&self) -> &[FoundDifference] {
        &self.all
    }

    pub(crate) fn difference(&self, finding: &FoundDifference, reader: &Graph, writer: &Graph) -> Difference {
        let left = reader.kind(finding.pair.0);
        let right = writer.kind(finding.pair.1);
        let left_type = left.upper_type_name();
        let right_type = right.upper_type_name();
        let (kind, info) = match finding.detail {
            DifferenceDetail::Type => (
                AvroDifferenceKind::TypeMismatch,
                format!("reader type: {left_type} not compatible with writer type: {right_type}"),
            ),
            DifferenceDetail::Name => {
                let name = right.named().map(|named| named.name.full()).unwrap_or_default();
                (AvroDifferenceKind::NameMismatch, format!("expected: {name}"))
            }
            DifferenceDetail::FixedSize => (AvroDifferenceKind::FixedSizeMismatch, sizes(left, right)),
            DifferenceDetail::Symbols => (AvroDifferenceKind::MissingEnumSymbols, missing_symbols(left, right)),
            DifferenceDetail::Branch => {
                (AvroDifferenceKind::MissingUnionBranch, format!("reader union lacking writer type: {right_type}"))
            }
            DifferenceDetail::MissingDefault(index) => {
                (AvroDifferenceKind::ReaderFieldMissingDefaultValue, field_name(left, index))
            }
        };
        Difference { kind: kind.into(), path: self.path(finding.place), info }
    }

    fn path(&self, place: PathId) -> String {
        if place == PathId::ROOT {
            return "/".to_owned();
        }
        let mut steps = Vec::new();
        let mut at = place;
        while at != PathId::ROOT {
            let (parent, step) = self.locations[at.0];
            steps.push(step);
            at = parent;
        }
        steps.iter().rev().fold(String::new(), |path, step| match step {
            PathStep::Word(word) => path + "/" + word,
            PathStep::Index(index) => path + "/" + &index.to_string(),
        })
    }
}

fn sizes(reader: &SchemaKind, writer: &SchemaKind) -> String {
    match (reader, writer) {
        (SchemaKind::Fixed(reader), SchemaKind::Fixed(writer)) => {
            format!("expected: {}, found: {}", writer.size, reader.size)
        }
        _ => String::new(),
    }
}

/// Prints the writer's enum symbols that the reader lacks as Java prints a sorted set, such as `[BLUE, RED]`.
fn missing_symbols(reader: &SchemaKind, writer: &SchemaKind) -> String {
    let (SchemaKind::Enum(reader), SchemaKind::Enum(writer)) = (reader, writer) else {
        return String::new();
    };
    let known: HashSet<&String> = reader.symbols.iter().collect();
    let mut missing: Vec<&str> =
        writer.symbols.iter().filter(|symbol| !known.contains(symbol)).map(String::as_str).collect();
    missing.sort_by(|left, right| utf16_order(left, right));
    format!("[{}]", missing.join(", "))
}

fn field_name(reader: &SchemaKind, index: usize) -> String {
    match reader {
        SchemaKind::Record(record) => record.fields.get(index).map(|field| field.name.clone()).unwrap_or_default(),
        _ => String::new(),
    }
}
