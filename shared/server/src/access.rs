//! Decides whether `serve` requires authentication, runs without it, or refuses to start
//! (`docs/security/authentication.md`, "Require authentication").

use registrar_http::{AccessMode, AuthOptions};
use registrar_store::Store;
use std::net::SocketAddr;

/// Refuses the authentication settings that work only on AWS Lambda: the modes `iam` and `authorizer`, and the ARNs of
/// secrets in `REGISTRAR_ISSUERS`.
pub(crate) fn check_settings(auth: &AuthOptions) -> Result<(), &'static str> {
    if matches!(auth.mode, Some(AccessMode::Iam | AccessMode::Authorizer)) {
        return Err("--access iam and authorizer need API Gateway; serve knows keys, report-only and anonymous");
    }
    if auth.issuers.as_ref().is_some_and(|issuers| !issuers.secret_arns().is_empty()) {
        return Err("secretArn in REGISTRAR_ISSUERS is for functions; serve reads a secretFile");
    }
    if auth.issuers.as_ref().is_some_and(|issuers| !issuers.sign_in_secret_arns().is_empty()) {
        return Err("clientSecretArn in REGISTRAR_ISSUERS is for functions; serve reads a clientSecretFile");
    }
    Ok(())
}

/// Logs a warning if the access mode is set to `anonymous` although the registry has had API keys or required
/// authentication. The setting wins over the data, which surprises whoever has just created the first key.
pub(crate) async fn warn_of_ignored_keys(auth: &AuthOptions, store: &Store) {
    if auth.mode != Some(AccessMode::Anonymous) {
        return;
    }
    match store.has_access_items().await {
        Ok(false) => {}
        Ok(true) => tracing::warn!(
            "the API keys and grants of this registry are ignored, and everybody may read and write; to require them, remove \
             REGISTRAR_ACCESS=anonymous or --access anonymous"
        ),
        Err(error) => tracing::warn!(%error, "it is unknown whether REGISTRAR_ACCESS=anonymous overrides any API keys"),
    }
}

/// Returns the configured access mode. Without one, it is `keys` if the settings or the stored data set up access
/// control, and otherwise `anonymous` if `address` is loopback. On any other address, that is an error.
pub(crate) async fn mode(auth: &AuthOptions, store: &Store, address: SocketAddr) -> Result<AccessMode, String> {
    if let Some(mode) = auth.mode {
        Ok(mode)
    } else if auth.names_permissions() || store.has_access_items().await.map_err(|error| error.to_string())? {
        Ok(AccessMode::Keys)
    } else if address.ip().to_canonical().is_loopback() {
        Ok(AccessMode::Anonymous)
    } else {
        Err(format!(
            "everybody who reaches {address} could change the registry; require authentication with `registrar keys create --principal admin \
             --role administrator` and --data or --table, or allow that with --access anonymous (in a container, add the \
             variable REGISTRAR_ACCESS=anonymous)"
        ))
    }
}
