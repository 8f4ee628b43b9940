//! Refuses the requests after which a field that should be encrypted is written as plain text
//! (`docs/guides/field-encryption.md`). `REGISTRAR_EXACT_CONFLUENT` turns all of this off.

mod configurations;
mod producers;
mod successors;

use registrar_contracts::{Contract, EncryptionRule, encryption_rules};
use registrar_formats::Schema;
use registrar_model::SchemaContent;

pub(crate) fn contract<'a>(schema: &'a Schema, content: &'a SchemaContent) -> Contract<'a> {
    Contract { metadata: content.metadata.as_ref(), rule_set: content.rule_set.as_ref(), ..Contract::new(schema, &[]) }
}

/// Returns whether a version has an encryption rule that a client or a gateway runs. It needs no parsing.
pub(crate) fn has_running_rule(content: &SchemaContent) -> bool {
    encryption_rules(content.rule_set.as_ref()).iter().any(EncryptionRule::runs_anywhere)
}
