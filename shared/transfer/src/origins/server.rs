//! Reads any Confluent-compatible registry over its API.
//!
//! The lists of subjects and of their versions say what exists, since every registry has them. `GET /schemas` only
//! saves calls, and shows what an alias hides: a registry may lack it, or leave versions out of it.

use super::catalog::Catalog;
use super::other_products::{self, ContextsByPath};
use super::schema_list::{ListedVersion, SchemaList};
use super::server_settings;
use crate::api::{Api, all_versions, by_id, live_versions};
use crate::entries::{EntryKey, members};
use crate::inventory::{Inventory, SettingKey, SettingKind, scope_of, shown};
use crate::version::{StoredVersion, VersionKey};
use registrar_client::{Failure, calls};
use registrar_model::{ContextName, Subject};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// If a registry has at most this many subjects and contexts, each is read with its own requests, even where a bulk
/// response such as that of `GET /x/inventory` describes it. This also checks the bulk response.
pub(crate) const FEW_SCOPES: usize = 200;

/// The options for reading all versions and settings of a registry.
#[derive(Clone, Copy, Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub(crate) struct ReadOptions<'a> {
    /// Whether only one context is read, through a URL that ends in `/contexts/NAME`.
    pub(crate) is_one_context: bool,
    /// Whether a subject whose stored data seems damaged is recorded as such, instead of failing the whole read. It
    /// takes effect only for a registrar that responds to `GET /x/inventory`.
    pub(crate) goes_past_damage: bool,
    /// Whether the times and authors of versions and associations are read.
    pub(crate) with_history: bool,
    /// Whether `GET /x/inventory` is skipped, since it costs a scan of the whole table. Every subject and context is
    /// then read with its own requests.
    pub(crate) skips_catalog: bool,
    /// An inventory that probably has the same schema texts, such as the source's when the target is read. Equal texts
    /// then share their memory.
    pub(crate) share_texts_with: Option<&'a Inventory>,
}

/// Reads all versions and settings of a registry. Other products do not list the subjects that have only settings, so
/// `extra_scopes` can name further subjects and contexts to read.
pub(crate) async fn read(api: &Api, extra_scopes: &BTreeSet<Subject>) -> Result<Inventory, Failure> {
    Box::pin(read_without(api, extra_scopes, &|_| false, ReadOptions::default())).await
}

/// Reads all versions, settings and highest ids of a registry, except for the subjects and contexts that `skips`
/// accepts.
///
/// It first collects the subjects and contexts from the registry's lists, and then reads each of them. One of those
/// lists is `GET /x/inventory`, which only a registrar has. Without it, the quirks of other products are corrected too.
pub(crate) async fn read_without(
    api: &Api,
    extra_scopes: &BTreeSet<Subject>,
    skips: &dyn Fn(&Subject) -> bool,
    options: ReadOptions<'_>,
) -> Result<Inventory, Failure> {
    let mut inventory = Inventory::default();
    let lists = RegistryLists::read(api, options, &mut inventory).await?;

    let mut scopes = lists.all_scopes(&inventory, extra_scopes);
    inventory.skipped = scopes.extract_if(.., |scope| skips(scope)).collect();
    scopes.retain(|scope| !lists.contexts_by_path.unqualified.contains(scope));
    read_scopes(api, &scopes, &lists.facts(scopes.len()), lists.tolerates_damage, &mut inventory).await?;

    let RegistryLists { catalog, has_contexts, contexts_by_path, .. } = lists;
    inventory.first_id = catalog.as_ref().and_then(|catalog| catalog.first_id);
    inventory.catalog = catalog;

    // Apicurio lists a context, but takes `:.__GLOBAL:` for the name of a subject.
    server_settings::read_top(api, &mut inventory, has_contexts && !api.is_apicurio()).await?;
    drop_inherited_settings(api, &contexts_by_path, &mut inventory).await?;
    if !options.is_one_context {
        read_associations(api, &mut inventory, options.with_history).await?;
    }

    read_highest_ids(api, &contexts_by_path, &mut inventory).await?;
    count_ids_below_floor_as_used(&mut inventory);

    if inventory.catalog.is_none() {
        other_products::take_contents_of_ids(api, &mut inventory).await?;
        contexts_by_path.read(api, skips, &mut inventory).await?;
    }
    Ok(inventory)
}

/// Raises the default context's highest id to just below `first_id`, the lowest id that a restored registry gives to
/// new schemas. A copy then counts all lower ids as used.
fn count_ids_below_floor_as_used(inventory: &mut Inventory) {
    if let Some(first_id @ 2..) = inventory.first_id {
        inventory.raise(&ContextName::default_context(), first_id - 1);
    }
}

