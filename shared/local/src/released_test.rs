//! A compile-time test that the released API of `registrar-client` and `registrar-local` still exists. If this file
//! stops compiling, so does a user's program.
//!
//! `tests/released/surface.py` reads the names of the other libraries from rustdoc, which for these two would check the whole server again.

#![allow(unused_imports, dead_code, reason = "to compile is the test")]

use crate::{Call, Exit, Failure, LocalRegistry, RegistryClient, Transport, api, calls, json};
use registrar_client::calls::{
    Setting, associate, associations, changes, check_compatibility, cluster_id, context, contexts, create_context,
    create_exporter, create_key, dead_letters, delete_context, delete_exporter, delete_subject, delete_version,
    deployment, explain, export_keys, exporter, exporter_config, exporter_status, exporters, forget_webhook,
    ids_of_guid, inventory, keks, keys, look_up, pause_exporter, referenced_by, register, resend_webhook, reset,
    reset_exporter, restore, resume_exporter, revoke_key, rotate_key, schema_by_guid, schema_by_id, schema_types,
    schemas, search, server_version, set, set_state, setting, state, stats, subjects, summary, switch_changes, tag,
    undelete, update_exporter, update_exporter_config, usage, version, version_with, versions, versions_of_id,
    webhooks,
};
use registrar_client::{
    AwsReader, Credentials, Iam, InProcess, Remote, Signer, TokenSource, Whole, is_unknown_route, next_query, plain,
    whole_usage,
};
use serde_json::Value;

mod access {
    use crate::calls::access::{audit, policy, set_policy};
}

mod of_associations {
    use crate::calls::associations::{by_id, by_name, by_subject, delete, set};
}

mod drafts {
    use crate::calls::drafts::{approve, create, discard, get, list};
}

mod key_registry {
    use crate::calls::key_registry::{
        create_dek, create_kek, dek, dek_subjects, dek_versions, delete_dek, delete_kek, kek, test_kek, undelete_dek,
        undelete_kek, update_kek,
    };
}

mod rules {
    use crate::calls::rules::{add, delete, get, list, presets, set, validate};
}

fn functions<T: InProcess>() {
    let _ = (AwsReader::new, Iam::new, Remote::new, Signer::new, TokenSource::new, T::answer);
    let _ = (Credentials::Bearer, Credentials::Header, Credentials::Basic, Credentials::Oauth, Credentials::Sigv4);
    let _ = (RegistryClient::Remote, RegistryClient::InProcess, RegistryClient::name, RegistryClient::uncounted);
    let _ = (RegistryClient::send, RegistryClient::refused, RegistryClient::unreadable, Setting::Config, Setting::Mode);
}

/// Stops compiling if `Failure`, `Whole` or `Exit` gains a field or variant, since users may match and build them.
fn closed_types(Failure { exit, message }: Failure, Whole { typed, json }: Whole<Value>) -> (Failure, Value, Value) {
    let (Exit::Failed
    | Exit::Usage
    | Exit::Finding
    | Exit::NotFound
    | Exit::Denied
    | Exit::Unavailable
    | Exit::NeedsRegistrar) = exit;
    (exit.because(message), typed, json)
}

fn building(Call { method, path, body, .. }: Call<()>) -> Call<Whole<u32>> {
    Call::<()>::new(method, path, body).with("a", 1).with_each("b", [1]).flag("c", true).read_as().whole()
}

async fn failures(local: &LocalRegistry, aws: &AwsReader, iam: &Iam) -> Vec<Option<Failure>> {
    let client = local.client();
    vec![
        LocalRegistry::in_memory().err(),
        LocalRegistry::in_folder("data").err(),
        LocalRegistry::with_settings(None, &[("NAME", "value")]).err(),
        local.listen().err(),
        client.call(subjects()).await.err(),
        client.respond(&subjects()).await.and_then(|response| client.read(&subjects(), &response)).err(),
        client.exchange(http::Request::default()).await.err(),
        client.extension(stats()).await.err(),
        client.schema(schema_by_id(1)).await.err(),
        client.list(subjects()).await.err(),
        client.first(subjects(), 1).await.err(),
        client.referenced_texts(None, Vec::new()).await.err(),
        whole_usage(client, &"subject", None).await.err(),
        aws.call("Operation", &json!({})).await.err(),
        iam.put_role("role", &json!({}), ("policy", &json!({}))).await.err(),
    ]
}
