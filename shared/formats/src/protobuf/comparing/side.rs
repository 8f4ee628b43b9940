//! One of the two schemas of a Protobuf compatibility check, which resolves its type names and knows where each type
//! comes from.

use crate::protobuf::model::File;
use crate::protobuf::parsing::link::Linker;
use crate::protobuf::parsing::names::{Origin, TypeInfo};
use crate::protobuf::parsing::scope::Scope;
use crate::protobuf::type_name::is_scalar;

/// The subject and version that a schema reference points to, or `None` if they are not known.
pub(crate) type ReferenceTarget<'a> = Option<(&'a str, i32)>;

/// One of the two schemas of a compatibility check, with what is needed to resolve its type names. The check calls the
/// writer's schema old, and the reader's schema new.
pub(crate) struct Side<'a> {
    pub(crate) file: &'a File,
    pub(crate) linker: Linker<'a>,
    /// The subject and version of each reference, if they are known, in the order of the references.
    pub(crate) targets: Vec<ReferenceTarget<'a>>,
    /// Whether the file or a reference defines a type with the name of a scalar, which then hides that scalar.
    pub(crate) has_scalar_namesake: bool,
}

impl<'a> Side<'a> {
    /// Whether the written type of a field is sure to mean a scalar.
    pub(super) fn means_scalar(&self, written: &str) -> bool {
        !self.has_scalar_namesake && is_scalar(written)
    }

    /// Resolves the written type of a field. Most are scalars, which need not be looked for in every enclosing scope.
    pub(super) fn resolve_field_type(&self, scope: &Scope, written: &str) -> Option<(String, TypeInfo<'a>)> {
        if self.means_scalar(written) {
            return None;
        }
        self.linker.resolve_type(scope, written)
    }

    /// Returns where a type comes from, in a form that can be compared between the two schemas. A reference is
    /// identified by its subject and version.
    pub(super) fn source(&self, origin: Origin) -> TypeSource<'a> {
        match origin {
            Origin::Local => TypeSource::Local,
            Origin::BuiltIn(index) => TypeSource::BuiltIn(index),
            Origin::Reference(index) => {
                self.targets.get(index).copied().flatten().map_or(TypeSource::Unknown, TypeSource::Reference)
            }
        }
    }
}

#[derive(PartialEq, Eq)]
pub(super) enum TypeSource<'a> {
    Local,
    BuiltIn(usize),
    Reference((&'a str, i32)),
    Unknown,
}
