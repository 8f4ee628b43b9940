//! `Finding`: one problem that a report shows, with its place in the file and the ids that approve it.

use super::locate::place_of_import;
use crate::files::text::{SchemaText, SourceFile};
use crate::project::config::accept::OfferedEntries;
use crate::project::graph::GraphFault;
use registrar_explain::hazards::{Hazard, HazardKind};
use registrar_explain::{AcceptEntry, Explanation};
use registrar_formats::review::{Cause, FindingIds, NamedHarms, Site};
use registrar_text::shorten;
use serde::{Serialize, Serializer};
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

/// The most characters of a source line that a finding shows. A generated schema is often one line.
const MAX_EXCERPT: usize = 160;
pub(super) const INVALID_SCHEMA: &str = "INVALID_SCHEMA";
pub(super) const SCHEMA_TYPE_CHANGED: &str = "SCHEMA_TYPE_CHANGED";
pub(super) const REFUSED: &str = "REFUSED_BY_REGISTRY";

/// One problem that a check has found in a schema, such as an incompatibility or a data loss. It may be only a warning.
#[derive(Clone, Default, Serialize)]
#[allow(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub struct Finding {
    /// The code for the kind of problem, such as `INVALID_SCHEMA`, a kind of incompatibility, or a lint rule's name.
    pub kind: &'static str,
    /// The path of the schema element that the finding is about.
    pub path: Option<String>,
    /// For Avro, the names of the fields that lead to the element at `path`.
    pub field: Option<String>,
    /// The name of the earlier version that the schema was compared with, such as `subject:orders@3`.
    pub against: Option<String>,
    /// The direction of the comparison that gave this finding: `backward` or `forward`.
    pub direction: Option<&'static str>,
    /// A description of what is wrong.
    pub message: String,
    /// Advice on how to resolve the finding.
    pub remedy: Option<String>,
    /// The file and line that the finding is about.
    #[serde(flatten)]
    pub place: Option<Place>,
    /// The cause of an incompatibility or data loss in plain words, with an example record if one was found.
    #[serde(flatten)]
    pub explanation: Option<Explanation>,
    /// The names of the other schemas that have a finding with the same cause, such as the importers of a changed file.
    /// Only the finding that is printed for that cause has this list.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub reaches: BTreeSet<String>,
    /// The names of the further versions against which the schema has this same finding, by the direction of the
    /// comparison.
    #[serde(skip)]
    pub also: BTreeMap<Option<&'static str>, BTreeSet<String>>,
    /// Whether another finding has the same cause, so that text output leaves this one out.
    #[serde(skip)]
    pub is_repeat: bool,
    /// Whether this is only a warning, which does not make the check fail.
    #[serde(skip)]
    pub is_warning: bool,
    /// Whether the finding comes from a comparison with a version before the latest.
    #[serde(skip)]
    pub is_against_older: bool,
    /// Whether an earlier change has caused this break with an older version, so that the latest version has it too.
    #[serde(skip)]
    pub(crate) is_inherited: bool,
    /// The Protobuf type whose renumbering has caused this finding.
    #[serde(skip)]
    pub renumbered_type: Option<String>,
    /// The details of this finding if it reports a hazard: a risk that a registry accepts, such as the end of a field's
    /// encryption.
    #[serde(skip)]
    pub hazard: Option<Hazard>,
    /// The compatibility level or content rules that refuse this change, if the finding's `kind` does not say so.
    #[serde(rename = "refusedBy", skip_serializing_if = "BTreeSet::is_empty")]
    pub refused_by: BTreeSet<String>,
    /// The reason of the `accept` entry that approves this finding, if one does.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// Whether an `accept` entry approves this finding only by a digest of the schema texts, and not by its ids.
    #[serde(skip)]
    pub(crate) is_approved_by_texts: bool,
    /// The ids that `accept` entries in `registrar.toml` must list to approve this finding. Each id stands for one
    /// harmful effect, such as one removed enum symbol.
    #[serde(rename = "items", serialize_with = "serialize_items", skip_serializing_if = "has_no_items")]
    pub(crate) harms: NamedHarms,
    /// The path of the file that has the changed element, if that is a file which the checked schema imports.
    #[serde(skip)]
    pub(crate) import: Option<PathBuf>,
    /// Whether this warning needs an `accept` entry too. It is a data loss that a reported incompatibility hides, and
    /// it fails the check once the report's other findings are approved.
    #[serde(skip)]
    pub(crate) needs_approval: bool,
    /// Whether the finding is a mistake that is quicker to mend than to approve. No `accept` entry is suggested for a
    /// report that has only such findings.
    #[serde(skip)]
    pub(crate) needs_edit: bool,
    /// The suggested `accept` entries that would approve this finding and the repeats that were merged into it.
    #[serde(skip)]
    pub(crate) offered: OfferedEntries,
}

/// The line of a schema file that a finding points to, with an excerpt of that line.
#[derive(Clone, Serialize)]
pub struct Place {
    pub(super) file: String,
    pub(super) line: usize,
    #[serde(skip)]
    pub(super) excerpt: String,
    #[serde(skip)]
    pub(super) path: PathBuf,
    /// Whether the file is one that the checked schema imports.
    #[serde(skip)]
    pub(super) is_in_import: bool,
}

impl Place {
    pub(super) fn new(file: &SourceFile, line: usize, text: &str) -> Self {
        let excerpt = shorten(text.trim(), MAX_EXCERPT).replace('\t', " ");
        Self { file: file.label.clone(), line, excerpt, path: file.path.clone(), is_in_import: false }
    }
}

impl Finding {
    pub(crate) fn new(kind: &'static str, message: impl Into<String>) -> Self {
        Self { kind, message: message.into(), ..Self::default() }
    }

