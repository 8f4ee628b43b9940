//! Finds the file that defines an Avro type or a JSON Schema's `$id`.

use super::{LinkError, Reader};
use crate::files::input::{ReadReason, Syntax};
use crate::files::text::SchemaText;
use crate::files::tree::{is_no_text, unreadable};
use registrar_model::SchemaType;
use std::collections::{BTreeSet, HashMap, HashSet};
use std::path::{Path, PathBuf};
use std::rc::Rc;

/// An index of the files that define each Avro name and `$id`. Several readers of one file tree can share it, so that
/// each module of a repository does not read all the others again.
#[derive(Default)]
pub(super) struct DefinitionIndex {
    folders: HashSet<PathBuf>,
    /// For each Avro name or `$id`, the files that define it, as pairs of the searched folder and the file.
    files: HashMap<String, BTreeSet<(PathBuf, PathBuf)>>,
}

struct Definition {
    schema: Rc<SchemaText>,
    root: usize,
    is_nested: bool,
}

/// The schemas that define one name equally well, wherever the importer is. They are found once, because thousands of
/// files may have a copy of a shared type, and as many may import it.
#[derive(Default)]
pub(super) struct Definers {
    by_folder: HashMap<PathBuf, Choice>,
    /// The choice for an importer whose own folder has none of them.
    elsewhere: Option<Choice>,
}

/// The best of several schemas that define a name.
struct Choice {
    best: Rc<SchemaText>,
    /// Another one that is as good, and no copy of the best.
    rival: Option<Rc<SchemaText>>,
}

impl Choice {
    /// Prefers a file that needs no conversion. In an old commit, the file that still exists wins a tie.
    fn among(mut schemas: Vec<&Rc<SchemaText>>) -> Option<Self> {
        if schemas.len() > 1 {
            schemas.sort_by_cached_key(|schema| (schema.is_converted(), !schema.path().exists()));
        }
        let (&best, others) = schemas.split_first()?;
        let mut tied = others.iter().filter(|other| other.is_converted() == best.is_converted());
        let rival = tied.find(|other| other.schema_type != SchemaType::Json || !other.is_copy_of(best));
        Some(Self { best: Rc::clone(best), rival: rival.map(|rival| Rc::clone(rival)) })
    }
}