/// The responses to a registry's list requests, such as `GET /subjects`, which tell what subjects and contexts exist.
struct RegistryLists {
    /// What `GET /subjects` shows, including soft-deleted subjects.
    subjects: BTreeSet<Subject>,
    /// The versions that `GET /schemas` shows.
    schemas: SchemaList,
    /// The aliases that `GET /schemas` shows.
    aliases: BTreeSet<Subject>,
    /// What `GET /x/inventory` shows, which only a registrar has.
    catalog: Option<Catalog>,
    has_contexts: bool,
    contexts_by_path: ContextsByPath,
    /// Whether the read goes on past a subject that the registry fails to show. That is possible only if the
    /// registry has answered `GET /x/inventory`.
    tolerates_damage: bool,
}

impl RegistryLists {
    /// Reads the registry's lists of subjects, schemas and contexts, and a registrar's `GET /x/inventory`. It adds the
    /// contexts, the highest listed ids, and notes for the user to `inventory`.
    async fn read(api: &Api, options: ReadOptions<'_>, inventory: &mut Inventory) -> Result<Self, Failure> {
        let names = api.list(calls::subjects().flag("deleted", true)).await?;
        let names = names.ok_or_else(|| api.fault("GET /subjects is unknown; check the URL"))?;
        let subjects: BTreeSet<_> = names.iter().map(|name| Subject::parse(name)).collect();

        let catalog =
            if options.skips_catalog { None } else { read_catalog(api, options.with_history, inventory).await? };
        let tolerates_damage = options.goes_past_damage && catalog.is_some();

        let (mut schemas, aliases) = match listed_schemas(api, catalog.is_none(), options.share_texts_with).await {
            // The catalog has the aliases, and each subject is then read by itself.
            Err(error) if tolerates_damage && is_damage(&error) => Default::default(),
            result => result?,
        };
        inventory.highest_ids.clone_from(&schemas.inventory.highest_ids);
        inventory.notes.append(&mut schemas.inventory.notes);

        let has_contexts = !options.is_one_context && read_contexts(api, inventory).await?;
        let contexts_by_path = match catalog {
            Some(_) => ContextsByPath::default(),
            None => ContextsByPath::find(api, &subjects, inventory).await?,
        };
        Ok(Self { subjects, schemas, aliases, catalog, has_contexts, contexts_by_path, tolerates_damage })
    }

    /// Returns each scope that the lists, the inventory or `extra_scopes` name, and the contexts of those scopes.
    fn all_scopes(&self, inventory: &Inventory, extra_scopes: &BTreeSet<Subject>) -> BTreeSet<Subject> {
        let mut scopes = inventory.scopes();
        scopes.extend(self.subjects.iter().cloned());
        scopes.extend(extra_scopes.iter().cloned());
        scopes.extend(self.aliases.iter().cloned());
        scopes.extend(self.schemas.inventory.subjects().into_iter().cloned());
        if let Some(catalog) = &self.catalog {
            scopes.extend(catalog.configured.iter().cloned());
            scopes.extend(catalog.versions.keys().cloned());
        }

        let contexts: BTreeSet<_> = scopes.iter().map(|scope| scope_of(scope.context())).collect();
        scopes.extend(contexts);
        scopes
    }

    /// Returns the lists that can save requests when each subject or context is read. The response of
    /// `GET /x/inventory` is among them only if there are more than `FEW_SCOPES` subjects and contexts.
    fn facts(&self, scope_count: usize) -> ListedFacts<'_> {
        ListedFacts {
            subjects: &self.subjects,
            listed: &self.schemas,
            has_guids: self.schemas.inventory.has_guids(),
            catalog: if scope_count > FEW_SCOPES { self.catalog.as_ref() } else { None },
        }
    }
}

/// Adds the versions and settings of the scopes to the inventory. With `tolerates_damage`, a scope that the registry
/// fails to show is recorded as damaged, and the read goes on.
async fn read_scopes(
    api: &Api,
    scopes: &BTreeSet<Subject>,
    facts: &ListedFacts<'_>,
    tolerates_damage: bool,
    inventory: &mut Inventory,
) -> Result<(), Failure> {
    let read = async |scope| match read_scope(api, scope, facts).await {
        Err(error) if tolerates_damage && is_damage(&error) => Ok(Err((scope.clone(), error.to_string()))),
        result => result.map(Ok),
    };
    for outcome in api.workers.each("reading", scopes, read).await? {
        match outcome {
            Ok(contents) => contents.add_to(inventory),
            Err((subject, reason)) => {
                inventory.damaged.insert(subject, reason);
            }
        }
    }
    Ok(())
}

