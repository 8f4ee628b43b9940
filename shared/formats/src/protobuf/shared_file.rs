//! A parsed Protobuf file that many schemas can share as an import.

use super::descriptors::from_descriptor;
use super::model::File;
use super::outline;
use super::parsing::{parse, size};
use crate::SchemaError;
use crate::outline::Links;
use std::ops::Deref;
use std::sync::{Arc, OnceLock};

/// A parsed Protobuf file without its imports. Cloning is cheap.
#[derive(Clone, Debug)]
pub struct ProtobufFile(pub(super) Arc<SharedFile>);

#[derive(Debug)]
pub(super) struct SharedFile {
    file: File,
    name_bytes: OnceLock<usize>,
}

impl SharedFile {
    pub(super) fn new(file: File) -> Arc<Self> {
        Arc::new(Self { file, name_bytes: OnceLock::new() })
    }

    pub(super) fn name_bytes(&self) -> usize {
        *self.name_bytes.get_or_init(|| size::file(&self.file))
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
pub(super) fn read(text: &str) -> Result<File, SchemaError> {
    let error = match parse::read(text) {
        Ok(file) => return Ok(file),
        Err(error) => error,
    };
    // The error of the text is the better message.
    from_descriptor::read(text).map_err(|_| error.prefixed("Could not parse Protobuf - "))
}
