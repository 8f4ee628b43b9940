//! The routes that list, create, rotate and revoke API keys. They are not in Confluent's API
//! (`docs/security/authentication.md`).

use super::bodies::{KEY_REQUEST, KeyRequest, ROTATION, RotationRequest, show_key};
use crate::auth::api_key::ApiKey;
use crate::auth::{DAY_MILLIS, principal_of};
use crate::protocol::random::random;
use crate::protocol::request_error::RequestError;
use crate::protocol::shape::Shape::{List, Named, Object};
use crate::service::call::{Call, HandlerOutput, HandlerResult, json};
use crate::service::route::{Route, RouteInfo, Success};
use crate::service::rule::AccessRule;
use registrar_access::Action;
use registrar_api as api;
use registrar_api::ErrorCode::NotFound;
use registrar_registry::{RegistryError, Rotation};
use registrar_store::{KeyId, KeyItem};
use std::num::NonZeroU32;

/// The largest stored size of an API key in bytes, not counting the old secret that a rotation leaves. Requests read
/// their key from the table, and a key of this size costs one DynamoDB read unit.
const MAX_KEY_BYTES: usize = 3_800;

pub(crate) static LIST: Route = Route::get(
    "/x/keys",
    &list,
    RouteInfo {
        id: "listKeys",
        rule: AccessRule::Registry(Action::ManageKeys),
        group: "Access",
        summary: "List keys",
        activity: "listing keys",
        success: Success::json("The keys, without secrets, by id.", List(&Named(api::Key::NAME))),
    },
)
.no_store();

async fn list(call: Call) -> HandlerResult {
    let keys = call.registry().store().access_keys().await?;
    json(
        &keys
            .iter()
            .map(|(key, day)| show_key(key, None, day.map(|day| day.saturating_mul(DAY_MILLIS))))
            .collect::<Vec<_>>(),
    )
}

pub(crate) static CREATE: Route = Route::post(
    "/x/keys",
    &create,
    RouteInfo {
        id: "createKey",
        rule: AccessRule::Registry(Action::ManageKeys),
        group: "Access",
        summary: "Create a key",
        activity: "creating a key",
        success: Success::json("The key. Its secret is never shown again.", Named(api::Key::NAME)),
    },
)
.writes()
.body(&KEY_REQUEST, r#"{"principal":"orders","roles":["developer=orders-*"]}"#)
.no_store();

/// Handles `POST /x/keys`: stores a new API key with the hash of its secret, and responds with the secret itself.
async fn create(call: Call) -> HandlerResult {
    let KeyRequest { principal, roles, groups, attributes, description, expires_in_seconds } =
        call.read_own("createKey.request")?;
    if groups.iter().chain([&principal]).any(|name| name.starts_with("key:")) {
        return Err(RequestError::BadRequest(
            "Invalid key: give principal and groups without 'key:', which is added".to_owned(),
        ));
    }

    let (key, secret) = ApiKey::generate(KeyId(u64::from_be_bytes(random()?)))?;
    let created = call.now();
    let expires = time_from_now(&call, expires_in_seconds);
    let item = KeyItem {
        id: key.id,
        revision: 1,
        principal,
        roles,
        groups,
        attributes,
        description,
        created,
        expires,
        secret,
        previous: None,
    };
    check_key(&item)?;

    // This stores an empty policy if the table has none yet.
    call.registry().begin_policy(random()?).await?;
    call.registry().create_key(&item).await?;
    json(&show_key(&item, Some(key.reveal()), None))
}

pub(crate) fn check_key(item: &KeyItem) -> Result<(), RequestError> {
    if (KeyItem { previous: None, ..item.clone() }).stored_size() > MAX_KEY_BYTES {
        return Err(RequestError::BadRequest(format!(
            "A key may have {MAX_KEY_BYTES} bytes; give further roles by PUT /x/policy"
        )));
    }
    principal_of(item).map(drop).map_err(|why| RequestError::BadRequest(format!("Invalid key: {why}")))
}

pub(crate) static ROTATE: Route = Route::post(
    "/x/keys/{keyId}/rotate",
    &rotate,
    RouteInfo {
        id: "rotateKey",
        rule: AccessRule::Registry(Action::ManageKeys),
        group: "Access",
        summary: "Give a key a new secret",
        activity: "rotating a key",
        success: Success::json("The key. Its secret is never shown again.", Named(api::Key::NAME)),
    },
)
.writes()
.optional_body(Object(&ROTATION), r#"{"graceSeconds":3600}"#)
.errors(&[NotFound])
.no_store();

async fn rotate(call: Call) -> HandlerResult {
    let request = match call.read_own("rotateKey.request") {
        Err(RequestError::MissingBody(_)) => RotationRequest::default(),
        read => read?,
    };
    let (key, secret) = ApiKey::generate(key_id(call.param("keyId"))?)?;
    let grace = time_from_now(&call, NonZeroU32::new(request.grace_seconds));
    let expires = time_from_now(&call, request.expires_in_seconds);
    let item = call.registry().rotate_key(key.id, Rotation { secret, grace, expires }).await?;
    json(&show_key(&item, Some(key.reveal()), None))
}

pub(crate) static REVOKE: Route = Route::delete(
    "/x/keys/{keyId}",
    &revoke,
    RouteInfo {
        id: "revokeKey",
        rule: AccessRule::Registry(Action::ManageKeys),
        group: "Access",
        summary: "Revoke a key",
        activity: "revoking a key",
        success: Success::nothing("The key is removed."),
    },
)
.errors(&[NotFound])
.no_store();

async fn revoke(call: Call) -> HandlerResult {
    call.registry().revoke_key(key_id(call.param("keyId"))?).await?;
    Ok(HandlerOutput::with(""))
}

/// Parses the id of an API key. The error does not repeat the text, which may be a whole key with its secret.
pub(crate) fn key_id(text: &str) -> Result<KeyId, RegistryError> {
    KeyId::parse(text).ok_or(RegistryError::KeyNotFound)
}

fn time_from_now(call: &Call, seconds: Option<NonZeroU32>) -> Option<u64> {
    seconds.map(|seconds| call.now() + 1_000 * u64::from(seconds.get()))
}
