//! Reads only what [`super::selection`] will keep, so that the work of `export --only` does not grow with the registry.

use super::mapping::alias_targets;
use super::selection::{matching_subjects, needed_versions};
use crate::api::Api;
use crate::inventory::{Inventory, shown};
use crate::origins::catalog::Catalog;
use crate::origins::{one_subject, server, server_entries};
use registrar_client::calls::{self, associations, drafts};
use registrar_client::{Failure, Transport};
use registrar_model::{ContextName, Subject, SubjectGlob};
use serde_json::Value;
use std::collections::BTreeSet;

/// The note for the user that an `export --only` pattern with `*` may have missed subjects, which only a scan of the
/// registry's whole database would find.
const UNLISTED_SUBJECTS_NOTE: &str = "a pattern with `*` may miss subjects that have only settings, and those that you may not read; --also names the former";

/// Reads only the subjects that match the patterns of `export --only`, with all that belongs to them.
///
/// Returns `None` if the whole registry must be read instead. That is so for another product, whose responses can only
/// be interpreted together, and for a registrar that does not list all drafts. It is also so if a subject is damaged or
/// hidden, or if a wildcard seems to match nothing, or has no prefix and matches most subjects.
pub(crate) async fn read_matching(
    api: &Api,
    only: &[String],
    extra_scopes: &BTreeSet<Subject>,
) -> Result<Option<Inventory>, Failure> {
    if api.is_apicurio() || !lists_all_drafts(api).await? {
        return Ok(None);
    }
    let globs: Vec<_> = only.iter().cloned().map(SubjectGlob).collect();
    match Box::pin(read_part(api, &globs, extra_scopes)).await {
        // The whole read reports what is damaged or hidden, and goes on.
        Err(error) if server::is_damage(&error) || error.is_denied() => Ok(None),
        read => read,
    }
}

async fn lists_all_drafts(api: &Api) -> Result<bool, Failure> {
    let call = drafts::all().with("limit", 1);
    let response = api.respond(&call).await?;
    Ok(api.read(&call, &response).is_ok() && drafts::warning(response.headers()).is_none())
}

/// Reads the subjects that match `globs`, with their settings, keys and drafts, and all that they refer to. Returns
/// `None` if the whole registry should be read instead, because a wildcard seems to match nothing, or has no prefix and
/// matches most subjects.
async fn read_part(
    api: &Api,
    globs: &[SubjectGlob],
    extra_scopes: &BTreeSet<Subject>,
) -> Result<Option<Inventory>, Failure> {
    let drafts = api.list(drafts::all()).await?.unwrap_or_default();
    let drafted: BTreeSet<_> = drafts.iter().map(|draft| Subject::parse(&draft.subject)).collect();
    let mut chosen_subjects = extra_scopes | &drafted;
    for glob in globs {
        let Some(subjects) = list_candidates(api, glob).await? else { return Ok(None) };
        chosen_subjects.extend(subjects);
    }

    // The catalog also names the subjects that have only settings, but it costs a scan of the table.
    let wildcards: Vec<_> = globs.iter().filter(|glob| glob.0.contains('*')).collect();
    let catalog = match wildcards.first() {
        Some(glob) if is_scan_cheap(api, glob).await? => Catalog::read(api, false).await?,
        _ => None,
    };
    chosen_subjects.extend(catalog.iter().flat_map(|catalog| catalog.configured.iter().cloned()));
    chosen_subjects.retain(|subject| matches_any(globs, subject) && subject.check().is_ok());

    let mut inventory = Inventory { catalog: Some(Catalog { drafted, ..Catalog::default() }), ..Inventory::default() };
    read_with_dependencies(api, globs, chosen_subjects, &mut inventory).await?;

    // A pattern without a match fails the export, so a read of the whole registry must confirm that first.
    let subjects = matching_subjects(&inventory, globs);
    let has_match = |glob: &SubjectGlob| subjects.iter().any(|subject| glob.matches(subject));
    if catalog.is_none() && !wildcards.iter().copied().all(has_match) {
        return Ok(None);
    }
    if !wildcards.is_empty() && catalog.is_none_or(|catalog| catalog.hidden_subjects > 0) {
        inventory.notes.insert(UNLISTED_SUBJECTS_NOTE.to_owned());
    }
    Ok(Some(inventory))
}

fn matches_any(globs: &[SubjectGlob], subject: &Subject) -> bool {
    !subject.is_context() && globs.iter().any(|glob| glob.matches(subject))
}

/// Adds the chosen subjects to the inventory, with the targets of their aliases, their associations, the subjects that
/// they refer to, their contexts, and their keys and drafts.
async fn read_with_dependencies(
    api: &Api,
    globs: &[SubjectGlob],
    mut chosen_subjects: BTreeSet<Subject>,
    inventory: &mut Inventory,
) -> Result<(), Failure> {
    one_subject::read_into(api, &chosen_subjects, inventory).await?;
    let aliased_subjects = read_aliased_subjects(api, &chosen_subjects, inventory).await?;
    chosen_subjects.extend(aliased_subjects);

    read_associations(api, &chosen_subjects, inventory).await?;
    read_referenced_subjects(api, &chosen_subjects, inventory).await?;
    let contexts = contexts_of(inventory, &chosen_subjects);
    server::read_some_contexts(api, &contexts, inventory).await?;

    let skips = |subject: &Subject| !matches_any(globs, subject) && !chosen_subjects.contains(subject);
    server_entries::read_source(api, inventory, &skips, false).await?;
    inventory.left_out.remove(server_entries::SKIPPED_DEKS);

    // Drafts have references, too.
    read_referenced_subjects(api, &chosen_subjects, inventory).await?;
    let further_contexts = &contexts_of(inventory, &chosen_subjects) - &contexts;
    if !further_contexts.is_empty() {
        server::read_some_contexts(api, &further_contexts, inventory).await?;
    }
    Ok(())
}