impl Reader<'_> {
    /// Returns the schema that defines `name`, an Avro type or `$id` that `importer` uses, or `None` if no file does.
    ///
    /// Among several, it prefers a file that is not excluded, then the earliest folder of `roots`, then a definition at
    /// the top of its file, then the importer's folder, then a file that needs no conversion. A tie is an error, unless
    /// the files are copies of one JSON Schema, or the importer comes from a Git revision.
    pub(super) fn find_defining_schema(
        &mut self,
        importer: &SchemaText,
        name: &str,
    ) -> Result<Option<Rc<SchemaText>>, LinkError> {
        let key = (importer.resolved(name), importer.schema_type);
        if !self.definers.contains_key(&key) {
            let definers = self.find_definers(&key.0, key.1)?;
            self.definers.insert(key.clone(), definers);
        }

        let Definers { by_folder, elsewhere } = &self.definers[&key];
        let nearby = importer.path().parent().and_then(|folder| by_folder.get(folder));
        let Some(Choice { best, rival }) = nearby.or(elsewhere.as_ref()) else { return Ok(None) };

        // An old commit cannot be repaired, so a tie is no error there.
        if let Some(rival) = rival
            && !self.tree.is_from_git(importer.path())
        {
            let files = [best, rival].map(|schema| schema.label.clone());
            return Err(LinkError::TwoDefinitions { importer: importer.label.clone(), name: name.to_owned(), files });
        }
        Ok(Some(Rc::clone(best)))
    }

    fn find_definers(&mut self, name: &str, language: SchemaType) -> Result<Definers, LinkError> {
        let definitions = self.definitions_of(name)?;
        let mut candidates: Vec<_> =
            definitions.iter().filter(|definition| definition.schema.schema_type == language).collect();
        self.remove_links_and_old_versions(&mut candidates);

        let rank = |definition: &&Definition| (definition.root, definition.is_nested);
        let best_rank = candidates.iter().map(rank).min();
        candidates.retain(|definition| Some(rank(definition)) == best_rank);

        let mut by_folder = HashMap::<_, Vec<_>>::new();
        for Definition { schema, .. } in &candidates {
            by_folder.entry(schema.path().parent().unwrap_or(schema.path())).or_default().push(schema);
        }
        let choices =
            by_folder.into_iter().filter_map(|(folder, schemas)| Some((folder.to_owned(), Choice::among(schemas)?)));
        let elsewhere = Choice::among(candidates.iter().map(|definition| &definition.schema).collect());
        Ok(Definers { by_folder: choices.collect(), elsewhere })
    }

    /// Narrows down the `candidates` that define one imported name. It removes each whose file is a symbolic link to
    /// another candidate, or is a lower-numbered version file of another.
    fn remove_links_and_old_versions(&self, candidates: &mut Vec<&Definition>) {
        if candidates.len() > 1 {
            let files: Vec<_> = candidates.iter().map(|candidate| candidate.schema.path()).collect();
            candidates.retain(|candidate| {
                self.tree.link_target(candidate.schema.path()).is_none_or(|target| !files.contains(&target.as_path()))
            });
        }

        let versions: Vec<_> =
            candidates.iter().filter_map(|candidate| self.version_of(candidate.schema.path())).collect();
        candidates.retain(|candidate| {
            let Some(version) = self.version_of(candidate.schema.path()) else { return true };
            !versions.iter().any(|rival| rival.series == version.series && rival.number > version.number)
        });
    }

    /// Makes all `readers` use the first one's index of definitions. They must read the same file tree and project.
    pub(crate) fn share_definitions(readers: &mut [Self]) {
        if let [first, others @ ..] = readers {
            for other in others {
                other.definitions = Rc::clone(&first.definitions);
                other.has_indexed_roots = false;
                other.definers.clear();
            }
        }
    }

    fn definitions_of(&mut self, name: &str) -> Result<Vec<Definition>, LinkError> {
        if !self.has_indexed_roots {
            self.roots.clone().iter().try_for_each(|folder| self.index_definitions(folder))?;
            self.has_indexed_roots = true;
        }

        let files = self.definitions.borrow().files.get(name).cloned().unwrap_or_default();
        let mut definitions = Vec::new();
        for (folder, file) in files {
            let Some(root) = self.roots.iter().position(|root| *root == folder) else { continue };
            // Excluded files come last, since they are often copies.
            let root = root + if self.project.excludes(&file, &folder) { self.roots.len() } else { 0 };
            for schema in self.read(&file, ReadReason::Found).map_err(|error| unreadable(&file, error))? {
                let place = schema.links.defined.iter().position(|defined| defined == name);
                definitions.extend(place.map(|place| Definition { schema, root, is_nested: place > 0 }));
            }
        }
        Ok(definitions)
    }

    fn index_definitions(&mut self, folder: &Path) -> Result<(), LinkError> {
        if self.definitions.borrow().folders.contains(folder) {
            return Ok(());
        }
        let mut files = self.tree.files_below(folder)?;
        files.retain(|file| self.syntax_of(file).is_some_and(|syntax| syntax != Syntax::Protobuf));

        for file in files {
            let schemas = match self.read(&file, ReadReason::Found) {
                // Such a file defines nothing. If it was needed, the parser names the type that is missing.
                Err(error) if is_no_text(&error) || self.project.excludes(&file, folder) => continue,
                schemas => schemas.map_err(|error| unreadable(&file, error))?,
            };
            let mut index = self.definitions.borrow_mut();
            for name in schemas.iter().flat_map(|schema| &schema.links.defined) {
                index.files.entry(name.clone()).or_default().insert((folder.to_owned(), file.clone()));
            }
        }
        self.definitions.borrow_mut().folders.insert(folder.to_owned());
        Ok(())
    }
}
