//! Finds the encryption rules that a subject of a push lacks, although they show that its fields are sensitive: those
//! of the project's other files, of its imports, and of a subject that its file has left.

use super::{Action, Push, Step};
use crate::files::text::LinkedSchema;
use crate::project::config::{PROJECT_FILE, Project};
use crate::project::graph::SchemaNode;
use crate::project::subjects::record_of;
use crate::review::{ForeignRules, may_have_tags, registered};
use registrar_client::view::{Rules, has_type, rule_tags};
use registrar_client::{Failure, calls};
use registrar_model::{ContextName, Rule, SchemaType, Subject};
use serde_json::{Value, json};
use std::collections::{HashMap, HashSet};

/// The foreign rules of one push. The registry is asked only once a subject needs it.
pub(super) struct ForeignRuleSearch<'a> {
    push: &'a Push<'a>,
    /// The rules of the `[[subjects]]` entries. Of the entries that select the same tags, only the first is kept.
    of_entries: Vec<ForeignRules>,
    /// The rules and tags of each schema of the push, by its label, for the schemas that import it.
    of_imports: HashMap<&'a str, ForeignRules>,
    /// The names of the rules that other environments declare. Their subjects may lie in the same registry.
    of_other_environments: HashSet<Option<String>>,
    /// The subjects that encrypt and have no file, once they are read.
    abandoned: Option<Vec<AbandonedSubject>>,
}

/// A subject that no file of the push belongs to, and whose latest version encrypts.
struct AbandonedSubject {
    subject: Subject,
    latest: Value,
    rules: ForeignRules,
}

/// Returns only those encryption rules that select fields by their tags. Any other rule says nothing about other files.
fn selecting_by_tag(mut rules: Rules) -> Rules {
    if let Some(rule_set) = &mut rules.rule_set {
        rule_set.domain_rules.retain(|rule: &Rule| has_type(rule, "ENCRYPT") && rule_tags(rule).next().is_some());
        rule_set.encoding_rules.clear();
    }
    rules
}

impl<'a> ForeignRuleSearch<'a> {
    pub(super) fn new(push: &'a Push<'a>, project: &Project, plan: &'a [Step]) -> Result<Self, Failure> {
        let mut of_entries = Vec::new();
        let mut known_tags = HashSet::new();
        for entry in project.entries_with_rules() {
            let rules = selecting_by_tag(entry.rules().map_err(|error| error.to_string())?);
            let tag_count = known_tags.len();
            known_tags.extend(rules.client_encryption().into_iter().flat_map(rule_tags).map(str::to_owned));
            if known_tags.len() > tag_count {
                of_entries.push(ForeignRules { owner: format!("{} in {PROJECT_FILE}", entry.place), rules });
            }
        }

        let mut of_imports = HashMap::new();
        for step in plan {
            let Some(in_registry) = step.registry_rules.as_ref().filter(|rules| rules.expected.has_encryption()) else {
                continue;
            };
            let own = &push.graph.units[step.unit].schema.own;
            let mut rules = selecting_by_tag(in_registry.expected.clone());
            // The path of a JSON property begins at the root of the importer, so it would name another property there.
            rules.metadata.take_if(|_| own.schema_type == SchemaType::Json);
            of_imports.insert(own.label.as_str(), ForeignRules { owner: format!("the import {}", step.file), rules });
        }

        let mut of_other_environments = HashSet::new();
        for table in project.rules_of_other_environments() {
            let rules = Rules::from_json(&json!({"ruleSet": table})).map_err(|error| error.to_string())?;
            of_other_environments.extend(rules.client_encryption().into_iter().map(|rule| rule.name.clone()));
        }
        Ok(Self { push, of_entries, of_imports, of_other_environments, abandoned: None })
    }

