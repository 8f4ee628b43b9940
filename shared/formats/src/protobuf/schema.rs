//! A parsed Protobuf schema and its operations.

use std::collections::{HashMap, HashSet};
use std::sync::{Arc, OnceLock};

use super::comparing::memoized::MemoizedComparison;
use super::pool::FilePool;
use super::shared_file::{FileSource, Import, ProtobufFile, SharedFile, read, shared_positions};
use super::stand_alone;
use base64::Engine as _;
use registrar_model::Reference;

use super::comparing::compat;
use super::comparing::differences::Report;
use super::comparing::oneofs::Rules;
use super::comparing::side::Side;
use super::descriptors::descriptor::FileDescriptor;
use super::descriptors::{check, groups, to_descriptor};
use super::features::{self, Purpose};
use super::model::{File, Syntax, Type};
use super::parsing::link::Linker;
use super::parsing::names::Origin;
use super::parsing::{editions, size};
use super::printing::option_dots::NearbyNames;
use super::printing::{normalize, respelling, text, without_extensions};
use super::{built_in, memory, plainly_valid, printed_order, tags, type_name};
use crate::budget::{Budget, Exceeded};
use crate::name_tree::NameTree;
use crate::outline::Outline;
use crate::{Difference, NamedText, SchemaError, TagEdit, TaggedEntity};

/// The file name that a schema gets in its descriptor, as in Confluent's registry.
const DEFAULT_NAME: &str = "default";

/// A parsed Protobuf schema. Cloning is cheap.
#[derive(Clone, Debug)]
pub struct ProtobufSchema {
    inner: Arc<Inner>,
    /// The subject and version that each of the schema's references points to, by the reference's name.
    targets: Arc<HashMap<String, (String, i32)>>,
}

#[derive(Debug)]
struct Inner {
    file: Arc<SharedFile>,
    text: String,
    /// Whether `text` was printed from `file`. It is false if `file` was parsed from `text`, or if there is no text.
    is_printed_file: bool,
    references: Arc<[Import]>,
    /// The cache of parsed files from which the file and all its imports come, if the schema was built with one.
    pool: Option<FilePool>,
    identities: OnceLock<Option<Vec<usize>>>,
}

impl Inner {
    fn new(file: Arc<SharedFile>, text: String, references: Arc<[Import]>) -> Self {
        Self { file, text, is_printed_file: false, references, pool: None, identities: OnceLock::new() }
    }
}

fn import(name: &str, file: Result<Arc<SharedFile>, SchemaError>) -> Result<Import, SchemaError> {
    let file = file.map_err(|error| SchemaError::new(format!("{error}, in the reference {name}")))?;
    Ok(Import { name: name.to_owned(), file })
}

impl ProtobufSchema {
    /// Parses a `.proto` text, or the base64 of a descriptor, with its `references`, whose names are import paths.
    pub(crate) fn parse(text: &str, references: &[NamedText]) -> Result<Self, SchemaError> {
        Self::with_imports(ProtobufFile::parse(text)?, references, ProtobufFile::parse)
    }

    /// Builds a schema from a parsed `file` and its `references`. `read_import` parses the text of a reference, or takes
    /// the result from a cache.
    #[doc(hidden)]
    pub fn with_imports(
        file: ProtobufFile,
        references: &[NamedText],
        read_import: impl Fn(&str) -> Result<ProtobufFile, SchemaError>,
    ) -> Result<Self, SchemaError> {
        let references = references.iter().map(|one| import(&one.name, read_import(&one.text).map(|file| file.0)));
        Self::of_file(file.0, references.collect::<Result<_, _>>()?, None)
    }

    /// Builds a schema from a `file` and its `imports`, which the cache `pool` has parsed. Each import comes with its
    /// path, dependencies first. Compatibility checks of schemas from one pool reuse each other's results, and list an
    /// incompatibility once however many fields lead to it. That does not apply to checks with `Report::All`.
    pub fn pooled<'a>(
        pool: &FilePool,
        file: ProtobufFile,
        imports: impl IntoIterator<Item = (&'a str, Result<ProtobufFile, SchemaError>)>,
    ) -> Result<Self, SchemaError> {
        let references = imports.into_iter().map(|(name, file)| import(name, file.map(|file| file.0)));
        Self::of_file(file.0, references.collect::<Result<_, _>>()?, Some(pool.clone()))
    }

