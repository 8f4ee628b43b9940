//! The query parameters (rest-api.md §1.6, §1.7, §4). A handler sees those that its route names in `.query(…)`.

use super::route::Parameter;
use crate::body_types::Shape;
use crate::body_types::access::actions;
use crate::body_types::association::{lifecycles, listed_lifecycles};
use crate::body_types::key_registry::algorithms;

const fn flag(name: &'static str, meaning: &'static str) -> Parameter {
    Parameter { name, shape: Shape::Flag, meaning }
}

const fn text(name: &'static str, meaning: &'static str) -> Parameter {
    Parameter { name, shape: Shape::Text, meaning }
}

const fn texts(name: &'static str, meaning: &'static str) -> Parameter {
    Parameter { name, shape: Shape::List(&Shape::Text), meaning }
}

/// `least` is the lower bound in `docs/reference/openapi.json`. The handler reads the value with `Query::integer` and checks the bound.
const fn integer(name: &'static str, least: i32, meaning: &'static str) -> Parameter {
    Parameter { name, shape: Shape::Integer(least), meaning }
}

pub(crate) static OFFSET: Parameter =
    integer("offset", 0, "How many items at the beginning of the list to skip; 0 if absent.");
pub(crate) static CURSOR: Parameter = text(
    "cursor",
    "Where the list goes on, from the `Link` header of the page before. Unlike an offset, it costs nothing. Only in registrar.",
);
pub(crate) static LIMIT: Parameter = integer(
    "limit",
    -1,
    "The maximum number of items. An absent value, one below 1 and one above the server's maximum mean the server's \
     default.",
);
pub(crate) static SUBJECT_PREFIX: Parameter = text(
    "subjectPrefix",
    "Only subjects with this prefix: `:.context:prefix` in a context, `:*:prefix` in all, `prefix` in the default one.",
);
pub(crate) static DELETED: Parameter = flag(
    "deleted",
    "Whether soft-deleted subjects and versions are included. It also lets a disabled version be read.",
);
pub(crate) static DELETED_ONLY: Parameter =
    flag("deletedOnly", "Whether only soft-deleted subjects and versions are included; wins over `deleted`.");
pub(crate) static DELETED_AS_NEGATIVE: Parameter =
    flag("deletedAsNegative", "Whether all versions are listed, soft-deleted ones with a minus sign.");
pub(crate) static PERMANENT: Parameter =
    flag("permanent", "Whether the delete is permanent. It needs a soft delete before.");
pub(crate) static DELETED_KEYS: Parameter = flag("deleted", "Whether soft-deleted KEKs and DEKs are included.");
pub(crate) static DEK_SUBJECT_PREFIXES: Parameter =
    texts("subjectPrefix", "Only KEKs with a DEK whose subject begins with one of these texts.");
pub(crate) static ALGORITHM: Parameter = Parameter {
    name: "algorithm",
    shape: Shape::Choice(algorithms),
    meaning: "The cipher of the DEK; `AES256_GCM` if absent.",
};
pub(crate) static REWRAP: Parameter = flag(
    "rewrap",
    "Whether an existing version gets the new material. With a shared KEK the server wraps the same key again.",
);
pub(crate) static TEST_SHARING: Parameter =
    flag("testSharing", "Whether a shared KEK is stored only after its KMS key has wrapped and unwrapped a new key.");
pub(crate) static NORMALIZE: Parameter =
    flag("normalize", "Whether the schema is normalized first. The configuration may ask for it as well.");
pub(crate) static FORCE_REGISTER: Parameter =
    flag("force", "Whether the schema is stored without a compatibility check.");
pub(crate) static FORCE_MODE: Parameter =
    flag("force", "Whether mode IMPORT is set even if there are schemas; then no schema is deleted.");
pub(crate) static VERBOSE: Parameter = flag("verbose", "Whether the answer gives the reasons.");
pub(crate) static STORED: Parameter = flag(
    "stored",
    "Whether only what is set exactly here is answered, without defaults; if nothing is, that is an error at every level. It \
     wins over `defaultToGlobal`. Only in registrar.",
);
pub(crate) static DEFAULT_TO_GLOBAL: Parameter = flag(
    "defaultToGlobal",
    "Whether values that are not set here are taken from the context, the global settings or the server.",
);
pub(crate) static RECURSIVE: Parameter =
    flag("recursive", "Whether the modes of the subjects in the context are deleted as well.");
