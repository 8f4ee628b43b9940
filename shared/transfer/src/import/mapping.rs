//! Applies the options by which an import skips or renames subjects and contexts.

use super::entry_plan::named_keks;
use super::skip_list;
use crate::entries::{EntryKey, EntryKind};
use crate::inventory::{Inventory, SettingKind, scope_of, shown};
use crate::version::{StoredReference, StoredVersion, VersionKey};
use registrar_model::{ContextName, NamePattern, Subject};
use serde::Deserialize;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

/// The members of a configuration that name another subject.
const ALIASES: [&str; 2] = ["alias", "aliasForDeks"];

/// What an import leaves out, and the names that it changes.
// A state file has the checksum of the `Debug` text, so a change of the fields makes an unfinished watch forget what it
// has copied.
#[derive(Debug, Default)]
pub struct Mapping {
    /// The patterns of `--skip`. The import leaves out the matching subjects, with their settings.
    pub skip: Vec<NamePattern>,
    /// A file with further subjects to leave out, one on each line.
    pub skip_file: Option<PathBuf>,
    /// The patterns of `--keep-config`. The import does not change the configuration of the matching subjects and
    /// contexts on the target.
    pub keep_config: Vec<NamePattern>,
    /// The patterns of `--keep-mode`. The matching subjects and contexts on the target do not get the source's mode.
    pub keep_mode: Vec<NamePattern>,
    /// The pairs of `--rename`: a subject's name or prefix on the source, and on the target. The first pair that
    /// matches counts.
    pub rename: Vec<(NamePattern, NamePattern)>,
    /// The pairs of `--map-context`: a context on the source, and its name on the target. They apply after `rename`.
    pub map_context: Vec<(ContextName, ContextName)>,
}

fn has(patterns: &[NamePattern], scope: &Subject) -> bool {
    let name = shown(scope);
    patterns.iter().any(|pattern| pattern.matches(&name))
}

/// Returns whether the old name of a renaming matches a subject. Both must be in the same context, so that `*=new-*`
/// does not turn the context of a subject into a part of its name.
fn fits(old: &NamePattern, subject: &Subject) -> bool {
    old.matches(&shown(subject)) && Subject::parse(old.stem()).context() == subject.context()
}

fn spelled(pattern: &NamePattern) -> String {
    format!("{}{}", pattern.stem(), if matches!(pattern, NamePattern::Prefix(_)) { "*" } else { "" })
}

impl Mapping {
    /// Parses a pattern of subject names: an exact name, or a prefix followed by `*`. Fails for a `*` elsewhere.
    pub fn pattern(text: &str) -> Result<NamePattern, String> {
        NamePattern::parse(text).ok_or_else(|| format!("{text} has a `*` that is not at its end"))
    }

    pub(super) fn read_skip_file(&mut self) -> Result<(), String> {
        let Some(path) = self.skip_file.take() else { return Ok(()) };
        self.skip.extend(skip_list::read(&path)?);
        Ok(())
    }

    /// Returns whether `--keep-config` or `--keep-mode` tells the import to leave this setting of the target as it is.
    pub(super) fn keeps(&self, kind: SettingKind, scope: &Subject) -> bool {
        match kind {
            SettingKind::Config => has(&self.keep_config, scope),
            SettingKind::Mode => has(&self.keep_mode, scope),
            SettingKind::Context | SettingKind::Associations => false,
        }
    }

    pub(super) fn skips(&self, subject: &Subject) -> bool {
        has(&self.skip, subject)
    }

