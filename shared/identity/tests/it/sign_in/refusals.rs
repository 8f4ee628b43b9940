//! Wrong answers, wrong ID tokens and failures of `tokenUrl`.

use super::scene::{CALLBACK, CODE, NOW, Scene};
use crate::signer::{Signer, changed, signed_with_secret, unsigned};
use registrar_access::Principal;
use registrar_identity::{AuthenticationError, IssuerResponse};
use serde_json::json;
use std::time::Duration;

fn is_invalid(verdict: &Result<Principal, AuthenticationError>, reason: &str) -> bool {
    matches!(verdict, Err(AuthenticationError::Invalid(text) | AuthenticationError::InvalidClaims(text)) if text.contains(reason))
}

#[tokio::test(start_paused = true)]
async fn a_wrong_answer_is_refused_before_the_code_is_sent() {
    let (scene, foreign) = (Scene::plain(), Scene::plain().query());
    let query = scene.query();
    let state = query["state"].as_str().unwrap();
    let good = IssuerResponse { code: CODE, state, iss: Some("https://corp.example") };
    for (case, answer, reason) in [
        ("no state", IssuerResponse { state: "", ..good }, "state"),
        ("a part of the state", IssuerResponse { state: &state[..42], ..good }, "state"),
        ("another attempt", IssuerResponse { state: foreign["state"].as_str().unwrap(), ..good }, "state"),
        ("another issuer", IssuerResponse { iss: Some("https://other.example"), ..good }, "another issuer"),
        ("the short name", IssuerResponse { iss: Some("corp"), ..good }, "another issuer"),
        ("an empty issuer", IssuerResponse { iss: Some(""), ..good }, "another issuer"),
        ("no code", IssuerResponse { code: "", ..good }, "no code"),
    ] {
        let verdict = scene.finish_with(answer).await;
        assert!(is_invalid(&verdict, reason) && scene.requests().is_empty(), "{case}: {verdict:?}");
    }
    scene.finish_with(good).await.unwrap();
}

#[tokio::test(start_paused = true)]
async fn only_an_issuer_with_the_setting_signs_in() {
    let mut scene = Scene::plain();
    for name in ["other", "unknown", "", "https://corp.example"] {
        assert!(matches!(scene.issuers.begin_sign_in(name, CALLBACK), Err(AuthenticationError::Invalid(_))), "{name}");
        scene.attempt.issuer = name.to_owned();
        assert!(is_invalid(&scene.finish().await, "no issuer"), "{name}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_claims_of_an_id_token_must_fit_the_attempt_the_client_and_the_time() {
    let scene = Scene::plain();
    let good = json!({"iss": "https://corp.example", "aud": "pages", "sub": "ann", "exp": NOW + 1, "iat": NOW});
    let good = changed(good, &json!({"nonce": scene.query()["nonce"]}));
    for (changes, reason) in [
        (json!({"aud": ["pages"]}), None),
        (json!({"azp": "pages"}), None),
        (json!({"aud": ["registry", "pages"], "azp": "pages"}), None),
        (json!({"exp": NOW - 59, "iat": NOW + 60, "nbf": NOW + 60}), None),
        (json!({"iss": null}), Some("another issuer")),
        (json!({"iss": "https://corp.example/"}), Some("another issuer")),
        (json!({"aud": null}), Some("audience")),
        (json!({"aud": "registry", "azp": "pages"}), Some("audience")),
        (json!({"aud": ["registry", "pages"]}), Some("azp")),
        (json!({"azp": "registry"}), Some("azp")),
        (json!({"azp": ["pages"]}), Some("azp")),
        (json!({"exp": null}), Some("no expiry")),
        (json!({"exp": NOW - 60}), Some("expired")),
        (json!({"nbf": NOW + 62}), Some("not valid yet")),
        (json!({"iat": NOW + 62}), Some("not valid yet")),
        (json!({"iat": null}), Some("time of issue")),
        (json!({"iat": "now"}), Some("not a number")),
        (json!({"nonce": null}), Some("nonce")),
        (json!({"nonce": ""}), Some("nonce")),
        (json!({"nonce": [good["nonce"]]}), Some("nonce")),
        (json!({"nonce": Scene::plain().query()["nonce"]}), Some("nonce")),
        (json!({"sub": null}), Some("subject")),
    ] {
        // The nulls stay, so that they also remove the claims that the signer adds.
        let mut claims = good.clone();
        claims.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
        scene.issue(&scene.own.with_reservations(&claims));
        let verdict = scene.finish().await;
        assert!(reason.map_or(verdict.is_ok(), |reason| is_invalid(&verdict, reason)), "{changes}: {verdict:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn only_the_keys_of_the_chosen_issuer_count() {
    let scene = Scene::plain();
    for (case, token, reason) in [
        ("a forger", scene.id_token(&Signer::new("a"), &json!({})), "no key"),
        ("the key of another issuer", scene.id_token(&scene.other, &json!({})), "no key"),
        ("another issuer", scene.id_token(&scene.other, &json!({"iss": "https://other.example"})), "another issuer"),
        ("none", unsigned(&json!({"alg": "none"}), &json!({})) + ".", "algorithm"),
        ("the public key as secret", signed_with_secret(scene.own.public_key()), "no key"),
        ("no token", String::new(), "malformed"),
    ] {
        scene.issue(&token);
        let verdict = scene.finish().await;
        assert!(is_invalid(&verdict, reason), "{case}: {verdict:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_failed_exchange_is_not_repeated_and_quotes_nothing_of_the_answer() {
    let scene = Scene::plain();
    let unavailable = |cause| AuthenticationError::Unavailable(format!("issuer 'corp' gives no ID token: {cause}"));
    let no_token = unavailable("the response of tokenUrl is not a JSON object with an id_token");
    let error = |status, name| Ok((status, json!({"error": name, "error_description": CODE}).to_string()));
    let token = json!({"id_token": scene.id_token(&scene.own, &json!({}))}).to_string();
    for (answer, seconds, expected) in [
        (
            error(400, "invalid_grant"),
            0,
            AuthenticationError::Invalid("the issuer refuses the code; it may be used or too old"),
        ),
        (
            error(401, "invalid_client"),
            0,
            AuthenticationError::ClientRefused(
                "issuer 'corp' gives no ID token: tokenUrl returned 401 Unauthorized with invalid_client".to_owned(),
            ),
        ),
        (error(400, CODE), 0, unavailable("tokenUrl returned 400 Bad Request")),
        (Ok((302, token.clone())), 0, unavailable("tokenUrl returned 302 Found")),
        (Ok((500, CODE.to_owned())), 0, unavailable("tokenUrl returned 500 Internal Server Error")),
        (Ok((200, CODE.to_owned())), 0, no_token.clone()),
        (Ok((200, json!({"access_token": "a"}).to_string())), 0, no_token.clone()),
        (Ok((200, json!({"id_token": 7}).to_string())), 0, no_token),
        (Err("no connection".to_owned()), 0, unavailable("no connection")),
        (Ok((200, token)), 6, unavailable("tokenUrl did not respond within 5s")),
    ] {
        scene.server.lock().unwrap().answer = answer;
        scene.server.lock().unwrap().delay = Duration::from_secs(seconds);
        assert_eq!((scene.finish().await, scene.requests().len()), (Err(expected), 1));
    }
}
