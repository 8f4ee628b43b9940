//! Collects the differences that a comparison of two Protobuf files finds, up to the limits of a report.

use super::difference_kind::ProtobufDifferenceKind;
use crate::difference::Difference;
use crate::reported::DifferenceCollector;

/// Which differences a comparison of two Protobuf schemas reports: the incompatible ones, or all.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Report {
    /// Only the incompatible differences are reported.
    Incompatible,
    /// The compatible differences, such as an added field, are reported as well as the incompatible ones.
    All,
}

pub(crate) struct FoundDifferences {
    report: Report,
    reported: DifferenceCollector,
    /// How many incompatible differences were found, including those beyond the limits of the report.
    incompatible: usize,
}

impl FoundDifferences {
    pub(crate) fn new(report: Report) -> Self {
        Self { report, reported: DifferenceCollector::default(), incompatible: 0 }
    }

    pub(crate) fn incompatible(&self) -> usize {
        self.incompatible
    }

    pub(crate) fn add(&mut self, kind: ProtobufDifferenceKind, path: impl FnOnce() -> String) {
        let incompatible = kind.is_incompatible();
        self.incompatible += usize::from(incompatible);
        if (self.report == Report::Incompatible && !incompatible) || self.reported.is_full() {
            return;
        }
        let path = path();
        let bytes = path.len();
        self.reported.add(Difference::at(kind, path), bytes);
    }

    pub(crate) fn into_differences(self) -> Vec<Difference> {
        self.reported.into_vec()
    }
}
