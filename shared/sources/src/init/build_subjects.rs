//! What the build of an application says about its topics and its generated classes.

use super::{gradle, maven};
use crate::input::{Syntax, lower_name};
use crate::project::PROJECT_FILE;
use crate::push::graph::SchemaNode;
use crate::tree::{relative, without_dots};
use registrar_client::Reporter;
use registrar_model::SchemaType;
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

/// A subject and its file, as a build file writes them.
pub(super) struct ListedSubject {
    pub(super) subject: String,
    pub(super) path: String,
}

#[derive(Default)]
pub(super) struct BuildSubjects {
    by_file: BTreeMap<PathBuf, BTreeSet<String>>,
    /// A build file that makes Avro's compiler add `avro.java.string` to the schemas of its classes.
    java_strings_in: Option<String>,
}

impl BuildSubjects {
    /// `files` are those that the project will read.
    pub(super) fn read(files: &[&PathBuf], top: &Path, reporter: &dyn Reporter) -> Self {
        let mut found = Self::default();
        for file in
            files.iter().filter(|file| matches!(&*lower_name(file), "pom.xml" | "build.gradle" | "build.gradle.kts"))
        {
            let label = relative(file, top);
            let listed = found.read_file(file, &label).unwrap_or_else(|why| {
                reporter.warn(&format!("the subjects of {label} are not taken: {why}"));
                Vec::new()
            });

            // A path without the extension of a schema is the folder of a download.
            for ListedSubject { subject, path } in
                listed.into_iter().filter(|one| Syntax::of(Path::new(&one.path)).is_some())
            {
                if let Err(why) = found.add(&subject, locate(&path, file, files)) {
                    reporter.warn(&format!(
                        "{label} gives {path} the subject {subject}, which is not taken, because {why}"
                    ));
                }
            }
        }
        found
    }

    fn read_file(&mut self, file: &Path, label: &str) -> Result<Vec<ListedSubject>, String> {
        let text = registrar_text::read_latin1(file, registrar_text::MAX_BYTES).map_err(|error| error.to_string())?;
        if generates_java_strings(&text) {
            self.java_strings_in.get_or_insert(label.to_owned());
        }
        if file.ends_with("pom.xml") {
            return maven::listed_subjects(&text).map_err(|error| error.to_string());
        }
        Ok(gradle::listed_subjects(&text))
    }

    fn add(&mut self, subject: &str, file: Option<PathBuf>) -> Result<(), &'static str> {
        let file = file.ok_or("that file is not among the sources")?;
        if subject.is_empty() || subject.contains(['$', '{', '}']) {
            return Err("only the build knows its name");
        }
        if self.by_file.iter().any(|(other, subjects)| *other != file && subjects.contains(subject)) {
            return Err("another file has it");
        }
        self.by_file.entry(file).or_default().insert(subject.to_owned());
        Ok(())
    }

    /// Returns a rule for each file, given a function that makes its pattern.
    pub(super) fn rules(&self, glob: impl Fn(&Path) -> String) -> String {
        let rule = |(file, subjects): (&PathBuf, &BTreeSet<String>)| {
            let topics: Option<Vec<_>> = subjects.iter().map(|subject| subject.strip_suffix("-value")).collect();
            let names = match topics.as_deref() {
                Some([topic]) => format!("topic = {}", json!(topic)),
                Some(topics) => format!("topics = {}", json!(topics)),
                None if subjects.len() == 1 => format!("subject = {}", json!(subjects.first())),
                None => format!("subjects = {}", json!(subjects)),
            };
            format!("\n# The build lists this file.\n[[subjects]]\nfiles = {}\n{names}\n", json!(glob(file)))
        };
        self.by_file.iter().map(rule).collect()
    }

    /// Returns what the user still has to do before a producer finds its schema.
    pub(super) fn next_steps(&self, nodes: &[&SchemaNode], glob: impl Fn(&Path) -> String) -> Vec<String> {
        let mut lines = Vec::new();
        if let Some(build) = &self.java_strings_in
            && nodes.iter().any(|node| node.schema.own.schema_type == SchemaType::Avro)
        {
            lines.push(format!(
                "{build} generates Java strings, so set avro.remove.java.properties=true in its producers"
            ));
        }

        if nodes.iter().all(|node| !node.has_topic() && !node.has_listed_subjects)
            && let Some(outermost) = nodes.iter().rev().max_by_key(|node| node.depth)
        {
            let cause = "no file has a topic yet, and a serializer looks for TOPIC-value";
            if outermost.settings.version.is_some() {
                lines
                    .push(format!("{cause}; add `topic = \"{{stem}}\"` to the rule with `versions` in {PROJECT_FILE}"));
                return lines;
            }
            lines.extend([
                format!("{cause}; add a rule for each topic to {PROJECT_FILE}:"),
                "  [[subjects]]".to_owned(),
                format!("  files = {}", json!(glob(outermost.schema.own.path()))),
                "  topic = \"TOPIC\"".to_owned(),
            ]);
        }
        lines
    }
}

/// A path begins at the module or at a project above it, which a variable such as `${project.basedir}` may stand for.
fn locate(path: &str, build_file: &Path, files: &[&PathBuf]) -> Option<PathBuf> {
    let path = path.replace('\\', "/");
    let below = if path.starts_with('$') { path.split_once('/')?.1 } else { &path };
    build_file.ancestors().skip(1).map(|folder| without_dots(&folder.join(below))).find(|file| files.contains(&file))
}

/// Maven's plug-in does so on request, and Gradle's by default.
fn generates_java_strings(build: &str) -> bool {
    match build.split_once("stringType") {
        Some((_, value)) => value.trim_start_matches(|sign: char| !sign.is_ascii_uppercase()).starts_with("String"),
        None => build.contains("gradle.plugin.avro"),
    }
}