/// Adds to the inventory the subjects that the `chosen` subjects are aliases of, and returns them. Those that are
/// chosen themselves are left out.
async fn read_aliased_subjects(
    api: &Api,
    chosen: &BTreeSet<Subject>,
    inventory: &mut Inventory,
) -> Result<BTreeSet<Subject>, Failure> {
    let mut subjects: BTreeSet<_> = chosen.iter().flat_map(|subject| alias_targets(inventory, subject)).collect();
    subjects.retain(|subject| !subject.is_context() && !chosen.contains(subject));
    one_subject::read_into(api, &subjects, inventory).await?;
    Ok(subjects)
}

/// Whether the server has its data in a folder or in memory, where a scan is fast and is not billed. The server
/// tells that only in the response that lists a subject's refused requests. The subject for that request is made
/// from `glob`, since the caller's permissions may be limited to such names.
async fn is_scan_cheap(api: &Api, glob: &SubjectGlob) -> Result<bool, Failure> {
    let subject = glob.0.replace(":*:", "").replace('*', "x");
    let call = calls::refusals(&subject);
    let response = api.respond(&call).await?;
    Ok(api.read(&call, &response).is_ok_and(|refusals| refusals.alone))
}

fn contexts_of(inventory: &Inventory, chosen: &BTreeSet<Subject>) -> BTreeSet<ContextName> {
    let of_entries = inventory.entries.keys().map(|key| &key.scope);
    inventory.subjects().into_iter().chain(chosen).chain(of_entries).map(|subject| subject.context().clone()).collect()
}

/// Lists the subjects that may match `glob`. Returns `None` if the pattern has no prefix that narrows the list and
/// matches most subjects, since the registry is then faster to read as a whole.
async fn list_candidates(api: &Api, glob: &SubjectGlob) -> Result<Option<Vec<Subject>>, Failure> {
    if !glob.0.contains('*') {
        return Ok(Some(vec![Subject::parse(&glob.0)]));
    }
    let (context, name) = glob.qualified().unwrap_or((".", &glob.0));
    let context = if context.contains('*') { "*" } else { context };
    let stem = name.split('*').next().unwrap_or_default();
    let is_narrow = !stem.is_empty() || !matches!(context, "." | "*");
    let prefix = if is_narrow { format!(":{context}:{stem}") } else { ":*:".to_owned() };
    let names = api.list(calls::subjects().flag("deleted", true).with("subjectPrefix", &prefix)).await?;
    let mut subjects: Vec<_> = names.iter().flatten().map(|name| Subject::parse(name)).collect();
    if !is_narrow {
        let matching = subjects.iter().filter(|subject| glob.matches(subject)).count();
        return Ok((2 * matching <= subjects.len()).then_some(subjects));
    }
    // Only the list of schemas names aliases.
    let call = calls::schemas().flag("deleted", true).flag("latestOnly", true).flag("aliases", true);
    let add_aliases = |entry: Value| {
        subjects
            .extend(entry["aliases"].as_array().into_iter().flatten().filter_map(Value::as_str).map(Subject::parse));
    };
    api.each_schema(call.with("subjectPrefix", prefix), add_aliases).await?;
    Ok(Some(subjects))
}

/// Adds to the inventory the subjects that the `chosen` ones refer to, directly or indirectly.
async fn read_referenced_subjects(
    api: &Api,
    chosen: &BTreeSet<Subject>,
    inventory: &mut Inventory,
) -> Result<(), Failure> {
    let mut read = chosen | &inventory.scopes();
    loop {
        let needed = needed_versions(inventory, chosen).into_iter().map(|key| key.subject);
        let unread: BTreeSet<_> = needed.filter(|subject| !read.contains(subject)).collect();
        if unread.is_empty() {
            return Ok(());
        }
        one_subject::read_into(api, &unread, inventory).await?;
        read.extend(unread);
    }
}

async fn read_associations(api: &Api, chosen: &BTreeSet<Subject>, inventory: &mut Inventory) -> Result<(), Failure> {
    let read = async |subject: &Subject| {
        let mut entries =
            api.list(associations::by_subject(shown(subject)).read_as::<Vec<Value>>()).await?.unwrap_or_default();
        // An alias may lead to the associations of its target.
        entries.retain(|entry| entry["subject"].as_str().is_none_or(|name| Subject::parse(name) == *subject));
        Ok(entries)
    };
    let entries = api.workers.each("associations", chosen, read).await?;
    server::add_associations(api, entries.concat(), inventory, false)
}
