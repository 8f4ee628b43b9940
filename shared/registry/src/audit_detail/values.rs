//! Lists the values of objects such as configurations, so that an audit event can say which have changed. The values
//! have the names that the REST API uses.

use super::{Audited, AuditedValues};
use crate::exporters::EXPORTER_URL;
use registrar_model::{Config, ConfigOption, ContentRule, EnableAt, JavaString, Kek, Metadata, Policy, Rule, RuleSet};
use registrar_store::{ExporterItem, ExporterValue};

fn list<'a>(items: impl Iterator<Item = &'a str>) -> Option<String> {
    let items: Vec<_> = items.collect();
    (!items.is_empty()).then(|| format!("[{}]", items.join(", ")))
}

/// Lists a configuration's values for the audit, except the compatibility level, with which every detail begins.
impl Audited for Config {
    fn list_values(&self, values: &mut AuditedValues) {
        values.add("alias", self.alias.as_ref());
        values.add("aliasForDeks", self.alias_for_deks.as_ref());
        values.add("normalize", self.normalize);
        values.add("validateFields", self.validate_fields);
        values.add("validateNewSchemas", self.validate_new_schemas);
        values.add("validateRules", self.validate_rules);
        values.add("compatibilityPolicy", self.policy.map(Policy::name));
        values.add("compatibilityGroup", self.compatibility_group.as_ref());
        values.add("allowMisreadValues", self.allow_misread_values);
        values.add("owner", self.owner.as_ref());
        values.add("notInherited", list(self.opt_outs().iter().map(ConfigOption::name)));

        add_metadata(values, "defaultMetadata", self.default_metadata.as_ref());
        add_metadata(values, "overrideMetadata", self.override_metadata.as_ref());
        add_rule_set(values, "defaultRuleSet", self.default_rule_set.as_ref());
        add_rule_set(values, "overrideRuleSet", self.override_rule_set.as_ref());
    }
}

fn add_metadata(values: &mut AuditedValues, name: &str, metadata: Option<&Metadata>) {
    let Some(metadata) = metadata else { return };
    // Another scope, a client or a later change may mark any property as sensitive, and an event cannot be taken back.
    for (key, value) in &metadata.properties {
        values.add_secret(&format!("{name}.properties.{}", key.as_str()), Some(value));
    }
    for (path, tags) in &metadata.tags {
        values.add(&format!("{name}.tags.{}", path.as_str()), list(tags.iter().map(JavaString::as_str)));
    }
    values.add(&format!("{name}.sensitive"), list(metadata.sensitive.iter().map(JavaString::as_str)));
}

fn add_rule_set(values: &mut AuditedValues, name: &str, rule_set: Option<&RuleSet>) {
    let Some(RuleSet { migration_rules, domain_rules, encoding_rules, enable_at }) = rule_set else { return };
    values.add(&format!("{name}.enableAt"), enable_at.map(EnableAt::name));
    for (phase, rules) in
        [("migrationRules", migration_rules), ("domainRules", domain_rules), ("encodingRules", encoding_rules)]
    {
        values.add(&format!("{name}.{phase}"), list(rules.iter().filter_map(|rule| rule.name.as_deref())));
        for rule in rules {
            add_rule(values, &format!("{name}.{phase}.{}", rule.name.as_deref().unwrap_or_default()), rule);
        }
    }
}

fn add_rule(values: &mut AuditedValues, name: &str, rule: &Rule) {
    let state = if rule.disabled { " disabled" } else { "" };
    let rule_type = rule.rule_type.as_deref().unwrap_or_default();
    values.add(name, Some(format!("{rule_type} {} {}{state}", rule.kind.name(), rule.mode.name())));
    values.add(&format!("{name}.tags"), list(rule.tags.iter().flatten().map(JavaString::as_str)));
    for (key, value) in
        [("expr", &rule.expr), ("onSuccess", &rule.on_success), ("onFailure", &rule.on_failure), ("doc", &rule.doc)]
    {
        values.add(&format!("{name}.{key}"), value.as_ref());
    }
    // Executors take credentials as parameters.
    for (key, value) in rule.params.iter().flatten() {
        values.add_secret(&format!("{name}.params.{}", key.as_str()), Some(value));
    }
}

impl Audited for ContentRule {
    fn list_values(&self, values: &mut AuditedValues) {
        values.add("rule_type", Some(self.rule_type.name()));
        values.add("config", Some(&self.config));
        values.add("level", Some(self.severity.name()));
        values.add("active", Some(self.is_active));
        values.add("subjects", list(self.subjects.iter().map(|glob| glob.0.as_str())));
        values.add("schema_types", list(self.schema_types.iter().map(|language| language.name())));
        values.add("description", self.description.as_ref());
    }
}

impl Audited for Kek {
    fn list_values(&self, values: &mut AuditedValues) {
        values.add("kmsType", Some(&self.kms_type));
        values.add("kmsKeyId", Some(&self.kms_key_id));
        values.add("shared", Some(self.shared));
        values.add("doc", self.doc.as_ref());
        // Clients put credentials there.
        for (key, value) in &self.kms_props {
            values.add_secret(&format!("kmsProps.{}", key.as_str()), value.as_ref());
        }
    }
}

impl Audited for ExporterItem {
    fn list_values(&self, values: &mut AuditedValues) {
        values.add("subjects", list(self.subjects.iter().map(String::as_str)));
        values.add("contextType", Some(&self.context_type));
        values.add("context", self.context.as_ref());
        values.add("subjectRenameFormat", self.subject_rename_format.as_ref());
        values.add("kekRenameFormat", self.kek_rename_format.as_ref());
        for (name, value) in &self.config {
            match value {
                ExporterValue::Plain(text) if name == EXPORTER_URL || Self::SWITCHES.contains(&name.as_str()) => {
                    values.add(name, Some(text));
                }
                _ => values.add_secret(name, Some(format!("{value:?}"))),
            }
        }
    }
}
