//! Limits the work of content rules in CEL. The interpreter has no limit of its own, so each expression is rewritten to
//! pass its values through a function that charges them to a budget.
//!
//! No operator takes more time or memory than was charged for its operands. A loop is charged in advance for every node
//! of its body, since a node that fails passes no value.

use crate::pattern::Pattern;
use crate::violation::Undecided;
use cel::common::types::{CelBool, CelBytes, CelInt, CelList, CelMap, CelString};
use cel::common::value::{CowVal, Val};
use cel::{Context, ExecutionError, FunctionContext};
use registrar_formats::Budget;
use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// The name of a function that is inserted into CEL expressions. It charges a value's size to the budget of work, and
/// returns the value. No user's expression can spell the name.
pub(crate) const PASS: &str = "@pass";
/// The name of a function that is inserted into CEL expressions. It charges a loop to the budget of work, given the
/// loop's range and the number of nodes in its body.
pub(crate) const LOOP: &str = "@loop";
pub(crate) const MATCHES: &str = "matches";

/// The budget steps that each value in a running CEL expression costs. Values may be copied, so this bounds memory as
/// well: a step stands for about 6 bytes.
const STEPS_PER_VALUE: usize = 16;
/// How many bytes of a string cost one step of the rules' budget of work. It is low, because a string exists twice
/// while it is concatenated.
const BYTES_PER_STEP: usize = 2;

type Outcome<'b, 'v> = Result<CowVal<'b, 'v>, ExecutionError>;
type Function = Box<dyn for<'b, 'v> Fn(&mut FunctionContext<'b, 'v>) -> Outcome<'b, 'v> + Send + Sync>;

/// Counts the steps of the running CEL expression against a budget.
#[derive(Clone, Default)]
pub(crate) struct Meter(Arc<Mutex<MeterState>>);

#[derive(Default)]
struct MeterState {
    budget: Budget,
    /// Whether the running CEL expression has used up its budget of work. Raising an error is not enough, since `all`,
    /// `exists`, `||` and `&&` may absorb it.
    is_spent: bool,
    patterns: HashMap<String, Pattern>,
}

impl Meter {
    /// Adds to a CEL context the functions that charge for values, loops and `matches`.
    pub(crate) fn install(&self, context: &mut Context<'_, '_>) -> Result<(), String> {
        type Counting = for<'b, 'v> fn(&mut MeterState, Vec<CowVal<'b, 'v>>) -> Result<CowVal<'b, 'v>, Undecided>;
        let functions: [(&str, Counting); 3] = [(PASS, pass), (LOOP, range), (MATCHES, matches)];
        for (name, counting) in functions {
            let meter = self.clone();
            let function: Function = Box::new(move |call| {
                let arguments = call.this.take().into_iter().chain(std::mem::take(&mut call.args)).collect();
                let account = &mut *meter.account();
                let outcome = if account.is_spent { Err(Undecided::OutOfSteps) } else { counting(account, arguments) };
                outcome.map_err(|undecided| match undecided {
                    Undecided::Because(reason) => call.error(reason),
                    Undecided::OutOfSteps => {
                        account.is_spent = true;
                        call.error("")
                    }
                })
            });
            context.add_function(name, function).map_err(|error| error.to_string())?;
        }
        Ok(())
    }

    /// Calls `run`, which evaluates a CEL expression, and subtracts its steps from `budget`. Fails if they run out.
    pub(crate) fn charge<T>(&self, budget: &mut Budget, run: impl FnOnce() -> T) -> Result<T, Undecided> {
        *self.account() = MeterState { budget: *budget, ..MeterState::default() };
        let outcome = run();
        let account = self.account();
        *budget = account.budget;
        if account.is_spent { Err(Undecided::OutOfSteps) } else { Ok(outcome) }
    }

    /// Locks the meter's state. That never waits, because one thread runs an expression.
    fn account(&self) -> MutexGuard<'_, MeterState> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn pass<'b, 'v>(account: &mut MeterState, arguments: Vec<CowVal<'b, 'v>>) -> Result<CowVal<'b, 'v>, Undecided> {
    let value = arguments.into_iter().next().ok_or_else(|| "a value is missing".to_owned())?;
    account.budget.spend(weight(&*value))?;
    Ok(value)
}

/// Charges the budget in advance for all iterations of a CEL loop, and returns the collection to loop over. A map is
/// replaced by its sorted keys, because the library's random order would make results and step counts random.
fn range<'b, 'v>(account: &mut MeterState, arguments: Vec<CowVal<'b, 'v>>) -> Result<CowVal<'b, 'v>, Undecided> {
    let nodes = arguments.get(1).and_then(|nodes| nodes.downcast_ref::<CelInt>()).map_or(0, |nodes| *nodes.inner());
    let mut range = pass(account, arguments)?;
    if let Some(map) = range.downcast_ref::<CelMap<'_>>() {
        let mut keys: Vec<_> = map.keys().collect();
        keys.sort();
        let keys: Vec<Box<dyn Val + 'v>> = keys.into_iter().map(|key| key.inner().clone_as_boxed()).collect();
        range = CowVal::owned(CelList::from(keys));
    }
    let turns = range.downcast_ref::<CelList<'_>>().map_or(0, |list| list.inner().len());
    account.budget.spend(turns.saturating_mul(usize::try_from(nodes).unwrap_or(usize::MAX)).saturating_mul(4))?;
    Ok(range)
}

#[expect(clippy::needless_pass_by_value, reason = "the three functions have one type")]
fn matches<'b, 'v>(account: &mut MeterState, arguments: Vec<CowVal<'b, 'v>>) -> Result<CowVal<'b, 'v>, Undecided> {
    let texts: Vec<_> = arguments.iter().map(|one| one.downcast_ref::<CelString<'_>>().map(CelString::inner)).collect();
    let [Some(text), Some(pattern)] = texts[..] else { return Err("it takes a text and a pattern".to_owned().into()) };
    let MeterState { budget, patterns, .. } = account;
    let compiled = match patterns.remove(pattern) {
        Some(compiled) => compiled,
        None => Pattern::new(pattern, budget)?,
    };
    let is_in = compiled.is_in(text, budget)?;
    // Patterns that an expression computes could fill the memory.
    if patterns.len() < 64 {
        patterns.insert(pattern.to_owned(), compiled);
    }
    Ok(CowVal::owned(CelBool::from(is_in)))
}

fn weight(value: &dyn Val) -> usize {
    let within = if let Some(text) = value.downcast_ref::<CelString<'_>>() {
        text.inner().len() / BYTES_PER_STEP
    } else if let Some(bytes) = value.downcast_ref::<CelBytes<'_>>() {
        bytes.inner().len() / BYTES_PER_STEP
    } else if let Some(list) = value.downcast_ref::<CelList<'_>>() {
        list.inner().iter().map(|item| weight(&**item)).sum()
    } else if let Some(map) = value.downcast_ref::<CelMap<'_>>() {
        map.iter().map(|(key, member)| weight(key.inner()) + weight(&**member)).sum()
    } else {
        0
    };
    STEPS_PER_VALUE + within
}
