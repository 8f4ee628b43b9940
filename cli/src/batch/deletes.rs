//! Plans to delete many subjects, each after those that import it.

use super::Plan;
use super::step::{Fetches, Outcome, Step, steps_for};
use crate::failure::Failure;
use registrar_access::Action;
use registrar_browse::{Details, ListedState, importers_call};
use registrar_client::{RegistryClient, calls};
use registrar_explain::exposure::LatestChange;
use registrar_model::Subject;
use registrar_text::name_some;
use std::cell::RefCell;
use std::collections::{BTreeSet, HashMap, HashSet};

/// How subjects are deleted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Deletion {
    Soft,
    Permanent,
}

/// Makes the steps of one plan.
struct Planner<'a> {
    client: &'a RegistryClient,
    deletion: Deletion,
    fetches: Fetches,
    /// For each subject, the others that keep it from being deleted.
    importers: RefCell<HashMap<String, BTreeSet<String>>>,
}

/// Plans to delete all versions of each subject.
pub(crate) async fn plan<'a>(
    client: &'a RegistryClient,
    subjects: &[Details],
    deletion: Deletion,
) -> Result<Plan<'a>, Failure> {
    let actions: &[Action] = match deletion {
        Deletion::Soft => &[Action::DeleteSubject],
        Deletion::Permanent => &[Action::DeleteSubject, Action::DeletePermanently],
    };
    let planner = Planner { client, deletion, fetches: Fetches::default(), importers: RefCell::default() };
    let mut steps =
        steps_for(client, subjects, actions, async |details: &Details| Box::pin(planner.step(details)).await).await?;
    order_by_imports(&mut steps, &planner.importers.into_inner());
    Ok(Plan::new(client, format!("delete {deletion:?}"), steps))
}

impl Planner<'_> {
    async fn step(&self, details: &Details) -> Result<Step, Failure> {
        let subject = &*details.subject;
        let is_live = details.state.parse() != Ok(ListedState::Deleted);
        let is_permanent = self.deletion == Deletion::Permanent;
        // The id must not approve the delete of a version that was registered after the plan.
        let binding = format!("{:?}", details.ts);
        if !is_live && !is_permanent {
            return Ok(Step { binding, ..Step::new(details, Outcome::Done) });
        }

        let importers = self.client.list(importers_call(subject, None, is_permanent)).await?;
        let others = importers.into_iter().map(|importer| importer.subject.into_owned()).filter(|name| name != subject);
        self.importers.borrow_mut().insert(subject.to_owned(), others.collect());

        let delete = calls::delete_subject(subject).read_as();
        let mut calls = Vec::from_iter(is_live.then(|| delete.clone()));
        calls.extend(is_permanent.then(|| delete.flag("permanent", true)));
        let what = match (is_permanent, is_live) {
            (false, _) => "soft-delete all versions",
            (true, true) => "delete all versions permanently",
            (true, false) => "delete its soft-deleted versions permanently",
        };
        let warnings = self.warnings(subject).await?;
        Ok(Step { binding, warnings, ..Step::new(details, Outcome::write(what.to_owned(), calls)) })
    }

    /// Returns who has recently used a subject, and what its delete means for encryption.
    async fn warnings(&self, subject: &str) -> Result<Vec<String>, Failure> {
        let mut warnings = self.fetches.of(self.client, subject, &[]).await?;
        warnings.extend(LatestChange::by_removal(self.client, &Subject::parse(subject), None).await?.warning);
        Ok(warnings)
    }
}

/// Puts each delete into a later wave than those of its `importers`. A subject stays if one of them is not deleted.
fn order_by_imports(steps: &mut [Step], importers: &HashMap<String, BTreeSet<String>>) {
    let mut deleted = HashSet::new();
    let remaining = |subject: &str, deleted: &HashSet<String>| -> Vec<String> {
        importers.get(subject).into_iter().flatten().filter(|name| !deleted.contains(*name)).cloned().collect()
    };

    for wave in 0.. {
        let mut ready = Vec::new();
        for Step { subject, outcome, .. } in steps.iter_mut() {
            if let Outcome::Write(write) = outcome
                && !deleted.contains(subject)
                && remaining(subject, &deleted).is_empty()
            {
                write.wave = wave;
                ready.push(subject.clone());
            }
        }
        if ready.is_empty() {
            break;
        }
        deleted.extend(ready);
    }

    for step in steps.iter_mut().filter(|step| step.write().is_some() && !deleted.contains(&step.subject)) {
        step.outcome = Outcome::Stays(format!("it is imported by {}", name_some(&remaining(&step.subject, &deleted))));
        step.warnings.clear();
    }
}
