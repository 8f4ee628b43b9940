//! Finds the schema changes behind the differences that a compatibility check reports, for any schema language.

use super::cause::Cause;
use super::links;
use super::loss_kind::LossKind;
use crate::avro::advice::causes::OldNames;
use crate::avro::advice::step::{AvroStep, guess_old_names};
use crate::difference::AnyDifferenceKind;
use crate::direction::Direction;
use crate::protobuf::comparing::difference_kind::ProtobufDifferenceKind;
use crate::{Budget, Difference, Exceeded, NamedText, Policy, Schema, SchemaType, avro::AvroSchema};
use std::collections::HashSet;

/// The work budget that a server allows for optional advice, such as explaining an incompatibility or a failed lookup.
/// Its unit is the step of a `Budget`, which is about one look at a field.
pub const ADVICE_STEPS: u64 = 200_000;

/// A schema with the texts of its references. If the texts are left out, reports describe changes within a referenced
/// schema less exactly.
pub type Version<'a> = (&'a Schema, &'a [NamedText]);

/// The schema changes that break or lose data when one version of a schema reads the records of another.
#[derive(Debug, Default)]
pub struct Causes {
    /// The changes that make the two versions incompatible. The list is empty only if the check found no difference.
    pub breaks: Vec<Cause>,
    /// The compatible changes after which a value reads differently or vanishes.
    pub losses: Vec<Cause>,
    /// Whether the old version, as the reader, lacks a new symbol of an enum that tolerates unknown symbols. That is no
    /// mistake, but it decides the order in which consumers and producers are upgraded.
    pub has_unknown_symbols: bool,
    /// The limit that has ended the search for losses early, if one has.
    pub exceeded: Option<Exceeded>,
}

/// Returns the schema changes behind the `differences` that a compatibility check has found in one direction, and the
/// compatible changes that lose data.
///
/// If there are no differences and the budget runs out, the last of the losses is [`LossKind::Undecided`]. For JSON
/// Schema, it assumes that producers write only the properties that their schema declares, as the LENIENT policy does.
///
/// If `old` is a version before the latest, `latest` must be given.
pub fn causes(
    new: Version<'_>,
    old: Version<'_>,
    latest: Option<&Schema>,
    direction: Direction,
    differences: &[Difference],
    budget: &mut Budget,
) -> Causes {
    let mut causes = PairAnalysis { new, old, direction, policy: Policy::Lenient }.explain(latest, differences, budget);
    causes.losses.retain(|loss| loss.loss_kind() != Some(LossKind::UnknownSymbol));
    causes
}

/// A new and an old version of a schema, to be analysed for incompatibilities and data losses in one direction.
#[doc(hidden)]
#[derive(Clone, Copy)]
pub struct PairAnalysis<'a> {
    pub new: Version<'a>,
    pub old: Version<'a>,
    pub direction: Direction,
    pub policy: Policy,
}

