//! The table keys of drafts (proposed schemas), which are stored in their subject's partition, and of the index of
//! subjects that have drafts.

use crate::DraftNumber;
use crate::subjects::key::subject_hash;
use registrar_model::Subject;

pub(crate) const DRAFTS: &str = "DR";
/// The partition key of the index of subjects with drafts. It begins with `USE/`, because older releases accept unknown
/// items under that prefix.
pub(crate) const DRAFT_INDEX_PK: &str = "USE/D";

pub(crate) fn draft_sk(number: DraftNumber) -> String {
    format!("{DRAFTS}#{:010}", number.0)
}

/// Returns a subject's sort key in the index of drafts. A context and a name together can be too long for a sort key,
/// so a long subject is cut, and its hash is appended.
pub(crate) fn drafted_sk(subject: &Subject) -> String {
    const SORTED_BYTES: usize = 900;
    let text = subject.to_string();
    if text.len() <= SORTED_BYTES {
        return format!("={text}");
    }
    format!("={}{}", &text[..text.floor_char_boundary(SORTED_BYTES)], subject_hash(subject))
}
