//! Expressions of conditions and updates, with placeholders for every name and value.

use crate::item::to_sdk;
use aws_sdk_dynamodb::types::AttributeValue;
use registrar_store::table::{Condition, Edit, Value};
use std::collections::HashMap;
use std::fmt::Write as _;

type Names = Option<HashMap<String, String>>;
type Values = Option<HashMap<String, AttributeValue>>;

/// Builds the DynamoDB expressions of one write, and collects the placeholders for their names and values.
#[derive(Default)]
pub(crate) struct Expressions {
    names: HashMap<String, String>,
    values: HashMap<String, AttributeValue>,
}

impl Expressions {
    fn name(&mut self, name: &str) -> String {
        let placeholder = format!("#{name}");
        self.names.insert(placeholder.clone(), name.to_owned());
        placeholder
    }

    fn value(&mut self, value: &Value<'_>) -> String {
        let placeholder = format!(":v{}", self.values.len());
        self.values.insert(placeholder.clone(), to_sdk(value));
        placeholder
    }

    /// Joins conditions with `AND` into one condition expression. Returns `None` if there are none.
    pub(crate) fn condition<'a>(&mut self, conditions: impl Iterator<Item = &'a Condition>) -> Option<String> {
        let terms: Vec<String> = conditions.map(|test| self.term(test)).collect();
        (!terms.is_empty()).then(|| terms.join(" AND "))
    }

    /// Returns a condition expression that is always true, whether or not the item exists.
    pub(crate) fn always(&mut self) -> String {
        let pk = self.name("pk");
        format!("attribute_exists({pk}) OR attribute_not_exists({pk})")
    }

    /// Returns one condition in DynamoDB's expression syntax, and registers the placeholders for its names and values.
    fn term(&mut self, condition: &Condition) -> String {
        match condition {
            Condition::Absent => format!("attribute_not_exists({})", self.name("pk")),
            Condition::Is(name, value) => {
                let name = self.name(name);
                let value = self.value(value);
                format!("{name} = {value}")
            }
            Condition::Counts(name, 0) => {
                let name = self.name(name);
                let zero = self.value(&Value::Number(0));
                format!("(attribute_not_exists({name}) OR {name} = {zero})")
            }
            Condition::Counts(name, count) => self.comparison(name, "=", *count),
            Condition::Below(name, bound) => {
                let pk = self.name("pk");
                let below = self.comparison(name, "<", *bound);
                format!("attribute_exists({pk}) AND (attribute_not_exists(#{name}) OR {below})")
            }
            Condition::NotReached(name, bound) => {
                format!("(attribute_not_exists(#{name}) OR {})", self.comparison(name, "<", *bound))
            }
            Condition::Above(name, bound) => self.comparison(name, ">", *bound),
            Condition::Unset(name) => {
                let pk = self.name("pk");
                let name = self.name(name);
                let false_value = self.value(&Value::Flag(false));
                format!("attribute_exists({pk}) AND (attribute_not_exists({name}) OR {name} = {false_value})")
            }
        }
    }

    fn comparison(&mut self, name: &str, operator: &str, bound: u64) -> String {
        let name = self.name(name);
        let value = self.value(&Value::Number(bound.into()));
        format!("{name} {operator} {value}")
    }

    /// Returns the update expression for these edits, with its `SET`, `ADD` and `REMOVE` clauses.
    pub(crate) fn update(&mut self, edits: &[Edit]) -> String {
        let mut set = Vec::new();
        let mut add = Vec::new();
        let mut remove = Vec::new();
        for edit in edits {
            match edit {
                Edit::Set(name, value) => set.push(format!("{} = {}", self.name(name), self.value(value))),
                Edit::Add(name, count) => {
                    add.push(format!("{} {}", self.name(name), self.value(&Value::Number((*count).into()))));
                }
                Edit::Remove(name) => remove.push(self.name(name)),
            }
        }
        let mut update = String::new();
        for (verb, terms) in [("SET", set), ("ADD", add), ("REMOVE", remove)] {
            if !terms.is_empty() {
                let _ = write!(update, "{}{verb} {}", if update.is_empty() { "" } else { " " }, terms.join(", "));
            }
        }
        update
    }

    pub(crate) fn finish(self) -> (Names, Values) {
        let Self { names, values } = self;
        ((!names.is_empty()).then_some(names), (!values.is_empty()).then_some(values))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn updates_name_each_verb_once() {
        let mut expressions = Expressions::default();
        let edits =
            [Edit::Set("a", Value::Number(1)), Edit::Add("b", -2), Edit::Remove("c"), Edit::Set("d", Value::Number(3))];
        assert_eq!(expressions.update(&edits), "SET #a = :v0, #d = :v2 ADD #b :v1 REMOVE #c");
    }

    #[test]
    fn conditions_join_with_and() {
        let mut expressions = Expressions::default();
        let conditions =
            [Condition::Absent, Condition::Counts("tag", 0), Condition::Counts("tag", 7), Condition::Below("fl", 3)];
        assert_eq!(
            expressions.condition(conditions.iter()).unwrap(),
            "attribute_not_exists(#pk) AND (attribute_not_exists(#tag) OR #tag = :v0) AND #tag = :v1 \
             AND attribute_exists(#pk) AND (attribute_not_exists(#fl) OR #fl < :v2)"
        );
        assert_eq!(expressions.condition(std::iter::empty()), None);
    }
}