/// Drops the settings that a registry shows as a scope's own, although the scope only inherits them.
async fn drop_inherited_settings(
    api: &Api,
    by_path: &ContextsByPath,
    inventory: &mut Inventory,
) -> Result<(), Failure> {
    server_settings::drop_inherited_modes(inventory);
    if api.is_apicurio() {
        server_settings::drop_inherited_none(inventory);
    }
    if !by_path.unqualified.is_empty() {
        server_settings::drop_context_defaults(api, inventory).await?;
    }
    Ok(())
}

/// Returns whether an error suggests that a subject's stored data is damaged: a 500, which a registrar returns if the
/// stored items of a subject contradict each other, or responses that are inconsistent.
pub(crate) fn is_damage(error: &Failure) -> bool {
    use registrar_client::ErrorKind::{Inconsistent, Refused};
    matches!(error.kind, Inconsistent | Refused { status: http::StatusCode::INTERNAL_SERVER_ERROR, .. })
}

/// Reads `GET /x/inventory`, if the registry has it. Without `with_history`, a failure is only noted: a gateway may
/// refuse a path that it does not know, and the role of a server may lack the permission to scan its table.
async fn read_catalog(api: &Api, with_history: bool, inventory: &mut Inventory) -> Result<Option<Catalog>, Failure> {
    if api.is_apicurio() {
        return Ok(None);
    }
    match Catalog::read(api, with_history).await {
        Err(failure) if !with_history => {
            inventory.notes.insert(format!("subjects that have only settings or drafts may be missing: {failure}"));
            Ok(None)
        }
        read => read,
    }
}

/// Returns the versions and the aliases that `GET /schemas` shows.
async fn listed_schemas(
    api: &Api,
    with_aliases: bool,
    share_texts_with: Option<&Inventory>,
) -> Result<(SchemaList, BTreeSet<Subject>), Failure> {
    let mut listed = SchemaList::default();
    let mut aliases = BTreeSet::new();
    let call = calls::schemas().flag("deleted", true).flag("aliases", with_aliases).with("subjectPrefix", ":*:");
    let take = |entry: Value| {
        aliases.extend(entry["aliases"].as_array().into_iter().flatten().filter_map(Value::as_str).map(Subject::parse));
        let Some(mut version) = ListedVersion::parse(entry) else { return };

        let text = &mut version.stored.content.schema;
        if let Some(same) = share_texts_with.and_then(|other| other.versions.get(&version.key))
            && same.content.schema == *text
        {
            text.clone_from(&same.content.schema);
        }
        listed.add(version);
    };
    api.each_schema(call, take).await?;
    Ok((listed, aliases))
}

/// Adds the record of each context but the default one to the inventory. Returns whether the registry knows contexts.
async fn read_contexts(api: &Api, inventory: &mut Inventory) -> Result<bool, Failure> {
    let Some(names) = api.list(calls::contexts()).await? else { return Ok(false) };
    let contexts = names.iter().filter_map(|name| ContextName::parse_lenient(name));
    for context in contexts.filter(|context| !context.is_default()) {
        read_context_record(api, &context, inventory).await?;
    }
    Ok(true)
}

async fn read_context_record(api: &Api, context: &ContextName, inventory: &mut Inventory) -> Result<(), Failure> {
    let found = api.find_if_supported(calls::context(context.as_str()).read_as::<Value>()).await?.unwrap_or_default();
    let record = found.get("description").map_or(json!({}), |text| json!({ "description": text }));
    Ok(inventory.set(SettingKind::Context, scope_of(context), record)?)
}

/// Adds the descriptions and settings of these contexts to the inventory, and the top-level and global settings.
pub(crate) async fn read_some_contexts(
    api: &Api,
    contexts: &BTreeSet<ContextName>,
    inventory: &mut Inventory,
) -> Result<(), Failure> {
    let names = api.list(calls::contexts()).await?.unwrap_or_default();
    for context in contexts.iter().filter(|context| !context.is_default()) {
        if names.iter().any(|name| name == context.as_str()) {
            read_context_record(api, context, inventory).await?;
        }
        inventory.settings.extend(read_subject(api, &scope_of(context), &SchemaList::default()).await?.settings);
    }
    server_settings::read_top(api, inventory, true).await
}

/// What is known from the registry's lists of subjects and schemas before each subject or context is read.
struct ListedFacts<'a> {
    subjects: &'a BTreeSet<Subject>,
    listed: &'a SchemaList,
    has_guids: bool,
    /// The response of `GET /x/inventory`, if it may be used to skip requests whose result it already shows.
    catalog: Option<&'a Catalog>,
}

