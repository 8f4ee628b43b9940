//! Edits are applied to a copy, which then takes the whole check: each version that the level regards, in each of its directions.

use crate::cure::{Cure, Licence, Treatment};
use crate::edits;
use crate::explanation::Version;
use crate::fix::{Fix, Objection, diffs};
use crate::question::Question;
use crate::rename::Rename;
use registrar_formats::review::{Cause, Direction, causes, links, losses, outline};
use registrar_formats::{Budget, Difference, Policy, Schema, SchemaType, compatibility_within};
use registrar_model::Level;
use std::collections::{BTreeSet, HashSet};

/// An edit can uncover further causes, as within a record that gets its alias.
const MAX_ROUNDS: usize = 4;

/// The search for the edits of one schema, within one budget.
pub(crate) struct Trial<'a> {
    question: &'a Question<'a>,
    budget: Budget,
    pub(crate) is_cut_short: bool,
}

/// A copy of the text, with its edits and what the check says about it.
#[derive(Clone)]
struct Draft {
    text: String,
    schema: Schema,
    cures: Vec<Cure>,
    renames: Vec<Rename>,
    /// The breaks and the losses of old values, each with the age of its earlier version.
    causes: Vec<(usize, Cause)>,
}

impl Draft {
    fn passes(&self) -> bool {
        self.causes.iter().all(|(_, cause)| cause.difference.is_none())
    }

    fn guesses(&self) -> BTreeSet<Rename> {
        self.open_causes().filter_map(|(_, cause)| Rename::guessed(cause)).collect()
    }

    /// What was lost between older versions is no part of this change.
    fn open_causes(&self) -> impl Iterator<Item = &(usize, Cause)> {
        self.causes.iter().filter(|(age, cause)| *age == 0 || cause.difference.is_some())
    }

    /// Returns one cure for each declaration, unless that was tried.
    fn next_cures(&self, licence: Licence) -> Vec<Cure> {
        let tried: HashSet<_> = self.cures.iter().map(|cure| (&cure.site, &cure.treatment)).collect();
        let mut sites = HashSet::new();
        let mut cures: Vec<_> = self.open_causes().filter_map(|(age, cause)| Cure::of(cause, *age, licence)).collect();
        cures.retain(|cure| !tried.contains(&(&cure.site, &cure.treatment)) && sites.insert(cure.site.clone()));
        cures
    }

    /// An edit can also have an effect that nobody has meant: with an alias, a field may read old values in another unit.
    fn effects(&self, original: &Self) -> Vec<String> {
        let known: HashSet<_> = original.causes.iter().map(|(_, cause)| (cause.kind, &cause.site)).collect();
        let losses =
            self.causes.iter().map(|(_, cause)| cause).filter(|cause| !known.contains(&(cause.kind, &cause.site)));
        let mut all: Vec<_> = self.cures.iter().filter_map(|cure| cure.effect.clone()).collect();
        if all.is_empty() {
            all.extend(losses.map(|cause| format!("old values of {} are read differently", cause.name)));
            all.dedup();
        }
        all
    }
}

impl<'a> Trial<'a> {
    pub(crate) fn new(question: &'a Question<'a>) -> Self {
        Self { question, budget: Budget::default(), is_cut_short: false }
    }

    /// Whether the schema passes as it is under other settings.
    pub(crate) fn passes(&mut self, level: Level, policy: Policy) -> bool {
        let Question { new, earlier, .. } = self.question;
        let count = if self.question.level.is_transitive() && !level.is_transitive() { 1 } else { earlier.len() };
        earlier.iter().take(count).all(|old| {
            [Direction::Backward, Direction::Forward].into_iter().all(|direction| {
                self.differences((&new.schema, old), direction, level, policy).is_some_and(|found| found.is_empty())
            })
        })
    }

    /// Whether the policy LENIENT accepts the schema, and hides no break of a declared property by that.
    pub(crate) fn is_fixed_by_lenient(&mut self) -> bool {
        let Question { new, earlier, level, .. } = *self.question;
        if new.schema.schema_type() != SchemaType::Json || !self.passes(level, Policy::Lenient) {
            return false;
        }
        earlier.iter().all(|old| {
            let old = [(&old.schema, old.references.as_slice())];
            let lost = losses((&new.schema, &new.references), &old, level, Policy::Lenient, &mut self.budget);
            lost.found.is_empty() && lost.exceeded.is_none()
        })
    }

