//! Settings of a server, fixed for the life of a process.

use crate::{KeyProvider, SchemaRequest};
use registrar_formats::ProtobufRules;
use registrar_model::{ConfigUpdate, IdRange, Level, NamePattern, RuleSet, SchemaType, Update};
use registrar_store::MAX_PINS_PER_COMMIT;
use std::sync::Arc;

/// The pins of this many references are written well within the time of one request.
pub const MAX_REFERENCES: usize = 1_000;

/// Server settings (rest-api.md appendix C), and limits that the reference does not have.
#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "each is one independent setting of the reference")]
pub struct Settings {
    /// Compatibility level where none is set.
    pub default_level: Level,
    /// Whether modes may be changed.
    pub mode_mutability: bool,
    /// Default of the configuration member `validateFields`.
    pub validate_fields: bool,
    /// Default of the configuration member `validateNewSchemas`.
    pub validate_new_schemas: bool,
    /// Whether an empty or `*` subject is refused on register.
    pub reject_empty_subject: bool,
    /// Whether a new version or draft needs a subject that is [strict](registrar_model::Subject::is_strict).
    pub strict_subject_names: bool,
    /// Whether a new version needs the right to approve drafts.
    pub require_approval: bool,
    /// Whether the author of a draft may approve it.
    pub self_approval: bool,
    /// Whether one reference name at two versions is an error.
    pub strict_reference_versions: bool,
    /// Whether a check says which schema would be accepted instead, if it knows.
    pub compatibility_advice: bool,
    /// Whether rule sets are dropped from requests, as Confluent's open server does.
    pub drop_rule_sets: bool,
    /// Whether associations are offered; otherwise their paths are unknown.
    pub associations: bool,
    /// Whether registrations write search hints, and searches are answered.
    pub search: bool,
    /// Whether reading by id needs a readable subject that uses the id, and not a right on the context.
    pub ids_by_subject: bool,
    /// The contexts, with their dots, in which a subject that names none is looked for (rest-api.md §2.3).
    pub searched_contexts: Vec<NamePattern>,
    /// The KMS keys that the server uses for shared KEKs.
    pub key_providers: Vec<Arc<dyn KeyProvider>>,
    /// The rules that oneofs of Protobuf are compared by.
    pub protobuf_rules: ProtobufRules,
    /// The ids that new schemas get. Those of different writers must not overlap.
    pub id_range: IdRange,
    /// Most references of one schema; not more than [`MAX_REFERENCES`].
    pub max_references: usize,
    /// Most pins that one transaction removes; not more than [`MAX_PINS_PER_COMMIT`].
    pub pins_per_commit: usize,
    /// Most schemas that one schema may reach through references.
    pub max_reference_closure: usize,
    /// Longest schema text in bytes.
    pub max_schema_bytes: usize,
    /// Most bytes of all schemas that one schema reaches through references.
    pub max_referenced_bytes: usize,
    /// How deeply a schema may nest; not more than [`registrar_formats::MAX_NESTING`], which holds in any case.
    pub max_nesting: usize,
    /// Most values of a schema and of all it reaches through references, as [`registrar_formats::Extent`] counts.
    pub max_values: usize,
    /// Most steps of a check of compatibility, all versions together.
    pub max_check_steps: u64,
    /// Work on a text of more bytes than this asks the [`crate::Scheduler`] first.
    pub long_work_bytes: usize,
    /// Most bytes of schemas that one answer lists.
    pub max_answer_bytes: usize,
    /// Most bytes of memory for items of an embedded table; 0 for no cache.
    pub item_cache_bytes: usize,
    /// Most bytes of memory for what follows from schema texts: stored texts, hashes, parsed schemas; 0 for no cache.
    pub schema_cache_bytes: usize,
    /// Schema types that can be registered, in the order `GET /schemas/types` lists them.
    pub schema_types: Vec<SchemaType>,
}

impl Settings {
    /// Drops the parts of a request that this server does not keep (rest-api.md §6.12).
    pub(crate) fn restrict(&self, request: &mut SchemaRequest) {
        if self.drop_rule_sets {
            request.rule_set = None;
        }
    }

    /// The same for a configuration: either rule set clears both.
    pub(crate) fn restrict_config(&self, update: &mut ConfigUpdate) {
        let sets = |rules: &Update<RuleSet>| matches!(rules, Update::Set(_));
        if self.drop_rule_sets && (sets(&update.default_rule_set) || sets(&update.override_rule_set)) {
            update.default_rule_set = Update::Clear;
            update.override_rule_set = Update::Clear;
        }
    }
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            default_level: Level::Backward,
            mode_mutability: true,
            validate_fields: false,
            validate_new_schemas: true,
            reject_empty_subject: false,
            strict_subject_names: false,
            require_approval: false,
            self_approval: false,
            strict_reference_versions: false,
            associations: true,
            search: true,
            ids_by_subject: false,
            searched_contexts: vec![NamePattern::ALL],
            key_providers: Vec::new(),
            compatibility_advice: false,
            drop_rule_sets: false,
            protobuf_rules: ProtobufRules::Newest,
            id_range: IdRange::ALL,
            max_references: MAX_REFERENCES,
            pins_per_commit: MAX_PINS_PER_COMMIT,
            max_reference_closure: 1_000,
            max_schema_bytes: 4_500_000,
            max_referenced_bytes: 9_000_000,
            max_nesting: registrar_formats::MAX_NESTING,
            max_values: 120_000,
            max_check_steps: registrar_formats::DEFAULT_STEPS,
            long_work_bytes: crate::LIGHT_BYTES,
            max_answer_bytes: 10_000_000,
            item_cache_bytes: 64_000_000,
            schema_cache_bytes: 64_000_000,
            schema_types: SchemaType::ALL.to_vec(),
        }
    }
}
