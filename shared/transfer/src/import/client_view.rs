//! Reads a subject's versions and effective configuration as a registry's clients get them, to verify an import.
//!
//! This checks the work of the readers in `origins`, so it uses none of their interpretations of a response.

use crate::api::{Api, live_versions};
use crate::config;
use crate::inventory::{LEVEL, scope_of};
use crate::origins::catalog::Catalog;
use registrar_client::Failure;
use registrar_client::calls::{self, Setting};
use registrar_model::{ContextName, Subject};
use serde::Deserialize;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// The version number and schema id of a subject's latest version.
#[derive(Clone, Copy, PartialEq, Eq, Deserialize)]
pub(super) struct Latest {
    pub(super) version: u32,
    pub(super) id: u32,
}

#[derive(Deserialize)]
struct VersionResponse {
    subject: String,
    #[serde(flatten)]
    latest: Latest,
}

#[derive(Default)]
pub(super) struct LiveVersions {
    /// The numbers of the subject's live versions. If the registry was read in bulk, this has only the latest version.
    pub(super) numbers: BTreeSet<u32>,
    pub(super) latest: Option<Latest>,
}

/// The latest version of each subject and the configuration of each context, read in bulk from a registrar. That saves
/// several requests for each subject.
struct Lists {
    latest: BTreeMap<Subject, Latest>,
    context_configs: BTreeMap<ContextName, Value>,
    configured: BTreeSet<Subject>,
}

pub(super) struct ClientView<'a> {
    api: &'a Api,
    lists: Option<Lists>,
}

impl<'a> ClientView<'a> {
    /// Returns a reader of what clients get from a registry, which sends separate requests for each subject.
    pub(super) fn by_subject(api: &'a Api) -> Self {
        Self { api, lists: None }
    }

    /// Creates a view of what clients get from a registry, by reading all latest versions in one list, and each
    /// context's configuration once. Later, the view sends separate requests only for subjects with settings of their
    /// own. The server must be a registrar.
    pub(super) async fn by_lists(api: &'a Api, catalog: &Catalog) -> Result<Self, Failure> {
        let mut entries = Vec::new();
        let call = calls::schemas().flag("latestOnly", true).with("subjectPrefix", ":*:");
        api.each_schema(call, |entry| entries.push(VersionResponse::deserialize(entry))).await?;

        let mut latest = BTreeMap::new();
        for entry in entries {
            let entry = entry.map_err(|error| api.fault(&format!("its list of schemas is not understood: {error}")))?;
            latest.insert(Subject::parse(&entry.subject), entry.latest);
        }

        let contexts: BTreeSet<_> = latest.keys().map(Subject::context).cloned().collect();
        let read = async |context: ContextName| Ok((context.clone(), config_in_force(api, &scope_of(&context)).await?));
        let context_configs = api.workers.each("reading levels", contexts, read).await?.into_iter().collect();
        Ok(Self { api, lists: Some(Lists { latest, context_configs, configured: catalog.configured.clone() }) })
    }

    /// Lists the live subjects of all contexts.
    pub(super) async fn subjects(&self) -> Result<BTreeSet<Subject>, Failure> {
        if let Some(lists) = &self.lists {
            return Ok(lists.latest.keys().cloned().collect());
        }
        let api = self.api;
        let names = api.list(calls::subjects()).await?.ok_or_else(|| api.fault("GET /subjects is unknown"))?;
        let mut subjects: BTreeSet<_> = names.iter().map(|name| Subject::parse(name)).collect();

        // Some products list a context's subjects only to clients that have the context in their URL.
        let listed: BTreeSet<_> = subjects.iter().map(Subject::context).cloned().collect();
        let contexts = api.list(calls::contexts()).await?.unwrap_or_default();
        for context in contexts.iter().filter_map(|name| ContextName::parse_lenient(name)) {
            if context.is_default() || context.is_global() || listed.contains(&context) {
                continue;
            }
            let names = api.within(&context).list(calls::subjects()).await?.unwrap_or_default();
            subjects.extend(names.iter().map(|name| Subject::new(context.clone(), Subject::parse(name).name())));
        }
        Ok(subjects)
    }

    pub(super) async fn versions(&self, subject: &Subject) -> Result<LiveVersions, Failure> {
        if let Some(lists) = &self.lists {
            let latest = lists.latest.get(subject).copied();
            return Ok(LiveVersions { numbers: latest.iter().map(|latest| latest.version).collect(), latest });
        }

        let versions = read_versions(self.api, subject).await?;
        if versions.latest.is_some() || subject.context().is_default() {
            return Ok(versions);
        }
        // A product may know a context only as a part of the URL.
        read_versions(&self.api.within(subject.context()), &Subject::parse(subject.name())).await
    }

    /// Returns the configuration that is in force for a subject. It always has a level.
    pub(super) async fn config(&self, subject: &Subject) -> Result<Value, Failure> {
        if let Some(lists) = &self.lists
            && !lists.configured.contains(subject)
            && let Some(config) = lists.context_configs.get(subject.context())
        {
            return Ok(config.clone());
        }
        config_in_force(self.api, subject).await
    }
}

async fn read_versions(api: &Api, subject: &Subject) -> Result<LiveVersions, Failure> {
    let numbers = api.numbers(live_versions(subject)).await?;
    let Some(&highest) = numbers.last() else { return Ok(LiveVersions::default()) };

    // A registrar has no `latest` if all versions are disabled, and may then respond with that of another context.
    let mut response = api.find(calls::version(subject, "latest").read_as::<VersionResponse>()).await?;
    response.take_if(|found| subject.context().is_default() && Subject::parse(&found.subject) != *subject);
    if response.is_none() {
        response = api.find(calls::version(subject, highest).flag("deleted", true).read_as()).await?;
    }

    let response = response.ok_or_else(|| api.fault(&format!("{subject} lists version {highest}, and lacks it")))?;
    Ok(LiveVersions { numbers, latest: Some(response.latest) })
}

/// Reads the configuration that applies to a subject or context. Old releases respond with 404 for a level that is
/// inherited, so the context and the top level are asked next.
async fn config_in_force(api: &Api, subject: &Subject) -> Result<Value, Failure> {
    let mut scopes = vec![subject.clone(), scope_of(subject.context()), Subject::parse("")];
    scopes.dedup();

    for scope in scopes {
        let response = api.find(calls::setting(Setting::Config, &scope).flag("defaultToGlobal", true)).await?;
        let in_force = config::tidy(&response.unwrap_or_default());
        if in_force[LEVEL].is_string() {
            return Ok(in_force);
        }
    }
    Err(api.fault("it shows no compatibility level"))
}
