//! The verdict that a registry would give on two schemas, without an explanation.

use crate::files::text::LinkedSchema;
use registrar_formats::{ProtobufRules, compatibility_with};
use registrar_model::{Level, Policy};

/// Returns whether a registry would find `new` compatible with `old` at this level and policy. A schema that cannot be
/// parsed is never compatible.
pub(crate) fn is_compatible(new: &LinkedSchema, old: &LinkedSchema, level: Level, policy: Policy) -> bool {
    let (Ok(new), Ok(old)) = (new.parsed(), old.parsed()) else { return false };
    let is_same_language = new.schema_type() == old.schema_type();
    let reads = |reader, writer| {
        is_same_language && compatibility_with(policy, ProtobufRules::default(), reader, writer).is_empty()
    };
    (!level.checks_backward() || reads(&new, &old)) && (!level.checks_forward() || reads(&old, &new))
}
