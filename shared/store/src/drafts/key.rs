//! The sort keys of drafts, which lie in the partition of their subject, and the keys of their index.

use crate::DraftNumber;
use crate::subjects::key::subject_hash;
use registrar_model::Subject;

pub(crate) const DRAFTS: &str = "DR";
/// It lies among the fetches, whose items every release tolerates.
pub(crate) const DRAFT_INDEX_PK: &str = "USE/D";

pub(crate) fn draft_sk(number: DraftNumber) -> String {
    format!("{DRAFTS}#{:010}", number.0)
}

/// A context and a name together can be longer than a sort key. Such a subject is sorted by its beginning, and then by
/// its hash.
pub(crate) fn drafted_sk(subject: &Subject) -> String {
    const SORTED_BYTES: usize = 900;
    let text = subject.to_string();
    if text.len() <= SORTED_BYTES {
        return format!("={text}");
    }
    format!("={}{}", &text[..text.floor_char_boundary(SORTED_BYTES)], subject_hash(subject))
}
