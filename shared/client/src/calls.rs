//! The calls of the REST API, each with the type of its response. [`Call::with`] adds the parameters of a query.

pub mod access;
pub mod associations;
pub mod drafts;
pub mod key_registry;
pub mod rules;
pub mod subject_lists;

use crate::Call;
use crate::text::encoded;
use http::Method;
use registrar_api::{
    Association, Changes, CompatibilityCheckResponse, Context, ContextId, DeadLetter, Explanation, Exporter,
    ExporterStatus, ExtendedSchema, FeedSwitch, FoundVersion, Key, RegisterSchemaResponse, Schema,
    SchemaRegistryDeployment, SchemaRegistryServerVersion, SchemaString, ServerClusterId, Stats, SubjectSummary,
    SubjectUsage, SubjectVersion, VersionState, Webhook,
};
use serde::de::IgnoredAny;
use serde_json::{Value, json};
use std::fmt::Display;

/// A kind of setting, `/config` or `/mode`. Each can be set for the whole registry, a context or a subject.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Setting {
    /// The configuration, with the compatibility level.
    Config,
    /// The mode, such as READWRITE, READONLY or IMPORT.
    Mode,
}

impl Setting {
    fn path(self, scope: impl Display) -> String {
        let collection = match self {
            Self::Config => "config",
            Self::Mode => "mode",
        };
        format!("/{collection}/{}", encoded(scope)).trim_end_matches('/').to_owned()
    }
}

/// Lists the subjects.
pub fn subjects() -> Call<Vec<String>> {
    Call::new(Method::GET, "/subjects", None)
}

/// Reads a summary of a subject, with its version numbers and settings. Only in registrar.
pub fn summary(subject: impl Display) -> Call<SubjectSummary<'static>> {
    Call::new(Method::GET, format!("/subjects/{}", encoded(subject)), None)
}

/// Looks up the version of a subject that has the schema in `body`.
pub fn look_up(subject: impl Display, body: Value) -> Call<Schema<'static>> {
    Call::new(Method::POST, format!("/subjects/{}", encoded(subject)), Some(body))
}

/// Deletes a subject. The response lists the deleted versions.
pub fn delete_subject(subject: impl Display) -> Call<Vec<u32>> {
    Call::new(Method::DELETE, format!("/subjects/{}", encoded(subject)), None)
}

/// Lists the versions of a subject.
pub fn versions(subject: impl Display) -> Call<Vec<u32>> {
    Call::new(Method::GET, format!("/subjects/{}/versions", encoded(subject)), None)
}

/// Registers a schema.
pub fn register(subject: impl Display, body: Value) -> Call<RegisterSchemaResponse<'static>> {
    Call::new(Method::POST, format!("/subjects/{}/versions", encoded(subject)), Some(body))
}

/// Reads a version by its number, or `latest`.
pub fn version(subject: impl Display, version: impl Display) -> Call<Schema<'static>> {
    Call::new(Method::GET, format!("/subjects/{}/versions/{}", encoded(subject), encoded(version)), None)
}

/// Deletes a version. The response is its number.
pub fn delete_version(subject: impl Display, version: impl Display) -> Call<u32> {
    Call::new(Method::DELETE, format!("/subjects/{}/versions/{}", encoded(subject), encoded(version)), None)
}

/// Registers a copy of a version with other tags, metadata or rules.
pub fn tag(subject: impl Display, version: impl Display, body: Value) -> Call<RegisterSchemaResponse<'static>> {
    Call::new(Method::POST, format!("/subjects/{}/versions/{}/tags", encoded(subject), encoded(version)), Some(body))
}

/// Reads the latest version whose metadata have all of these properties.
pub fn version_with(subject: impl Display, properties: &[(String, String)]) -> Call<Schema<'static>> {
    let call = Call::new(Method::GET, format!("/subjects/{}/metadata", encoded(subject)), None);
    properties.iter().fold(call, |call, (key, value)| call.with("key", key).with("value", value))
}

/// Lists one page of the versions that a query finds. Only in registrar.
pub fn search(query: &str) -> Call<Vec<FoundVersion<'static>>> {
    Call::new(Method::GET, format!("/search?q={}", encoded(query)), None)
}

/// Lists the ids of the schemas that refer to a version.
pub fn referenced_by(subject: impl Display, version: impl Display) -> Call<Vec<u32>> {
    Call::new(Method::GET, format!("/subjects/{}/versions/{}/referencedby", encoded(subject), encoded(version)), None)
}

