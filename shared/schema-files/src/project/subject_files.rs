//! Recognizes the files that are named after a topic's subject, such as `orders-value.avsc`.

use super::config::is_topic;
use std::collections::HashSet;
use std::path::Path;

/// Returns the subject that a file is named after, and the ending of its name. For `orders-value.avsc`, these are
/// `orders-value` and `-value.avsc`. Returns `None` unless the name is a topic followed by `-value` or `-key`.
pub(crate) fn split_name(file: &Path) -> Option<(&str, &str)> {
    let subject = file.file_stem()?.to_str()?.trim_end_matches(".schema");
    let topic = subject.strip_suffix("-value").or(subject.strip_suffix("-key"))?;
    is_topic(topic).then_some((subject, &file.file_name()?.to_str()?[topic.len()..]))
}

/// Returns whether a name such as `user-key` is derived from another file's name, and not from a topic. This holds if
/// `stems`, the file names without extensions, has `user` but not `user-value`.
pub(crate) fn is_companion_key(subject: &str, stems: &HashSet<&str>) -> bool {
    subject.strip_suffix("-key").is_some_and(|name| stems.contains(name) && !stems.contains(&*format!("{name}-value")))
}