    /// Counts the subjects and contexts that `--skip` leaves out, for the import's report. It also adds warnings to
    /// `source.notes`, for example about a pattern that matches nothing.
    pub(super) fn note_skips(&self, source: &mut Inventory) {
        if self.skip.is_empty() {
            return;
        }
        let mut skipped = source.scopes();
        skipped.extend(source.entries.keys().map(|key| &key.scope).chain(&source.skipped).cloned());
        skipped.retain(|scope| self.skips(scope));
        source.leave_out("skipped subjects", skipped.iter().filter(|scope| !scope.is_context()).count());
        source.leave_out("settings of skipped contexts", skipped.iter().filter(|scope| scope.is_context()).count());
        let staying = source.subjects().into_iter().filter(|subject| !self.skips(subject));
        let contexts: BTreeSet<_> = staying.map(|subject| scope_of(subject.context())).collect();
        for scope in contexts.iter().filter(|scope| !scope.context().is_default() && self.skips(scope)) {
            source.notes.insert(format!(
                "warning: `{scope}` skips only that context's settings; `{scope}*` skips its subjects too"
            ));
        }
        let names: Vec<_> = skipped.iter().map(shown).collect();
        for pattern in self.skip.iter().filter(|pattern| !names.iter().any(|name| pattern.matches(name))) {
            source.notes.insert(format!("warning: `{}` is to be skipped, and matches no subject", spelled(pattern)));
        }
    }

    /// Adds a warning to `source.notes` for each renaming of subjects or contexts that matches nothing, and for each
    /// alias that points to a skipped subject.
    pub(super) fn note_names(&self, source: &mut Inventory) {
        if self.rename.is_empty() && self.map_context.is_empty() && self.skip.is_empty() {
            return;
        }
        let mut scopes = source.scopes();
        scopes.extend(source.entries.keys().map(|key| &key.scope).chain(&source.skipped).cloned());
        for (old, _) in self.rename.iter().filter(|(old, _)| !scopes.iter().any(|scope| fits(old, scope))) {
            source.notes.insert(format!("warning: `{}` is to be renamed, and matches no subject", spelled(old)));
        }
        let contexts: BTreeSet<_> = scopes.iter().map(|scope| self.renamed(scope).context().clone()).collect();
        for (old, _) in self.map_context.iter().filter(|(old, _)| !contexts.contains(old)) {
            source.notes.insert(format!("warning: the context `{}` is to be mapped, and has no subject", old.as_str()));
        }
        for scope in scopes.iter().filter(|scope| !self.skips(scope)) {
            for target in alias_targets(source, scope).into_iter().filter(|target| self.skips(target)) {
                source.notes.insert(format!("warning: {scope} is an alias of {target}, which is skipped"));
            }
        }
    }

    fn renamed(&self, subject: &Subject) -> Subject {
        match self.rename.iter().find(|(old, _)| fits(old, subject)) {
            Some((old, new)) => Subject::parse(&shown(subject).replacen(old.stem(), new.stem(), 1)),
            None => subject.clone(),
        }
    }

    /// Returns the name that a subject of the source has on the target.
    pub(super) fn subject(&self, subject: &Subject) -> Subject {
        let renamed = self.renamed(subject);
        Subject::parse(&format!("{}{}", self.context(renamed.context()).qualified(), renamed.name()))
    }

    fn context<'a>(&'a self, context: &'a ContextName) -> &'a ContextName {
        self.map_context.iter().find(|(old, _)| old == context).map_or(context, |(_, new)| new)
    }

    /// Returns the source's inventory without the skipped subjects, and with everything renamed as on the target.
    pub(super) fn apply(&self, source: Inventory) -> Result<Inventory, String> {
        let mut origins = std::collections::HashMap::new();
        for subject in source.subjects().into_iter().filter(|subject| !self.skips(subject)) {
            if let Some(other) = origins.insert(self.subject(subject), subject) {
                return Err(format!("{other} and {subject} would both be named {}", self.subject(subject)));
            }
        }
        let named = named_keks(&source).into_iter().filter(|(scope, _)| !self.skips(scope));
        let named = named.map(|(_, name)| EntryKey::of_registry(EntryKind::Kek, name)).collect();
        let Inventory { notes, caveats, left_out, hides_keks, is_part, .. } = source;
        let mut mapped = Inventory { notes, caveats, left_out, hides_keks, is_part, ..Inventory::default() };
        self.map_entries(source.entries, named, &mut mapped)?;
        for (key, mut version) in source.versions.into_iter().filter(|(key, _)| !self.skips(&key.subject)) {
            self.map_references(&key, &mut version, &mut mapped)?;
            mapped.insert(VersionKey { subject: self.subject(&key.subject), number: key.number }, version);
        }
        for ((kind, scope), value) in source.settings.into_iter().filter(|(key, _)| !self.skips(&key.1)) {
            self.map_setting(kind, &scope, value, &mut mapped)?;
        }
        for (context, id) in self.highest_ids(&source.highest_ids) {
            mapped.raise(&context, id);
        }
        Ok(mapped)
    }

