//! Plans and writes what the target of an import lacks besides versions and settings: encryption keys, drafts, content
//! rules, API keys and the access policy.
//!
//! An import adds entries and never replaces one, since the target's own may be in use.

use super::preflight::TAKEN_OVER;
use crate::api::Api;
use crate::entries::{EntryKey, EntryKind, HISTORY, text, without};
use crate::finding::{Finding, FindingKind};
use crate::inventory::{IMPORT, Inventory, shown};
use crate::origins::one_subject;
use registrar_client::calls::{self, key_registry};
use registrar_client::view::is_refusal;
use registrar_client::{Call, Failure};
use registrar_model::{Subject, SubjectGlob};
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// The parameter of a rule, or the property of metadata, that names a KEK.
const KEK_NAME: &str = "encrypt.kek.name";

#[derive(Clone, Copy, PartialEq, Eq)]
enum Step {
    Create,
    Undelete,
    SoftDelete,
}

#[derive(Default)]
pub(super) struct EntryPlan {
    steps: Vec<(EntryKey, Step)>,
    pub(super) conflicts: Vec<Finding>,
}

impl EntryPlan {
    /// Plans the writes that give the target the source's entries, such as KEKs, DEKs and drafts. `follows` says
    /// whether a KEK or DEK that is soft-deleted on the source is to be soft-deleted on the target too.
    pub(super) fn new(source: &Inventory, target: &Inventory, follows: bool) -> Self {
        let mut plan = Self::default();
        for (key, wanted) in source.entries.iter().filter(|(key, _)| key.kind != EntryKind::History) {
            match plan_entry(key, wanted, source, target) {
                Ok(Some(Step::SoftDelete)) if !follows => {}
                Ok(step) => plan.steps.extend(step.map(|step| (key.clone(), step))),
                Err(why) => plan.conflicts.push(finding(key, why)),
            }
        }
        plan
    }

    /// Turns the planned deletes and undeletes of DEKs into conflicts in each subject that has left IMPORT mode on the
    /// target. KEKs need no such care, because a KEK with a live DEK cannot be deleted.
    pub(super) async fn spare_taken_over(&mut self, target: &Api) -> Result<(), Failure> {
        let changes = self.steps.iter().filter(|(key, step)| key.kind == EntryKind::Dek && *step != Step::Create);
        let subjects: BTreeSet<_> = changes.map(|(key, _)| key.scope.clone()).collect();

        for subject in subjects {
            let found = Box::pin(one_subject::read_with_mode(target, &subject)).await?;
            if found.has_versions(&subject) && found.mode(&subject) != IMPORT {
                self.spare(&[subject].into());
            }
        }
        Ok(())
    }

    /// Turns the planned writes of DEKs and drafts into conflicts for the `taken_over` subjects, which another writer
    /// now controls on the target. A new DEK is still added, because records may need it.
    pub(super) fn spare(&mut self, taken_over: &BTreeSet<Subject>) {
        let spared = self.steps.extract_if(.., |(key, step)| {
            let is_new_dek = key.kind == EntryKind::Dek && *step == Step::Create;
            key.kind.is_of_subject() && !is_new_dek && taken_over.contains(&key.scope)
        });
        self.conflicts.extend(spared.map(|(key, _)| finding(&key, TAKEN_OVER)));
    }

    pub(super) fn len(&self) -> usize {
        self.steps.len()
    }

    /// Makes the planned writes of the given kinds of things, such as KEKs or drafts, on the target. Returns a finding
    /// for each write that the target refuses.
    pub(super) async fn write(
        &self,
        api: &Api,
        source: &Inventory,
        kinds: &[EntryKind],
    ) -> Result<Vec<Finding>, Failure> {
        // The versions of a DEK are one item, and the drafts of a subject must ascend. So each scope is written in
        // order.
        let mut waves: BTreeMap<_, BTreeMap<_, Vec<_>>> = BTreeMap::new();
        for (key, step) in self.steps.iter().filter(|(key, _)| kinds.contains(&key.kind)) {
            let waits_for_deks = key.kind == EntryKind::Kek && *step == Step::SoftDelete;
            waves.entry((waits_for_deks, key.kind)).or_default().entry(&key.scope).or_default().push((key, *step));
        }
        let write = async |mut steps: Vec<(&EntryKey, Step)>| {
            steps.sort_by_key(|(key, _)| key.name.parse::<u64>().ok());
            let mut refused = Vec::new();
            for (key, step) in steps {
                let why = api.attempt(request_for_step(key, &source.entries[key], step), is_refusal).await?;
                refused.extend(why.map(|why| finding(key, &why)));
            }
            Ok(refused)
        };
        let waves = waves.into_values().map(|scopes| scopes.into_values().collect()).collect();
        Ok(api.workers.in_waves("adding", waves, write).await?.into_iter().flatten().collect())
    }
}

