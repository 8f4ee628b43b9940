//! The steps of an import: read and plan, write, finish. A watch repeats the first two.

mod finish;

use super::custody::Custody;
use super::entry_plan::EntryPlan;
use super::following::WatchState;
use super::journal::{Journal, Mark};
use super::journal_file::JournalFile;
use super::preflight::{ExistingSubjects, ImportPlan, Preflight, scopes_around};
use super::source::{DesiredState, Source};
use super::{Cutover, ImportOptions, PlanSummary, modes, remedies, reservation, selection, texts, writer};
use crate::api::Api;
use crate::entries::{EntryKey, EntryKind};
use crate::finding::{ConflictScope, Finding, first_and_count};
use crate::inventory::{Inventory, SettingKind};
use crate::origins::catalog::Catalog;
use crate::origins::server::ReadOptions;
use crate::origins::{glue, server, server_entries};
use crate::soundness;
use registrar_client::{Error, ErrorKind};
use registrar_model::Subject;
use std::collections::BTreeSet;

/// The source at one time, the target as last read, and what is left to write.
pub(super) struct Round {
    wanted: DesiredState,
    target: Inventory,
    pub(super) plan: ImportPlan,
    entries: EntryPlan,
}

pub(super) struct Session<'a> {
    options: &'a ImportOptions,
    api: Api,
    source: Source,
    file: JournalFile,
    journal: Journal,
    /// The scopes to read on the target, even if no list has them.
    scopes: BTreeSet<Subject>,
    /// The notes that are printed already.
    printed_notes: BTreeSet<String>,
    /// The number of versions that this process has copied.
    written: usize,
    /// What the target has refused in the last round.
    refused: Vec<Finding>,
    /// The scopes whose mode holds for a setting that the target has refused in the last round.
    scopes_with_refused_setting: BTreeSet<Subject>,
    /// The KEKs and DEKs that the source has had in any round.
    keys: BTreeSet<EntryKey>,
    following: WatchState,
    /// A watch adopts subjects only until its first write.
    existing: ExistingSubjects,
    /// Whether this round is one of a watch between its first and its last. Such a round scans no table.
    is_intermediate_round: bool,
    /// What the last scan of the target has found.
    catalog: Option<Catalog>,
}

impl<'a> Session<'a> {
    pub(super) fn new(
        options: &'a ImportOptions,
        api: Api,
        source: Source,
        file: JournalFile,
        journal: Journal,
    ) -> Self {
        let scopes = journal.held().into_iter().collect();
        let existing = match options.watch {
            Some(_) if journal.watch.has_finished => ExistingSubjects::Stay,
            Some(_) => ExistingSubjects::Adopt,
            None => ExistingSubjects::Extend,
        };

        Self {
            options,
            api,
            source,
            file,
            journal,
            scopes,
            printed_notes: BTreeSet::new(),
            written: 0,
            refused: Vec::new(),
            scopes_with_refused_setting: BTreeSet::new(),
            keys: BTreeSet::new(),
            following: WatchState::default(),
            existing,
            is_intermediate_round: false,
            catalog: None,
        }
    }

    /// Returns how many subjects wait for their old mode.
    pub(super) fn held(&self) -> usize {
        self.journal.held().len()
    }

    /// Returns whether the state file is that of a watch which was interrupted.
    pub(super) fn is_resumed_watch(&self) -> bool {
        let watch = &self.journal.watch;
        self.options.watch.is_some() && (self.held() > 0 || (!watch.is_empty() && !watch.has_finished))
    }

    /// A round may have failed because a mode of the target is no longer as it was read.
    pub(super) fn forget_target(&mut self) {
        self.following.forget_target();
    }

    /// Returns whether the feed of the source shows that a round would have nothing to do.
    pub(super) async fn is_at_rest(&mut self) -> Result<bool, Error> {
        let Some(api) = self.source.api() else { return Ok(false) };
        self.following.catch_up(api, &self.options.mapping).await
    }

    pub(super) async fn read(&mut self, with_entries: bool) -> Result<Round, Error> {
        self.is_intermediate_round = !with_entries;
        let wanted =
            Box::pin(self.source.read(self.options, with_entries, &mut self.following, &mut self.journal.source))
                .await?;
        self.say_once(wanted.inventory.notes.iter().cloned());
        self.scopes.extend(wanted.inventory.scopes());
        let keys = wanted.inventory.entries.keys().filter(|key| matches!(key.kind, EntryKind::Kek | EntryKind::Dek));
        self.keys.extend(keys.cloned());
        let mut round =
            Round { wanted, target: Inventory::default(), plan: ImportPlan::default(), entries: EntryPlan::default() };
        self.plan(&mut round).await?;
        if round.wanted.inventory.is_part {
            let live = round.plan.soft_deletes.iter().filter(|key| round.target.versions.contains_key(key));
            self.say_once(
                live.map(|key| {
                    format!("warning: {key} is live on the target, and becomes soft-deleted as in the source")
                }),
            );
        }
        Ok(round)
    }

