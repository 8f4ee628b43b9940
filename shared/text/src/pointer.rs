//! The steps of a JSON pointer (RFC 6901).

/// Returns the step that leads to a member with this name.
pub fn escape_pointer_step(name: &str) -> String {
    name.replace('~', "~0").replace('/', "~1")
}

/// Returns the name of the member that a step leads to.
pub fn unescape_pointer_step(step: &str) -> String {
    step.replace("~1", "/").replace("~0", "~")
}
