//! The steps of an import: read and plan, write, finish. A watch repeats the first two.

use super::journal::{Journal, JournalFile};
use super::preflight::{ImportPlan, Preflight};
use super::report::Comparison;
use super::source::{Source, Wanted};
use super::{ImportOptions, modes, reservation, writer};
use crate::api::Api;
use crate::inventory::{IMPORT, Inventory, SettingKind};
use crate::sources::{glue, server};
use crate::version::VersionKey;
use crate::{files, soundness};
use registrar_client::{Exit, Failure};
use registrar_model::Subject;
use std::collections::BTreeSet;

/// The source at one time, the target as last read, and what is left to write.
pub(super) struct Round {
    wanted: Wanted,
    target: Inventory,
    pub(super) plan: ImportPlan,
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
    said: BTreeSet<String>,
    /// The number of versions that this process has copied.
    written: usize,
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
        Self { options, api, source, file, journal, scopes, said: BTreeSet::new(), written: 0 }
    }

    /// Returns how many subjects wait for their old mode.
    pub(super) fn held(&self) -> usize {
        self.journal.held().len()
    }

    pub(super) async fn read(&mut self) -> Result<Round, Failure> {
        let wanted = Box::pin(self.source.read(&self.options.mapping)).await?;
        self.say_once(wanted.inventory.notes.iter().cloned());
        self.scopes.extend(wanted.inventory.scopes());
        let mut round = Round { wanted, target: Inventory::default(), plan: ImportPlan::default() };
        self.plan(&mut round).await?;
        Ok(round)
    }

    async fn plan(&mut self, Round { wanted, target, plan }: &mut Round) -> Result<(), Failure> {
        *target = server::read(&self.api, &self.scopes).await?;
        if wanted.uuids.is_some() {
            glue::assign_ids(&mut wanted.inventory, target, reservation::range(&self.api).await?.first().get());
        }
        let (source, mapping, follows) = (&wanted.inventory, &self.options.mapping, self.options.watch.is_some());
        let faults = [wanted.faults.clone(), soundness::check(source)].concat();
        let mut preflight = |can_undelete| {
            Preflight { source, target, mapping, journal: &mut self.journal, follows, can_undelete }.plan(&faults)
        };
        *plan = preflight(true);
        if let Some(key) = plan.undeletes.first()
            && !writer::can_undelete(&self.api, key).await?
        {
            *plan = preflight(false);
        }
        Ok(())
    }

    /// Refuses a watch while source and target can give out the same id.
    pub(super) async fn check_range(&self, round: &Round) -> Result<(), Failure> {
        if self.options.watch.is_none() || round.wanted.uuids.is_some() {
            return Ok(());
        }
        reservation::check_range(reservation::range(&self.api).await?, &round.wanted.inventory)
            .map_err(|why| Exit::Usage.because(why))
    }

    pub(super) async fn write(&mut self, round: &mut Round) -> Result<(), Failure> {
        if !round.plan.removals.is_empty() {
            if round.wanted.inventory.versions.is_empty() {
                return Err("the source shows no schema at all, so nothing is deleted on the target".into());
            }
            self.file.save(&self.journal)?;
            writer::remove(&self.api, &round.plan, &round.target).await?;
            self.plan(round).await?;
        }
        for subject in &round.plan.switches {
            self.journal.hold(subject, round.target.own_mode(subject));
        }
        self.file.save(&self.journal)?;
        Box::pin(writer::write(&self.api, &round.plan, &round.wanted.inventory)).await?;
        self.written += round.plan.writes.len();
        if self.options.watch.is_some() { self.end_round(round).await } else { Ok(()) }
    }

    /// Notes what a round of a watch has left, so that the next one can tell the changes of another writer.
    async fn end_round(&mut self, round: &mut Round) -> Result<(), Failure> {
        if round.plan.changes() > 0 {
            self.plan(round).await?;
            self.file.save(&self.journal)?;
        }
        let closed =
            round.wanted.inventory.subjects().into_iter().filter(|one| round.target.mode(one) != IMPORT).count();
        self.say_once(
            (closed > 0).then(|| format!("{closed} subjects are not in IMPORT; their new versions will be conflicts")),
        );
        self.say_once(round.plan.conflicts.iter().map(|conflict| format!("not copied: {conflict}")));
        self.write_id_table(&round.wanted, &round.target)
    }

    /// Gives modes back after a failure. A subject that is partly copied keeps IMPORT, since only force could switch it again.
    pub(super) async fn release_finished(&mut self, round: &mut Round) -> Result<(), Failure> {
        self.plan(round).await?;
        let Round { plan, target, .. } = round;
        let mut open: BTreeSet<_> = plan.changed_versions().map(|key| &key.subject).collect();
        open.extend(plan.settings.iter().map(|key| &key.1).chain(plan.conflicts.iter().map(|one| &one.subject)));
        open.extend(round.wanted.inventory.settings_of(SettingKind::Mode).map(|(scope, _)| scope));
        let mut finished = self.journal.held();
        finished.retain(|subject| !open.contains(subject) || !target.has_versions(subject));
        modes::release(&self.api, &mut self.journal, &finished).await?;
        Ok(if self.held() == 0 { self.file.remove() } else { self.file.save(&self.journal) }?)
    }

    /// Sets the final modes, and compares.
    pub(super) async fn finish(&mut self, Round { wanted, target, plan }: Round) -> Result<Comparison, Failure> {
        let (api, source) = (&self.api, &wanted.inventory);
        self.journal.placeholders.extend(reservation::placeholders(source));
        self.file.save(&self.journal)?;
        reservation::raise_counters(api, source, &target).await?;
        let final_modes = plan.modes.iter().filter_map(|scope| Some((scope, source.own_mode(scope)?)));
        let set = async |(scope, mode)| {
            let is_switch = mode == IMPORT && target.mode(scope) != IMPORT && !plan.switches.contains(scope);
            if is_switch { modes::switch(api, scope).await } else { modes::set(api, scope, mode).await }
        };
        api.workers.each("setting modes", final_modes, set).await?;
        let (staying, leaving): (Vec<_>, _) =
            self.journal.held().into_iter().partition(|one| source.own_mode(one) == Some(IMPORT));
        modes::release(api, &mut self.journal, &leaving).await?;
        self.journal.release(&staying);
        self.file.remove()?;

        let target = server::read(api, &self.scopes).await?;
        self.write_id_table(&wanted, &target)?;
        let is_left = |one: &&Subject| target.own_mode(one) == Some(IMPORT) && source.own_mode(one) != Some(IMPORT);
        for subject in source.subjects().into_iter().filter(is_left) {
            (self.options.note)(&format!("{subject} was in IMPORT before this import, and stays so"));
        }
        let mut comparison = Comparison::of(api, source, &target).await?;
        comparison.written = self.written;
        comparison.differences.extend(plan.conflicts);
        comparison.differences.sort();
        comparison.differences.dedup();
        Ok(comparison)
    }

    /// Writes a row for each version of Glue that the target has.
    fn write_id_table(&self, wanted: &Wanted, target: &Inventory) -> Result<(), Failure> {
        let (Some(path), Some(uuids)) = (&self.source.id_table, &wanted.uuids) else { return Ok(()) };
        let mapping = &self.options.mapping;
        let rows = uuids.iter().filter(|(key, _)| !mapping.skips(&key.subject)).filter_map(|(key, uuid)| {
            let key = VersionKey { subject: mapping.subject(&key.subject), number: key.number };
            let (found, subject) = (target.versions.get(&key)?, key.subject.to_string().replace('"', "\"\""));
            wanted
                .inventory
                .versions
                .get(&key)?
                .is_same_schema(found)
                .then(|| format!("{uuid},{},\"{subject}\",{}\n", found.id, key.number))
        });
        Ok(files::replace(path, &format!("uuid,id,subject,version\n{}", rows.collect::<String>()))?)
    }

    fn say_once(&mut self, notes: impl IntoIterator<Item = String>) {
        notes.into_iter().filter(|text| self.said.insert(text.clone())).for_each(|text| (self.options.note)(&text));
    }
}
