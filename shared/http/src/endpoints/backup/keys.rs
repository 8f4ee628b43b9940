//! Exports API keys with the hashes of their secrets, and restores them into another registry.

use super::GROUP;
use crate::endpoints::access::keys::check_key;
use crate::protocol::random::random;
use crate::protocol::request_error::RequestError;
use crate::protocol::shape::Shape::{List, Named};
use crate::service::call::{Call, HandlerResult, json};
use crate::service::route::{Route, RouteInfo, Success};
use crate::service::rule::AccessRule;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use registrar_access::{Action, AuthMethod, Resource};
use registrar_api as api;
use registrar_registry::RestoredKey;
use registrar_store::{KeyId, KeyItem, SecretHash};

pub(crate) static EXPORT: Route = Route::post(
    "/x/backup",
    &export,
    RouteInfo {
        id: "exportKeys",
        rule: AccessRule::Registry(Action::ManageKeys),
        group: GROUP,
        summary: "Read the API keys with the hashes of their secrets",
        activity: "exporting the keys",
        success: Success::json("The keys, by id.", List(&Named(api::HashedKey::NAME))),
    },
)
.details("It writes an audit event, and is refused under `anonymous` and `report-only`.")
.writes()
.secret();

async fn export(call: Call) -> HandlerResult {
    demand_administrator(&call)?;
    json(&call.registry().export_keys().await?.into_iter().map(show).collect::<Vec<_>>())
}

/// Requires an authenticated caller who may manage API keys. It always fails in the access modes `anonymous` and
/// `report-only`, since anybody could then forge the restored times, authors and API keys.
pub(super) fn demand_administrator(call: &Call) -> Result<(), RequestError> {
    let caller = call.caller.as_ref().filter(|caller| caller.permissions.principal.method() != AuthMethod::Anonymous);
    if caller.is_none() || call.options().auth.only_reports() {
        return Err(RequestError::Open);
    }
    Ok(call.registry().insist(Action::ManageKeys, Resource::Registry)?)
}

pub(super) async fn restore(call: &Call) -> Result<(), RequestError> {
    let invalid = |why: &str| RequestError::BadRequest(format!("Invalid key: {why}"));
    let key =
        to_key_item(call.read_own("restore.request")?).ok_or_else(|| invalid("its id or a hash has another form"))?;
    check_key(&key)?;
    call.registry().begin_policy(random()?).await?;
    match call.registry().restore_key(&key).await? {
        RestoredKey::Stored => Ok(()),
        RestoredKey::Differs => Err(invalid("another key has its id")),
        RestoredKey::Revoked => Err(invalid("this registry has revoked it, so it stays revoked; create a new key")),
    }
}

fn show(key: KeyItem) -> api::HashedKey {
    let KeyItem { id, principal, roles, groups, attributes, description, created, expires, secret, previous, .. } = key;
    let encode = |secret: SecretHash| STANDARD.encode([&secret.salt[..], &secret.hash].concat());
    api::HashedKey {
        id: id.to_string(),
        principal,
        roles,
        groups,
        attributes,
        description,
        created,
        expires,
        hash: encode(secret),
        previous_hash: previous.map(|(secret, _)| encode(secret)),
        previous_expires: previous.map(|(_, until)| until),
    }
}

/// Converts an exported API key into the item to store. Returns `None` if its id or a hash is malformed, or if the
/// previous secret, which a rotation leaves valid for a while, has no expiry.
fn to_key_item(key: api::HashedKey) -> Option<KeyItem> {
    let decode_hash = |text: &str| {
        let bytes = STANDARD.decode(text).ok()?;
        let (salt, hash) = bytes.split_first_chunk()?;
        Some(SecretHash { salt: *salt, hash: hash.try_into().ok()? })
    };

    let previous = match &key.previous_hash {
        Some(hash) => Some((decode_hash(hash)?, key.previous_expires?)),
        None => None,
    };
    let id = KeyId::parse(&key.id)?;
    let secret = decode_hash(&key.hash)?;

    let api::HashedKey { principal, roles, groups, attributes, description, created, expires, .. } = key;
    Some(KeyItem {
        id,
        revision: 1,
        principal,
        roles,
        groups,
        attributes,
        description,
        created,
        expires,
        secret,
        previous,
    })
}
