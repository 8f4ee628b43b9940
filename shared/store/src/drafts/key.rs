//! The sort keys of drafts, which lie in the partition of their subject.

use crate::DraftNumber;

pub(crate) const DRAFTS: &str = "DR";

pub(crate) fn draft_sk(number: DraftNumber) -> String {
    format!("{DRAFTS}#{:010}", number.0)
}
