//! A parsed Protobuf schema and its operations.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use base64::Engine as _;
use registrar_model::Reference;

use super::descriptor::FileDescriptor;
use super::features::{self, Purpose};
use super::findings::Report;
use super::link::Linker;
use super::model::{File, Syntax, Type};
use super::oneofs::Rules;
use super::{
    built_in, check, compat, editions, from_descriptor, groups, normalize, parse, size, tags, text, to_descriptor,
    type_name, without_extensions,
};
use crate::budget::{Budget, Exceeded};
use crate::outline::Outline;
use crate::{Difference, NamedText, SchemaError, TagEdit, TaggedEntity};

/// The name of a schema's file in its descriptor, as in the reference implementation.
const DEFAULT_NAME: &str = "default";

/// A parsed Protobuf schema. Cloning is cheap.
#[derive(Clone, Debug)]
pub struct ProtobufSchema {
    inner: Arc<Inner>,
    /// The subjects and versions of its references, by name.
    targets: Arc<HashMap<String, (String, i32)>>,
}

#[derive(Debug)]
struct Inner {
    file: File,
    text: String,
    references: Arc<[Import]>,
}

/// A referenced file.
#[derive(Debug)]
struct Import {
    name: String,
    file: File,
}

impl ProtobufSchema {
    /// Reads `text`; the names of the references are import paths.
    pub(crate) fn parse(text: &str, references: &[NamedText]) -> Result<Self, SchemaError> {
        let file = read(text)?;
        let references = references
            .iter()
            .map(|reference| match read(&reference.text) {
                Ok(file) => Ok(Import { name: reference.name.clone(), file }),
                Err(error) => Err(SchemaError::new(format!("{error}, in the reference {}", reference.name))),
            })
            .collect::<Result<_, _>>()?;
        Self::of_file(file, references)
    }

    /// The names of the fields of all messages at the top, without those in oneofs.
    pub fn field_names(&self) -> Vec<String> {
        let messages = self.inner.file.types.iter().filter_map(Type::message);
        messages.flat_map(|message| message.fields.iter().map(|field| field.name.clone())).collect()
    }

    /// Every tag of the file and of its messages, fields and enums, each once.
    pub fn inline_tags(&self) -> Vec<String> {
        tags::inline(&self.inner.file)
    }

    /// Every tagged message and field of the file, with a path such as `.Message.field`.
    ///
    /// # Errors
    /// [`SchemaError`] if the paths of the tags are too long in all.
    pub fn tagged_entities(&self) -> Result<Vec<TaggedEntity>, SchemaError> {
        tags::entities(&self.inner.file)
    }

    /// The schema with changed tags. New tags are added after the existing ones.
    ///
    /// # Errors
    /// [`SchemaError`] if there is no entity at a path.
    pub fn with_tags(&self, edits: &[TagEdit]) -> Result<Self, SchemaError> {
        self.reread(&tags::edit(&self.inner.file, edits)?)
    }

    fn of_file(file: File, references: Arc<[Import]>) -> Result<Self, SchemaError> {
        size::check(std::iter::once(&file).chain(references.iter().map(|import| &import.file)))?;
        file.fields().try_for_each(|field| type_name::read(&field.type_name).map(|_| ()))?;
        editions::check_features(&file)?;
        let text = text::print(&file)?;
        Ok(Self { inner: Arc::new(Inner { file, text, references }), targets: Arc::default() })
    }

    pub(crate) fn is_proto2(&self) -> bool {
        matches!(self.inner.file.syntax, None | Some(Syntax::Proto2))
    }

    /// The text with the zero first in each enum, as `protoc` demands since proto3. Normalizing sorts negative values before it.
    pub fn text_with_zeros_first(&self) -> Result<String, SchemaError> {
        let mut file = self.inner.file.clone();
        let mut waiting: Vec<_> = if self.is_proto2() { Vec::new() } else { file.types.iter_mut().collect() };
        while let Some(one) = waiting.pop() {
            match one {
                Type::Message(message) => waiting.extend(&mut message.types),
                Type::Enum(one) if one.constants.first().is_some_and(|first| first.number < 0) => {
                    one.constants.sort_by_key(|constant| constant.number != 0);
                }
                Type::Enum(_) => {}
            }
        }
        text::print(&file)
    }