pub(super) fn finding(key: &EntryKey, why: &str) -> Finding {
    Finding::new(FindingKind::Entry(key.kind), &key.scope, format!("{}: {why}", key.name))
}

/// Decides which write gives the target one entry of the source, such as a KEK, a DEK or the policy. Returns `None` if
/// it needs no write, and the reason as an error if the entry is in conflict.
fn plan_entry(
    key: &EntryKey,
    source_entry: &Value,
    source: &Inventory,
    target: &Inventory,
) -> Result<Option<Step>, &'static str> {
    if key.kind == EntryKind::Kek && has_other_kms_key(key, source, target) {
        return Err("it names another KMS key on the target");
    }
    if key.kind == EntryKind::Dek && has_other_kms_key(&EntryKey::kek_of(source_entry), source, target) {
        return Err("its KEK is in conflict");
    }

    if let Some(target_entry) = counterpart(key, source, target) {
        return plan_existing_entry(key.kind, source_entry, target_entry);
    }

    if key.kind == EntryKind::Rule && target_only_subjects_of(source_entry, source, target).next().is_some() {
        return Err("it would hold for subjects that only the target has; `--keep-config :.:` leaves the rules out");
    }
    Ok(Some(Step::Create))
}

/// Returns whether both source and target have a KEK, but with different KMS keys.
fn has_other_kms_key(kek: &EntryKey, source: &Inventory, target: &Inventory) -> bool {
    let Some(source_kek) = source.entries.get(kek) else { return false };
    let Some(target_kek) = target.entries.get(kek) else { return false };
    source_kek["kmsType"] != target_kek["kmsType"] || source_kek["kmsKeyId"] != target_kek["kmsKeyId"]
}

/// Returns the write, if any, for a KEK, DEK, draft or other entry that the target has already, or the reason why it is
/// in conflict.
fn plan_existing_entry(
    kind: EntryKind,
    source_entry: &Value,
    target_entry: &Value,
) -> Result<Option<Step>, &'static str> {
    if kind == EntryKind::Dek && target_entry["encryptedKeyMaterial"] != source_entry["encryptedKeyMaterial"] {
        return Err("the target has another wrapped key");
    }
    if matches!(kind, EntryKind::Kek | EntryKind::Dek) {
        return Ok(step_to_align_deletion(source_entry, target_entry));
    }

    let is_policy = kind == EntryKind::Policy;
    if agrees(source_entry, target_entry) {
        let has_older_epoch = is_policy && target_entry["epoch"].as_u64() < source_entry["epoch"].as_u64();
        return Ok(has_older_epoch.then_some(Step::Create));
    }

    let is_empty_policy = is_policy && target_entry["grants"] == json!({}) && target_entry["cedar"] == "";
    if is_empty_policy { Ok(Some(Step::Create)) } else { Err("the target has another one") }
}

/// Returns the soft delete or undelete that makes the target's KEK or DEK match the source's, or `None` if both or
/// neither are soft-deleted.
fn step_to_align_deletion(source_entry: &Value, target_entry: &Value) -> Option<Step> {
    match (source_entry["deleted"] == true, target_entry["deleted"] == true) {
        (false, true) => Some(Step::Undelete),
        (true, false) => Some(Step::SoftDelete),
        _ => None,
    }
}

/// Returns the subjects that only the target has, and to which a content rule of the source would apply.
pub(super) fn target_only_subjects_of<'a>(
    rule: &Value,
    source: &'a Inventory,
    target: &'a Inventory,
) -> impl Iterator<Item = &'a Subject> + use<'a> {
    let globs: Vec<_> =
        rule["subjects"].as_array().into_iter().flatten().map(|glob| SubjectGlob(text(glob).to_owned())).collect();
    let is_held = move |subject: &Subject| globs.is_empty() || globs.iter().any(|glob| glob.matches(subject));
    target.subjects().into_iter().filter(move |subject| !source.has_versions(subject) && is_held(subject))
}

/// Returns whether two entries, such as KEKs or drafts, are equal on source and target. It ignores their times and
/// authors, and the members `draft` and `epoch`, which are numbers that each registry assigns itself.
pub(super) fn agrees(wanted: &Value, found: &Value) -> bool {
    let [wanted, found] = [wanted, found].map(|entry| without(entry, &[HISTORY, "draft", "epoch"]));
    wanted == found
}

/// Returns the entry of the target that corresponds to an entry of the source. A draft is matched by content, because
/// its copy gets another number if the target had used that number already.
pub(super) fn counterpart<'a>(key: &EntryKey, source: &Inventory, target: &'a Inventory) -> Option<&'a Value> {
    let named = target.entries.get(key);
    if key.kind != EntryKind::Draft {
        return named;
    }
    let is_copy_of =
        |key: &EntryKey, found: &Value| source.entries.get(key).is_some_and(|wanted| agrees(wanted, found));
    let drafts = target.entries.range(EntryKey::new(key.kind, &key.scope, "")..);
    let mut drafts = drafts.take_while(|(other, _)| other.kind == key.kind && other.scope == key.scope);
    let renumbered = drafts.find(|(other, found)| is_copy_of(key, found) && !is_copy_of(other, found));
    named.filter(|found| is_copy_of(key, found)).or(renumbered.map(|(_, found)| found))
}