    async fn read_target(&mut self, source: &Inventory) -> Result<Inventory, Error> {
        let api = &self.api;
        let complete = self.options.complete;
        let access = if complete { server_entries::read_access(api).await? } else { Vec::new() };
        let reading = ReadOptions {
            with_history: complete,
            skips_catalog: self.is_intermediate_round,
            share_texts_with: Some(source),
            ..ReadOptions::default()
        };
        let mut target = Box::pin(server::read_without(api, &self.scopes, &|_| false, reading)).await?;
        Box::pin(server_entries::read_target(api, &mut target, source, complete)).await?;
        if self.is_intermediate_round {
            target.catalog.clone_from(&self.catalog);
        } else {
            self.catalog.clone_from(&target.catalog);
        }
        target.entries.extend(access);
        texts::canonicalize_foreign(&mut target);
        Ok(target)
    }

    async fn plan(&mut self, Round { wanted, target, plan, entries }: &mut Round) -> Result<(), Error> {
        *target = match self.following.target(&self.api).await? {
            Some(kept) => kept,
            None => self.read_target(&wanted.inventory).await?,
        };
        if target.catalog.is_none() {
            wanted.give_up_verbatim_texts();
        }
        selection::keep_states(&mut wanted.inventory, &wanted.referred, target);
        if wanted.uuids.is_some() {
            glue::assign_ids(&mut wanted.inventory, target, reservation::range(&self.api).await?.first().get());
        }

        let source = &wanted.inventory;
        if self.options.watch.is_some() || !self.journal.watch.is_empty() {
            self.journal.watch.observe(source, target);
        }

        let mapping = &self.options.mapping;
        let copies_permanent_deletes = self.options.follows();
        let existing = self.existing;
        let evidence = &wanted.evidence;
        let faults = [wanted.faults.clone(), soundness::check(source)].concat();
        let mut preflight = |can_undelete| {
            Preflight {
                source,
                target,
                mapping,
                journal: &mut self.journal,
                copies_permanent_deletes,
                existing,
                evidence,
                can_undelete,
            }
            .plan(&faults)
        };
        *plan = preflight(true);
        if let Some(key) = plan.undeletes.first()
            && !writer::can_undelete(&self.api, key).await?
        {
            *plan = preflight(false);
        }

        *entries = EntryPlan::new(source, target, copies_permanent_deletes);
        entries.spare(&plan.taken_over);
        plan.conflicts.append(&mut entries.conflicts);
        // `--skip` would make the journal forget its copies, so it is no way for an order to get past a takeover.
        if self.options.deletes_missing {
            for conflict in plan.conflicts.iter_mut().filter(|conflict| plan.taken_over.contains(&conflict.subject)) {
                conflict.reach = ConflictScope::Subject;
            }
        }
        plan.conflicts.sort();
        self.following.keep_target(source, target, plan);
        Ok(())
    }

    /// Refuses a target that has no IMPORT mode, unless nothing needs it.
    pub(super) async fn check_target(&self, Round { target, plan, .. }: &Round) -> Result<(), Error> {
        let needs_import = !plan.switches.is_empty() || plan.is_blocked();
        if needs_import && target.catalog.is_none() { modes::check_support(&self.api).await } else { Ok(()) }
    }

    pub(super) fn summary(&mut self, Round { wanted, mut target, plan, entries }: Round) -> PlanSummary {
        self.say_once(wanted.inventory.not_copied());
        self.say_once(plan.missing.iter().map(|one| format!("not deleted: {one}")));
        self.note_unfollowed();
        let remedies = remedies::find(&plan, &wanted.inventory, &target);

        target.versions.retain(|key, _| !plan.removals.contains(key));
        // An unfinished import will give these their old modes back.
        for scope in self.journal.held() {
            let old = self.journal.old_mode(&scope);
            let key = (SettingKind::Mode, scope);
            target.settings.remove(&key);
            target.settings.extend(old.map(|mode| (key, mode.into())));
        }

        PlanSummary {
            remedies,
            cutover: Cutover::of(&wanted, &target, &plan.modes, self.options),
            versions: plan.writes.len() + plan.undeletes.len(),
            deletes: plan.soft_deletes.len() + plan.removals.len(),
            settings: plan.settings.len() + plan.modes.len() + entries.len(),
            not_copied: wanted.inventory.left_out,
            conflicts: plan.conflicts,
        }
    }

    /// Refuses a watch while source and target can give out the same id.
    pub(super) async fn check_range(&self, round: &Round) -> Result<(), Error> {
        if self.options.watch.is_none() || round.wanted.uuids.is_some() {
            return Ok(());
        }
        reservation::check_range(reservation::range(&self.api).await?, &round.wanted.inventory)
            .map_err(|why| ErrorKind::Usage.because(why))
    }