pub(crate) static LATEST_ONLY: Parameter =
    flag("latestOnly", "Whether only the latest version of each subject is listed.");
pub(crate) static FETCH_MAX_ID: Parameter = flag("fetchMaxId", "Whether the answer has the highest id of the context.");
pub(crate) static FORMAT: Parameter = text(
    "format",
    "The form of the schema text, by its type: `resolved` for Avro; `serialized` or `ignore_extensions` for \
     Protobuf. An absent, empty or unknown value means the stored text.",
);
pub(crate) static REFERENCE_FORMAT: Parameter =
    text("referenceFormat", "`qualified` adds the context to the subjects of references.");
pub(crate) static SUBJECT: Parameter = text(
    "subject",
    "The subject, or with `:.context:` the context, whose ids are searched; the default context if absent.",
);
pub(crate) static RULE_TYPE: Parameter = text("ruleType", "Only schemas with a rule of this type.");
pub(crate) static KEY: Parameter =
    texts("key", "Names of metadata properties, each with its `value` at the same position.");
pub(crate) static VALUE: Parameter = texts("value", "The values of the properties that `key` names.");
pub(crate) static FIND_TAGS: Parameter =
    texts("findTags", "Tags. The answer lists the entities of the schema with one of them. `*` means every tag.");
pub(crate) static ALIASES: Parameter =
    flag("aliases", "Whether schemas of an alias are listed as well, each with its aliases.");
pub(crate) static CONTEXT_PREFIX: Parameter =
    text("contextPrefix", "Only contexts whose names, with the dot in front, have this prefix.");
pub(crate) static RESOURCE_NAME: Parameter = text("resourceName", "The name of the topic.");
pub(crate) static RESOURCE_NAMESPACE: Parameter = text("resourceNamespace", "The namespace of the topic.");
pub(crate) static RESOURCE_TYPE: Parameter =
    text("resourceType", "The type of the resource. Only `topic` exists; another type finds nothing.");
pub(crate) static ASSOCIATION_TYPE: Parameter =
    texts("associationType", "Only associations of these types, `key` or `value`; of both if absent.");
pub(crate) static LIFECYCLE: Parameter =
    Parameter { name: "lifecycle", shape: Shape::Choice(lifecycles), meaning: "Only associations of this lifecycle." };
pub(crate) static LISTED_LIFECYCLE: Parameter = Parameter {
    name: "lifecycle",
    shape: Shape::List(&Shape::Choice(listed_lifecycles)),
    meaning: "Only schemas of subjects with an association of these lifecycles; `NONE` means without an association.",
};
pub(crate) static CONTEXT: Parameter = text(
    "context",
    "The context of the subjects in the body that name none, as `:.x:`; the prefix of a context sets it. For associations, `x` and \
     `.x` count only for a subject that exists or is made in that context.",
);
pub(crate) static DRY_RUN: Parameter = flag("dryRun", "Whether the request is only checked, and nothing is written.");
pub(crate) static CASCADE_LIFECYCLE: Parameter = flag(
    "cascadeLifecycle",
    "Whether the subjects of STRONG associations are deleted as well, with all their versions.",
);
pub(crate) static INCLUDE_SCHEMAS: Parameter =
    flag("includeSchemas", "Whether the answer has the latest schema of each subject.");
pub(crate) static CREATED_BY: Parameter =
    flag("createdBy", "Whether the answer names the principal that registered the version. Only in registrar.");
pub(crate) static ACTION: Parameter =
    Parameter { name: "action", shape: Shape::Choice(actions), meaning: "The action; `readServer` if absent." };
pub(crate) static RESOURCE: Parameter =
    text("resource", "A subject, or a context as `:.context:`; the registry if absent.");
pub(crate) static KEY_ID: Parameter = text("keyId", "The key whose rights are explained, instead of the caller's.");
pub(crate) static PRINCIPAL: Parameter =
    text("principal", "The principal whose rights are explained, such as `jwt:corp:ann`.");
pub(crate) static GROUP: Parameter = texts("group", "The groups of that principal, such as `jwt:corp:orders`.");
pub(crate) static EVENT_SUBJECT: Parameter = text(
    "subject",
    "Only events of this subject; of a context itself with `:.context:`, of the registry itself with `:.:`.",
);
pub(crate) static FROM: Parameter =
    Parameter { name: "from", shape: Shape::Time, meaning: "The millisecond at which the list begins." };
pub(crate) static NEWEST_FIRST: Parameter = flag("newestFirst", "Whether the list goes back in time.");
