//! Drafts (`docs/guides/drafts.md`).

use super::schema::{METADATA, REFERENCE, RULE_SET, schema_types};
use super::shape::Shape::{Choice, Integer, List, Object, Text, Time};
use super::shape::{Type, always, sometimes};

pub(crate) static DRAFT: Type = Type {
    name: "Draft",
    meaning: "A schema that waits for approval. Only the read of one draft has the members from `references` on.",
    members: &[
        always("subject", Text, "The subject, with its context unless that is the default one."),
        always("draft", Integer(1), "The number of the draft in its subject. It is never given again."),
        always("schemaType", Choice(schema_types), "The schema language."),
        sometimes("createdBy", Text, "The principal that created it; absent if the caller was anonymous."),
        sometimes("ts", Time, "When it was created, in milliseconds since 1970; not in the answer to its creation."),
        sometimes("references", List(&Object(&REFERENCE)), "The schemas it refers to, with -1 replaced by a number."),
        sometimes("metadata", Object(&METADATA), "The metadata, if there are any."),
        sometimes("ruleSet", Object(&RULE_SET), "The rules, if there are any."),
        sometimes("schema", Text, "The schema text as it was posted."),
    ],
};