    /// Keeps the target from giving out the ids of the source, or only checks that it can, unless it `writes`.
    pub(super) async fn reserve_ids(
        &mut self,
        Round { wanted, target, .. }: &mut Round,
        writes: bool,
    ) -> Result<(), Error> {
        wanted.given.check(&self.api, self.options, target).await?;
        let is_resumed =
            self.held() > 0 && target.versions.keys().all(|key| wanted.inventory.versions.contains_key(key));
        let replaces = target.versions.is_empty() || is_resumed || self.options.first_id.is_some();
        if replaces && self.options.is_of_export {
            self.say_once(wanted.given.warnings(self.options.first_id));
        }
        if writes { wanted.given.reserve(&self.api, self.options, target, replaces).await } else { Ok(()) }
    }

    /// Returns how many changes of the plan the target has refused.
    pub(super) async fn write(&mut self, round: &mut Round) -> Result<usize, Error> {
        if !round.plan.dissociations.is_empty() {
            writer::dissociate(&self.api, &round.plan, &round.target).await?;
            for (subject, one) in &round.plan.dissociations {
                self.journal.disallow(Mark::association(subject, one));
            }
            self.plan(round).await?;
        }
        self.remove(round).await?;

        if self.options.watch.is_none() {
            modes::widen(&self.api, &mut round.plan, &round.target).await?;
        } else {
            self.existing = ExistingSubjects::Stay;
        }
        for subject in &round.plan.switches {
            self.journal.hold(subject, round.target.own_mode(subject));
            if self.options.watch.is_some() {
                self.journal.watch.set(subject, Custody::Followed);
            }
        }
        self.file.save(&self.journal)?;

        // A consumer that finds a schema must find its DEK, and an alias of the settings would lead a DEK elsewhere.
        let source = &round.wanted.inventory;
        self.refused = Box::pin(round.entries.write(&self.api, source, &[EntryKind::Kek, EntryKind::Dek])).await?;
        let writer::RejectedWrites { versions, settings } =
            Box::pin(writer::write(&self.api, &round.plan, source, &round.target)).await?;

        self.written += round.plan.writes.len() + round.plan.undeletes.len() - versions.len();
        self.scopes_with_refused_setting = scopes_around(settings.iter().map(|finding| &finding.subject).collect());
        let count = versions.len() + settings.len();
        self.refused.extend(versions.into_iter().chain(settings));

        if self.options.follows() {
            self.end_round(round).await?;
        }
        Ok(count)
    }

    async fn remove(&mut self, round: &mut Round) -> Result<(), Error> {
        if round.plan.removals.is_empty() {
            return Ok(());
        }
        self.file.save(&self.journal)?;
        writer::remove(&self.api, &round.plan, &round.target).await?;
        self.plan(round).await
    }

    /// Notes what a round of a watch has left, so that the next one can tell the changes of another writer.
    async fn end_round(&mut self, round: &mut Round) -> Result<(), Error> {
        if round.plan.changes() > 0 {
            self.plan(round).await?;
            self.remove(round).await?;
            self.file.save(&self.journal)?;
        }

        self.note_unfollowed();
        let lines: Vec<_> =
            round.plan.conflicts.iter().chain(&self.refused).map(|one| format!("not copied: {one}")).collect();
        self.say_once(lines);
        self.say_once(round.plan.missing.iter().map(|one| format!("not deleted: {one}")));
        self.write_id_table(&round.wanted, &round.target)
    }

    /// Says which subjects a watch leaves alone, and how to change that.
    fn note_unfollowed(&mut self) {
        if self.options.watch.is_none() {
            return;
        }

        if let Some(names) = first_and_count(self.journal.watch.names_in(Custody::Released)) {
            let file = self.options.state.display();
            self.say_once([format!(
                "not followed, because an earlier watch has finished: {names}; if no client has switched yet, end this watch, remove {file}, and start again"
            )]);
        }
        if let Some(names) = first_and_count(self.journal.watch.names_in(Custody::TakenOver)) {
            self.say_once([format!(
                "taken over on the target, and left alone: {names}; `mode SUBJECT --set IMPORT --force` hands a subject back to the watch"
            )]);
        }
    }

    fn write_id_table(&mut self, wanted: &DesiredState, target: &Inventory) -> Result<(), Error> {
        let (Some(file), Some(uuids)) = (&self.source.id_table, &wanted.uuids) else { return Ok(()) };
        let notes = file.write(uuids, &self.options.mapping, &wanted.inventory, target)?;
        self.say_once(notes);
        Ok(())
    }

    fn say_once(&mut self, notes: impl IntoIterator<Item = String>) {
        notes
            .into_iter()
            .filter(|text| self.printed_notes.insert(text.clone()))
            .for_each(|text| (self.options.note)(&text));
    }
}
