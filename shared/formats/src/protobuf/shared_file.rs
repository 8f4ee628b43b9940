//! A parsed Protobuf file that many schemas can share as an import.

use super::descriptors::from_descriptor;
use super::model::{File, Type};
use super::outline;
use super::parsing::{parse, size};
use super::type_name::{is_scalar, simple_name};
use crate::outline::Links;
use crate::{Budget, Exceeded, NamedText, SchemaError};
use std::collections::HashMap;
use std::ops::Deref;
use std::sync::{Arc, OnceLock};

/// A parsed Protobuf file without its imports. Cloning is cheap.
#[derive(Clone, Debug)]
pub struct ProtobufFile(pub(super) Arc<SharedFile>);

/// Where the syntax tree of a file comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum FileSource {
    /// The parser has read it from a `.proto` text, so its names and tokens are words.
    Text,
    /// It was decoded from a descriptor, in which a name can be any text.
    Descriptor,
    /// It is a changed copy of another file.
    Derived,
}

#[derive(Debug)]
pub(super) struct SharedFile {
    file: File,
    pub(super) source: FileSource,
    name_bytes: OnceLock<usize>,
    has_scalar_namesake: OnceLock<bool>,
}

impl SharedFile {
    /// Wraps a file that was derived from another one.
    pub(super) fn new(file: File) -> Arc<Self> {
        Self::from_source(file, FileSource::Derived)
    }

    pub(super) fn from_source(file: File, source: FileSource) -> Arc<Self> {
        Arc::new(Self { file, source, name_bytes: OnceLock::new(), has_scalar_namesake: OnceLock::new() })
    }

    pub(super) fn name_bytes(&self) -> usize {
        *self.name_bytes.get_or_init(|| size::file(&self.file))
    }

    /// Returns whether the file defines a type that has the name of a scalar, such as a message `string`.
    pub(super) fn has_scalar_namesake(&self) -> bool {
        *self.has_scalar_namesake.get_or_init(|| {
            let mut waiting = vec![&self.file.types[..]];
            while let Some(types) = waiting.pop() {
                if types.iter().any(|one| is_scalar(simple_name(one.name()))) {
                    return true;
                }
                waiting.extend(types.iter().map(Type::nested).filter(|nested| !nested.is_empty()));
            }
            false
        })
    }

    /// Returns the file's address in memory, which identifies it for as long as it lives.
    pub(super) fn address(&self) -> usize {
        std::ptr::from_ref(self).addr()
    }
}

impl Deref for SharedFile {
    type Target = File;

    fn deref(&self) -> &File {
        &self.file
    }
}

impl ProtobufFile {
    /// Parses a `.proto` text, or the base64 of a descriptor.
    #[doc(hidden)]
    pub fn parse(text: &str) -> Result<Self, SchemaError> {
        read(text).map(Self)
    }

    /// Returns the bytes of memory that the parsed file takes.
    #[doc(hidden)]
    pub fn memory(&self) -> usize {
        size_of::<SharedFile>() + super::memory::of_file(&self.0)
    }

    /// Returns the paths of the file's imports that must be supplied as references. Built-in files are left out.
    pub fn links(&self) -> Links {
        outline::links_of(&self.0)
    }
}

/// A parsed file that a schema has as a reference, with the path under which it is imported.
#[derive(Clone, Debug)]
pub(super) struct Import {
    pub(super) name: String,
    pub(super) file: Arc<SharedFile>,
}

/// Reads a file from its text or, if that fails, from the base64 of its descriptor.
pub(super) fn read(text: &str) -> Result<Arc<SharedFile>, SchemaError> {
    let error = match parse::read(text) {
        Ok(file) => return Ok(SharedFile::from_source(file, FileSource::Text)),
        Err(error) => error,
    };
    // The error of the text is the better message.
    let file = from_descriptor::read(text).map_err(|_| error.prefixed("Could not parse Protobuf - "))?;
    Ok(SharedFile::from_source(file, FileSource::Descriptor))
}

/// Returns for each of `references` the position in `own` of the import with the same name and text, if there is one.
pub(super) fn shared_positions(own: &[NamedText], references: &[NamedText]) -> Vec<Option<usize>> {
    if std::ptr::eq(own, references) {
        return (0..own.len()).map(Some).collect();
    }
    let positions: HashMap<_, _> = own.iter().enumerate().map(|(position, one)| (&one.name, position)).collect();
    let shared = |one: &NamedText| positions.get(&one.name).copied().filter(|&position| own[position].text == one.text);
    references.iter().map(shared).collect()
}

/// Charges `budget` for the `references` of a version that is parsed beside another one, whose references are `own`.
/// An import that both have is not parsed again, and only its names are looked up anew.
///
/// # Errors
/// [`Exceeded`] if the budget has too few steps left.
pub fn charge_imports(own: &[NamedText], references: &[NamedText], budget: &mut Budget) -> Result<(), Exceeded> {
    for (one, shared) in references.iter().zip(shared_positions(own, references)) {
        match shared {
            Some(_) => budget.spend_copying(one.text.len())?,
            None => budget.spend_reading(one.text.len())?,
        }
    }
    Ok(())
}