    /// Returns `None` if the two cannot be compared.
    fn differences(
        &mut self,
        (new, old): (&Schema, &Version),
        direction: Direction,
        level: Level,
        policy: Policy,
    ) -> Option<Vec<Difference>> {
        if !direction.arrange(level.checks_backward(), level.checks_forward()).0 {
            return Some(Vec::new());
        }
        if new.schema_type() != old.schema.schema_type() {
            return None;
        }
        let (reader, writer) = direction.arrange(new, &old.schema);
        let found = compatibility_within(&mut self.budget, policy, self.question.protobuf, reader, writer);
        self.is_cut_short |= found.is_err();
        found.ok()
    }

    fn spend(&mut self, steps: usize) -> Option<()> {
        self.is_cut_short |= self.budget.spend(steps).is_err();
        (!self.is_cut_short).then_some(())
    }

    fn causes_of(&mut self, schema: &Schema) -> Option<Vec<(usize, Cause)>> {
        let Question { new, earlier, level, policy, .. } = *self.question;
        let mut all = Vec::new();
        for (age, old) in earlier.iter().enumerate() {
            for direction in [Direction::Backward, Direction::Forward] {
                let differences = self.differences((schema, old), direction, level, policy)?;
                if differences.is_empty() && direction == Direction::Forward {
                    continue;
                }
                let found = causes(
                    (schema, &new.references),
                    (&old.schema, &old.references),
                    direction,
                    &differences,
                    &mut self.budget,
                );
                // The search for losses ends in silence at the end of the budget, so it counts only if some is left.
                self.spend(schema.text().len() + old.schema.text().len())?;
                all.extend(found.breaks.into_iter().map(|cause| (age, cause)));
                if direction == Direction::Backward {
                    all.extend(found.losses.into_iter().map(|cause| (age, cause)));
                }
            }
        }
        Some(all)
    }

    fn original(&mut self) -> Option<Draft> {
        let Question { new, text, .. } = *self.question;
        // A Protobuf serializer may have sent a descriptor in base64.
        let text = if links(new.schema.schema_type(), text).is_ok() { text } else { new.schema.text() };
        let causes = self.causes_of(&new.schema)?;
        Some(Draft {
            text: text.to_owned(),
            schema: new.schema.clone(),
            cures: Vec::new(),
            renames: Vec::new(),
            causes,
        })
    }

    /// Returns `None` if the result is no valid schema. Cures that cannot be applied are left out.
    fn edited(&mut self, draft: &Draft, cures: Vec<Cure>) -> Option<Draft> {
        let Question { new, earlier, .. } = *self.question;
        let result = edits::applied(new.schema.schema_type(), &draft.text, cures, earlier, &mut self.budget);
        self.is_cut_short |= result.is_err();
        let (text, applied) = result.ok()?;
        if applied.is_empty() {
            return Some(draft.clone());
        }
        let schema = new.with_text(&text)?;
        let causes = self.causes_of(&schema)?;
        Some(Draft {
            text,
            schema,
            cures: [draft.cures.clone(), applied].concat(),
            renames: draft.renames.clone(),
            causes,
        })
    }

    fn renamed(&mut self, original: &Draft, renames: &[Rename]) -> Option<Draft> {
        if renames.is_empty() || original.schema.schema_type() != SchemaType::Avro {
            return Some(original.clone());
        }
        let new = outline(&original.schema).ok()?;
        let mut cures = Vec::new();
        let mut used = Vec::new();
        let mut seen = HashSet::new();
        for old in self.question.earlier {
            self.spend(renames.len() * original.schema.text().len())?;
            let old = outline(&old.schema).ok()?;
            for rename in renames {
                for cure in rename.aliases(&new, &old, renames) {
                    // The values of one old field cannot go to two new ones.
                    if seen.insert((cure.site.owner.clone(), cure.treatment.clone())) {
                        cures.push(cure);
                        used.push(rename.clone());
                    }
                }
            }
        }
        Some(Draft { renames: used, ..self.edited(original, cures)? })
    }