    /// Returns the source's highest schema id in each context that is not skipped, keyed by the context's name on the
    /// target.
    pub(super) fn highest_ids(&self, of_source: &BTreeMap<ContextName, u32>) -> BTreeMap<ContextName, u32> {
        let mut mapped = Inventory::default();
        for (context, id) in of_source.iter().filter(|(context, _)| !self.skips(&scope_of(context))) {
            mapped.raise(self.context(context), *id);
        }
        mapped.highest_ids
    }

    /// Adds the source's entries, such as KEKs, DEKs, drafts and content rules, to `mapped` under their names on the
    /// target. It leaves out the entries of skipped subjects, and the KEKs that only those subjects use.
    ///
    /// `needed_keks` has the KEKs that the copied schemas and settings name. Producers need them even before the first
    /// DEK exists.
    fn map_entries(
        &self,
        entries: BTreeMap<EntryKey, Value>,
        mut needed_keks: BTreeSet<EntryKey>,
        mapped: &mut Inventory,
    ) -> Result<(), String> {
        let renames = !self.rename.is_empty() || !self.map_context.is_empty();
        let top_level = Subject::parse("");
        let leaves_out_rules = renames || self.keeps(SettingKind::Config, &top_level) || self.skips(&top_level);

        let mut keks_of_skipped_deks = BTreeSet::new();
        for (key, mut value) in entries {
            if key.kind == EntryKind::Rule && leaves_out_rules {
                mapped.leave_out("content rules, since names change or the top level is kept", 1);
                mapped.caveats.insert("the source's content rules are not copied");
            } else if !key.kind.is_of_subject() {
                mapped.entries.insert(key, value);
            } else if self.skips(&key.scope) {
                if key.kind == EntryKind::Dek {
                    keks_of_skipped_deks.insert(EntryKey::kek_of(&value));
                }
            } else {
                if renames && key.kind == EntryKind::Draft {
                    self.map_draft(&key.scope, &mut value)?;
                }
                let scope = self.subject(&key.scope);
                if mapped.entries.insert(EntryKey::new(key.kind, &scope, &key.name), value).is_some() {
                    return Err(format!("{scope} would get the {} {} from two subjects", key.kind.name(), key.name));
                }
            }
        }

        needed_keks.extend(mapped.entries_of(EntryKind::Dek).map(|(_, dek)| EntryKey::kek_of(dek)));
        let dropped_count =
            keks_of_skipped_deks.difference(&needed_keks).filter_map(|kek| mapped.entries.remove(kek)).count();
        mapped.leave_out("KEKs that only skipped subjects use", dropped_count);
        Ok(())
    }

    fn map_draft(&self, subject: &Subject, draft: &mut Value) -> Result<(), String> {
        let Some(listed) = draft.get_mut("references") else { return Ok(()) };
        let mut references =
            Vec::<StoredReference>::deserialize(&*listed).map_err(|error| format!("a draft of {subject}: {error}"))?;
        let context = self.subject(subject).context().clone();
        for reference in &mut references {
            let target = self.subject(&reference.target(subject.context()).subject);
            if reference.target(&context).subject != target {
                reference.subject = target.to_string();
            }
        }
        *listed = json!(references);
        Ok(())
    }

