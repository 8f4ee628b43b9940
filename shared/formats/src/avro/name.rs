//! The names of Avro types, fields and symbols: their namespaces, and which characters are valid.

use std::borrow::Cow;

use super::primitive::Primitive;
use crate::Strictness;

/// Avro's keywords for complex types. A type with one of them as its name is always referred to by its full name.
const TYPE_WORDS: [&str; 6] = ["record", "enum", "array", "map", "union", "fixed"];

/// The name of a type with its namespace, if it has one.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Name {
    full: String,
    /// The byte offset in the full name at which the simple name, without its namespace, begins.
    simple: usize,
}

impl Name {
    /// Builds the full name of a type. A dotted `name` has its own namespace, and any other gets the namespace `space`.
    /// An empty namespace counts as missing.
    pub(crate) fn new(name: &str, space: Option<&str>) -> Self {
        let (space, simple) = match name.rsplit_once('.') {
            Some((own, simple)) => (own, simple),
            None => (space.unwrap_or_default(), name),
        };
        if space.is_empty() {
            return Self { full: simple.to_owned(), simple: 0 };
        }
        Self { full: format!("{space}.{simple}"), simple: space.len() + 1 }
    }

    pub(crate) fn full(&self) -> &str {
        &self.full
    }

    pub(super) fn simple(&self) -> &str {
        &self.full[self.simple..]
    }

    pub(crate) fn space(&self) -> Option<&str> {
        (self.simple > 0).then(|| &self.full[..self.simple - 1])
    }

    /// Returns the name as it is written inside the namespace `space`: the simple name if that is its own namespace,
    /// and otherwise the full name. A name that is also a type keyword, such as `int`, always stays full.
    pub(super) fn relative_to(&self, space: Option<&str>) -> &str {
        let same = self.space().is_some() && self.space() == space;
        let word = TYPE_WORDS.contains(&self.simple()) || Primitive::from_name(self.simple()).is_some();
        if same && !word { self.simple() } else { self.full() }
    }

    /// Returns how the stored text spells this alias of the type `owner`. An alias without a namespace keeps a leading
    /// dot if `owner` has one. Java omits that dot, but the alias would then be read back into the owner's namespace.
    pub(super) fn as_stored_alias_of(&self, owner: &Self) -> Cow<'_, str> {
        match (self.space(), owner.space()) {
            (None, Some(_)) => Cow::Owned(self.as_alias_of(owner)),
            (_, space) => Cow::Borrowed(self.relative_to(space)),
        }
    }

    /// Returns the full name of this alias of the type `owner`. If the alias has no namespace and `owner` has one, the
    /// result begins with a dot, as in Avro for Java.
    pub(super) fn as_alias_of(&self, owner: &Self) -> String {
        if self.space().is_none() && owner.space().is_some() {
            return format!(".{}", self.full);
        }
        self.full.clone()
    }
}

/// Returns `name` with the namespace `space` in front, unless it already has a dot. The parser looks up this full name
/// first, and then `name` itself.
pub(super) fn qualify(name: &str, space: Option<&str>) -> String {
    match space {
        Some(space) if !name.contains('.') => format!("{space}.{name}"),
        _ => name.to_owned(),
    }
}

/// Checks the characters of the name of a type, a field or an enum symbol. The name must not include a namespace.
///
/// New schemas have ASCII names; stored schemas may have hyphens, and letters and digits of any script
/// (avro-canonical.md, validity). What the standard library calls alphanumeric is a little more than what Java calls
/// letter or digit (combining marks, letter-like and fractional numbers), which only matters for stored schemas.
pub(super) fn check(name: &str, strictness: Strictness) -> Result<(), String> {
    let letter = |c: char| match strictness {
        Strictness::New => c.is_ascii_alphabetic() || c == '_',
        Strictness::Existing => (c.is_alphabetic() && c <= '\u{FFFF}') || c == '_',
    };
    let inner = |c: char| match strictness {
        Strictness::New => c.is_ascii_alphanumeric() || c == '_',
        Strictness::Existing => (c.is_alphanumeric() && c <= '\u{FFFF}') || c == '_' || c == '-',
    };
    let Some(first) = name.chars().next() else {
        return Err("Empty name".to_owned());
    };
    if !letter(first) {
        return Err(format!("Illegal initial character: {name}"));
    }
    if !name.chars().all(inner) {
        return Err(format!("Illegal character in: {name}"));
    }
    Ok(())
}

/// Checks the characters of a field's name. An existing schema may have any name that is not empty, because it may have
/// been imported from Karapace, which takes any.
pub(super) fn check_field(name: &str, strictness: Strictness) -> Result<(), String> {
    if strictness == Strictness::Existing && !name.is_empty() { Ok(()) } else { check(name, strictness) }
}

/// Checks that each part of a type's namespace is a valid name. With `Strictness::Existing`, any namespace passes.
pub(super) fn check_space(name: &Name, strictness: Strictness) -> Result<(), String> {
    if strictness == Strictness::Existing {
        return Ok(());
    }
    let parts = name.space().into_iter().flat_map(|space| space.split('.'));
    for part in parts {
        check(part, strictness).map_err(|what| format!("Namespace part \"{part}\" is invalid: {what}"))?;
    }
    Ok(())
}
