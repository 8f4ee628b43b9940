//! Finds the topic names in a `[[subjects]]` rule of `registrar.toml` that are not valid in Kafka. No producer would
//! ever look up a subject that is derived from such a name.

use super::rule::SubjectRule;
use registrar_model::Subject;
use std::path::Path;

const MAX_TOPIC_CHARS: usize = 249;

/// Returns whether Kafka allows a topic of this name.
pub(crate) fn is_topic(name: &str) -> bool {
    let is_allowed = |letter: char| letter.is_ascii_alphanumeric() || "._-".contains(letter);
    !matches!(name, "" | "." | "..") && name.len() <= MAX_TOPIC_CHARS && name.chars().all(is_allowed)
}

impl SubjectRule {
    /// Returns the topics that this rule gives `file`, and that Kafka cannot have. Of the placeholders, only those for
    /// the names of the file and of its folder are judged.
    pub(super) fn impossible_topics(&self, file: &Path) -> Vec<String> {
        let stem = file.file_stem().unwrap_or_default().to_string_lossy();
        let folder = file.parent().and_then(Path::file_name).unwrap_or_default().to_string_lossy();

        let mut impossible = Vec::new();
        for template in self.topics() {
            let topic = template.replace("{stem}", &stem).replace("{folder}", &folder);
            let known_part = ["{path}", "{record}", "{name}", "{major}"]
                .iter()
                .fold(topic.clone(), |topic, name| topic.replace(name, "x"));
            if !is_topic(Subject::parse(&known_part).name()) {
                impossible.push(topic);
            }
        }
        impossible
    }
}
