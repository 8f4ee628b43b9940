//! Warns of files that have moved and lost their subjects. The clients of those subjects would never see another
//! version.

use crate::files::annotation::Annotation;
use crate::project::config::PROJECT_FILE;
use crate::project::config::toml_text;
use crate::project::graph::SchemaNode;
use crate::project::search::SchemaKey;
use crate::review::History;
use registrar_client::Reporter;
use registrar_model::Subject;
use std::collections::{HashMap, HashSet};

/// The subjects that a file had in the Git revision and that no file has now, by the key of the schema that had them.
#[derive(Default)]
pub(crate) struct LostSubjects(HashMap<SchemaKey, Vec<String>>);

impl LostSubjects {
    pub(super) fn find(new: &[SchemaNode], old: &[SchemaNode]) -> Self {
        let owned: HashSet<_> = new.iter().flat_map(|node| &node.subjects).collect();
        let lost_by = |node: &SchemaNode| {
            let lost = node.subjects.iter().filter(|subject| !owned.contains(subject));
            (node.schema.own.identity(), lost.map(|subject| Subject::parse(subject).name().to_owned()).collect())
        };
        Self(old.iter().map(lost_by).collect())
    }

    pub(crate) fn warn_of_moves<'a>(
        &self,
        histories: impl Iterator<Item = &'a History>,
        reporter: &dyn Reporter,
    ) -> Vec<Annotation> {
        let annotations: Vec<_> = histories.filter_map(|history| self.annotate_move(history)).collect();
        for annotation in &annotations {
            reporter.warn(&annotation.message);
        }
        annotations
    }

    fn annotate_move(&self, history: &History) -> Option<Annotation> {
        let new = &history.new.own;
        let old = &history.earlier.back()?.own;
        let lost = self.0.get(&old.identity())?;
        if lost.is_empty() || old.path() == new.path() {
            return None;
        }

        let file = new.file.as_ref()?.label.clone();
        let pattern = glob::Pattern::escape(history.settings.name.as_ref().unwrap_or(&file));
        let type_name = new.member.as_ref().map(|name| format!("#{name}")).unwrap_or_default();
        let message = format!(
            "{} has moved and loses the subject {}; to keep it, its rule in {PROJECT_FILE} needs that subject and: files = {}",
            new.label,
            lost.join(", "),
            toml_text::string(&format!("/{pattern}{type_name}"))
        );
        Some(Annotation { file, line: None, kind: "SUBJECT_LOST", message })
    }
}