    /// Parses `text` as a new schema that has the same imports as this one.
    pub fn with_text(&self, text: &str) -> Result<Self, SchemaError> {
        let file = match &self.inner.pool {
            Some(pool) => pool.read(text)?.0,
            None => read(text)?,
        };
        Self::of_file(file, Arc::clone(&self.inner.references), self.inner.pool.clone())
    }

    /// Parses `text`, another version of this schema, with its `references`. A reference that is also among `own`, the
    /// references of this schema, is not parsed again.
    pub(crate) fn parse_sharing_imports(
        &self,
        own: &[NamedText],
        text: &str,
        references: &[NamedText],
    ) -> Result<Self, SchemaError> {
        self.other_version(own, ProtobufFile::parse(text)?, references, ProtobufFile::parse)
    }

    /// Builds another version of this schema, as [`Self::with_imports`] does. A reference that is also among `own`, the
    /// references of this schema, is not read again.
    #[doc(hidden)]
    pub fn other_version(
        &self,
        own: &[NamedText],
        ProtobufFile(file): ProtobufFile,
        references: &[NamedText],
        read_import: impl Fn(&str) -> Result<ProtobufFile, SchemaError>,
    ) -> Result<Self, SchemaError> {
        if std::ptr::eq(own, references) {
            return Self::of_file(file, Arc::clone(&self.inner.references), None);
        }

        let imports = references.iter().zip(shared_positions(own, references)).map(|(one, shared)| {
            match shared.and_then(|position| self.inner.references.get(position)) {
                Some(import) => Ok(import.clone()),
                None => import(&one.name, read_import(&one.text).map(|file| file.0)),
            }
        });
        Self::of_file(file, imports.collect::<Result<_, _>>()?, None)
    }

    /// Whether this schema shares every import of `other`. Equal texts that were parsed separately do not count.
    pub(crate) fn has_imports_of(&self, other: &Self) -> bool {
        let own: HashSet<_> = self.inner.references.iter().map(|import| import.file.address()).collect();
        other.inner.references.iter().all(|import| own.contains(&import.file.address()))
    }

    /// Returns the total length in bytes of the full names in the schema's imports, as a measure of their size.
    pub fn imported_bytes(&self) -> usize {
        self.inner.references.iter().map(|import| import.file.name_bytes()).sum()
    }

    /// Estimates the bytes of memory that the schema takes with its text and its parsed imports. An import counts in
    /// full, even if other schemas share it.
    pub fn memory(&self) -> usize {
        let imports: usize = self.inner.references.iter().map(|import| memory::of_file(&import.file)).sum();
        self.inner.text.capacity() + memory::of_file(&self.inner.file) + imports
    }

    /// Returns a schema with only this file's messages and enums, and a scalar in place of each imported type. Any
    /// error in that schema lies in the file itself, and not in an import.
    #[must_use]
    pub fn stand_alone(&self) -> Self {
        let file = SharedFile::new(stand_alone::of(&self.inner.file, &self.linker()));
        Self { inner: Arc::new(Inner::new(file, String::new(), [].into())), targets: Arc::default() }
    }

    /// Returns a function that lists the names and numbers of an enum's constants, given its full name.
    pub(crate) fn constants(&self) -> impl Fn(&str) -> Option<Vec<(String, i32)>> {
        let linker = self.linker();
        move |name| {
            let constants = &linker.type_of(name)?.definition.as_enum()?.constants;
            Some(constants.iter().map(|one| (one.name.clone(), one.number)).collect())
        }
    }

    /// Returns the schema's parsed file, without its imports.
    #[doc(hidden)]
    pub fn own_file(&self) -> ProtobufFile {
        ProtobufFile(Arc::clone(&self.inner.file))
    }