    pub(crate) fn outline(&self) -> Outline {
        super::outline::of(&self.inner.file)
    }

    /// The stored text.
    pub fn text(&self) -> &str {
        &self.inner.text
    }

    /// The normalized schema.
    pub fn normalized(&self) -> Result<Self, SchemaError> {
        self.reread(&normalize::normalize(&self.inner.file, &self.linker())?)
    }

    /// The schema of the text of `file`, with the same references.
    fn reread(&self, file: &File) -> Result<Self, SchemaError> {
        let text = text::print(file)?;
        let file = read(&text)?;
        let inner = Arc::new(Inner { file, text, references: Arc::clone(&self.inner.references) });
        Ok(Self { inner, targets: Arc::clone(&self.targets) })
    }

    /// The text in another format (`format=`, any case); the stored text if the format is not known.
    pub fn formatted(&self, format: &str) -> String {
        let text = match format.to_ascii_lowercase().as_str() {
            "ignore_extensions" => text::print(&without_extensions::without_extensions(&self.inner.file)).ok(),
            "serialized" => Some(self.serialized()),
            _ => None,
        };
        text.unwrap_or_else(|| self.text().to_owned())
    }

    /// Base64 of the `FileDescriptorProto`, which is named "default".
    fn serialized(&self) -> String {
        let descriptor =
            to_descriptor::build(DEFAULT_NAME, &self.inner.file, &self.linker(), |path| self.import(path).is_some());
        base64::engine::general_purpose::STANDARD.encode(descriptor.encode())
    }

    /// Returns the bytes of a `FileDescriptorProto` for the file, which comes first, and for everything that it imports.
    /// The features of editions are expressed in the terms of proto2 and proto3: groups, labels and `packed`.
    pub fn file_descriptors(&self) -> Vec<Vec<u8>> {
        let schema = self.with_features_applied(Purpose::Wire).with_groups_expanded();
        schema.descriptors().iter().map(FileDescriptor::encode).collect()
    }

    /// The schema with a message and a delimited field for each group. It has no text.
    fn with_groups_expanded(&self) -> Self {
        let Inner { file, references, .. } = &*self.inner;
        let references =
            references.iter().map(|import| Import { name: import.name.clone(), file: groups::expanded(&import.file) });
        let inner = Inner { file: groups::expanded(file), text: String::new(), references: references.collect() };
        Self { inner: Arc::new(inner), targets: Arc::clone(&self.targets) }
    }

    /// The schema with the features of all its files applied. It has no text.
    fn with_features_applied(&self, purpose: Purpose) -> Self {
        let Inner { file, references, .. } = &*self.inner;
        if !features::apply_to(file) && !references.iter().any(|import| features::apply_to(&import.file)) {
            return self.clone();
        }
        let linker = self.linker();
        let applied = |file| features::applied(file, &linker, purpose);
        let references =
            references.iter().map(|import| Import { name: import.name.clone(), file: applied(&import.file) });
        let inner = Inner { file: applied(file), text: String::new(), references: references.collect() };
        Self { inner: Arc::new(inner), targets: Arc::clone(&self.targets) }
    }

    /// The file of an import path.
    fn import(&self, path: &str) -> Option<&File> {
        let reference = self.inner.references.iter().rev().find(|import| import.name == path);
        reference.map(|import| &import.file).or_else(|| built_in::file(path))
    }

    /// Checks that every type is known, that the stored text is read back as the same schema and, if `strict`, that
    /// descriptors can be built.
    ///
    /// # Errors
    /// The first problem.
    pub fn validate(&self, strict: bool) -> Result<(), SchemaError> {
        self.normalized()?;
        self.check_text()?;
        if !strict {
            return Ok(());
        }
        let invalid = |error| SchemaError::new(format!("Invalid protobuf schema definition: {error}"));
        check::check(&self.descriptors()).map_err(invalid)
    }

