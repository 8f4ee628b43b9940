//! What the user has to do after `init`, until each producer finds its schema.

use super::build_subjects::BuildSubjects;
use super::left_out::module_of;
use super::topics::{Candidate, find_candidates};
use crate::exclusions::name_some;
use crate::project::{ExactPatterns, PROJECT_FILE, Project};
use crate::push::graph::SchemaNode;
use registrar_model::SchemaType;
use registrar_text::Command;
use serde_json::json;
use std::collections::{BTreeMap, HashMap};
use std::path::Path;

/// How many rules are printed in full. The other schemas are named by module.
const MAX_RULES: usize = 4;
const TOPICS: &str = r#"topics = ["TOPIC"]"#;

/// The finished configuration, with the schemas as `push` will see them.
pub(super) struct NextSteps<'a> {
    pub(super) project: &'a Project,
    pub(super) nodes: &'a [SchemaNode],
    pub(super) build: &'a BuildSubjects,
    pub(super) patterns: &'a ExactPatterns,
    /// The project's folder as the user has written it.
    pub(super) folder: &'a Path,
    pub(super) top: &'a Path,
}

impl NextSteps<'_> {
    pub(super) fn lines(&self) -> Vec<String> {
        let mut push = Command::new("push", &[]);
        if self.folder != Path::new(".") {
            push = push.flag("--project", &self.folder.join(PROJECT_FILE).to_string_lossy());
        }
        let steps = [
            self.topics(),
            self.producer_settings(),
            vec![format!("Run: {push}")],
            vec!["If a client then fails, run: registrar why TOPIC-value".to_owned()],
        ];

        let mut lines = vec!["next steps:".to_owned()];
        for (number, step) in (1..).zip(steps) {
            lines.push(format!("{number}. {}", step[0]));
            lines.extend(step[1..].iter().map(|line| format!("   {line}")));
        }
        lines
    }

    fn topics(&self) -> Vec<String> {
        let mut candidates = find_candidates(self.nodes, self.top, self.patterns);
        candidates.retain(|candidate| !self.build.has_file(candidate.node.schema.own.path()));
        // A second rule for a file would have no effect.
        let (free, ruled): (Vec<_>, Vec<_>) =
            candidates.iter().partition(|candidate| self.project.rule(&*candidate.node.schema.own, self.top).is_none());
        let (versions, namesakes): (Vec<_>, Vec<_>) =
            ruled.into_iter().partition(|candidate| candidate.node.settings.version.is_some());

        let mut lines = Vec::new();
        if !free.is_empty() {
            lines.push(format!(
                "Serializers look for TOPIC-value, so add one rule to {PROJECT_FILE} for each schema that is sent:"
            ));
            lines.extend(self.rules(free));
        }
        if !versions.is_empty() {
            lines.push(format!(r#"In {PROJECT_FILE}, add `topics = ["{{stem}}"]` to the rule with `versions`."#));
        }
        if !namesakes.is_empty() {
            lines.push(format!(
                "These have a rule in {PROJECT_FILE}; for a producer's file, replace its `subject` with `{TOPICS}`: {}",
                name_patterns(&namesakes)
            ));
        }
        let subjects: Vec<_> =
            self.nodes.iter().filter(|node| node.has_topic()).flat_map(|node| &node.subjects).collect();
        if !subjects.is_empty() {
            lines.push(format!(
                "Check that the subjects in {PROJECT_FILE} are those of your topics: {}",
                name_some(&subjects)
            ));
        }

        lines.extend(
            [
                "List all topics of a schema in the `topics` of one rule, also those for retries and dead letters.",
                r#"The rule for a key needs `key = true`. A schema that is only in code, even a key's "string", needs a file."#,
                r#"For TopicRecordNameStrategy, add `strategy = "topic-record"`. RecordNameStrategy takes "record", and no topics."#,
            ]
            .map(str::to_owned),
        );
        lines
    }

    /// Prefers the first value and the first key of each module.
    fn rules(&self, candidates: Vec<&Candidate<'_>>) -> Vec<String> {
        let mut modules = HashMap::new();
        let mut counts = HashMap::<_, usize>::new();
        let mut ranked = Vec::new();
        for candidate in candidates {
            let file = candidate.node.schema.own.path();
            let module = *modules.entry(file.parent()).or_insert_with(|| module_of(file, self.top));
            let count = counts.entry((module, candidate.is_key)).or_default();
            *count += 1;
            ranked.push((*count, module, candidate));
        }
        ranked.sort_by_key(|&(rank, module, _)| (rank, module));

        let mut lines = Vec::new();
        for (_, _, candidate) in ranked.iter().take(MAX_RULES) {
            lines.extend([
                "  [[subjects]]".to_owned(),
                format!("  files = {}", json!(candidate.pattern)),
                format!("  {TOPICS}"),
            ]);
            lines.extend(candidate.is_key.then(|| "  key = true".to_owned()));
        }

        let mut rest = BTreeMap::<_, Vec<_>>::new();
        for (_, module, candidate) in ranked.into_iter().skip(MAX_RULES) {
            rest.entry(module).or_default().push(candidate);
        }
        lines.extend(rest.values().map(|candidates| format!("Likewise for {}", name_patterns(candidates))));
        lines
    }

    fn producer_settings(&self) -> Vec<String> {
        let has = |language| self.nodes.iter().any(|node| node.schema.own.schema_type == language);
        let mut lines = vec!["In the producers, set auto.register.schemas=false.".to_owned()];

        if has(SchemaType::Avro) && !self.build.java_strings_in.is_empty() {
            // Without the property, a producer's schema would differ from a file that has it.
            let is_in_files = self.nodes.iter().any(|node| node.schema.own.text.contains("avro.java.string"));
            let setting = if is_in_files { "use.latest.version" } else { "avro.remove.java.properties" };
            lines.push(format!(
                "For the Java strings of {}, set {setting}=true.",
                name_some(&self.build.java_strings_in)
            ));
        }
        if has(SchemaType::Avro) || has(SchemaType::Json) {
            let lenience = if has(SchemaType::Json) { ", and in Java latest.compatibility.strict=false" } else { "" };
            lines.push(format!(
                "If one derives its schema from a class or struct, set use.latest.version=true{lenience}."
            ));
        }
        if self.nodes.iter().any(|node| node.schema.own.schema_type == SchemaType::Json && !node.imports.is_empty()) {
            lines.push("If its JSON Schema has a $ref to another file, set use.latest.version=true.".to_owned());
        }
        if has(SchemaType::Protobuf) {
            // The server's setting would hide the versions that others have registered without normalization.
            lines.push("For Protobuf, set normalize.schemas=true. On a new registry, you can instead run: registrar config --set normalize=true".to_owned());
        }
        lines
    }
}

fn name_patterns(candidates: &[&Candidate<'_>]) -> String {
    name_some(&candidates.iter().map(|candidate| &candidate.pattern).collect::<Vec<_>>())
}
