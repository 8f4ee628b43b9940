//! The losses that `formats` finds in a change, as warnings with an example.

use super::finding::Finding;
use super::locate::locate;
use super::verdict::Review;
use crate::text::LinkedSchema;
use registrar_client::Error;
use registrar_explain::Explanation;
use registrar_formats::review::{self, Losses, Version};
use registrar_formats::{Budget, DEFAULT_STEPS};
use registrar_model::{Level, Policy};

type Analysis = fn(Version<'_>, &[Version<'_>], Level, Policy, &mut Budget) -> Losses;

/// Returns a warning for each loss that `new` introduces, with its line. `earlier` has the oldest version first.
pub fn find_losses(
    new: &LinkedSchema,
    earlier: &[LinkedSchema],
    level: Level,
    policy: Policy,
    review: &Review,
) -> Result<Vec<Finding>, Error> {
    let mut warnings = LossSearch { level, policy, review }.run(review::losses, new, earlier)?;
    locate(warnings.iter_mut(), new);
    Ok(warnings)
}

/// The settings under which losses are looked for.
pub(super) struct LossSearch<'a> {
    pub(super) level: Level,
    pub(super) policy: Policy,
    pub(super) review: &'a Review,
}

impl LossSearch<'_> {
    /// Returns only the losses against the versions before the latest.
    pub(super) fn find_drift(&self, new: &LinkedSchema, earlier: &[LinkedSchema]) -> Result<Vec<Finding>, Error> {
        if earlier.len() < 2 { Ok(Vec::new()) } else { self.run(review::drift, new, earlier) }
    }

    fn run(&self, analysis: Analysis, new: &LinkedSchema, earlier: &[LinkedSchema]) -> Result<Vec<Finding>, Error> {
        let parse = |schema: &LinkedSchema| Ok::<_, Error>(schema.version(schema.parsed()?));
        let new = parse(new)?;
        let versions = earlier.iter().map(parse).collect::<Result<Vec<_>, _>>()?;
        let parts: Vec<_> = versions.iter().map(registrar_explain::Version::parts).collect();
        // A long history is no reason to fail.
        let mut budget = Budget::new(DEFAULT_STEPS * (1 + earlier.len() as u64));
        let losses = analysis(new.parts(), &parts, self.level, self.policy, &mut budget);
        let mut warnings = Vec::new();
        for loss in losses.found {
            let path = loss.path();
            let mut explanation = Explanation { cause: loss.cause, direction: loss.direction, example: None };
            self.review.examples.illustrate(&new, &versions[loss.earlier], std::slice::from_mut(&mut explanation));
            warnings.push(Finding {
                path: Some(path),
                against: Some(earlier[loss.earlier].own.label.clone()),
                direction: Some(loss.direction.name()),
                is_against_older: loss.earlier + 1 < earlier.len(),
                is_warning: true,
                ..Finding::explained(explanation)
            });
        }
        if let Some(limit) = losses.exceeded {
            let message = format!("The search for lost values is incomplete, because it {limit}.");
            warnings.push(Finding { is_warning: true, ..Finding::new("NOT_CHECKED", message) });
        }
        Ok(warnings)
    }
}