    /// Checks that the stored text is read back as the same schema. Names in a descriptor can be any text, and some
    /// defaults are printed without quotation marks, so the text could mean something else.
    fn check_text(&self) -> Result<(), SchemaError> {
        // A normalized text has line ends of dropped statements, which the file that is read from it lacks.
        let text = text::print(&self.inner.file)?;
        if text::print(&read(&text)?)? == text {
            return Ok(());
        }
        Err(SchemaError::new("a name or a default would be read back from the text of the schema as something else"))
    }

    /// The descriptors of the file, which comes first, and of everything that it imports.
    fn descriptors(&self) -> Vec<FileDescriptor> {
        let linker = self.linker();
        let build =
            |name: &str, file: &File| to_descriptor::build(name, file, &linker, |path| self.import(path).is_some());
        let mut descriptors = vec![build(DEFAULT_NAME, &self.inner.file)];
        let mut seen = HashSet::new();
        let mut next = 0;
        while let Some(descriptor) = descriptors.get(next) {
            next += 1;
            let paths: Vec<String> =
                descriptor.dependencies.iter().filter(|path| seen.insert((*path).clone())).cloned().collect();
            descriptors.extend(paths.iter().filter_map(|path| self.import(path).map(|file| build(path, file))));
        }
        descriptors
    }

    /// The same schema with the subjects and versions of its references. Types of one version of one subject are not
    /// compared with themselves then, which saves work and does not change the verdict.
    pub(crate) fn with_references(mut self, references: &[Reference]) -> Self {
        let targets = references.iter().map(|one| (one.name.clone(), (one.subject.clone(), one.version)));
        self.targets = Arc::new(targets.collect());
        self
    }

    /// The differences from what `writer` wrote, by the rules for oneofs of a release.
    pub fn differences_from(&self, writer: &Self, rules: Rules, report: Report) -> Vec<Difference> {
        let found = self.differences_within(writer, rules, report, &mut Budget::default());
        found.unwrap_or_else(|what| vec![Difference::exceeded(what)])
    }

    /// The same within a budget.
    ///
    /// # Errors
    /// [`Exceeded`] if the check exceeds a limit.
    pub(crate) fn differences_within(
        &self,
        writer: &Self,
        rules: Rules,
        report: Report,
        budget: &mut Budget,
    ) -> Result<Vec<Difference>, Exceeded> {
        // Confluent does not compare groups. In an edition they become fields, which must stay delimited.
        let has_edition = [writer, self].iter().any(|schema| features::apply_to(&schema.inner.file));
        let [writer, reader] = [writer, self].map(|schema| {
            let applied = schema.with_features_applied(Purpose::Comparison);
            if has_edition { applied.with_groups_expanded() } else { applied }
        });
        compat::compare(&writer.side(), &reader.side(), rules, report, budget)
    }

    fn side(&self) -> compat::Side<'_> {
        let target =
            |import: &Import| self.targets.get(&import.name).map(|(subject, version)| (subject.as_str(), *version));
        let targets = self.inner.references.iter().map(target).collect();
        compat::Side { file: &self.inner.file, linker: self.linker(), targets }
    }

    fn linker(&self) -> Linker<'_> {
        let Inner { file, references, .. } = &*self.inner;
        Linker::new(file, references.iter().map(|import| (import.name.as_str(), &import.file)))
    }
}

/// Reads a file from its text or, if that fails, from the base64 of its descriptor.
fn read(text: &str) -> Result<File, SchemaError> {
    let error = match parse::read(text) {
        Ok(file) => return Ok(file),
        Err(error) => error,
    };
    // The error of the text is the better message.
    from_descriptor::read(text).map_err(|_| error.prefixed("Could not parse Protobuf - "))
}
