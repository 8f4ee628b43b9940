//! Tests the session of a user who has signed in through an OIDC provider. `shared/identity` tests the flow itself.

use crate::site::{Browser, START, Site, between, header, words};
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use http::Response;
use registrar_harness::{TestTable, over_every_table};
use registrar_identity::Issuers;
use ring::hmac;
use serde_json::{Value, json};
use std::sync::Arc;

over_every_table!(
    a_person_has_the_rights_of_the_grants_now,
    a_sign_in_belongs_to_one_browser_for_ten_minutes,
    a_person_with_many_groups_keeps_those_that_are_used
);

const SECRET: &[u8] = &[7; 32];
const URL: (&str, &str) = ("UI_URL", "https://registry.example/ui");

/// The code is the nonce, so that the issuer needs no memory.
fn with_issuer(site: &Site, groups: Value) -> Site {
    let setting = json!([{"name": "corp", "issuer": "https://id.example", "audience": "api", "secretArn": "arn:a",
        "signIn": {"clientId": "pages", "authorizationUrl": "https://id.example/auth", "tokenUrl": "https://id.example/token"}}]);
    let issuers = Issuers::parse(&setting.to_string()).unwrap().with_exchange(Arc::new(move |request| {
        let nonce = form_urlencoded::parse(request.body().as_bytes()).find(|(name, _)| name == "code").unwrap().1;
        let claims = json!({"iss": "https://id.example", "aud": "pages", "sub": "bo", "groups": groups, "nonce": nonce,
            "iat": START, "exp": START + 3_600});
        let signed = [json!({"alg": "HS256"}), claims].map(|part| URL_SAFE_NO_PAD.encode(part.to_string())).join(".");
        let signature =
            URL_SAFE_NO_PAD.encode(hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, SECRET), signed.as_bytes()));
        let body = json!({"id_token": format!("{signed}.{signature}")}).to_string();
        Box::pin(async move { Ok(Response::new(body.into())) })
    }));
    issuers.set_secret("arn:a", SECRET).unwrap();
    site.adjusted(&[URL], |settings| settings.http.auth.issuers = Some(Arc::new(issuers)))
}

/// Returns the page to which the issuer sends the browser back.
async fn authorized(browser: &mut Browser) -> String {
    let answer =
        browser.send("GET /ui/authorize?issuer=corp&next=contexts", &[("host", "evil.example")], String::new()).await;
    let address = header(&answer, "location");
    assert_eq!(between(address, "redirect_uri=", "&"), Some("https%3A%2F%2Fregistry.example%2Fui%2Fcallback"));
    format!(
        "callback?code={}&state={}",
        between(address, "nonce=", "&").unwrap(),
        between(address, "state=", "&").unwrap()
    )
}

async fn a_person_has_the_rights_of_the_grants_now(table: TestTable) {
    let plain = Site::new(table).await;
    let site = with_issuer(&plain, json!(["orders"]));
    site.register("a", "int").await;
    let mut browser = site.stranger();
    let callback = authorized(&mut browser).await;
    assert_eq!(header(&browser.get(&callback).await, "location"), "/ui/contexts");
    assert_eq!(browser.get("subject?subject=a").await.status(), 403);
    site.done("PUT /x/policy", json!({"grants": {"group:jwt:corp:orders": ["viewer"]}})).await;
    let shown = browser.get("subject?subject=a").await;
    assert!(shown.status() == 200 && words(shown.body()).contains("jwt:corp:bo"));
    assert_eq!(browser.get(&callback).await.status(), 403, "the attempt has ended");
    browser.service = plain.beside(&[URL]).service;
    assert!(!browser.is_signed_in().await, "the issuer is gone");
}

async fn a_person_with_many_groups_keeps_those_that_are_used(table: TestTable) {
    let group = |number: u32| format!("{number:036}");
    let site = with_issuer(&Site::new(table).await, (0..200).map(group).collect());
    site.register("a", "int").await;

    let viewers = |pattern: &str| json!({ format!("group:jwt:corp:{pattern}"): ["viewer"] });
    let each: Value = (0..300).map(|number| (format!("group:jwt:corp:{}", group(number)), json!(["viewer"]))).collect();
    let permit = format!(r#"permit(principal in Group::"jwt:corp:{}", action, resource);"#, group(7));
    let forbid = format!(
        r#"forbid(principal, action, resource is Subject) when {{ principal in [Group::"jwt:corp:{}"] }};"#,
        group(8)
    );

    let mut browser = site.stranger();
    for (grants, cedar, status) in [
        (viewers(&group(199)), "", 200),
        (viewers(&group(200)), "", 403),
        (viewers("*"), "", 200),
        (viewers("*"), &forbid, 403),
        (viewers("1*"), "", 403),
        (json!({}), &permit, 200),
        (each, "", 200),
    ] {
        site.done("PUT /x/policy", json!({"grants": grants, "cedar": cedar})).await;
        assert!(!browser.is_signed_in().await, "the session may lack a group that is used now");

        let callback = authorized(&mut browser).await;
        let response = browser.get(&callback).await;
        let bytes: usize = response.headers().iter().map(|(name, value)| name.as_str().len() + value.len() + 4).sum();
        assert!(bytes < 3_000, "the headers have {bytes} bytes");
        assert_eq!(browser.get("subject?subject=a").await.status(), status, "{grants} {cedar}");
    }
}

async fn a_sign_in_belongs_to_one_browser_for_ten_minutes(table: TestTable) {
    let site = with_issuer(&Site::new(table).await, json!([]));
    let (mut own, mut other) = (site.stranger(), site.stranger());
    let callback = authorized(&mut own).await;
    assert_eq!(other.get(&callback).await.status(), 403);
    authorized(&mut other).await;
    assert_eq!(other.get(&callback).await.status(), 403);
    assert_eq!(own.get("callback?error=access_denied").await.status(), 403);
    assert!(own.get("callback?error=invalid_scope").await.body().contains("correct the scope"));
    assert!(!words(own.get("callback?error=phone-us").await.body()).contains("phone-us"));
    site.clock.turn(599);
    assert_eq!(own.clone().get(&callback).await.status(), 303);
    site.clock.turn(1);
    assert_eq!(own.get(&callback).await.status(), 403);
}