/// Reads the state of a version: ENABLED, DEPRECATED or DISABLED. Only in registrar.
pub fn state(subject: impl Display, version: impl Display) -> Call<VersionState<'static>> {
    Call::new(Method::GET, format!("/subjects/{}/versions/{}/state", encoded(subject), encoded(version)), None)
}

/// Sets the state of a version to ENABLED, DEPRECATED or DISABLED. Only in registrar.
pub fn set_state(subject: impl Display, version: impl Display, state: &str) -> Call<VersionState<'static>> {
    Call::new(
        Method::PUT,
        format!("/subjects/{}/versions/{}/state", encoded(subject), encoded(version)),
        Some(json!({ "state": state })),
    )
}

/// Gives a version a state as [`set_state`] does, and replaces its note. An empty `note` removes it.
pub fn set_noted_state(
    subject: impl Display,
    version: impl Display,
    state: &str,
    note: &str,
) -> Call<VersionState<'static>> {
    let mut call = set_state(subject, version, state);
    call.body = Some(json!({ "state": state, "note": note }));
    call
}

/// Restores a soft-deleted version. Only in registrar.
pub fn undelete(subject: impl Display, version: impl Display) -> Call<IgnoredAny> {
    Call::new(
        Method::POST,
        format!("/subjects/{}/versions/{}/undelete", encoded(subject), encoded(version)),
        Some(json!({})),
    )
}

/// Checks a schema against a subject's versions at its compatibility level. The response has the reasons for a failure.
pub fn check_compatibility(subject: impl Display, body: Value) -> Call<CompatibilityCheckResponse<'static>> {
    Call::new(Method::POST, format!("/compatibility/subjects/{}/versions?verbose=true", encoded(subject)), Some(body))
}

/// Lists versions with their texts.
pub fn schemas() -> Call<Vec<ExtendedSchema<'static>>> {
    Call::new(Method::GET, "/schemas", None)
}

/// Reads a schema by its id.
pub fn schema_by_id(id: u32) -> Call<SchemaString<'static>> {
    Call::new(Method::GET, format!("/schemas/ids/{id}"), None)
}

/// Lists the subjects and version numbers under which this schema id is registered, including disabled versions.
pub fn versions_of_id(id: u32) -> Call<Vec<SubjectVersion<'static>>> {
    Call::new(Method::GET, format!("/schemas/ids/{id}/versions"), None).flag("disabled", true)
}

/// Lists the formats that new schemas may have.
pub fn schema_types() -> Call<Vec<String>> {
    Call::new(Method::GET, "/schemas/types", None)
}

/// Reads a schema by its guid.
pub fn schema_by_guid(guid: impl Display) -> Call<SchemaString<'static>> {
    Call::new(Method::GET, format!("/schemas/guids/{}", encoded(guid)), None)
}

/// Lists the id of a schema in each context that has it.
pub fn ids_of_guid(guid: impl Display) -> Call<Vec<ContextId<'static>>> {
    Call::new(Method::GET, format!("/schemas/guids/{}/ids", encoded(guid)), None)
}

/// Reads the configuration or mode of `scope`, a subject or context. An empty scope reads `/config` or `/mode` itself.
/// The response stays JSON, since callers show or copy every member.
pub fn setting(setting: Setting, scope: impl Display) -> Call<Value> {
    Call::new(Method::GET, setting.path(scope), None)
}

/// Changes the configuration or mode of `scope`, a subject or context. An empty scope means `/config` or `/mode`
/// itself.
pub fn set(setting: Setting, scope: impl Display, body: Value) -> Call<IgnoredAny> {
    Call::new(Method::PUT, setting.path(scope), Some(body))
}

/// Removes the configuration or mode of `scope`, a subject or context, so that the inherited one applies.
pub fn reset(setting: Setting, scope: impl Display) -> Call<IgnoredAny> {
    Call::new(Method::DELETE, setting.path(scope), None)
}

/// Lists the contexts.
pub fn contexts() -> Call<Vec<String>> {
    Call::new(Method::GET, "/contexts", None)
}

/// Reads a context's name and description. Only in registrar.
pub fn context(name: impl Display) -> Call<Context<'static>> {
    Call::new(Method::GET, format!("/contexts/{}", encoded(name)), None)
}

