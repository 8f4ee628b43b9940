//! Small values of a writer's schema that are varied in one place, towards the bounds that either schema names there.

use super::keywords::{Keywords, Subschema};
use super::scalars::json_of;
use super::walk::smallest;
use crate::example::Budget;
use crate::limits::{MAX_DEPTH, children};
use registrar_formats::review::Step;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::ops::ControlFlow::{self, Break, Continue};

const MAX_ALTERNATIVES: usize = 24;
/// Most characters, items or members with which a bound is passed.
const MAX_COUNT: usize = 1_100;

/// The writer's subschemas of a value, and the reader's.
type Sides<'s, 'a> = (&'s [Subschema<'a>], &'s [Subschema<'a>]);
/// The rest of the route, and how many levels below its end are varied.
type Reach<'r> = (&'r [Step], usize);
type Sink<'s> = &'s mut dyn FnMut(Value) -> ControlFlow<()>;

pub(super) struct Variants {
    pub(super) budget: Budget,
}

impl Variants {
    /// Hands values for a member of this name to `sink`, until that or the budget ends the search. `seed` is one that
    /// fits.
    pub(super) fn each(
        &mut self,
        (writer, reader): Sides<'_, '_>,
        name: &str,
        seed: Option<&Value>,
        reach: Reach<'_>,
        sink: Sink<'_>,
    ) -> ControlFlow<()> {
        if self.budget.steps(1).is_err() || reach.0.len() > MAX_DEPTH / 2 {
            return Break(());
        }

        let read = self.mentioned(reader);
        for written in self.alternatives(writer) {
            let mut bases: Vec<_> = smallest(&written, name, &mut self.budget);
            bases.extend(seed.filter(|seed| !bases.contains(seed)).cloned());
            let both = Keywords { parts: [&read.parts[..], &written.parts].concat(), ..Keywords::default() };

            if matches!(reach, ([], 0)) {
                // A text that only grows is likelier to keep its format.
                let grown = counts(&both, "minLength", "maxLength")
                    .into_iter()
                    .filter_map(|length| Some(format!("{:x<length$}", bases.first()?.as_str()?).into()));
                bases.iter().cloned().chain(grown).chain(scalars(&both)).try_for_each(&mut *sink)?;
                continue;
            }

            for base in bases {
                match base {
                    Value::Object(_) => self.objects([&written, &read, &both], &base, reach, sink)?,
                    Value::Array(items) => self.arrays([&written, &read, &both], &items, reach, sink)?,
                    _ => {}
                }
            }
        }
        Continue(())
    }

    fn objects(
        &mut self,
        [written, read, both]: [&Keywords<'_>; 3],
        base: &Value,
        reach: Reach<'_>,
        sink: Sink<'_>,
    ) -> ControlFlow<()> {
        let (names, inner) = match reach {
            ([Step::Member(name), rest @ ..], levels) => (vec![name.clone()], (rest, levels)),
            ([], levels) => (names(both), (reach.0, levels - 1)),
            _ => return Continue(()),
        };

        if matches!(inner, ([], 0)) {
            sink(base.clone())?;
        }
        for name in &names {
            self.each(
                (&of_member(written, name), &of_member(read, name)),
                name,
                base.get(name),
                inner,
                &mut |member| {
                    let mut varied = base.clone();
                    varied[name] = member;
                    sink(varied)
                },
            )?;
        }
        if !matches!(reach, ([], 1)) {
            return Continue(());
        }

        // Members are added one by one, for the keywords that count them or tie them together.
        let mut grown = base.clone();
        let most = counts(both, "minProperties", "maxProperties").last().copied().unwrap_or(0);
        for name in names.into_iter().chain((0..most).map(|number| format!("key{number}"))) {
            if let Some(member) = self.first_value(&of_member(written, &name), &name) {
                grown[name] = member;
                sink(grown.clone())?;
            }
        }
        Continue(())
    }

    fn arrays(
        &mut self,
        [written, read, both]: [&Keywords<'_>; 3],
        base: &[Value],
        reach: Reach<'_>,
        sink: Sink<'_>,
    ) -> ControlFlow<()> {
        let tuple_length = both
            .all("items")
            .chain(both.all("prefixItems"))
            .filter_map(Value::as_array)
            .map(Vec::len)
            .max()
            .unwrap_or(0);
        let (places, inner) = match reach {
            ([Step::Item(at), rest @ ..], levels) => (*at..=*at, (rest, levels)),
            ([], levels) => (0..=tuple_length, (reach.0, levels - 1)),
            _ => return Continue(()),
        };

        for at in places {
            let Some(items) = self.lengthened(written, base, at + 1) else { break };
            self.each((&written.of_item(at), &read.of_item(at)), "", items.get(at), inner, &mut |item| {
                let mut varied = items.clone();
                varied[at] = item;
                sink(varied.into())
            })?;
        }

        if matches!(reach, ([], 1)) {
            for length in counts(both, "minItems", "maxItems").into_iter().chain([2]) {
                self.lengthened(written, base, length).into_iter().try_for_each(|items| sink(items.into()))?;
                sink((0..length).collect())?;
                sink((0..length).map(|number| number.to_string()).collect())?;
            }
        }
        Continue(())
    }

    fn lengthened(&mut self, written: &Keywords<'_>, base: &[Value], length: usize) -> Option<Vec<Value>> {
        (0..length.max(base.len()))
            .map(|at| base.get(at).cloned().or_else(|| self.first_value(&written.of_item(at), "")))
            .collect()
    }

    fn first_value(&mut self, subschemas: &[Subschema<'_>], name: &str) -> Option<Value> {
        smallest(self.alternatives(subschemas).first()?, name, &mut self.budget).into_iter().next()
    }

    /// Returns the keywords for each choice of branches.
    fn alternatives<'a>(&mut self, subschemas: &[Subschema<'a>]) -> Vec<Keywords<'a>> {
        let mut open = Vec::from_iter(Keywords::default().with(subschemas.to_vec(), &mut self.budget));
        let mut done = Vec::new();
        while let Some(mut keywords) = open.pop()
            && done.len() < MAX_ALTERNATIVES
        {
            let Some(choice) = keywords.choices.pop() else {
                done.push(keywords);
                continue;
            };
            let branches = choice.json.as_array().map_or(&[][..], Vec::as_slice).iter().take(MAX_ALTERNATIVES).rev();
            open.extend(
                branches.filter_map(|branch| keywords.clone().with(vec![choice.part(branch)], &mut self.budget).ok()),
            );
        }
        done
    }

