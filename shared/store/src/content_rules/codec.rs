//! Encodes content rules, which registered schemas must satisfy, as the bytes that the table stores, and decodes them.

use crate::StoreError;
use crate::codec::{Reader, Writer};
use registrar_model::{ContentRule, ContentRuleName, ContentRuleType, SchemaType, Severity, SubjectGlob};

pub(crate) fn encode_content_rules(rules: &[ContentRule]) -> Vec<u8> {
    let mut w = Writer::new();
    w.list(rules.iter(), |w, rule| {
        w.text(rule.name.as_str());
        w.byte(rule.rule_type as u8);
        w.text(&rule.config);
        w.byte(rule.severity as u8);
        w.list(rule.subjects.iter(), |w, glob| w.text(&glob.0));
        w.list(rule.schema_types.iter(), |w, schema_type| w.text(schema_type.name()));
        w.optional(rule.description.as_deref(), Writer::text);
        w.flag(rule.is_active);
    });
    w.finish()
}

pub(crate) fn decode_content_rules(bytes: &[u8]) -> Result<Vec<ContentRule>, StoreError> {
    let broken = |what: &str| StoreError::Broken(format!("a content rule has an invalid {what}"));
    Reader::new(bytes)?.list(|r| {
        Ok(ContentRule {
            name: ContentRuleName::parse(&r.text()?).ok_or_else(|| broken("name"))?,
            rule_type: r.choice(ContentRuleType::ALL)?,
            config: r.text()?,
            severity: r.choice(Severity::ALL)?,
            subjects: r.list(|r| r.text().map(SubjectGlob))?,
            schema_types: r.list(|r| SchemaType::parse(&r.text()?).ok_or_else(|| broken("schema type")))?,
            description: r.optional(Reader::text)?,
            is_active: r.flag()?,
        })
    })
}
