//! Applies the registry's content rules to a schema, within one limit of work, and collects the violations.

use crate::cel_rule::CelScope;
use crate::check::{self, CompiledRule};
use crate::input::RuleInput;
use crate::lint::LintSelection;
use crate::view::SchemaView;
use crate::view_json;
use crate::violation::{Breach, Undecided, Violation};
use registrar_formats::{Budget, SchemaType};
use registrar_model::{ContentRule, Severity};
use serde_json::Value;

/// The size of the stack on which rules are read and applied. Only the pages that are used take memory.
const STACK_BYTES: usize = 64 << 20;
/// The most violations that one rule lists one by one. A further entry says how many were left out.
const MAX_PLACES: usize = 20;
/// The most work, counted in steps, that parsing and compiling a rule's `config` may take when the rule is verified.
const READING_STEPS: u64 = 1_000_000;

/// The violations that [`evaluate`] found in a schema, and whether the rules ran out of their budget of work.
#[derive(Debug)]
pub struct RuleResults {
    /// The violations of all rules, with those of severity ERROR first.
    pub violations: Vec<Violation>,
    /// Whether a rule has used up the budget of work, so that a larger budget could give another result.
    pub is_out_of_steps: bool,
}

/// Checks that a content rule's `config` is valid, by compiling it. The error says what is wrong.
pub fn verify(rule: &ContentRule) -> Result<(), String> {
    let read = stacker::grow(STACK_BYTES, || CompiledRule::of(rule, &mut Budget::new(READING_STEPS)).map(drop));
    read.map_err(|undecided| match undecided {
        Undecided::OutOfSteps => format!("reading config takes more than {READING_STEPS} steps"),
        Undecided::Because(reason) => reason,
    })
}

/// Applies the content `rules` to a schema, within one shared limit of `steps` of work, and returns their violations.
///
/// A rule that cannot be evaluated counts as broken, because a schema could otherwise evade a rule by its size. Rules
/// of severity ERROR are applied first, so that a warning never takes the steps that they need.
pub fn evaluate(rules: &[ContentRule], input: RuleInput<'_>, steps: u64) -> RuleResults {
    let mut rules: Vec<_> = rules.iter().collect();
    rules.sort_by_key(|rule| rule.severity);

    stacker::grow(STACK_BYTES, || {
        let mut budget = Budget::new(steps);
        let mut views = SchemaViews { input, view: None, outline: None, cel: None };
        let mut results = RuleResults { violations: Vec::new(), is_out_of_steps: false };

        for rule in rules {
            let compiled = CompiledRule::of(rule, &mut budget);
            let outcome = match &compiled {
                Ok(check) => views.apply(check, &mut budget),
                Err(undecided) => Err(undecided.clone()),
            };
            results.is_out_of_steps |= matches!(outcome, Err(Undecided::OutOfSteps));

            let mut findings = outcome.unwrap_or_else(|undecided| vec![finding_without_verdict(undecided, steps)]);
            if findings.len() > MAX_PLACES {
                let omitted_count = findings.drain(MAX_PLACES..).count();
                findings.push(Breach::whole(format!("and {omitted_count} more")));
            }

            let mut violations = findings.into_iter().map(|finding| violation(rule, finding)).collect();
            if let Ok(CompiledRule::Lint(selection)) = &compiled {
                conclude_lint(rule, selection, input, &mut violations);
            }
            results.violations.append(&mut violations);
        }

        results.violations.sort_by_key(|violation| violation.severity);
        results
    })
}

/// Returns the violation to report for a rule that could not be evaluated, with the reason. `steps` is the limit on the
/// work of all rules.
fn finding_without_verdict(undecided: Undecided, steps: u64) -> Breach {
    Breach::whole(match undecided {
        Undecided::OutOfSteps => format!("the rules take more than {steps} steps (REGISTRAR_MAX_CHECK_STEPS)"),
        Undecided::Because(reason) => format!("the rule has no verdict: {reason}"),
    })
}

fn violation(rule: &ContentRule, Breach { path, message, check }: Breach) -> Violation {
    Violation {
        rule: rule.name.clone(),
        rule_type: rule.rule_type,
        severity: rule.severity,
        path,
        message,
        check,
        advice: None,
        is_overridden: false,
    }
}