    /// Returns all subschemas that may bear on a value, whether it must fit them or not.
    fn mentioned<'a>(&mut self, subschemas: &[Subschema<'a>]) -> Keywords<'a> {
        let mut all = Keywords::default();
        let mut unseen = subschemas.to_vec();
        while let Some(next) = unseen.pop()
            && all.parts.len() < 4 * MAX_ALTERNATIVES
        {
            let Ok(more) = all.clone().with(vec![next], &mut self.budget) else { continue };
            for part in &more.parts[all.parts.len()..] {
                let listed = ["anyOf", "oneOf", "dependencies", "dependentSchemas"]
                    .into_iter()
                    .flat_map(|key| children(&part.json[key]));
                let inner = listed.chain(["not", "if", "then", "else"].map(|key| &part.json[key]));
                unseen.extend(inner.filter(|json| json.is_object()).map(|json| part.part(json)));
            }
            all = more;
        }
        all
    }
}

/// Returns a name that a simple pattern matches.
fn matching(pattern: &str) -> String {
    pattern.chars().filter(|letter| letter.is_alphanumeric() || "_-".contains(*letter)).collect()
}

fn of_member<'a>(keywords: &Keywords<'a>, name: &str) -> Vec<Subschema<'a>> {
    let mut found = keywords.of_member(name);
    for part in &keywords.parts {
        let patterns = part.json["patternProperties"].as_object().into_iter().flatten();
        found.extend(patterns.filter(|(pattern, _)| matching(pattern) == name).map(|(_, json)| part.part(json)));
    }
    found
}

fn names(keywords: &Keywords<'_>) -> Vec<String> {
    let keys = |keyword| keywords.all(keyword).filter_map(Value::as_object).flat_map(serde_json::Map::keys);
    let declared =
        ["properties", "dependencies", "dependentRequired", "dependentSchemas"].into_iter().flat_map(keys).cloned();
    let required = keywords.all("required").flat_map(children).filter_map(Value::as_str).map(str::to_owned);
    let others = keys("patternProperties").map(|pattern| matching(pattern)).chain(["other".to_owned()]);
    declared.chain(required).chain(others).collect::<BTreeSet<_>>().into_iter().collect()
}

/// Returns the counts at and beside two bounds.
fn counts(keywords: &Keywords<'_>, least: &'static str, most: &'static str) -> BTreeSet<usize> {
    let bounds =
        keywords.all(least).chain(keywords.all(most)).filter_map(|bound| usize::try_from(bound.as_u64()?).ok());
    bounds.filter(|bound| *bound < MAX_COUNT).flat_map(|bound| [bound.saturating_sub(1), bound, bound + 1]).collect()
}

fn scalars(keywords: &Keywords<'_>) -> Vec<Value> {
    let mut all: Vec<_> = keywords.all("enum").flat_map(children).chain(keywords.all("const")).cloned().collect();
    let bounds = ["minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum", "multipleOf"]
        .into_iter()
        .flat_map(|keyword| keywords.all(keyword));
    all.extend(
        bounds
            .filter_map(Value::as_f64)
            .flat_map(|bound| [0.0, 1.0, -1.0, 0.5, -0.5, bound].map(|step| json_of(bound + step))),
    );
    all.extend(counts(keywords, "minLength", "maxLength").into_iter().map(|length| "x".repeat(length).into()));
    all.extend(keywords.all("pattern").filter_map(Value::as_str).map(|pattern| matching(pattern).into()));
    all.extend([
        json!(0),
        json!(-1),
        json!(1.5),
        json!(""),
        json!("x"),
        json!(true),
        Value::Null,
        json!([]),
        json!({}),
    ]);
    all
}
