//! Escapes and unescapes a member's name for use in a JSON pointer (RFC 6901).

/// Escapes a member's name for use in a JSON pointer: `~` becomes `~0`, and `/` becomes `~1`.
pub fn escape_pointer_step(name: &str) -> String {
    name.replace('~', "~0").replace('/', "~1")
}

/// Turns one step of a JSON pointer back into a member's name: `~1` becomes `/`, and `~0` becomes `~`.
pub fn unescape_pointer_step(step: &str) -> String {
    // `~1` comes first. Otherwise `~01` would turn into `~1`, and then wrongly into `/`.
    step.replace("~1", "/").replace("~0", "~")
}
