//! Rules of the type `Lint`: what a new version does wrong after the earlier ones. Faults that those already had do not count.

use crate::violation::{Finding, Undecided, shortened};
use registrar_formats::review::{self, DATA_LOSS_RULE, Lint, LintRule, Loss, Losses, Outline};
use registrar_formats::{Budget, Exceeded, MAX_DIFFERENCES, Schema, SchemaError, SchemaType};
use registrar_model::{Level, Policy, Version};
use registrar_text::shorten;
use std::collections::{HashMap, HashSet};
use std::fmt;

/// The steps for a type or field in the lint of one pair of versions.
const LINT_STEPS: usize = 10;
/// Most bytes of older versions that are parsed at one time. A parsed schema takes up to fifty times the memory of its text.
const BATCH_BYTES: usize = 1 << 20;
/// Leaves room for a field's name and both readings of its value.
const MAX_LOSS_CHARS: usize = 600;

/// The earlier versions of a subject.
#[derive(Debug)]
pub struct History {
    /// Their outlines, the oldest first.
    pub outlines: Vec<Outline>,
    /// Those whose records the new version must read, the oldest first.
    pub versions: Vec<EarlierVersion>,
    /// The subject's level, which decides whether the losses of old consumers count too.
    pub level: Level,
    /// The subject's policy for JSON Schema.
    pub policy: Policy,
    /// Whether the caller may not read them, so that no message may quote them.
    pub is_hidden: bool,
    /// Why they are incomplete, if they are.
    pub gap: Option<String>,
}

impl Default for History {
    fn default() -> Self {
        Self {
            outlines: Vec::new(),
            versions: Vec::new(),
            level: Level::Backward,
            policy: Policy::Strict,
            is_hidden: false,
            gap: None,
        }
    }
}

/// A version that is parsed only when it is needed, because a long history would not fit into a function's memory.
pub struct EarlierVersion {
    /// Its number.
    pub number: Version,
    /// The length of its text and of all that it refers to.
    pub bytes: usize,
    /// Parses it.
    pub parse: Box<dyn Fn() -> Result<Schema, SchemaError> + Send + Sync>,
}

impl fmt::Debug for EarlierVersion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "version {}", self.number)
    }
}

impl EarlierVersion {
    fn load(&self, budget: &mut Budget) -> Result<Schema, Undecided> {
        budget.spend_reading(self.bytes)?;
        (self.parse)().map_err(|error| format!("in version {}, {error}", self.number).into())
    }
}

/// Applies the checks whose names are `chosen`.
pub(crate) fn apply(
    chosen: &[String],
    history: &History,
    schema: &Schema,
    outline: &Outline,
    budget: &mut Budget,
) -> Result<Vec<Finding>, Undecided> {
    if let Some(gap) = &history.gap {
        return Err(gap.clone().into());
    }
    let is_chosen = |name: &str| chosen.iter().any(|check| check == name);
    let own_weight = weight(outline);
    budget
        .spend(history.outlines.iter().map(|old| weight(old) + own_weight).fold(own_weight, usize::saturating_add))?;
    let mut lints = review::introduced_lints(&history.outlines, outline);
    if outline.schema_type == SchemaType::Avro && is_chosen(LintRule::IneffectiveAttribute.into()) {
        budget.spend_reading(schema.text().len())?;
        lints.extend(review::ineffective_attributes(schema.text(), MAX_DIFFERENCES));
    }
    let retired =
        if is_chosen(DATA_LOSS_RULE) { fields_with_retired_numbers(history, outline, budget)? } else { HashSet::new() };
    lints.retain(|lint| {
        is_chosen(lint.rule.into()) || (lint.rule == LintRule::NumberReused && retired.contains(&lint.path))
    });
    let losses = if is_chosen(DATA_LOSS_RULE) { find_losses(history, schema, budget)? } else { Vec::new() };
    let mut findings = describe_losses(&losses, &lints, history);
    findings.extend(lints.iter().map(|lint| describe_lint(lint, history)));
    Ok(findings)
}

