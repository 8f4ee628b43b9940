//! Schemas for people who review them: outlines, changes by field, lints, causes. No compatibility verdict depends on
//! this.
//!
//! ```
//! use registrar_formats::{Strictness, parse, review};
//! use registrar_model::SchemaType;
//!
//! let outline = |text| review::outline(&parse(SchemaType::Protobuf, text, &[], Strictness::New)?);
//! let (old, new) = (outline("message A { optional int32 b = 1; }")?, outline("message A {}")?);
//! assert_eq!(review::changes(&old, &new)[0].path, "A.b");
//! assert_eq!(review::lint(&[old], &new)[0].rule, review::LintRule::NumberNotReserved);
//! # Ok::<(), registrar_formats::SchemaError>(())
//! ```

mod avro_step;
mod causes;
mod change_review;
mod change_scope;
mod changes;
mod field_tree;
mod file_paths;
mod finding_ids;
mod ineffective;
mod inspect;
mod lint;
mod lint_rule;
mod lint_search;
mod losses;
mod mismatch;
mod normal_form;
mod pairing;
mod producer_advice;
mod protobuf_scope;
mod remedy;
mod review_error;
mod spelling;
mod wire_lint;

pub use crate::cause::{Cause, Direction, Edit, Probe, Site, Step};
#[doc(hidden)]
pub use crate::changed_part::ChangedPart;
pub use crate::declared_type::{Cardinality, TypeCategory};
pub use crate::loss_kind::LossKind;
pub use crate::outline::{Declaration, Facts, Links, Outline, SubschemaRole, TypeOutline};
pub use causes::{ADVICE_STEPS, Causes, Version, causes};
#[doc(hidden)]
pub use causes::{PairAnalysis, causes_in_history};
pub use changes::{Change, FirstChanges, changes, first_changes};
pub use field_tree::{TreeRow, field_tree};
pub use ineffective::ineffective_attributes;
pub use inspect::{Fingerprints, field_at, fingerprints, links, outline};
pub use lint::lint;
pub use lint_rule::{Lint, LintRule};
pub use losses::{DATA_LOSS_RULE, Loss, Losses, drift, losses};
pub use mismatch::{Mismatch, mismatch, reference_changes};
pub use normal_form::{comparable, enums_with_moved_default, resolved_outline, rounded_defaults};
#[doc(hidden)]
pub use {
    crate::harm::{FindingId, NamedHarms},
    avro_step::lost_defaults,
    change_review::{ChangeFinding, ChangeFindings, ChangeReview, Checks, NO_VERSION},
    change_scope::ChangeScope,
    file_paths::resolve_uri,
    finding_ids::FindingIds,
    producer_advice::ProducerAdvice,
    review_error::ReviewError,
};

pub use crate::likeness::Likeness;
pub use file_paths::{PlacedDocument, document_paths, path_of_url, relative_to};
pub use remedy::remedy;
#[doc(hidden)]
pub use spelling::remove_java_strings;
pub use spelling::{JAVA_STRING, is_of_java, likeness};