    /// Returns this valid schema as parsing its own text would give it, or `None` unless it comes from a `.proto` text.
    pub(crate) fn as_stored(&self) -> Option<Self> {
        let Inner { file, text, is_printed_file, references, .. } = &*self.inner;
        if !is_printed_file || file.source != FileSource::Text {
            return None;
        }
        let Some(file) = printed_order::reordered(file) else { return Some(self.clone()) };
        let inner = Inner::new(SharedFile::from_source(file, FileSource::Text), text.clone(), Arc::clone(references));
        Some(Self { inner: Arc::new(Inner { is_printed_file: true, ..inner }), targets: Arc::clone(&self.targets) })
    }

    pub(crate) fn name_tree(&self) -> NameTree {
        super::name_tree::of_file(&self.inner.file)
    }

    pub(super) fn file(&self) -> &Arc<SharedFile> {
        &self.inner.file
    }

    pub(super) fn imports(&self) -> &[Import] {
        &self.inner.references
    }

    pub(super) fn pool_with(&self, other: &Self) -> Option<&FilePool> {
        self.inner.pool.as_ref().filter(|pool| other.inner.pool.as_ref().is_some_and(|theirs| pool.is(theirs)))
    }

    pub(super) fn identities(&self) -> Option<&[usize]> {
        let Inner { file, references, pool, identities, .. } = &*self.inner;
        identities.get_or_init(|| pool.as_ref()?.identities(file, references)).as_deref()
    }

    pub(crate) fn field_graph(&self) -> Result<crate::field_graph::FieldGraph, SchemaError> {
        super::field_graph::build(&self.inner.file, &self.inner.references)
    }

    /// Returns each import that defines a type with one of these full names, as a schema of its own without a text.
    pub(crate) fn imports_defining(&self, full_names: &[String]) -> Vec<Self> {
        let linker = self.linker();
        let origins: HashSet<_> = full_names.iter().filter_map(|name| Some(linker.type_of(name)?.origin)).collect();
        let references = &self.inner.references;
        let defining = references.iter().enumerate().filter(|(index, _)| origins.contains(&Origin::Reference(*index)));
        let inners =
            defining.map(|(_, import)| Inner::new(Arc::clone(&import.file), String::new(), Arc::clone(references)));
        inners.map(|inner| Self { inner: Arc::new(inner), targets: Arc::default() }).collect()
    }

    /// Returns the paths that the schema imports, and that are neither among its references nor built in.
    pub fn unresolved_imports(&self) -> Vec<String> {
        let file = &self.inner.file;
        let is_resolved = |path: &&String| {
            built_in::index_of(path).is_some() || self.inner.references.iter().any(|import| import.name == **path)
        };
        file.imports.iter().chain(&file.public_imports).filter(|path| !is_resolved(path)).cloned().collect()
    }

    /// Returns the names of the fields of all top-level messages, except for the fields in oneofs.
    pub fn field_names(&self) -> Vec<String> {
        let messages = self.inner.file.types.iter().filter_map(Type::message);
        messages.flat_map(|message| message.fields.iter().map(|field| field.name.clone())).collect()
    }

    /// Returns the distinct tags, such as `PII`, of the file and of its messages, fields, enums and enum constants.
    /// Fields in groups and `extend` blocks are skipped.
    pub fn inline_tags(&self) -> Vec<String> {
        tags::inline(&self.inner.file)
    }

    /// Returns the tagged messages and fields of the file, each with a path such as `.Message.field`. Fields in groups
    /// and `extend` blocks are skipped.
    ///
    /// # Errors
    /// [`SchemaError`] if the paths of the tags are too long in all.
    pub fn tagged_entities(&self) -> Result<Vec<TaggedEntity>, SchemaError> {
        tags::entities(&self.inner.file)
    }

    /// Returns a copy of the schema in which `edits` have added or removed tags. New tags come after the existing ones.
    ///
    /// # Errors
    /// [`SchemaError`] if a path leads to no message or field, or if the result cannot be printed and parsed again.
    pub fn with_tags(&self, edits: &[TagEdit]) -> Result<Self, SchemaError> {
        self.reread(&tags::edit(&self.inner.file, edits, &self.nearby_names())?)
    }