    /// Returns the finding that reports a `fault` of `schema`, at the line of the import that it concerns.
    pub(crate) fn of_fault(fault: &GraphFault, schema: &SchemaText) -> Self {
        let place = fault.import().and_then(|name| place_of_import(schema, name));
        Self { place, ..Self::new(fault.code(), fault.to_string()) }
    }

    pub(super) fn explained(explanation: Explanation, ids: &mut FindingIds<'_>) -> Self {
        let Explanation { cause, direction, is_harmless, .. } = &explanation;
        let (reader, writer) = direction.arrange("new", "old");
        let difference = cause.difference.as_ref();
        Self {
            kind: cause.kind,
            path: difference.map(|one| one.path.clone()),
            field: cause.field.clone(),
            message: difference.map_or_else(|| cause.sentence.clone(), |one| one.description(reader, writer)),
            direction: Some(direction.name()),
            harms: if *is_harmless {
                ids.of_harmless_break(cause, *direction)
            } else {
                ids.of_cause(cause, *direction)
            },
            is_warning: difference.is_none(),
            explanation: Some(explanation),
            ..Self::default()
        }
    }

    /// Turns a hazard, which is a risk that a registry accepts, such as the end of an encryption, into a warning.
    pub fn hazard(hazard: Hazard) -> Self {
        Self {
            kind: hazard.kind.name(),
            path: (!hazard.name.is_empty()).then(|| hazard.name.clone()),
            message: hazard.message.clone(),
            is_warning: true,
            harms: if hazard.kind == HazardKind::EncryptionEnds {
                NamedHarms::of_ended_encryption(&hazard.name)
            } else {
                NamedHarms::default()
            },
            hazard: Some(hazard),
            ..Self::default()
        }
    }

    /// Returns whether this finding says that a field's encryption ends, or can no longer be checked. A registry
    /// accepts that, but `push` and `lint` refuse it.
    pub fn is_refused_hazard(&self) -> bool {
        self.hazard.as_ref().is_some_and(|hazard| hazard.kind.is_refusal())
    }

    /// Returns what is wrong in one line, with the name of the field.
    pub fn summary(&self) -> String {
        match (&self.explanation, &self.path) {
            (Some(explanation), _) => self.with_items(explanation.sentence()),
            (None, Some(path)) if self.hazard.is_none() => format!("{path}: {}", self.message),
            (None, _) => self.message.clone(),
        }
    }

    /// Appends the affected items, such as enum symbols, to `sentence` unless it lists them already. Each item has an
    /// id that can be approved, so all must be named.
    fn with_items(&self, sentence: String) -> String {
        let items = self.harms.items.join(", ");
        if sentence.contains(&items) { sentence } else { format!("{sentence} This concerns {items}.") }
    }

    /// Merges another finding about the same problem into this one. The result is a warning only if both are warnings.
    pub(super) fn absorb(&mut self, other: Self) {
        self.refused_by.extend(other.refused_by);
        if other.is_warning {
            // A break is worth an entry, even if its lint alone is not.
            self.needs_edit &= other.needs_edit;
            self.needs_approval |= other.needs_approval;
            return;
        }
        if self.is_warning {
            self.is_warning = false;
            self.kind = other.kind;
            self.path = other.path;
            self.message = other.message;
        }
        if !self.harms.ids.is_empty() {
            self.harms.ids.extend(other.harms.ids);
            self.harms.ids.dedup();
        }
    }

    pub(super) fn cause(&self) -> Option<&Cause> {
        self.explanation.as_ref().map(|explanation| &explanation.cause)
    }

    /// Returns the type or field that this finding is about, or `None` if only `path` tells where it is.
    pub(crate) fn site(&self) -> Option<&Site> {
        let site = self.cause().map(|cause| &cause.site).or(self.hazard.as_ref().map(|hazard| &hazard.site));
        self.harms.edited_site.as_ref().or(site).filter(|site| **site != Site::default())
    }

    /// Returns a clause such as "; also against 3 more versions" for each direction in which this finding repeats.
    /// Several versions are only counted, since a history may have hundreds. JSON has a finding for each.
    fn further_comparisons(&self) -> impl Iterator<Item = String> {
        self.also.iter().map(|(direction, labels)| {
            let versions = match labels.first() {
                Some(only) if labels.len() == 1 => only.clone(),
                _ if *direction == self.direction => format!("{} more versions", labels.len()),
                _ => format!("{} versions", labels.len()),
            };
            let direction = direction.map(|direction| format!(", {direction}")).unwrap_or_default();
            format!("; also against {versions}{direction}")
        })
    }

    /// Returns the finding's technical line, such as `KIND at PATH, against VERSION, backward`.
    pub(super) fn code(&self) -> String {
        let parts = [
            Some(self.kind.to_owned()),
            self.path.as_ref().map(|path| format!(" at {path}")),
            self.field.as_ref().map(|field| format!(" ({field})")),
            self.against.as_ref().map(|old| format!(", against {old}")),
            self.direction.map(|direction| format!(", {direction}")),
        ];
        parts.into_iter().flatten().chain(self.further_comparisons()).collect()
    }
}

fn serialize_items<S: Serializer>(harms: &NamedHarms, serializer: S) -> Result<S::Ok, S::Error> {
    harms.items.serialize(serializer)
}

fn has_no_items(harms: &NamedHarms) -> bool {
    harms.items.is_empty()
}

/// Returns the `accept` entries for `registrar.toml` that would approve `findings`, one entry for each file.
pub(super) fn offered_entries<'a>(findings: impl Iterator<Item = &'a Finding>) -> Vec<AcceptEntry> {
    let mut entries = OfferedEntries::default();
    for finding in findings {
        entries.append(finding.offered.clone());
    }
    entries.into_entries()
}
