//! Normalizes Protobuf import paths as Square's Wire library does.

/// Normalizes an import path: `./a//b.proto` becomes `a/b.proto`, and backslashes become slashes. `..` stays, except at
/// the start of an absolute path.
pub(super) fn import_path(written: &str) -> String {
    let rooted = written.starts_with(['/', '\\']);
    let mut parts: Vec<&str> = Vec::new();
    for part in written.split(['/', '\\']) {
        match part {
            "" | "." => {}
            ".." if rooted && parts.is_empty() => {}
            part => parts.push(part),
        }
    }
    let path = parts.join("/");
    match (rooted, path.is_empty()) {
        (true, _) => format!("/{path}"),
        (false, true) => ".".to_owned(),
        (false, false) => path,
    }
}