    /// Returns the foreign rules that concern a step's subject. `has_unselected_tag` says whether its schema has a
    /// tagged field that no rule in force selects.
    pub(super) async fn for_step(
        &mut self,
        step: &Step,
        has_unselected_tag: bool,
        is_whole_project: bool,
    ) -> Vec<&ForeignRules> {
        let Some(in_registry) = &step.registry_rules else { return Vec::new() };
        let unit = &self.push.graph.units[step.unit];
        // A subject that was left can have had its tags in the metadata, or have encrypted whole records.
        let is_new_and_plain = step.action == Action::Create && in_registry.expected.client_encryption().is_empty();
        let may_have_left = has_unselected_tag || is_new_and_plain;
        if may_have_left && self.abandoned.is_none() {
            self.abandoned =
                Some(self.read_abandoned().await.inspect_err(|why| self.note_unread(why)).unwrap_or_default());
        }

        // A field is named once, with the first rule that selects it, so the closest owners come first.
        let imports = unit.schema.imports.iter();
        let mut found: Vec<_> =
            imports.filter_map(|import| self.of_imports.get(import.schema.label.as_str())).collect();
        for abandoned in self.abandoned.iter().flatten().filter(|_| may_have_left) {
            if self.has_left(step, unit, abandoned).await {
                found.push(&abandoned.rules);
            }
        }

        // In a push of some files, a subject may serve only importers that are not among them.
        let carries_records = is_whole_project || unit.settings.is_for_records(&step.subject);
        if carries_records && may_have_tags(&unit.schema, &in_registry.expected) {
            found.extend(&self.of_entries);
        }
        found
    }

    fn note_unread(&self, why: &Failure) {
        // A caller sees only the subjects that it may read, and a refused list is no different.
        if !registered::is_denied_or_missing(why) {
            let note = format!("it is not known whether a file has left a subject that encrypts: {why}");
            self.push.options.reporter.note(&note);
        }
    }

    async fn read_abandoned(&self) -> Result<Vec<AbandonedSubject>, Failure> {
        let graph = &self.push.graph;
        let pushed: HashSet<_> =
            graph.units.iter().flat_map(|unit| &unit.subjects).map(|name| Subject::parse(name)).collect();
        let mut contexts = vec![graph.context.clone(), ContextName::default_context()];
        contexts.dedup();

        let mut abandoned = Vec::new();
        for context in contexts {
            let prefix = format!(":{}:", context.as_str());
            // The names cost far less than the schemas, and mostly show that no subject is left over.
            let names = self.push.client.list(calls::subjects().with("subjectPrefix", &prefix)).await?;
            if names.iter().all(|name| pushed.contains(&Subject::parse(name))) {
                continue;
            }

            let call = calls::schemas().with("subjectPrefix", &prefix).flag("latestOnly", true);
            for latest in self.push.client.list(call.read_as::<Vec<Value>>()).await? {
                let subject = Subject::parse(latest["subject"].as_str().unwrap_or_default());
                let mut rules =
                    Rules::from_json(&latest).map_err(|error| format!("the rules of {subject}: {error}"))?;
                for list in rules.rule_set.iter_mut().flat_map(|set| [&mut set.domain_rules, &mut set.encoding_rules]) {
                    list.retain(|rule| !self.of_other_environments.contains(&rule.name));
                }

                if !pushed.contains(&subject) && !rules.client_encryption().is_empty() {
                    let place = if context == graph.context { "the former subject" } else { "the default context's" };
                    let rules = ForeignRules { owner: format!("{place} {subject}"), rules };
                    abandoned.push(AbandonedSubject { subject, latest, rules });
                }
            }
        }
        Ok(abandoned)
    }

    /// Returns whether a step's file has left a subject: its namesake in the default context, or one in its own context
    /// with the same schema or record name.
    async fn has_left(&self, step: &Step, unit: &SchemaNode, abandoned: &AbandonedSubject) -> bool {
        let target = step.target();
        if abandoned.subject.context() != target.context() {
            return abandoned.subject.context().is_default() && abandoned.subject.name() == target.name();
        }

        let text = abandoned.latest["schema"].as_str().unwrap_or_default();
        let Some(record) = record_of(&unit.schema) else {
            let json = |text: &str| serde_json::from_str::<Value>(text).ok();
            return json(text).is_some_and(|stored| Some(stored) == json(&unit.sent_text().text));
        };
        // Reading a schema with its imports takes requests, so the text must at least mention the name.
        let simple_name = record.rsplit('.').next().unwrap_or_default();
        text.contains(simple_name)
            && self.read_schema(abandoned).await.is_some_and(|old| record_of(&old) == Some(record))
    }

    async fn read_schema(&self, abandoned: &AbandonedSubject) -> Option<LinkedSchema> {
        let stored = serde_json::from_value(abandoned.latest.clone()).ok()?;
        let linked = registered::linked(self.push.client, stored, format!("subject:{}", abandoned.subject)).await;
        linked.inspect_err(|why| self.note_unread(why)).ok()
    }
}