    fn of_file(file: Arc<SharedFile>, references: Arc<[Import]>, pool: Option<FilePool>) -> Result<Self, SchemaError> {
        size::check(file.name_bytes() + references.iter().map(|import| import.file.name_bytes()).sum::<usize>())?;
        file.fields().try_for_each(|field| type_name::read(&field.type_name).map(|_| ()))?;
        editions::check_features(&file)?;
        let text = text::print(&file)?;
        Ok(Self {
            inner: Arc::new(Inner { pool, is_printed_file: true, ..Inner::new(file, text, references) }),
            targets: Arc::default(),
        })
    }

    pub(crate) fn is_proto2(&self) -> bool {
        matches!(self.inner.file.syntax, None | Some(Syntax::Proto2))
    }

    /// Prints the schema with the constant 0 moved to the front of each enum that begins with a negative constant.
    /// Normalizing produces such enums, and `protoc` refuses them since proto3. The enums of proto2 stay as they are.
    pub fn text_with_zeros_first(&self) -> Result<String, SchemaError> {
        let mut file = File::clone(&self.inner.file);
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

    /// Returns the outline (the list of types and fields) of the schema's own file, and then one for each import.
    pub(crate) fn outlines(&self) -> Vec<Outline> {
        let imports = self.inner.references.iter().map(|import| super::outline::of(&import.file));
        std::iter::once(self.outline()).chain(imports).collect()
    }

    /// Returns the schema's text as the registry stores and serves it. A schema from `stand_alone` has an empty text.
    pub fn text(&self) -> &str {
        &self.inner.text
    }

    /// Returns the schema as `normalize=true` stores it, with fully qualified type names and sorted fields and options.
    pub fn normalized(&self) -> Result<Self, SchemaError> {
        let nearby = if self.has_custom_options() { self.nearby_names() } else { NearbyNames::default() };
        self.reread(&normalize::normalize(&self.inner.file, &self.linker(), Some(&nearby))?)
    }

    /// Returns the schema as `normalize=true` stored it up to release 0.13.0, with no leading dot on a known option.
    pub(crate) fn normalized_without_dots(&self) -> Result<Self, SchemaError> {
        self.reread(&normalize::normalize(&self.inner.file, &self.linker(), None)?)
    }

    /// Returns the other texts that a lookup takes for this schema. They differ from [`Self::text`] only in the leading
    /// dots of custom options, where the name without its dot can mean no other extension.
    pub fn other_spellings(&self) -> Vec<String> {
        if !self.has_custom_options() {
            return Vec::new();
        }
        let linker = self.linker();
        let rules = [self.nearby_names(), NearbyNames::of(&self.inner.file, &[])];
        respelling::other_spellings(self.text(), &rules, |name| linker.has_extension_ending_with(name))
    }

    fn has_custom_options(&self) -> bool {
        // A schema that was derived from another one may have no text.
        let text = self.text();
        (text.is_empty() || text.contains('('))
            && self.inner.file.option_lists().into_iter().flatten().any(|option| option.custom)
    }

    /// Collects the names that the file declares, or sees in its imports and in what those import publicly.
    fn nearby_names(&self) -> NearbyNames {
        let file = &self.inner.file;
        let mut waiting: Vec<_> = file.imports.iter().chain(&file.public_imports).collect();
        let mut seen = HashSet::new();
        let mut imports = Vec::new();
        while let Some(path) = waiting.pop() {
            if seen.insert(path)
                && let Some(import) = self.import(path)
            {
                waiting.extend(&import.public_imports);
                imports.push(import);
            }
        }
        NearbyNames::of(file, &imports)
    }

    /// Returns the file that this one only passes on with `import public`, as a schema without a text. Returns `None`
    /// if this file declares or imports anything else than Confluent's metadata.
    fn passed_on(&self) -> Option<Self> {
        let file = &self.inner.file;
        let [path] = &file.public_imports[..] else { return None };
        let declares = !file.types.is_empty() || !file.services.is_empty() || !file.extends.items.is_empty();
        if declares || file.imports.iter().any(|other| other != "confluent/meta.proto") {
            return None;
        }

        let imported = self.import(path).filter(|imported| !imported.types.is_empty())?;
        let inner = Inner::new(SharedFile::new(imported.clone()), String::new(), Arc::clone(&self.inner.references));
        Some(Self { inner: Arc::new(inner), targets: Arc::clone(&self.targets) })
    }

    /// Prints `file` and parses that text again, as a schema with the references of this one.
    fn reread(&self, file: &File) -> Result<Self, SchemaError> {
        let text = text::print(file)?;
        let file = read(&text)?;
        let inner = Arc::new(Inner::new(file, text, Arc::clone(&self.inner.references)));
        Ok(Self { inner, targets: Arc::clone(&self.targets) })
    }

    /// Returns the schema as the query parameter `format` asks for it: `ignore_extensions` or `serialized`, in upper or
    /// lower case. Any other format gives the stored text.
    pub fn formatted(&self, format: &str) -> String {
        let text = match format.to_ascii_lowercase().as_str() {
            "ignore_extensions" => text::print(&without_extensions::without_extensions(&self.inner.file)).ok(),
            "serialized" => Some(self.serialized()),
            _ => None,
        };
        text.unwrap_or_else(|| self.text().to_owned())
    }

    /// Returns the base64 of the schema's `FileDescriptorProto`, in which the file is named "default".
    fn serialized(&self) -> String {
        let descriptor =
            to_descriptor::build(DEFAULT_NAME, &self.inner.file, &self.linker(), |path| self.import(path).is_some());
        base64::engine::general_purpose::STANDARD.encode(descriptor.encode())
    }

    /// Returns the bytes of a `FileDescriptorProto` for the file, which comes first, and for everything that it
    /// imports. The features of editions are expressed in the terms of proto2 and proto3: groups, labels and `packed`.
    pub fn file_descriptors(&self) -> Vec<Vec<u8>> {
        let schema = self.with_features_applied(Purpose::Wire).with_groups_expanded();
        schema.descriptors().iter().map(FileDescriptor::encode).collect()
    }

    /// Returns the schema with each proto2 group replaced by a nested message and a delimited field. It has no text.
    pub(super) fn with_groups_expanded(&self) -> Self {
        self.with_each_file(groups::expanded)
    }

    fn with_each_file(&self, change: impl Fn(&File) -> File) -> Self {
        let changed = |file: &File| SharedFile::new(change(file));
        let references = self
            .inner
            .references
            .iter()
            .map(|import| Import { name: import.name.clone(), file: changed(&import.file) });
        let inner = Inner::new(changed(&self.inner.file), String::new(), references.collect());
        Self { inner: Arc::new(inner), targets: Arc::clone(&self.targets) }
    }

    /// Returns the schema with the edition features of all its files rewritten as labels, `packed` and delimited
    /// fields. The result has no text, unless no file uses features and the schema is returned as it is.
    pub(super) fn with_features_applied(&self, purpose: Purpose) -> Self {
        let Inner { file, references, .. } = &*self.inner;
        if !features::apply_to(file) && !references.iter().any(|import| features::apply_to(&import.file)) {
            return self.clone();
        }
        let linker = self.linker();
        self.with_each_file(|file| features::applied(file, &linker, purpose))
    }

    /// Returns the file that an import `path` means: the reference with that name, or else the built-in file.
    pub(super) fn import(&self, path: &str) -> Option<&File> {
        let reference = self.inner.references.iter().rev().find(|import| import.name == path);
        reference.map(|import| &**import.file).or_else(|| built_in::file(path))
    }

    /// Checks that the schema's type names resolve, and that its stored text is read back as the same schema. If
    /// `strict`, it also checks that Java's runtime could build the descriptors. An unknown type of a map's values
    /// passes unless `strict`.
    ///
    /// # Errors
    /// The first problem.
    pub fn validate(&self, strict: bool) -> Result<(), SchemaError> {
        if !self.is_plainly_valid() {
            self.normalized()?;
            self.check_text()?;
        }
        if !strict {
            return Ok(());
        }
        let invalid = |error| SchemaError::new(format!("Invalid protobuf schema definition: {error}"));
        check::check(&self.descriptors()).map_err(invalid)
    }

    /// Whether the schema is sure to pass validation without `strict`, so that it need not be printed and read back.
    pub(super) fn is_plainly_valid(&self) -> bool {
        self.inner.is_printed_file && plainly_valid::holds(&self.inner.file, self.text().len(), &self.linker())
    }

    /// Checks that the stored text is read back as the same schema. Names in a descriptor can be any text, and some
    /// defaults are printed without quotation marks, so the text could mean something else.
    fn check_text(&self) -> Result<(), SchemaError> {
        let reads_back = |text: &str| Ok::<_, SchemaError>(text::print(read(text)?.as_ref())? == text);
        // A normalized text has line ends of dropped statements, which the file that is read from it lacks.
        let is_sound = if self.inner.is_printed_file {
            reads_back(self.text())?
        } else {
            reads_back(&text::print(&self.inner.file)?)?
        };
        if is_sound {
            return Ok(());
        }
        Err(SchemaError::new("a name or a default would be read back from the text of the schema as something else"))
    }

    /// Builds the descriptors of the schema's own file, which comes first, and of its direct and indirect imports. An
    /// import that is neither a reference nor built in is left out.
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

    /// Records the subjects and versions of the schema's references. A check then skips the types that both schemas
    /// import directly from the same version of a subject, as Confluent does.
    pub(crate) fn with_references(mut self, references: &[Reference]) -> Self {
        let targets = references.iter().map(|one| (one.name.clone(), (one.subject.clone(), one.version)));
        self.targets = Arc::new(targets.collect());
        self
    }

    /// Returns the differences that this schema has as a reader of what `writer` wrote. `rules` selects the Confluent
    /// release whose way of comparing oneofs is followed. If the check exceeds a limit, the only difference says so.
    pub fn differences_from(&self, writer: &Self, rules: Rules, report: Report) -> Vec<Difference> {
        let found = self.differences_within(writer, rules, report, &mut Budget::default());
        found.unwrap_or_else(|what| vec![Difference::exceeded(what)])
    }

    /// Returns the differences from the schema `writer`, as [`Self::differences_from`] does, but charges `budget`.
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
        let passed_on = [writer.passed_on(), self.passed_on()];
        let writer = passed_on[0].as_ref().unwrap_or(writer);
        let reader = passed_on[1].as_ref().unwrap_or(self);

        // Confluent does not compare groups. In an edition they become fields, which must stay delimited.
        let has_edition = [writer, reader].iter().any(|schema| features::apply_to(&schema.inner.file));
        let [old, new] = [writer, reader].map(|schema| {
            let applied = schema.with_features_applied(Purpose::Comparison);
            if has_edition { applied.with_groups_expanded() } else { applied }
        });
        let (old_side, new_side) = (old.side(), new.side());
        if report == Report::Incompatible
            && let Some(pool) = reader.pool_with(writer)
            && let Some(identities) = writer.identities().zip(reader.identities())
        {
            return MemoizedComparison {
                old: &old_side,
                new: &new_side,
                identities: identities.into(),
                rules,
                has_edition,
            }
            .compare(&mut pool.lock().pairs, budget);
        }
        compat::compare(&old_side, &new_side, rules, report, budget)
    }

    fn side(&self) -> Side<'_> {
        let target =
            |import: &Import| self.targets.get(&import.name).map(|(subject, version)| (subject.as_str(), *version));
        let targets = self.inner.references.iter().map(target).collect();
        let mut files = self.inner.references.iter().map(|import| &import.file).chain([&self.inner.file]);
        let has_scalar_namesake = files.any(|file| file.has_scalar_namesake());
        Side { file: &self.inner.file, linker: self.linker(), targets, has_scalar_namesake }
    }

    pub(super) fn linker(&self) -> Linker<'_> {
        let Inner { file, references, .. } = &*self.inner;
        Linker::new(file, references.iter().map(|import| (import.name.as_str(), &**import.file)))
    }
}
