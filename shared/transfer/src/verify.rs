//! Checks that a running registry returns the same schema by id, by guid and by version. It only reads.

use crate::api::{Api, by_id};
use crate::finding::{Finding, FindingKind};
use crate::inventory::{Inventory, shown};
use crate::origins::server;
use crate::soundness;
use crate::version::{Content, StoredVersion, VersionKey};
use futures_util::future::LocalBoxFuture;
use registrar_api::SchemaString;
use registrar_client::{Call, Failure, Transport, calls};
use registrar_model::Subject;
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};

/// The result of `verify`: how much of a registry it has checked, and the inconsistencies that it has found.
#[derive(Debug, Serialize)]
pub struct VerifyReport {
    /// The number of checked subjects that have versions.
    pub subjects: usize,
    /// The number of checked versions, including soft-deleted ones.
    pub versions: usize,
    /// The number of checked schema ids. An id counts once for each context that has it.
    pub ids: usize,
    /// The inconsistencies that were found, such as an id that returns another schema than its version has.
    pub findings: Vec<Finding>,
}

/// Reads the whole registry, and checks that fetches by id, by guid and as `latest`, and the lists of referrers, agree
/// with the versions.
pub fn verify(api: &Api) -> LocalBoxFuture<'_, Result<VerifyReport, Failure>> {
    Box::pin(read_and_check(api))
}

async fn read_and_check(api: &Api) -> Result<VerifyReport, Failure> {
    let inventory = server::read(api, &BTreeSet::new()).await?;
    let findings = check_answers(api, &inventory).await?;
    Ok(VerifyReport {
        subjects: inventory.subjects().len(),
        versions: inventory.versions.len(),
        ids: ids(&inventory).len(),
        findings,
    })
}

async fn check_answers(api: &Api, inventory: &Inventory) -> Result<Vec<Finding>, Failure> {
    let mut findings = soundness::check(inventory);
    findings.extend(inventory.versions.keys().filter_map(|key| soundness::canonical_text(inventory, key).err()));
    // The path of these subjects leads elsewhere.
    let has_path = |subject: &Subject| !subject.is_context() && !inventory.is_alias(subject);
    let subjects = inventory.subjects().into_iter().filter(|subject| has_path(subject));
    let targets = referrers(inventory).into_iter().filter(|(target, _)| has_path(&target.subject));
    let found = [
        api.workers.each("ids", ids(inventory), async |(key, _)| check_id(api, inventory, key).await).await?,
        api.workers.each("guids", ids(inventory), async |(key, version)| check_guid(api, key, version).await).await?,
        api.workers.each("subjects", subjects, async |subject| check_latest(api, inventory, subject).await).await?,
        api.workers
            .each("references", targets, async |(target, ids)| check_referrers(api, &target, &ids).await)
            .await?,
    ];
    findings.extend(found.into_iter().flatten().flatten());
    findings.sort();
    Ok(findings)
}

/// Returns one version for each id of each context.
pub(crate) fn ids(inventory: &Inventory) -> Vec<(&VersionKey, &StoredVersion)> {
    let mut seen = BTreeSet::new();
    inventory.versions.iter().filter(|(key, version)| seen.insert((key.subject.context(), version.id))).collect()
}

/// Fetches a version's schema by its id, as a consumer does. Returns a finding if it is missing or different.
pub(crate) async fn check_id(api: &Api, inventory: &Inventory, key: &VersionKey) -> Result<Option<Finding>, Failure> {
    let version = &inventory.versions[key];
    let is_same = |content: &Content| {
        Content { schema: version.content.schema.clone(), ..content.clone() } == version.content
            && soundness::is_form_of(inventory, key, &content.schema)
    };
    let why = match content_at(api, by_id(key.subject.context(), version.id, false)).await? {
        Some(content) if content == version.content || is_same(&content) => return Ok(None),
        Some(_) => "returns another schema",
        None => "is not found",
    };
    Ok(Some(Finding::new(FindingKind::Id, &key.subject, format!("id {} of version {} {why}", version.id, key.number))))
}

async fn check_guid(api: &Api, key: &VersionKey, version: &StoredVersion) -> Result<Option<Finding>, Failure> {
    let Some(guid) = &version.guid else { return Ok(None) };
    let why = match content_at(api, calls::schema_by_guid(guid)).await? {
        _ if version.content.guid().as_ref() != Ok(guid) => "is not the hash of its content",
        Some(content) if content.schema == version.content.schema => return Ok(None),
        Some(_) => "returns another schema",
        None => "is not found",
    };
    Ok(Some(Finding::new(FindingKind::Guid, &key.subject, format!("guid {guid} of version {} {why}", key.number))))
}

async fn content_at(api: &Api, call: Call<SchemaString<'static>>) -> Result<Option<Content>, Failure> {
    let Some(response) = api.find(call.clone().whole()).await? else { return Ok(None) };
    let mut content = Content::answered(response).map_err(|error| api.unreadable(&call.method, &call.path, &error))?;
    content.replace_lone_surrogates();
    content.tidy();
    Ok(Some(content))
}

async fn check_latest(api: &Api, inventory: &Inventory, subject: &Subject) -> Result<Option<Finding>, Failure> {
    let Some((key, version)) = inventory.versions_of(subject).rfind(|(_, version)| version.is_usable()) else {
        return Ok(None);
    };
    let response = api.find(calls::version(shown(subject), "latest").whole()).await?;
    let differs = response.is_none_or(|latest| (latest.typed.version, latest.typed.id) != (key.number, version.id));
    Ok(differs.then(|| {
        Finding::new(FindingKind::Latest, subject, format!("it is not version {} with id {}", key.number, version.id))
    }))
}

/// Returns the ids of the live referrers of each live version.
fn referrers(inventory: &Inventory) -> BTreeMap<VersionKey, BTreeSet<u32>> {
    let mut referrers: BTreeMap<_, BTreeSet<_>> = BTreeMap::new();
    for (key, version) in inventory.versions.iter().filter(|(_, version)| !version.deleted) {
        for target in version.content.targets(key) {
            referrers.entry(target).or_default().insert(version.id);
        }
    }
    referrers.retain(|target, _| inventory.versions.get(target).is_some_and(|version| !version.deleted));
    referrers
}

/// Returns a finding if the registry does not list all of `ids` as referrers of a version. A registry that does not
/// know a referrer would let that version be deleted.
async fn check_referrers(api: &Api, target: &VersionKey, ids: &BTreeSet<u32>) -> Result<Option<Finding>, Failure> {
    let unknown = ids - &api.numbers(calls::referenced_by(shown(&target.subject), target.number)).await?;
    let message = format!("version {} does not list its referrers {unknown:?}", target.number);
    Ok((!unknown.is_empty()).then(|| Finding::new(FindingKind::Reference, &target.subject, message)))
}
