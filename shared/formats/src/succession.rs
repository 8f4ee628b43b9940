//! What a check regards besides the texts of two schemas: states, compatibility groups, reserved fields (rest-api.md §6.8).

use crate::Schema;
use registrar_model::{Level, Metadata};
use std::collections::BTreeSet;

const RESERVED: &str = "confluent:reserved";

/// Returns whether a check by `level` regards disabled versions (`docs/guides/version-states.md`).
pub fn regards_disabled(level: Level) -> bool {
    level.is_transitive()
}

/// Returns whether two schemas are compared if `compatibilityGroup` names the property `group`. Schemas without that
/// property are a group, too.
pub fn is_same_group(group: &str, new: Option<&Metadata>, old: Option<&Metadata>) -> bool {
    new.and_then(|metadata| metadata.property(group)) == old.and_then(|metadata| metadata.property(group))
}

/// Returns the messages of `validateFields`: names in `confluent:reserved` must stay reserved, and free (§6.8.1). `old` is the
/// metadata of the newest version that the check regards, whatever its group.
pub fn reserved_fields(schema: &Schema, new: Option<&Metadata>, old: Option<&Metadata>) -> Vec<String> {
    let new_names = reserved_names(new);
    let old_names = reserved_names(old);
    let fields = schema.top_level_fields();
    let dropped = old_names.difference(&new_names).map(|name| {
        format!("The new schema has reserved field {name} removed from its metadata which is present in the old schema's metadata.")
    });
    let taken = new_names
        .iter()
        .filter(|name| fields.contains(name))
        .map(|name| format!("The new schema has field that conflicts with the reserved field {name}."));
    dropped.chain(taken).collect()
}

fn reserved_names(metadata: Option<&Metadata>) -> BTreeSet<String> {
    let names = metadata.and_then(|metadata| metadata.property(RESERVED)).unwrap_or_default();
    names.split(',').map(str::trim).filter(|name| !name.is_empty()).map(str::to_owned).collect()
}
