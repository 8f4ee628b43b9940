//! The variables of approval and of strict names (`docs/guides/drafts.md`).

use super::{BOOLEAN, Variable, boolean, set};

pub(super) static VARIABLES: &[Variable] = &[
    Variable {
        name: "REGISTRAR_REQUIRE_APPROVAL",
        values: BOOLEAN,
        meaning: "refuse new versions to callers who may not approve drafts; in an open registry all may; default false",
        set: |settings, value| set(&mut settings.registry.require_approval, boolean(value)),
    },
    Variable {
        name: "REGISTRAR_SELF_APPROVAL",
        values: BOOLEAN,
        meaning: "whether the author of a draft may approve it; default false",
        set: |settings, value| set(&mut settings.registry.self_approval, boolean(value)),
    },
    Variable {
        name: "REGISTRAR_STRICT_SUBJECT_NAMES",
        values: BOOLEAN,
        meaning: "refuse new versions and drafts unless subject and context have 1 to 249 of the characters a-zA-Z0-9._-; \
                  default false",
        set: |settings, value| set(&mut settings.registry.strict_subject_names, boolean(value)),
    },
];
