//! Which subjects an exporter copies, and their names at the destination.

use registrar_model::{ContextName, ExporterPattern, Subject};
use registrar_store::ExporterItem;

pub(crate) struct SubjectMapping {
    patterns: Vec<ExporterPattern>,
    /// The context at the destination that gets the subjects of this registry's default context. Other contexts get its
    /// name as a prefix, so with `.dr`, `.team` becomes `.dr.team`. They are not merged, since their ids overlap.
    context: ContextName,
    format: String,
}

impl SubjectMapping {
    pub(crate) fn of(exporter: &ExporterItem, cluster_id: &str) -> Result<Self, String> {
        let context = match exporter.context_type.as_str() {
            "NONE" => ".",
            "CUSTOM" => exporter.context.as_deref().unwrap_or_default(),
            _ => cluster_id,
        };
        let context = ContextName::parse_lenient(context).ok_or_else(|| format!("{context} cannot name a context"))?;
        let format = exporter.subject_rename_format.clone().filter(|format| !format.is_empty());
        let mut patterns: Vec<_> = exporter.subjects.iter().filter_map(|text| ExporterPattern::parse(text)).collect();
        // Terraform's provider sends an empty list for the default.
        if exporter.subjects.is_empty() {
            patterns.extend(ExporterPattern::parse(ExporterPattern::DEFAULT));
        }
        Ok(Self { patterns, context, format: format.unwrap_or_else(|| "${subject}".to_owned()) })
    }

    pub(crate) fn selects(&self, subject: &Subject) -> bool {
        self.patterns.iter().any(|pattern| pattern.matches(subject))
    }

    pub(crate) fn renamed(&self, subject: &Subject) -> Subject {
        let outer = &self.context;
        let own = subject.context();
        let context = [outer, own].into_iter().filter(|context| !context.is_default()).map(ContextName::as_str);
        let context = ContextName::parse(&context.collect::<String>()).unwrap_or_else(ContextName::default_context);
        Subject::new(context, self.format.replace("${subject}", subject.name()))
    }

    /// Returns a text that identifies how an exporter renames subjects: its destination context and its rename format.
    pub(crate) fn fingerprint(&self) -> String {
        format!("{} {}", self.context.as_str(), self.format)
    }
}