/// Each field gets its path, which repeats the name of its type.
fn weight(outline: &Outline) -> usize {
    outline.types.iter().map(|owner| (1 + owner.fields.len()) * (LINT_STEPS + owner.head.name.len() / 4)).sum()
}

/// Returns the paths of the fields whose number the oldest version has reserved. Records may still have that number, although no
/// version tells the search for losses what it meant.
fn fields_with_retired_numbers(
    history: &History,
    new: &Outline,
    budget: &mut Budget,
) -> Result<HashSet<String>, Exceeded> {
    let oldest = history.outlines.iter().take(1).flat_map(|outline| &outline.types);
    let reserved: HashMap<_, _> = oldest.map(|owner| (&owner.head.name, &owner.reserved_numbers)).collect();
    let mut paths = HashSet::new();
    for owner in &new.types {
        let Some(ranges) = reserved.get(&owner.head.name) else { continue };
        budget.spend(owner.fields.len().saturating_mul(ranges.len()))?;
        let is_reserved = |number| ranges.iter().any(|range| range.contains(&number));
        let fields = owner.fields.iter().filter(|field| field.number.is_some_and(is_reserved));
        paths.extend(fields.map(|field| owner.path_of(field)));
    }
    Ok(paths)
}

/// Returns each loss with the version whose records it concerns.
fn find_losses(history: &History, new: &Schema, budget: &mut Budget) -> Result<Vec<(Loss, Version)>, Undecided> {
    let Some((latest, older)) = history.versions.split_last() else { return Ok(Vec::new()) };
    let latest_schema = latest.load(budget)?;
    let direct = review::losses((new, &[]), &[(&latest_schema, &[])], history.level, history.policy, budget);
    let mut losses: Vec<_> = require_complete(direct)?.into_iter().map(|loss| (loss, latest.number)).collect();
    let largest = older.iter().map(|version| version.bytes).fold(1, usize::max);
    for batch in older.rchunks((BATCH_BYTES / largest).max(1)) {
        let schemas = batch.iter().map(|version| version.load(budget)).collect::<Result<Vec<_>, _>>()?;
        let earlier: Vec<review::Version<'_>> =
            schemas.iter().chain([&latest_schema]).map(|schema| (schema, &[][..])).collect();
        for loss in require_complete(review::drift((new, &[]), &earlier, history.level, history.policy, budget))? {
            let number = batch.get(loss.earlier).unwrap_or(latest).number;
            losses.push((loss, number));
        }
    }
    let mut seen = HashSet::new();
    losses.retain(|(loss, _)| seen.insert((loss.path(), loss.cause.kind)));
    Ok(losses)
}

fn require_complete(losses: Losses) -> Result<Vec<Loss>, Undecided> {
    match losses.exceeded {
        None => Ok(losses.found),
        Some(Exceeded::Steps(_)) => Err(Undecided::OutOfSteps),
        Some(exceeded) => Err(format!("the search for lost data {exceeded}").into()),
    }
}

fn describe_losses(losses: &[(Loss, Version)], lints: &[Lint], history: &History) -> Vec<Finding> {
    // That lint reports the same loss, and names the alias that fixes it.
    let renamed: HashSet<_> =
        lints.iter().filter(|lint| lint.rule == LintRule::RenameWithoutAlias).map(|lint| &lint.path).collect();
    let mut findings = Vec::new();
    for (loss, version) in losses.iter().filter(|(loss, _)| !renamed.contains(&loss.path())) {
        if history.is_hidden {
            return vec![without_details(DATA_LOSS_RULE)];
        }
        let sentence = shorten(loss.cause.sentence.trim_end_matches('.'), MAX_LOSS_CHARS);
        findings
            .push(Finding::at(&loss.path(), format!("{sentence} ({DATA_LOSS_RULE}, compared with version {version})")));
    }
    findings
}

fn describe_lint(lint: &Lint, history: &History) -> Finding {
    let name: &str = lint.rule.into();
    if lint.earlier.is_some() && history.is_hidden {
        return without_details(name);
    }
    Finding::at(&lint.path, format!("{} ({name})", shortened(&lint.message)))
}

fn without_details(check: &str) -> Finding {
    Finding::whole(format!("{check}; the details need readSubject"))
}
