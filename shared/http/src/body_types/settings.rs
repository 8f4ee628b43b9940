//! Configuration and modes (rest-api.md §3.9, §3.10).

use super::schema::{METADATA, RULE_SET};
use super::shape::Shape::{Choice, Flag, Object, Text};
use super::shape::{Member, Type, names, nullable, sometimes};
use registrar_model::{Level, Mode, Policy};

pub(super) fn levels() -> Vec<&'static str> {
    names(Level::ALL, Level::name)
}

fn policies() -> Vec<&'static str> {
    names(Policy::ALL, Policy::name)
}

pub(super) fn modes() -> Vec<&'static str> {
    names(Mode::ALL, Mode::name)
}

const ALIAS: &str = "The subject that answers requests for this one.";
const ALIAS_FOR_DEKS: &str = "The same for requests to the key registry.";
const NORMALIZE: &str = "Whether schemas are normalized.";
const VALIDATE_FIELDS: &str = "Whether the fields of schemas must follow stricter rules.";
const VALIDATE_NEW_SCHEMAS: &str =
    "Whether new schemas must follow the strict rules of their language, such as those for default values.";
const VALIDATE_RULES: &str = "Stored without effect.";
const LEVEL: &str = "Which earlier versions a new one must be compatible with, and in which direction.";
const POLICY: &str = "How strict the check is.";
const GROUP: &str =
    "A metadata property whose value divides versions into groups; only versions of one group are compared.";
const DEFAULT_METADATA: &str = "Metadata of each new schema, below those of the request.";
const OVERRIDE_METADATA: &str = "Metadata of each new schema, above those of the request.";
const DEFAULT_RULE_SET: &str = "Rules of each new schema, below those of the request.";
const OVERRIDE_RULE_SET: &str = "Rules of each new schema, above those of the request.";

pub(crate) static CONFIG: Type = Type {
    name: "Config",
    meaning: "A configuration. Members that are not set are left out.",
    members: &[
        sometimes("alias", Text, ALIAS),
        sometimes("aliasForDeks", Text, ALIAS_FOR_DEKS),
        sometimes("normalize", Flag, NORMALIZE),
        sometimes("validateFields", Flag, VALIDATE_FIELDS),
        sometimes("validateNewSchemas", Flag, VALIDATE_NEW_SCHEMAS),
        sometimes("validateRules", Flag, VALIDATE_RULES),
        sometimes("compatibilityLevel", Choice(levels), LEVEL),
        sometimes("compatibilityPolicy", Choice(policies), POLICY),
        sometimes("compatibilityGroup", Text, GROUP),
        sometimes("defaultMetadata", Object(&METADATA), DEFAULT_METADATA),
        sometimes("overrideMetadata", Object(&METADATA), OVERRIDE_METADATA),
        sometimes("defaultRuleSet", Object(&RULE_SET), DEFAULT_RULE_SET),
        sometimes("overrideRuleSet", Object(&RULE_SET), OVERRIDE_RULE_SET),
    ],
};

pub(crate) static CONFIG_UPDATE: Type = Type {
    name: "ConfigUpdateRequest",
    meaning: "Changes of a configuration: a missing member stays as it is, null clears it. In the answer, all members \
              that are set after the change.",
    members: CONFIG_UPDATE_MEMBERS,
};

const CONFIG_UPDATE_MEMBERS: &[Member] = &[
    nullable("alias", Text, ALIAS),
    nullable("aliasForDeks", Text, ALIAS_FOR_DEKS),
    nullable("normalize", Flag, NORMALIZE),
    nullable("validateFields", Flag, VALIDATE_FIELDS),
    nullable("validateNewSchemas", Flag, VALIDATE_NEW_SCHEMAS),
    nullable("validateRules", Flag, VALIDATE_RULES),
    nullable("compatibility", Choice(levels), LEVEL),
    nullable("compatibilityPolicy", Choice(policies), POLICY),
    nullable("compatibilityGroup", Text, GROUP),
    nullable("defaultMetadata", Object(&METADATA), DEFAULT_METADATA),
    nullable("overrideMetadata", Object(&METADATA), OVERRIDE_METADATA),
    nullable("defaultRuleSet", Object(&RULE_SET), DEFAULT_RULE_SET),
    nullable("overrideRuleSet", Object(&RULE_SET), OVERRIDE_RULE_SET),
];

pub(crate) static MODE: Type = Type {
    name: "Mode",
    meaning: "A mode; an empty object if no mode is set.",
    members: &[sometimes("mode", Choice(modes), "The mode.")],
};

pub(crate) static MODE_UPDATE: Type = Type {
    name: "ModeUpdateRequest",
    meaning: "The mode to set. The answer repeats the request.",
    members: &[nullable(
        "mode",
        Text,
        "READWRITE, READONLY, READONLY_OVERRIDE, IMPORT or FORWARD, in any case; null clears it.",
    )],
};