    /// This comes before other edits, because a field that has taken another's number looks like a change of type.
    fn restore_numbers(&mut self, original: &Draft) -> Option<Draft> {
        let earlier = self.question.earlier.iter().map(|old| outline(&old.schema).ok()).collect::<Option<Vec<_>>>()?;
        let cures = edits::plan_old_numbers(&outline(&original.schema).ok()?, &earlier);
        let count = cures.len();
        // With only some of these edits, two fields would share a number.
        self.edited(original, cures).filter(|draft| draft.cures.len() == count)
    }

    /// Undoing a change is no advice. A union with the old type does that if the new type is only a part of the old one.
    fn undoes_change(&mut self, draft: &Draft) -> bool {
        let Some(latest) = self.question.earlier.first() else { return false };
        if draft.schema.text() == latest.schema.text() {
            return true;
        }
        draft.cures.iter().all(|cure| cure.treatment == Treatment::Widen)
            && self
                .differences((&draft.schema, latest), Direction::Forward, Level::Forward, Policy::Strict)
                .is_some_and(|differences| differences.is_empty())
    }

    /// Returns an edited draft that passes.
    fn cured(&mut self, mut draft: Draft, licence: Licence) -> Option<Draft> {
        for _ in 0..MAX_ROUNDS {
            let count = draft.cures.len();
            draft = self.edited(&draft, draft.next_cures(licence))?;
            if draft.cures.len() == count {
                break;
            }
        }
        (draft.passes() && !draft.cures.is_empty()).then_some(draft)
    }

    /// Does what `--fix` would do if the user named the guessed renames too.
    fn with_guesses(&mut self, original: &Draft, start: &Draft) -> Option<Draft> {
        let mut renames = self.question.renames.to_vec();
        let mut draft = start.clone();
        for _ in 0..MAX_ROUNDS {
            let further: Vec<_> = draft.guesses().into_iter().filter(|guess| !renames.contains(guess)).collect();
            if further.is_empty() {
                break;
            }
            renames.extend(further);
            draft = self.renamed(original, &renames)?;
        }
        if draft.text == start.text { None } else { self.cured(draft, Licence::Harmless) }
    }

    /// Returns the edits that pass, the most harmless first.
    pub(crate) fn edits(&mut self) -> Vec<Fix> {
        let Some(original) = self.original() else { return Vec::new() };
        let start = if original.schema.schema_type() == SchemaType::Protobuf {
            self.restore_numbers(&original)
        } else {
            self.renamed(&original, self.question.renames)
        };
        let Some(start) = start else { return Vec::new() };
        let mut drafts = Vec::from_iter(self.cured(start.clone(), Licence::Harmless));
        if drafts.is_empty() {
            drafts.extend(self.with_guesses(&original, &start));
            if !start.passes() {
                drafts.extend(self.cured(start, Licence::Costly).filter(|draft| !self.undoes_change(draft)));
            }
        }
        drafts.into_iter().map(|draft| self.fix(draft, &original)).collect()
    }

    fn fix(&self, draft: Draft, original: &Draft) -> Fix {
        let effects = draft.effects(original);
        let objection = if !effects.is_empty() {
            Some(Objection::Effects(effects))
        } else if draft.renames.iter().any(|one| !self.question.renames.contains(one)) {
            Some(Objection::Guess(draft.renames.clone()))
        } else {
            None
        };
        let schema_type = draft.schema.schema_type();
        let (diff, shown) = diffs(schema_type, &original.text, &draft.text);
        let cures = draft.cures.iter().map(|cure| (cure.site.clone(), cure.instruction(schema_type))).collect();
        let renumbered = draft.cures.iter().filter(|cure| matches!(cure.treatment, Treatment::SetNumber { .. }));
        let renumbered = renumbered.map(|cure| cure.site.clone()).collect();
        let is_of_file = self.question.is_as_written;
        Fix { schema: draft.text, diff, shown, objection, renames: draft.renames, is_of_file, cures, renumbered }
    }
}
