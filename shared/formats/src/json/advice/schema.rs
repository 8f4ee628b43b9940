//! The methods of `JsonSchema` that find the causes of incompatibilities, data losses, and advice on a fix.

use super::harms::JsonHarms;
use super::{causes, definitions, enum_names, hidden_losses, losses, pair_losses, sentences, value_claims};
use crate::advice::cause::Cause;
use crate::budget::{Budget, Exceeded};
use crate::difference::Difference;
use crate::direction::Direction;
use crate::json::comparing::checker::DifferenceFilter;
use crate::json::schema::JsonSchema;
use registrar_model::Policy;

impl JsonSchema {
    /// Returns the edits since `old` that cause `differences`. It returns none if either version is invalid, because
    /// the difference then says so itself.
    pub(crate) fn causes(
        &self,
        old: &Self,
        direction: Direction,
        differences: &[Difference],
        budget: &mut Budget,
    ) -> Vec<Cause> {
        let (Ok(new), Ok(old)) = (self.graph(), old.graph()) else { return Vec::new() };
        causes::of(new, old, direction, differences, budget)
    }

    /// Prepares to compute the ids by which users approve the changes from `old` to this schema. Returns `None` if
    /// either version is invalid.
    pub(crate) fn harms<'a>(&'a self, old: &'a Self) -> Option<JsonHarms<'a>> {
        Some(JsonHarms::between(self.graph().ok()?, old.graph().ok()?))
    }

    /// Returns the changes since `old` that make the reader refuse or misread records, beyond the `reported` ones.
    pub(crate) fn find_hidden_losses(
        &self,
        old: &Self,
        direction: Direction,
        policy: Policy,
        reported: &[&Cause],
        budget: &mut Budget,
    ) -> Result<Vec<Cause>, Exceeded> {
        let (Ok(after), Ok(before)) = (self.graph(), old.graph()) else { return Ok(Vec::new()) };
        let mut found = hidden_losses::find(after, before, direction, policy, reported, budget)?;
        found.extend(self.find_renumbered_enums(old, direction, budget)?);
        Ok(found)
    }

    /// Returns a finding for each enum whose `x-enumNames` have other numbers than in `old`. No validator notices that.
    pub(crate) fn find_renumbered_enums(
        &self,
        old: &Self,
        direction: Direction,
        budget: &mut Budget,
    ) -> Result<Vec<Cause>, Exceeded> {
        let mut texts = self.references().iter().map(|reference| reference.text.as_str()).chain([self.text()]);
        match (self.graph(), old.graph()) {
            (Ok(new), Ok(old)) if texts.any(|text| text.contains(enum_names::KEYWORD)) => {
                enum_names::find_losses(new, old, direction, budget)
            }
            _ => Ok(Vec::new()),
        }
    }

    /// Adds to `found` the changes since `old` after which a validator refuses records. If there is a `former_reader`,
    /// only the records that this earlier schema accepts count.
    pub(crate) fn find_losses(
        &self,
        old: &Self,
        former_reader: Option<&Self>,
        direction: Direction,
        policy: Policy,
        budget: &mut Budget,
        found: &mut Vec<Cause>,
    ) -> Result<(), Exceeded> {
        let former_reader = former_reader.and_then(|schema| schema.graph().ok());
        let (new_imports, old_imports) = (self.references(), old.references());
        match (self.graph(), old.graph()) {
            (Ok(new), Ok(old)) => {
                let listing = losses::Listing::FirstOfEachProperty;
                let search = losses::LossSearch { new, old, former_reader, direction, policy, listing };
                losses::find(search, budget, found)?;
                if former_reader.is_none() {
                    pair_losses::complete_removals(search, found, budget)?;
                    *found = value_claims::corrected(new, old, direction, found, budget)?;
                    found.extend(definitions::find_losses((new, new_imports), (old, old_imports), direction, budget)?);
                }
            }
            (Err(error), _) | (_, Err(error)) => {
                found.push(Cause::undecided(&format!("a version is not valid: {error}")));
            }
        }
        Ok(())
    }

    /// Returns whether it is proven that this schema accepts every record of `writer`.
    pub(crate) fn accepts_every_record_of(
        &self,
        writer: &Self,
        policy: Policy,
        budget: &mut Budget,
    ) -> Result<bool, Exceeded> {
        let (Ok(reader), Ok(writer)) = (self.graph(), writer.graph()) else { return Ok(false) };
        losses::proof::accepts_every_record(reader, writer, policy, budget)
    }

    /// Returns a sentence of advice on what would be accepted, if `differences` keep this schema from reading what
    /// `writer` wrote. Returns `None` if there are no differences.
    pub fn advice_as_reader(&self, writer: &Self, policy: Policy, differences: &[Difference]) -> Option<String> {
        Some(sentences::to_reader(differences.first()?, self.would_do_leniently(writer, policy)))
    }

    /// Returns a sentence of advice on what would be accepted, if `differences` keep `reader` from reading what this
    /// schema writes. Returns `None` if there are no differences.
    pub fn advice_as_writer(&self, reader: &Self, policy: Policy, differences: &[Difference]) -> Option<String> {
        Some(sentences::to_writer(differences.first()?, reader.would_do_leniently(self, policy)))
    }

    /// Whether switching from `policy` to LENIENT would let this schema read what `writer` wrote.
    fn would_do_leniently(&self, writer: &Self, policy: Policy) -> bool {
        let lenient = || self.compare(writer, Policy::Lenient, DifferenceFilter::Incompatible, &mut Budget::default());
        policy != Policy::Lenient && lenient().is_ok_and(|differences| differences.is_empty())
    }
}
