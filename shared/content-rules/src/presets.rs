//! Ready-made content rules that a user can add by name, such as `camel-case-fields`.

use registrar_model::{ContentRule, ContentRuleName, ContentRuleType};

/// A ready-made content rule that a user selects by name, such as `camel-case-fields`. It has no scope or severity.
#[derive(Debug)]
pub struct Preset {
    /// The name of the preset. A rule that is made from it gets the same name, unless the request gives another.
    pub name: &'static str,
    rule_type: ContentRuleType,
    config: &'static str,
    description: &'static str,
}

impl Preset {
    /// Builds the preset's rule, with severity ERROR and for all schemas. `None` if its name is not a valid rule name.
    pub fn rule(&self) -> Option<ContentRule> {
        let rule = ContentRule::new(ContentRuleName::parse(self.name)?, self.rule_type, self.config.to_owned());
        Some(ContentRule { description: Some(self.description.to_owned()), ..rule })
    }
}

/// The ready-made content rules that a user can select by name, in alphabetical order.
pub static PRESETS: &[Preset] = &[
    Preset {
        name: "camel-case-fields",
        rule_type: ContentRuleType::NamingConvention,
        config: r#"{"field":"fields","pattern":"^[a-z][a-zA-Z0-9]*$"}"#,
        description: "Fields have names such as orderId",
    },
    Preset {
        name: "documented",
        rule_type: ContentRuleType::FieldRequired,
        config: r#"{"field":"doc"}"#,
        description: "The schema says what it is for",
    },
    Preset {
        name: "documented-fields",
        rule_type: ContentRuleType::Cel,
        config: r#"{"expression":"schema.fields.all(f, has(f.doc))","message":"every field needs a doc"}"#,
        description: "Every field says what it means",
    },
    Preset {
        name: "evolution-lint",
        rule_type: ContentRuleType::Lint,
        config: r#"{"checks":["data-loss","number-not-reserved","name-reused","rename-without-alias"],"allow_force":true}"#,
        description: "No change that is compatible and still loses or misreads data",
    },
    Preset {
        name: "max-100-kib",
        rule_type: ContentRuleType::MaxSize,
        config: r#"{"max_bytes":102400}"#,
        description: "The text has at most 100 KiB",
    },
    Preset {
        name: "owned",
        rule_type: ContentRuleType::Cel,
        config: concat!(
            r#"{"expression":"has(schema.owner) || 'owner' in schema.metadata.properties","#,
            r#""message":"the configuration needs the option owner, or the metadata need the property owner"}"#
        ),
        description: "The configuration or the metadata name an owner",
    },
    Preset {
        name: "owned-new-subjects",
        rule_type: ContentRuleType::Cel,
        config: concat!(
            r#"{"expression":"!has(schema.firstVersion) || has(schema.owner) || 'owner' in schema.metadata.properties","#,
            r#""message":"a new subject needs the option owner in its configuration, or the property owner in its metadata"}"#
        ),
        description: "A new subject has an owner; existing subjects need none",
    },
    Preset {
        name: "pascal-case-types",
        rule_type: ContentRuleType::NamingConvention,
        config: r#"{"field":"types","pattern":"^[A-Z][a-zA-Z0-9]*$"}"#,
        description: "Types have names such as OrderItem",
    },
    Preset {
        name: "production",
        rule_type: ContentRuleType::Cel,
        config: concat!(
            r#"{"expression":"schema.size <= 102400 && has(schema.name) && schema.name.matches('^[A-Z][a-zA-Z0-9]*$') && "#,
            r#"['id', 'timestamp'].all(name, schema.fields.exists(f, f.name == name))","message":"the schema needs a name "#,
            r#"such as OrderItem and the fields id and timestamp, and may have at most 100 KiB"}"#
        ),
        description: "At most 100 KiB, a name such as OrderItem, and the fields id and timestamp",
    },
    Preset {
        name: "snake-case-fields",
        rule_type: ContentRuleType::NamingConvention,
        config: r#"{"field":"fields","pattern":"^[a-z][a-z0-9]*(_[a-z0-9]+)*$"}"#,
        description: "Fields have names such as order_id",
    },
];