/// Creates a context, or sets the description of an existing one. Only in registrar.
pub fn create_context(body: Value) -> Call<IgnoredAny> {
    Call::new(Method::POST, "/contexts", Some(body))
}

/// Deletes a context that has no subjects.
pub fn delete_context(name: impl Display) -> Call<IgnoredAny> {
    Call::new(Method::DELETE, format!("/contexts/{}", encoded(name)), None)
}

/// Lists the associations, which link topics to subjects, of all topics.
pub fn associations() -> Call<Vec<Association<'static>>> {
    Call::new(Method::GET, "/associations/resources/-/-", None)
}

/// Creates associations, which link a topic to subjects. It changes no association that exists.
pub fn associate(body: Value) -> Call<IgnoredAny> {
    Call::new(Method::POST, "/associations", Some(body))
}

/// Lists the names of the KEKs.
pub fn keks() -> Call<Vec<String>> {
    Call::new(Method::GET, "/dek-registry/v1/keks", None)
}

/// Reads the version of the server.
pub fn server_version() -> Call<SchemaRegistryServerVersion<'static>> {
    Call::new(Method::GET, "/v1/metadata/version", None)
}

/// Reads the id of the cluster.
pub fn cluster_id() -> Call<ServerClusterId<'static>> {
    Call::new(Method::GET, "/v1/metadata/id", None)
}

/// Reads the first page of a summary of all that the registry stores, such as version counts. Only in registrar.
pub fn inventory() -> Call<registrar_api::Inventory> {
    Call::new(Method::GET, "/x/inventory", None)
}

/// Reads the API keys with the hashes of their secrets. Only in registrar.
pub fn export_keys() -> Call<Vec<registrar_api::HashedKey>> {
    Call::new(Method::POST, "/x/backup", Some(json!({})))
}

/// Stores one thing from another registry's backup, such as a version with its original time and author. Only in
/// registrar.
pub fn restore(body: Value) -> Call<IgnoredAny> {
    Call::new(Method::POST, "/x/restore", Some(body))
}

/// Reads the server's deployment metadata, such as its configured attributes and its range of schema ids.
pub fn deployment() -> Call<SchemaRegistryDeployment<'static>> {
    Call::new(Method::GET, "/v1/metadata/deployment", None)
}

/// Reads the registry's statistics, such as its numbers of subjects and schemas. Only in registrar.
pub fn stats() -> Call<Stats> {
    Call::new(Method::GET, "/stats", None)
}

/// Reads the feed of the registry's changes. `after` is a cursor or the word `now`, and `None` starts at the oldest
/// change. Only in registrar.
pub fn changes(after: Option<&str>) -> Call<Changes> {
    Call::new(Method::GET, "/x/changes", None).with_each("after", after)
}

/// Turns the feed of the registry's changes on or off. Only in registrar.
pub fn switch_changes(enabled: bool) -> Call<FeedSwitch> {
    Call::new(Method::PUT, "/x/changes", Some(json!({ "enabled": enabled })))
}

/// Lists the webhooks. Only in registrar.
pub fn webhooks() -> Call<Vec<Webhook>> {
    Call::new(Method::GET, "/x/webhooks", None)
}

/// Lists a webhook's dead letters, which are the events that it has failed to deliver. Only in registrar.
pub fn dead_letters(webhook: &str) -> Call<Vec<DeadLetter>> {
    Call::new(Method::GET, format!("/x/webhooks/{}/dead-letters", encoded(webhook)), None)
}

/// Asks a webhook to send its dead letters again, which are the events that it has failed to deliver. Only in
/// registrar.
pub fn resend_webhook(webhook: &str) -> Call<IgnoredAny> {
    Call::new(Method::POST, format!("/x/webhooks/{}/resend", encoded(webhook)), None)
}

/// Deletes what the registry has stored for a webhook: its undelivered events, and its position in the change feed.
/// Only in registrar.
pub fn forget_webhook(webhook: &str) -> Call<IgnoredAny> {
    Call::new(Method::DELETE, format!("/x/webhooks/{}", encoded(webhook)), None)
}

/// Lists the names of the exporters.
pub fn exporters() -> Call<Vec<String>> {
    Call::new(Method::GET, "/exporters", None)
}

/// Creates an exporter.
pub fn create_exporter(body: Value) -> Call<Value> {
    Call::new(Method::POST, "/exporters", Some(body))
}