/// The versions and settings of one subject or context. It is smaller than an inventory, since those of all scopes are
/// in memory at once.
struct ScopeContents {
    settings: Vec<(SettingKey, Value)>,
    versions: Vec<(VersionKey, StoredVersion)>,
    note: Option<String>,
    unknown_members: BTreeMap<Subject, Vec<String>>,
}

impl ScopeContents {
    fn add_to(self, inventory: &mut Inventory) {
        inventory.settings.extend(self.settings);
        inventory.notes.extend(self.note);
        inventory.unknown_members.extend(self.unknown_members);
        for (key, version) in self.versions {
            inventory.insert(key, version);
        }
    }
}

/// Reads the versions and settings of one subject. `listed` has what `GET /schemas` has shown of it.
pub(super) async fn read_subject(api: &Api, subject: &Subject, listed: &SchemaList) -> Result<Inventory, Failure> {
    let known =
        ListedFacts { subjects: &BTreeSet::new(), listed, has_guids: listed.inventory.has_guids(), catalog: None };
    let ScopeContents { settings, versions, unknown_members, .. } = read_scope(api, subject, &known).await?;
    Ok(Inventory {
        settings: settings.into_iter().collect(),
        versions: versions.into_iter().collect(),
        unknown_members,
        ..Inventory::default()
    })
}

async fn read_scope(api: &Api, scope: &Subject, known: &ListedFacts<'_>) -> Result<ScopeContents, Failure> {
    let mut part = Inventory::default();
    let may_have_settings = scope.is_context() || known.catalog.is_none_or(|all| all.configured.contains(scope));
    if may_have_settings && !scope.context().is_global() && *scope != Subject::parse("") {
        server_settings::read_own(api, scope, &mut part).await?;
    }
    Box::pin(read_versions_of_scope(api, scope, known, &mut part)).await?;
    let settings = part.settings.into_iter().collect();
    let versions = part.versions.into_iter().collect();
    Ok(ScopeContents { settings, versions, note: part.notes.pop_first(), unknown_members: part.unknown_members })
}

/// Sets `inventory.versions` to the versions of one subject. It uses those that `GET /schemas` has listed if
/// `GET /x/inventory` or the subject's list of version numbers confirms them, or if an alias or an empty name hides
/// them from other requests. Otherwise it reads each version by itself.
async fn read_versions_of_scope(
    api: &Api,
    scope: &Subject,
    facts: &ListedFacts<'_>,
    inventory: &mut Inventory,
) -> Result<(), Failure> {
    let is_in_subject_list = facts.subjects.contains(scope);
    inventory.versions = facts.listed.versions_of(scope);

    // The path of an alias or of an empty name leads elsewhere, so only the list of schemas shows its versions.
    if scope.is_context() || inventory.is_alias(scope) {
        if is_in_subject_list {
            check_hidden_versions_are_listed(api, scope, inventory)?;
        }
        inventory.versions = facts.listed.hidden_versions(api, scope).await?;
        return Ok(());
    }

    // A list is trusted only where it says which versions are soft-deleted.
    let has_delete_marks = !facts.listed.without_delete_marks.contains(scope);
    inventory.versions.retain(|_, version| has_delete_marks && version.guid.is_some());
    let numbers: Vec<_> = inventory.versions.keys().map(|key| key.number).collect();
    if catalog_confirms(facts, scope, numbers.len()) {
        return Ok(());
    }

    if numbers.is_empty() || api.find(all_versions(scope)).await? != Some(numbers) {
        inventory.versions = read_versions(api, scope).await?;
    }

    if is_in_subject_list && inventory.versions.is_empty() {
        report_subject_without_versions(api, scope, facts, inventory)?;
    }
    server_settings::drop_unset_level(api, scope, inventory).await
}

/// Fails unless a version that `GET /schemas` has listed for `scope` has a guid. An alias or an empty name hides the
/// subject's versions from other requests, and a list without guids does not mark the soft-deleted ones.
fn check_hidden_versions_are_listed(api: &Api, scope: &Subject, inventory: &Inventory) -> Result<(), Failure> {
    // A list without guids is of a registry that does not mark soft-deleted versions in it.
    if inventory.versions.values().all(|version| version.guid.is_none()) {
        return Err(api.inconsistency(&format!(
            "an alias or an empty name hides the versions of {}; import a topic dump",
            shown(scope)
        )));
    }
    Ok(())
}

