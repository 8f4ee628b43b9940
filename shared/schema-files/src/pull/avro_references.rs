//! Lets pulled Avro files refer to the files of their shared types, as `--keep-references` asks.

use super::destination::Destination;
use super::{Pull, PulledFile};
use crate::files::input::Syntax;
use crate::project::config::PROJECT_FILE;
use crate::review::count_and_name;
use registrar_formats::advice::{Links, links};
use registrar_model::SchemaType;
use std::collections::{BTreeSet, HashMap, HashSet};

/// A pulled Avro file, with the names that its two possible texts define and use.
struct AvroFile<'a> {
    pulled: &'a PulledFile,
    whole: Links,
    referring: Links,
}

/// The Avro files of a pull by their sources, such as `Money@3`, and which of them are still meant to refer to others.
struct ReferringFiles<'a> {
    files: HashMap<&'a str, AvroFile<'a>>,
    referring: HashSet<&'a str>,
}

impl<'a> ReferringFiles<'a> {
    fn new(pulled: impl Iterator<Item = &'a PulledFile>) -> Self {
        // A text that is no JSON defines and uses nothing, and `push` reports it.
        let names_in = |text: &str| links(SchemaType::Avro, text).unwrap_or_default();
        let mut all = Self { files: HashMap::new(), referring: HashSet::new() };
        for pulled in pulled {
            let referring = pulled.referring_text.as_deref().map(names_in).unwrap_or_default();
            all.files.insert(&pulled.source, AvroFile { pulled, whole: names_in(&pulled.text), referring });
            if pulled.referring_text.is_some() {
                all.referring.insert(&pulled.source);
            }
        }
        all
    }

    /// Returns the sources of the files that can refer to others. A file that stays whole defines more types, which may
    /// rule out further files, so this repeats until nothing changes.
    fn settle(mut self) -> HashSet<String> {
        loop {
            let definers = self.definers();
            let kept: HashSet<_> =
                self.referring.iter().copied().filter(|source| self.can_refer(source, &definers)).collect();
            if kept.len() == self.referring.len() {
                return kept.into_iter().map(str::to_owned).collect();
            }
            self.referring = kept;
        }
    }

    /// Returns, for each type, the sources of the files that begin with it. `push` looks for the type there.
    fn definers(&self) -> HashMap<String, Vec<&'a str>> {
        let mut definers = HashMap::<_, Vec<_>>::new();
        for (source, file) in &self.files {
            let names = if self.referring.contains(source) { &file.referring } else { &file.whole };
            if let Some(name) = names.defined.first() {
                definers.entry(name.clone()).or_default().push(*source);
            }
        }
        definers
    }

    /// Returns whether `push` would find each type that a file uses in exactly the version that it has referred to.
    fn can_refer(&self, source: &str, definers: &HashMap<String, Vec<&str>>) -> bool {
        let mut imported = HashSet::new();
        let mut waiting = Vec::from_iter(&self.files[source].pulled.imported_sources);
        while let Some(next) = waiting.pop() {
            // The folder has another version of this import.
            let Some(file) = self.files.get(next.as_str()) else { return false };
            // The types inside a whole import could be defined a second time by another import.
            if file.pulled.referring_text.is_some() && !self.referring.contains(next.as_str()) {
                return false;
            }
            if imported.insert(next.as_str()) {
                waiting.extend(&file.pulled.imported_sources);
            }
        }

        let is_found =
            |name: &String| matches!(definers.get(name).map(Vec::as_slice), Some([only]) if imported.contains(only));
        self.files[source].referring.needed.iter().all(is_found)
    }
}

impl Pull<'_> {
    /// Gives each Avro file with references its registered text, if a push would then find the same versions of its
    /// types. Any other file stays whole.
    pub(super) fn keep_avro_references(&mut self) {
        let avro_files = self.files.iter().filter(|(path, _)| Syntax::of(path) == Some(Syntax::Avro));
        let referring = ReferringFiles::new(avro_files.map(|(_, file)| file)).settle();
        for file in self.files.values_mut().filter(|file| referring.contains(&file.source)) {
            if let Some(text) = file.referring_text.take() {
                file.text = text;
                file.embedded_types = Some(Vec::new());
            }
        }
    }

    /// Notes the selected Avro subjects that a push would register elsewhere without their references, because the
    /// project does not record those. A file that would also lose its subject has a warning with the same remedy.
    pub(super) fn note_unrecorded_references(&self, destination: &Destination) {
        if self.keeps_references {
            return;
        }
        let mut subjects = BTreeSet::new();
        for (path, file) in self.files.iter().filter(|(_, file)| !file.is_kept) {
            let settings = destination.search.project.settings(&destination.folder.join(path), &destination.folder);
            let lacks_type =
                file.embedded_types.iter().flatten().any(|name| !settings.pulled_references.contains(name));
            let is_unrecorded = settings.is_own() && settings.inline.is_none() && lacks_type;
            if is_unrecorded && destination.is_pushed(&file.file) && destination.keeps_subjects(file) {
                subjects.extend(file.subjects.iter().filter(|subject| self.selection.contains(*subject)));
            }
        }

        if !subjects.is_empty() {
            self.reporter.note(&format!(
                "the Avro references of {} are not in {PROJECT_FILE}, so a push to another context or registry has none; to keep them, pull with --keep-references, or with a pattern into an empty folder",
                count_and_name(&Vec::from_iter(subjects), "subjects", self.reporter)
            ));
        }
    }

    /// Warns of the selected Avro subjects whose new files have their shared types inside, although references were
    /// asked for.
    pub(super) fn warn_of_whole_files(&self) {
        let whole_files = self.files.values().filter(|file| file.referring_text.is_some() && !file.is_kept);
        let subjects: BTreeSet<_> =
            whole_files.flat_map(|file| &file.subjects).filter(|subject| self.selection.contains(*subject)).collect();
        if self.keeps_references && !subjects.is_empty() {
            self.reporter.warn(&format!(
                "the Avro types that {} referred to are written inline, so an edit of such a type does not reach them; the folder has another version of it, or no single file for it",
                count_and_name(&Vec::from_iter(subjects), "subjects", self.reporter)
            ));
        }
    }
}
