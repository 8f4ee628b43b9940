//! The member `signIn`.

use super::scene::sign_in;
use crate::passwords::SecretFile;
use crate::signer::setting;
use registrar_identity::Issuers;
use serde_json::{Value, json};
use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;

fn assert_refused(client: &Value, reason: &str) {
    let issuer = setting(&json!({"secretArn": "arn:key", "signIn": sign_in(client)}));
    let error = Issuers::parse(&json!([issuer]).to_string()).unwrap_err();
    assert!(error.contains(reason) && !error.contains("hunter2"), "{client}: {error}");
}

#[test]
fn a_wrong_setting_is_named_without_its_secret() {
    let (empty, open) =
        (SecretFile::new("empty-client-secret", "\n"), SecretFile::new("open-client-secret", "hunter2"));
    fs::set_permissions(&open.0, Permissions::from_mode(0o644)).unwrap();
    for (client, reason) in [
        (json!({"clientId": null}), "missing field `clientId`"),
        (json!({"authorizationUrl": null}), "missing field `authorizationUrl`"),
        (json!({"tokenUrl": null}), "missing field `tokenUrl`"),
        (json!({"clientSecret": "hunter2"}), "unknown field `clientSecret`"),
        (json!({"clientId": ""}), "issuer 'corp': signIn: clientId must not be empty"),
        (json!({"scope": ""}), "must contain openid"),
        (json!({"scope": "openid,email"}), "must contain openid"),
        (json!({"authorizationUrl": "https://corp.example/?a=b&scope=email"}), "has the parameter scope"),
        (json!({"clientSecretArn": "hunter2"}), "clientSecretArn must be the ARN"),
        (json!({"clientSecretArn": "arn:a", "clientSecretFile": "a"}), "at most one"),
        (json!({"clientSecretFile": "/missing"}), "cannot read /missing"),
        (json!({"clientSecretFile": empty.0}), "is empty"),
        (json!({"clientSecretFile": open.0}), "chmod 600"),
    ] {
        assert_refused(&client, reason);
    }
}

#[test]
fn both_addresses_are_https_without_user_and_fragment() {
    for member in ["authorizationUrl", "tokenUrl"] {
        for url in
            ["", "/a", "http://a", "https://", "https://:443/", "https://u:hunter2@a", "https://a/#", "https://a/ b"]
        {
            assert_refused(&json!({member: url}), &format!("{member} must be an https address"));
        }
    }
}

#[test]
fn the_authorities_are_read_also_if_the_keys_are_not_fetched() {
    let issuer = setting(&json!({"secretArn": "arn:key", "caFile": "/missing", "signIn": sign_in(&json!({}))}));
    assert!(Issuers::parse(&json!([issuer]).to_string()).unwrap_err().contains("signIn: cannot read /missing"));
}

#[test]
fn only_a_sign_in_needs_client_secrets() {
    let issuer = |name, key, client: Option<&str>| {
        let client = client.map(|arn| sign_in(&json!({"clientSecretArn": arn})));
        setting(&json!({"name": name, "issuer": name, "secretArn": key, "signIn": client}))
    };
    let all =
        [issuer("c", "arn:c", Some("arn:client")), issuer("b", "arn:b", None), issuer("a", "arn:a", Some("arn:a"))];
    let issuers = Issuers::parse(&json!(all).to_string()).unwrap();
    assert_eq!(issuers.sign_in_names(), ["c", "a"]);
    assert_eq!(issuers.secret_arns(), ["arn:a", "arn:b", "arn:c"]);
    assert_eq!(issuers.sign_in_secret_arns(), ["arn:a", "arn:c", "arn:client"]);
    assert!(issuers.set_secret("arn:a", b"short").unwrap_err().contains("32 bytes"));
}