/// Finishes the `violations` of a `Lint` rule. Errors become warnings if the registration is forced and the rule allows
/// that. Otherwise the last error gets advice on how to pass an intended change. A warning is added if some old
/// versions were not compared.
fn conclude_lint(rule: &ContentRule, selection: &LintSelection, input: RuleInput<'_>, violations: &mut Vec<Violation>) {
    if rule.severity == Severity::Error {
        if input.is_forced && selection.allows_force {
            for violation in &mut *violations {
                violation.severity = Severity::Warn;
                violation.is_overridden = true;
            }
        } else if let Some(last) = violations.last_mut() {
            last.advice = Some(selection.way_forward());
        }
    }

    if let Some(finding) = input.change.left_over() {
        violations.push(Violation { severity: Severity::Warn, ..violation(rule, finding) });
    }
}

/// The forms in which rules see a schema: its types and fields, its outline as JSON, and the variables for CEL. Each is
/// built when the first rule needs it.
struct SchemaViews<'a> {
    input: RuleInput<'a>,
    view: Option<SchemaView>,
    outline: Option<Value>,
    cel: Option<CelScope>,
}

impl SchemaViews<'_> {
    /// Applies one content rule to the schema, and returns each place where the schema breaks it, with a message. The
    /// list is empty if the schema passes.
    fn apply(&mut self, check: &CompiledRule, budget: &mut Budget) -> Result<Vec<Breach>, Undecided> {
        let RuleInput { subject, content, change, .. } = self.input;
        let finding_if = |is_broken: bool, message: String| Vec::from_iter(is_broken.then(|| Breach::whole(message)));

        Ok(match check {
            CompiledRule::MaxSize(max_bytes) => {
                let size = content.text.len();
                finding_if(size as u64 > *max_bytes, format!("the schema has {size} bytes, more than {max_bytes}"))
            }
            CompiledRule::Regex { pattern, must_match } => {
                let verb = if *must_match { "does not match" } else { "matches the forbidden" };
                let message = format!("the schema {verb} '{}'", pattern.shown());
                finding_if(pattern.is_in(&content.text, budget)? != *must_match, message)
            }
            CompiledRule::Naming(target, pattern) => {
                check::naming(*target, pattern, self.view(budget)?, subject.name(), budget)?
            }
            CompiledRule::FieldRequired { fields, top_level } => {
                let view = self.view(budget)?;
                // Each required name costs a pass over all fields, and `view` has charged the budget for one pass.
                budget.spend(view.fields.len().saturating_mul(fields.len().saturating_sub(1)))?;
                fields.iter().filter_map(|field| check::field_required(field, *top_level, view)).collect()
            }
            CompiledRule::FieldType { field, types, is_required } => {
                let view = self.view(budget)?;
                budget.spend(view.fields.iter().filter(|entry| entry.name == *field).count() * types.len())?;
                check::field_type(field, types, *is_required, view)
            }
            CompiledRule::JsonSchema { schema, of_outline }
                if *of_outline || content.schema_type == SchemaType::Protobuf =>
            {
                Vec::from_iter(schema.apply(self.outline(budget)?, budget)?)
            }
            CompiledRule::JsonSchema { schema, .. } => {
                Vec::from_iter(schema.apply(&view_json::document(content, budget)?, budget)?)
            }
            CompiledRule::Cel(rule) => {
                let scope = match self.cel.take() {
                    Some(scope) => scope,
                    None => CelScope::new(self.outline(budget)?, subject)?,
                };
                Vec::from_iter(rule.apply(self.cel.insert(scope), budget)?)
            }
            CompiledRule::Lint(selection) => selection.apply(change)?,
        })
    }

    /// Returns the schema's types and fields, which are collected at the first call. Each call is charged a step for
    /// each type and field, since every caller looks at all of them.
    fn view(&mut self, budget: &mut Budget) -> Result<&SchemaView, Undecided> {
        let view = match self.view.take() {
            Some(view) => view,
            None => SchemaView::of(self.input.schema, self.input.content, budget)?,
        };
        let view = self.view.insert(view);
        budget.spend(view.types.len() + view.fields.len())?;
        Ok(view)
    }

    fn outline(&mut self, budget: &mut Budget) -> Result<&Value, Undecided> {
        let input = self.input;
        let outline = match self.outline.take() {
            Some(outline) => outline,
            None => view_json::outline(self.view(budget)?, input, budget)?,
        };
        Ok(self.outline.insert(outline))
    }
}
