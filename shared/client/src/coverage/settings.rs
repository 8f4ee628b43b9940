//! Reads from a registrar server which subjects and contexts override the settings of a context.

use crate::{Transport, calls, next_query};
use registrar_api::Overrides;
use registrar_model::{ContextName, Subject};
use std::collections::{BTreeMap, BTreeSet};

/// The subjects and contexts that override the settings of a context, so that a change of those settings does not reach
/// them. It is read from the registry's inventory.
#[derive(Debug, Default)]
pub struct SettingCoverage {
    overriding: BTreeMap<String, BTreeSet<Subject>>,
    /// The subjects that are aliases, each with the subject that it points to, whose settings apply in place of its
    /// own.
    pub aliases: BTreeMap<Subject, Subject>,
    /// Whether the list of overriding subjects and contexts may lack some, because the caller may not read them.
    pub has_hidden: bool,
    /// Whether all pages of the registry's `GET /x/inventory` were read. If not, overriding subjects may be missing.
    pub is_complete: bool,
}

/// A page of the inventory that was asked for overrides. A response without them is an error.
#[derive(serde::Deserialize)]
struct OverridesPage {
    overrides: Overrides,
}

impl SettingCoverage {
    /// Finds the scopes that override the settings of `context`. It scans the table, with one request for each page.
    /// It stops after `max_pages`, so the result may be incomplete.
    pub async fn read<T: Transport>(registry: &T, context: &ContextName, max_pages: usize) -> Result<Self, T::Error> {
        let mut coverage = Self::default();
        let mut call = calls::inventory().with("overridesOf", context.as_str()).read_as::<OverridesPage>();
        for _ in 0..max_pages {
            let response = registry.respond(&call).await?;
            coverage.add(registry.read(&call, &response)?.overrides);
            let Some(query) = next_query(response.headers()) else {
                coverage.is_complete = true;
                break;
            };
            call.path = format!("{}?{query}", calls::inventory().path);
        }
        Ok(coverage)
    }

    fn add(&mut self, overrides: Overrides) {
        self.has_hidden |= overrides.has_hidden;
        for (member, names) in overrides.scopes {
            self.overriding.entry(member).or_default().extend(names.iter().map(|name| Subject::parse(name)));
        }
        for (alias, target) in overrides.aliases {
            self.aliases.insert(Subject::parse(&alias), Subject::parse(&target));
        }
    }

    /// Returns the contexts and subjects that override one of the settings named in `members`. Contexts come first,
    /// since each affects many subjects.
    pub fn missed(&self, members: &[&str]) -> Vec<Subject> {
        let scopes: BTreeSet<_> = members.iter().filter_map(|member| self.overriding.get(*member)).flatten().collect();
        let mut scopes: Vec<_> = scopes.into_iter().cloned().collect();
        scopes.sort_by_key(|scope| !scope.is_context());
        scopes
    }
}