/// Reads an exporter.
pub fn exporter(name: &str) -> Call<Exporter<'static>> {
    Call::new(Method::GET, format!("/exporters/{}", encoded(name)), None)
}

/// Changes the definition of a paused exporter, such as its subjects.
pub fn update_exporter(name: &str, body: Value) -> Call<Value> {
    Call::new(Method::PUT, format!("/exporters/{}", encoded(name)), Some(body))
}

/// Deletes an exporter.
pub fn delete_exporter(name: &str) -> Call<IgnoredAny> {
    Call::new(Method::DELETE, format!("/exporters/{}", encoded(name)), None)
}

/// Reads the state of an exporter.
pub fn exporter_status(name: &str) -> Call<ExporterStatus<'static>> {
    Call::new(Method::GET, format!("/exporters/{}/status", encoded(name)), None)
}

/// Reads the settings of an exporter.
pub fn exporter_config(name: &str) -> Call<Value> {
    Call::new(Method::GET, format!("/exporters/{}/config", encoded(name)), None)
}

/// Changes settings of a paused exporter.
pub fn update_exporter_config(name: &str, body: Value) -> Call<Value> {
    Call::new(Method::PUT, format!("/exporters/{}/config", encoded(name)), Some(body))
}

/// Pauses an exporter.
pub fn pause_exporter(name: &str) -> Call<Value> {
    Call::new(Method::PUT, format!("/exporters/{}/pause", encoded(name)), None)
}

/// Resumes a paused exporter.
pub fn resume_exporter(name: &str) -> Call<Value> {
    Call::new(Method::PUT, format!("/exporters/{}/resume", encoded(name)), None)
}

/// Resets a paused exporter, so that it compares all its subjects with the destination registry again.
pub fn reset_exporter(name: &str) -> Call<Value> {
    Call::new(Method::PUT, format!("/exporters/{}/reset", encoded(name)), None)
}

/// Reads when up to 100 versions of a subject were last fetched. Only in registrar.
pub fn usage(subject: impl Display) -> Call<SubjectUsage<'static>> {
    Call::new(Method::GET, format!("/x/usage?subject={}", encoded(subject)), None)
}

/// Lists the recent refused registrations and lookups of a subject. Only in registrar.
pub fn refusals(subject: impl Display) -> Call<registrar_api::Refusals> {
    Call::new(Method::GET, format!("/x/refusals?subject={}", encoded(subject)), None)
}

/// Lists the recently refused requests of all subjects, without their schemas.
pub fn all_refusals() -> Call<registrar_api::Refusals> {
    Call::new(Method::GET, "/x/refusals", None)
}

/// Reads which schemas a principal has fetched.
pub fn principal_usage(principal: &str) -> Call<registrar_api::PrincipalUsage> {
    Call::new(Method::GET, format!("/x/fetches?principal={}", encoded(principal)), None)
}

/// Lists the API keys. Only in registrar.
pub fn keys() -> Call<Vec<Key<'static>>> {
    Call::new(Method::GET, "/x/keys", None)
}

/// Creates an API key. Only in registrar.
pub fn create_key(body: Value) -> Call<Key<'static>> {
    Call::new(Method::POST, "/x/keys", Some(body))
}

/// Gives an API key a new secret. Only in registrar.
pub fn rotate_key(id: &str, body: Value) -> Call<Key<'static>> {
    Call::new(Method::POST, format!("/x/keys/{}/rotate", encoded(id)), Some(body))
}

/// Deletes an API key. Only in registrar.
pub fn revoke_key(id: &str) -> Call<IgnoredAny> {
    Call::new(Method::DELETE, format!("/x/keys/{}", encoded(id)), None)
}

/// Asks whether the access policy allows an action, such as `updateMode`, and why. Only in registrar.
pub fn explain(action: &str) -> Call<Explanation<'static>> {
    Call::new(Method::GET, format!("/x/explain?action={}", encoded(action)), None)
}

/// Asks whether the server can answer reads, and why it takes no writes. Only in registrar.
pub fn ready() -> Call<registrar_api::Health<'static>> {
    Call::new(Method::GET, "/ready", None)
}

/// Reads the OpenAPI document of the REST API. Only in registrar.
pub fn openapi() -> Call<Value> {
    Call::new(Method::GET, "/openapi.json", None)
}
