//! Properties of characters from the tables of Unicode.

use regex_syntax::hir::{Class, ClassUnicode, ClassUnicodeRange, HirKind};

/// Whether `name` is a Unicode property that `ranges` can look up, such as `Script=Greek`.
pub(crate) fn is_property(name: &str) -> bool {
    class(name).is_some()
}

/// Returns the characters that have the Unicode property `name`, as ascending ranges. The result is empty if the
/// property is unknown.
pub(crate) fn ranges(name: &str) -> Vec<(char, char)> {
    let class = class(name);
    class.iter().flat_map(ClassUnicode::ranges).map(|range| (range.start(), range.end())).collect()
}

fn class(name: &str) -> Option<ClassUnicode> {
    let plain = |c: char| c.is_ascii_alphanumeric() || matches!(c, '_' | '=' | ' ' | '-');
    if !name.chars().all(plain) {
        return None;
    }
    let hir = regex_syntax::parse(&format!("\\p{{{name}}}")).ok()?;
    match hir.into_kind() {
        HirKind::Class(Class::Unicode(class)) => Some(class),
        // The parser turns a class of one character, such as `Zl`, into a literal.
        HirKind::Literal(literal) => {
            let only = std::str::from_utf8(&literal.0).ok()?.chars().next()?;
            Some(ClassUnicode::new([ClassUnicodeRange::new(only, only)]))
        }
        _ => None,
    }
}