    fn map_references(
        &self,
        key: &VersionKey,
        version: &mut StoredVersion,
        mapped: &mut Inventory,
    ) -> Result<(), String> {
        let referrer = self.subject(&key.subject);
        for reference in &mut version.content.references {
            let old = reference.target(key.subject.context()).subject;
            if self.skips(&old) {
                return Err(format!("{key} refers to {old}, which is skipped; skip both, or neither"));
            }

            let target = self.subject(&old);
            let resolves = |reference: &StoredReference| reference.target(referrer.context()).subject == target;
            if resolves(reference) {
                continue;
            }

            reference.subject = target.to_string();
            if !resolves(reference) {
                return Err(format!("{key} would refer to the default context from another; map {old} as well"));
            }
            if version.guid.take().is_some() {
                mapped.notes.insert(format!("{key} gets a new guid, because the name in a reference changes"));
            }
        }
        Ok(())
    }

    /// Adds one setting of the source to `mapped`, under its scope's name on the target, unless the target keeps its
    /// own setting there. Fails if the scope must not be renamed, or if two scopes bring different values to one name.
    fn map_setting(
        &self,
        kind: SettingKind,
        source_scope: &Subject,
        mut value: Value,
        mapped: &mut Inventory,
    ) -> Result<(), String> {
        // A subject without a name may be renamed. The settings under that name are those of its context.
        let is_context_setting = source_scope.is_context() && kind != SettingKind::Associations;
        let target_scope = if is_context_setting {
            scope_of(self.context(source_scope.context()))
        } else {
            self.subject(source_scope)
        };
        if self.keeps(kind, &target_scope) || (kind == SettingKind::Context && target_scope.context().is_default()) {
            return Ok(());
        }

        let is_strong = |association: &Value| association["lifecycle"] == "STRONG";
        if target_scope != *source_scope && value.as_array().is_some_and(|list| list.iter().any(is_strong)) {
            return Err(format!(
                "{source_scope} has a STRONG association, which prescribes its name; keep the name, or skip it"
            ));
        }

        self.map_aliases(source_scope, &target_scope, &mut value);

        if mapped.setting(kind, &target_scope).is_some_and(|earlier_value| *earlier_value != value) {
            return Err(format!(
                "{} would get a {} from two scopes; skip {}",
                shown(&target_scope),
                kind.name(),
                shown(source_scope)
            ));
        }
        mapped.set(kind, target_scope, value)
    }

    /// Rewrites the aliases in a configuration, so that they lead to the same subjects after the renaming.
    fn map_aliases(&self, source_scope: &Subject, target_scope: &Subject, config: &mut Value) {
        for member in ALIASES {
            let Some(Value::String(alias)) = config.get_mut(member) else { continue };
            let aliased_subject = self.subject(&alias_target(source_scope, alias));
            if alias_target(target_scope, alias) == aliased_subject {
                continue;
            }

            *alias = if aliased_subject.context() == target_scope.context() {
                aliased_subject.name().to_owned()
            } else {
                format!(":{}:{}", aliased_subject.context().as_str(), aliased_subject.name())
            };
        }
    }
}

/// Returns the subjects that `alias` and `aliasForDeks` name in a subject's configuration.
pub(super) fn alias_targets(source: &Inventory, subject: &Subject) -> Vec<Subject> {
    let config = source.setting(SettingKind::Config, subject);
    let names = ALIASES.into_iter().filter_map(|member| config?[member].as_str());
    names.map(|alias| alias_target(subject, alias)).collect()
}

/// Returns the subject that an alias names. Without a context, it is in that of `subject` (rest-api.md §2.5).
fn alias_target(subject: &Subject, alias: &str) -> Subject {
    if alias.starts_with(":.") { Subject::parse(alias) } else { Subject::new(subject.context().clone(), alias) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_text_behind_the_checksum_of_released_state_files_stays() {
        let released =
            "Mapping { skip: [], skip_file: None, keep_config: [], keep_mode: [], rename: [], map_context: [] }";
        assert_eq!(format!("{:?}", Mapping::default()), released);
    }
}