/// Returns whether `GET /x/inventory` reports `version_count` versions for `scope`, and `GET /subjects` agrees on
/// whether there are any.
fn catalog_confirms(facts: &ListedFacts<'_>, scope: &Subject, version_count: usize) -> bool {
    let Some(catalog) = facts.catalog else { return false };
    let catalog_count = catalog.versions.get(scope).copied().unwrap_or(0);
    let has_versions = version_count > 0;
    catalog_count == version_count as u64 && facts.subjects.contains(scope) == has_versions
}

/// Adds a note about a subject that is listed but shows no version. Fails if the registry may be hiding its versions.
fn report_subject_without_versions(
    api: &Api,
    scope: &Subject,
    facts: &ListedFacts<'_>,
    inventory: &mut Inventory,
) -> Result<(), Failure> {
    // Karapace lists a subject from its first configuration on. Apicurio hides the versions of a soft-deleted
    // subject.
    if facts.has_guids || facts.listed.inventory.has_versions(scope) || api.is_apicurio() {
        let why = "is listed and shows no version; try again, skip it, or import a topic dump";
        return Err(api.inconsistency(&format!("{scope} {why}")));
    }
    inventory.notes.insert(format!("{scope} is listed without versions, so only its settings are copied"));
    Ok(())
}

async fn read_versions(api: &Api, subject: &Subject) -> Result<BTreeMap<VersionKey, StoredVersion>, Failure> {
    // In the other order, a version that is registered between the calls would seem soft-deleted.
    let all = api.numbers(all_versions(subject)).await?;
    let live = if all.is_empty() { BTreeSet::new() } else { api.numbers(live_versions(subject)).await? };
    let mut versions = BTreeMap::new();
    for number in all {
        let key = VersionKey::new(subject, number);
        let found = api.version(&key).await?;
        let found = found.ok_or_else(|| {
            api.inconsistency(&format!("{key} is listed and not found; try again, or skip its subject"))
        })?;
        versions.insert(key, StoredVersion { deleted: !live.contains(&number), ..found.stored });
    }
    Ok(versions)
}

/// The JSON members of an association, which links a topic to a subject, that an import or export copies.
pub(super) const KEPT: [&str; 6] =
    ["resourceId", "resourceName", "resourceNamespace", "resourceType", "associationType", "lifecycle"];

async fn read_associations(api: &Api, inventory: &mut Inventory, with_history: bool) -> Result<(), Failure> {
    let entries = api.list(calls::associations().read_as::<Vec<Value>>()).await?.unwrap_or_default();
    add_associations(api, entries, inventory, with_history)
}

pub(crate) fn add_associations(
    api: &Api,
    entries: Vec<Value>,
    inventory: &mut Inventory,
    with_history: bool,
) -> Result<(), Failure> {
    let mut by_subject: BTreeMap<Subject, Vec<Value>> = BTreeMap::new();
    for entry in entries {
        let subject = entry["subject"].as_str().ok_or_else(|| api.fault("an association has no subject"))?;
        if with_history {
            let mut history = members(&entry, &["guid", "updateTs"]);
            history["ts"] = entry["createTs"].clone();
            history.sort_all_objects();
            inventory.entries.insert(EntryKey::history_of_association(&Subject::parse(subject), &entry), history);
        }
        by_subject
            .entry(Subject::parse(subject))
            .or_default()
            .push(KEPT.into_iter().map(|name| (name, entry[name].clone())).collect());
    }

    for (subject, mut associations) in by_subject {
        associations.sort_by_cached_key(Value::to_string);
        inventory.set(SettingKind::Associations, subject, associations.into())?;
    }
    Ok(())
}

async fn read_highest_ids(api: &Api, by_path: &ContextsByPath, inventory: &mut Inventory) -> Result<(), Failure> {
    let contexts = inventory.settings_of(SettingKind::Context).map(|(scope, _)| scope.context());
    let empty: Vec<_> = contexts
        .filter(|one| !one.is_default() && !inventory.highest_ids.contains_key(one) && !by_path.contexts.contains(one))
        .map(ContextName::as_str)
        .collect();
    if !empty.is_empty() {
        let note = format!(
            "the highest id is unknown in contexts without versions ({}); REGISTRAR_ID_RANGE keeps a copy from giving one out again",
            empty.join(", ")
        );
        inventory.notes.insert(note);
    }
    for (context, id) in inventory.highest_ids.clone() {
        let response = api.find_if_supported(by_id(&context, id, true).whole()).await?;
        match response.and_then(|response| response.typed.max_id) {
            Some(highest) => { inventory.raise(&context, highest); inventory.counted.insert(context); }
            None => inventory.notes.extend([format!(
                "the registry does not say whether context {} ever had an id above {id}; REGISTRAR_ID_RANGE keeps a copy from giving one out again",
                context.as_str()
            )]),
        }
    }
    Ok(())
}
