//! Helps people to review schemas: lists of their fields, changes by field, lints, and the causes of incompatibilities.
//! Confluent's verdicts do not depend on this.
//!
//! ```
//! use registrar_formats::{Strictness, parse, advice};
//! use registrar_model::SchemaType;
//!
//! let outline = |text| advice::outline(&parse(SchemaType::Protobuf, text, &[], Strictness::New)?);
//! let (old, new) = (outline("message A { optional int32 b = 1; }")?, outline("message A {}")?);
//! assert_eq!(advice::changes(&old, &new)[0].path, "A.b");
//! assert_eq!(advice::lint(&[old], &new)[0].rule, advice::LintRule::NumberNotReserved);
//! # Ok::<(), registrar_formats::SchemaError>(())
//! ```

pub(crate) mod cause;
mod causes;
mod change_review;
mod change_scope;
mod changed_part;
mod changes;
mod field_tree;
mod file_paths;
mod finding_ids;
pub(crate) mod harm;
mod harmless;
mod inspect;
pub(crate) mod likeness;
mod lineage;
mod lint;
pub(crate) mod lint_rule;
mod lint_search;
pub(crate) mod loss_kind;
mod losses;
mod mismatch;
mod normal_form;
mod order_changes;
pub(crate) mod pairing;
mod producer_advice;
mod remedy;
mod review_error;
mod spelling;

pub use crate::avro::advice::ineffective::ineffective_attributes;
#[doc(hidden)]
pub use crate::avro::advice::step::lost_defaults;
pub use crate::declared_type::TypeCategory;
pub use crate::direction::Direction;
pub use crate::outline::{Cardinality, Declaration, Facts, Links, Outline, SubschemaRole, TypeOutline};
pub use crate::site::Site;
pub use cause::{Cause, Edit, Probe, Step};
#[doc(hidden)]
pub use causes::PairAnalysis;
pub use causes::{ADVICE_STEPS, Causes, Version, causes};
#[doc(hidden)]
pub use change_review::{ChangeFinding, ChangeFindings, ChangeReview, Checks, NO_VERSION};
#[doc(hidden)]
pub use change_scope::ChangeScope;
#[doc(hidden)]
pub use changed_part::ChangedPart;
pub use changes::{FieldChange, FirstChanges, changes, first_changes};
pub use field_tree::{TreeRow, field_tree};
#[doc(hidden)]
pub use file_paths::resolve_uri;
#[doc(hidden)]
pub use finding_ids::FindingIds;
#[doc(hidden)]
pub use harm::{FindingId, NamedHarms};
pub use harmless::{can_read, prove_harmless};
pub use inspect::{Fingerprints, field_at, fingerprints, links, outline};
#[doc(hidden)]
pub use lineage::continuations;
pub use lint::lint;
pub use lint_rule::{Lint, LintRule};
pub use loss_kind::LossKind;
pub use losses::{DATA_LOSS_RULE, Loss, Losses, losses, may_misread};
pub use mismatch::{Mismatch, mismatch, reference_changes};
pub use normal_form::{
    comparable, enums_with_moved_default, fields_with_moved_default, resolved_outline, rounded_defaults,
};
#[doc(hidden)]
pub use order_changes::order_changes;
#[doc(hidden)]
pub use producer_advice::ProducerAdvice;
#[doc(hidden)]
pub use review_error::ReviewError;

pub use file_paths::{PlacedDocument, document_paths, path_of_url, relative_to};
pub use likeness::Likeness;
pub use remedy::remedy;
#[doc(hidden)]
pub use spelling::remove_java_strings;
pub use spelling::{JAVA_STRING, likeness};