impl PairAnalysis<'_> {
    /// Returns the breaks, which are the causes of the check's `differences`, and the losses, which are compatible
    /// changes that harm values. Unlike [`causes`], it counts each symbol that old readers lack as a loss.
    /// `latest` must be given if the old version is not the latest.
    pub fn explain(self, latest: Option<&Schema>, differences: &[Difference], budget: &mut Budget) -> Causes {
        let Self { new: (new_schema, new_references), old: (old_schema, old_references), direction, .. } = self;
        let mut causes = match (new_schema, old_schema) {
            (Schema::Json(new), Schema::Json(old)) => new.causes(old, direction, differences, budget),
            (Schema::Protobuf(new), Schema::Protobuf(old)) => {
                new.causes(old, new_references, old_references, direction, differences)
            }
            // Avro's breaks are found below, together with its losses.
            _ => Vec::new(),
        };

        // If a JSON Schema is incompatible, only `hidden_losses` looks for its losses.
        let is_refused_json = !differences.is_empty() && new_schema.schema_type() == SchemaType::Json;
        let exceeded =
            if is_refused_json { None } else { self.find_harms_in_history(latest, budget, &mut causes).err() };
        if let Some(exceeded) = &exceeded {
            causes.push(Cause::undecided(&format!("it {exceeded}")));
        }
        let has_unknown_symbols = causes.iter().any(|cause| cause.loss_kind() == Some(LossKind::UnknownSymbol));

        remove_duplicates(&mut causes, is_refused_json);

        // The check has the last word on whether anything breaks. If the analysis disagrees, use the check's wording.
        let (mut breaks, mut losses): (Vec<_>, Vec<_>) =
            causes.into_iter().partition(|cause| cause.difference.is_some());
        if breaks.is_empty() || differences.is_empty() {
            breaks = differences.iter().map(|difference| Cause::plain(difference, direction)).collect();
        }

        // Drop the losses that only repeat a break.
        let broken_sites: HashSet<_> = breaks.iter().map(|cause| &cause.site).collect();
        losses.retain(|loss| match loss.loss_kind() {
            // With only two versions, a reused number cannot be told from a renamed field.
            Some(LossKind::NumberReused) if !loss.replaces_deprecated => false,
            Some(kind) if kind.is_incompatibility() => differences.is_empty(),
            _ => !broken_sites.contains(&loss.site),
        });
        Causes { breaks, losses, has_unknown_symbols, exceeded }
    }

    /// Returns the data losses that a report with the `reported` causes leaves out to stay short. A user who overrides
    /// the report must see them.
    ///
    /// For JSON Schema, a report omits all losses if there is an incompatibility, and has only one for each property.
    /// For Protobuf, it omits the changes within a renamed type.
    pub fn hidden_losses(self, reported: &[&Cause], budget: &mut Budget) -> Vec<Cause> {
        let found = match (self.new.0, self.old.0) {
            (Schema::Json(new), Schema::Json(old)) => {
                new.find_hidden_losses(old, self.direction, self.policy, reported, budget)
            }
            (Schema::Protobuf(new), Schema::Protobuf(old)) => new.find_losses_in_renamed(old, self.direction, budget),
            _ => Ok(Vec::new()),
        };
        found.unwrap_or_else(|exceeded| vec![Cause::undecided(&format!("it {exceeded}"))])
    }

    /// Returns `Some(true)` if the reader provably reads every record of the writer, although the compatibility check
    /// has found `differences`. Only those of JSON Schema and three kinds of Protobuf are analysed, and any other gives
    /// `Some(false)`. Returns `None` if the analysis cannot decide.
    pub fn reads_every_record(self, differences: &[Difference], budget: &mut Budget) -> Option<bool> {
        use ProtobufDifferenceKind::{FieldNumericLabelChanged, OneofFieldRemoved, RequiredFieldRemoved};
        let may_be_harmless = |difference: &Difference| {
            matches!(
                difference.kind.0,
                AnyDifferenceKind::Json(_)
                    | AnyDifferenceKind::Protobuf(FieldNumericLabelChanged | OneofFieldRemoved | RequiredFieldRemoved)
            )
        };
        if !differences.iter().all(may_be_harmless) {
            return Some(false);
        }
        let mut harms = Vec::new();
        let mut is_decided = self.find_harms(&OldNames::new(), budget, &mut harms).is_ok();
        for harm in harms {
            match harm.loss_kind() {
                Some(LossKind::NumberNotReserved | LossKind::NumberReused) if !harm.replaces_deprecated => {}
                Some(LossKind::Undecided) => is_decided = false,
                _ => return Some(false),
            }
        }
        is_decided.then_some(true)
    }

    /// Adds to `harms` the schema changes after which the reader refuses or misreads the writer's records, whatever the
    /// compatibility check says. `old_names` holds the guessed Avro renames.
    pub(super) fn find_harms(
        self,
        old_names: &OldNames,
        budget: &mut Budget,
        harms: &mut Vec<Cause>,
    ) -> Result<(), Exceeded> {
        match (self.new.0, self.old.0) {
            (Schema::Avro(new), Schema::Avro(old)) => {
                harms.extend(in_references(new.causes(old, self.direction, old_names, budget)?, self.new.1));
                Ok(())
            }
            (Schema::Json(new), Schema::Json(old)) => {
                harms.extend(new.find_renumbered_enums(old, self.direction, budget)?);
                new.find_losses(old, None, self.direction, self.policy, budget, harms)
            }
            (Schema::Protobuf(new), Schema::Protobuf(old)) => new.find_losses(old, self.direction, budget, harms),
            _ => Ok(()),
        }
    }

    fn find_harms_in_history(
        self,
        latest: Option<&Schema>,
        budget: &mut Budget,
        harms: &mut Vec<Cause>,
    ) -> Result<(), Exceeded> {
        let Some(step) = latest.and_then(|latest| AvroStep::new(self.new.0, latest)) else {
            return self.find_harms(&self.guess_renames(), budget, harms);
        };

        let step = step.with_guessed_renames();
        self.find_harms(&step.names_in(self.old.0), budget, harms)?;
        step.correct_new_fields(harms);
        Ok(())
    }

    pub(super) fn guess_renames(self) -> OldNames {
        match (self.new.0, self.old.0) {
            (Schema::Avro(new), Schema::Avro(old)) => old_names(old, new),
            _ => OldNames::new(),
        }
    }
}

/// Keeps the first of the causes with the same kind, site and sentence. In an incompatible JSON Schema, the sentence is
/// ignored if the site is known, because a definition has another name at each use.
fn remove_duplicates(causes: &mut Vec<Cause>, is_refused_json: bool) {
    let mut seen = HashSet::new();
    causes.retain(|cause| {
        let differs_by_sentence = !is_refused_json || cause.site.owner.is_empty();
        seen.insert((cause.kind, cause.site.clone(), differs_by_sentence.then(|| cause.sentence.clone())))
    });
}

pub(super) fn old_names(old: &AvroSchema, new: &AvroSchema) -> OldNames {
    if !new.removes_from(old) {
        return OldNames::new();
    }
    let (Ok(old), Ok(new)) = (old.outline(), new.outline()) else { return OldNames::new() };
    guess_old_names(&old, &new)
}

fn in_references(mut causes: Vec<Cause>, references: &[NamedText]) -> Vec<Cause> {
    if causes.is_empty() {
        return causes;
    }
    for NamedText { name, text } in references {
        let defined: HashSet<_> = links(SchemaType::Avro, text).into_iter().flat_map(|links| links.defined).collect();
        for cause in causes.iter_mut().filter(|cause| defined.contains(&cause.site.owner)) {
            cause.site.reference = Some(name.clone());
        }
    }
    causes
}
