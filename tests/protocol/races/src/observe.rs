//! Reads the whole state of a registry while no operation runs.

use std::collections::BTreeSet;
use std::fmt::Write;

use registrar_harness::schemas::{number, subject};
use registrar_model::{ContextName, Guid, SchemaId, Subject, SubjectPrefix};
use registrar_registry::{IdQuery, PageRequest, Registry, RegistryError, SubjectFilter, VersionFilter, VersionOptions};

use crate::drafts::DraftCall;
use crate::operation::Operation;
use crate::perform::{associations_of, id_token, settings_of, version};
use crate::scenario::Scenario;
use crate::search;

/// The final state of a scenario.
#[derive(Clone, Debug, Default)]
pub struct Left {
    /// Everything but the contexts, as texts in which ids are renamed.
    pub text: String,
    /// The listed contexts.
    pub contexts: BTreeSet<ContextName>,
}

impl Left {
    /// Whether the contexts of an order can be those that were `seen`. Failed registrations may have written the
    /// records of `noted` as well; those contexts are empty, or the rest would differ.
    pub fn contexts_fit(&self, seen: &Self, noted: &BTreeSet<ContextName>) -> bool {
        self.contexts.is_subset(&seen.contexts)
            && seen.contexts.difference(&self.contexts).all(|more| noted.contains(more))
    }
}

/// Reads everything; aliases are not followed.
pub async fn observe(registry: &Registry, scenario: &Scenario) -> Left {
    let registry = &registry.without_aliases();
    let mut seen = Seen::default();
    for name in &scenario.subjects {
        if let Err(error) = seen.subject(registry, &subject(name)).await {
            let _ = writeln!(seen.text, "{name}: {error:?}");
        }
    }
    for scope in scenario.scopes() {
        let target = scope.as_deref().map(subject);
        for mode in [false, true] {
            let set = settings_of(registry, target.as_ref(), mode).await;
            seen.line(&format!("{scope:?} {set:?}"));
        }
    }
    seen.line(&format!("{:?}", crate::content_rules::RuleCall::List.told(registry).await));
    if let Err(error) = seen.rest(registry).await {
        let _ = writeln!(seen.text, "{error:?}");
    }
    if scenario.operations().iter().any(|operation| matches!(operation, Operation::OnKeys(_))) {
        seen.line(&crate::key_registry::observe(registry).await);
    }
    if scenario.searches() {
        seen.line(&format!("found: {:?}", search::found(registry, search::EVERY_RECORD, true).await));
    }
    let contexts = registry.contexts().await.unwrap_or_default().into_iter().collect();
    Left { text: seen.text, contexts }
}

/// The names that replace ids, in the order in which the ids occur.
pub fn rename_ids(text: &str) -> String {
    let mut names: Vec<&str> = Vec::new();
    let mut renamed = String::new();
    let mut pieces = text.split("<id ");
    renamed.push_str(pieces.next().unwrap_or_default());
    for piece in pieces {
        let (id, rest) = piece.split_once('>').unwrap_or((piece, ""));
        let known = names.iter().position(|name| *name == id);
        let at = known.unwrap_or(names.len());
        if known.is_none() {
            names.push(id);
        }
        let _ = write!(renamed, "<{at}>{rest}");
    }
    renamed
}

#[derive(Default)]
struct Seen {
    text: String,
    ids: BTreeSet<(ContextName, SchemaId)>,
    guids: BTreeSet<Guid>,
}

impl Seen {
    fn line(&mut self, line: &str) {
        self.text.push_str(line);
        self.text.push('\n');
    }

    async fn subject(&mut self, registry: &Registry, subject: &Subject) -> Result<(), RegistryError> {
        let all = VersionFilter { deleted: true, ..VersionFilter::default() };
        let versions = match registry.versions(subject, all).await {
            Ok(versions) => versions,
            Err(RegistryError::SubjectNotFound(_)) => Vec::new(),
            Err(error) => return Err(error),
        };
        self.line(&format!("{subject} {versions:?}"));
        for each in versions {
            let options = VersionOptions { deleted: true, ..VersionOptions::default() };
            let found = registry.version(subject, number(each), &options).await?;
            self.ids.insert((found.subject.context().clone(), found.id));
            self.guids.insert(found.guid);
            let line = version(registry, subject, number(each), true).await?;
            let referrers = registry.referenced_by(subject, number(each), true, &PageRequest::ALL).await?.items.len();
            self.line(&format!("  {line}, {referrers} referrers, {:?}", found.state.undated()));
        }
        let drafts = DraftCall::List.told(registry, subject).await?;
        self.line(&format!("  {drafts}"));
        let associations = associations_of(registry, &subject.to_string()).await?;
        self.line(&format!("  associations: {associations}"));
        for mode in [false, true] {
            let set = settings_of(registry, Some(subject), mode).await;
            self.line(&format!("  {set:?}"));
        }
        Ok(())
    }

    async fn rest(&mut self, registry: &Registry) -> Result<(), RegistryError> {
        for filter in [SubjectFilter::Live, SubjectFilter::OnlyDeleted] {
            let subjects = registry.subjects(&SubjectPrefix::parse(":*:"), filter, &PageRequest::ALL).await?.items;
            let names: Vec<String> = subjects.iter().map(ToString::to_string).collect();
            self.line(&format!("{filter:?} {names:?}"));
        }
        for guid in std::mem::take(&mut self.guids) {
            // Which ids these are is described below; here they are in numeric order.
            let ids = registry.ids_of_guid(guid).await?;
            self.line(&format!("{guid}: {} ids", ids.len()));
        }
        let mut lines = Vec::new();
        for (context, id) in std::mem::take(&mut self.ids) {
            let query = IdQuery { subject: Some(context.qualified()), deleted: true, ..IdQuery::default() };
            let found = registry.schema_by_id(id, &query).await?;
            let versions = registry.versions_of_id(id, &query, &PageRequest::ALL).await?.items;
            let users = format!("{versions:?}");
            lines.push((found.guid, users, id_token(&context, id)));
        }
        // Sorted by something else than the numbers.
        lines.sort();
        for (guid, users, id) in lines {
            self.line(&format!("{id} is {guid} in {users}"));
        }
        Ok(())
    }
}