/// Builds the request that creates, undeletes or soft-deletes one entry on the target.
///
/// KEKs and DEKs use their ordinary route unless they have a history, which is their original time and author.
/// All other entries are created through registrar's restore route.
fn request_for_step(key: &EntryKey, entry: &Value, step: Step) -> Call<IgnoredAny> {
    let subject = shown(&key.scope);
    let kek_name = text(&entry["kekName"]);
    let value = without(entry, &[HISTORY, "kekName", "draft", "epoch"]);
    let history = entry.get(HISTORY);
    // Without a version, the call would change all of them.
    let version = Some(u32::deserialize(&entry["version"]).unwrap_or(0));
    let algorithm = text(&entry["algorithm"]);

    match key.kind {
        EntryKind::Kek if step == Step::Undelete => key_registry::undelete_kek(&key.name),
        EntryKind::Kek if step == Step::SoftDelete => key_registry::delete_kek(&key.name),
        EntryKind::Kek if history.is_none() => key_registry::create_kek(value).read_as(),
        EntryKind::Dek if step == Step::Undelete => {
            key_registry::undelete_dek(kek_name, subject, version).with("algorithm", algorithm)
        }
        EntryKind::Dek if step == Step::SoftDelete => {
            key_registry::delete_dek(kek_name, subject, version).with("algorithm", algorithm)
        }
        EntryKind::Dek if history.is_none() => key_registry::create_dek(kek_name, subject, value).read_as(),
        kind => {
            let number = entry.get("draft").or(entry.get("epoch"));
            calls::restore(
                json!({ "part": kind, "subject": subject, "kek": kek_name, "number": number, "history": history, "value": value }),
            )
        }
    }
}

/// Returns the names of the shared KEKs for which the target does not return decrypted DEKs. It tests one live DEK of
/// each. Clients without access to the KMS rely on the registry to decrypt them.
pub(super) async fn locked_keks(api: &Api, source: &Inventory) -> Result<Vec<String>, Failure> {
    let mut asked = BTreeSet::new();
    let mut locked = Vec::new();
    for (key, dek) in source.entries_of(EntryKind::Dek).filter(|(_, dek)| dek["deleted"] != true) {
        let name = text(&dek["kekName"]);
        let is_shared = source.entries.get(&EntryKey::kek_of(dek)).is_some_and(|kek| kek["shared"] == true);
        if !is_shared || !asked.insert(name) {
            continue;
        }
        let call =
            key_registry::dek(name, shown(&key.scope), &dek["version"]).with("algorithm", text(&dek["algorithm"]));
        if api.find(call.read_as::<Value>()).await?.is_some_and(|response| response["keyMaterial"].is_null()) {
            locked.push(name.to_owned());
        }
    }
    Ok(locked)
}

/// Returns the names of the KEKs that rules and metadata refer to with `encrypt.kek.name`, each with the subject or
/// context that has the reference.
pub(super) fn named_keks(source: &Inventory) -> BTreeSet<(&Subject, &str)> {
    let of_versions = source.versions.iter().flat_map(|(key, one)| {
        one.content.metadata.iter().chain(&one.content.rule_set).map(move |value| (&key.subject, value))
    });
    let mut open: Vec<_> = of_versions.chain(source.settings.iter().map(|(key, value)| (&key.1, value))).collect();
    let mut named = BTreeSet::new();
    while let Some((subject, value)) = open.pop() {
        named.extend(value[KEK_NAME].as_str().map(|name| (subject, name)));
        let inner =
            value.as_array().into_iter().flatten().chain(value.as_object().into_iter().flat_map(|all| all.values()));
        open.extend(inner.map(|inner| (subject, inner)));
    }
    named
}

/// Finds the KEKs that the rules of a source name, which neither that source nor the target has.
pub(super) async fn missing_keks(api: &Api, source: &Inventory) -> Result<Vec<Finding>, Failure> {
    let mut named = named_keks(source);
    named.retain(|(_, name)| !source.entries.contains_key(&EntryKey::of_registry(EntryKind::Kek, *name)));
    let known = if named.is_empty() { None } else { api.list(calls::keks()).await? }.unwrap_or_default();
    let why = "the target lacks it, so encrypted fields cannot be read; import from the source's URL with permission to read KEKs and DEKs";
    let missing = named.into_iter().filter(|(_, name)| !known.iter().any(|known| known == name));
    Ok(missing
        .map(|(subject, name)| Finding::new(FindingKind::Entry(EntryKind::Kek), subject, format!("{name}: {why}")))
        .collect())
}
