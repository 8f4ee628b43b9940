//! Tests web UI sessions: who is signed in and for how long, and the origin and CSRF token that a form must send.

use crate::site::{FORM, NONE, ORIGIN, Site, form, header, request};
use registrar_harness::{TestTable, over_every_table};
use serde_json::json;

over_every_table!(
    a_session_ends_with_its_time_its_key_or_the_signing_key,
    a_session_counts_in_every_mode,
    cookies_open_no_route_and_credentials_no_page,
    a_change_needs_its_origin_and_the_token_of_its_session,
    a_cookie_cannot_be_changed,
    signing_in_leads_only_to_pages,
    guesses_are_delayed
);

const HOUR: u64 = 3_600;

async fn a_session_ends_with_its_time_its_key_or_the_signing_key(table: TestTable) {
    let site = Site::new(table).await;
    for (key, change, lasts) in [
        (json!({}), None, 8 * HOUR),
        (json!({"expiresInSeconds": 60}), None, 60),
        (json!({}), Some(("POST", "/rotate", json!({"graceSeconds": 600}))), 600),
        (json!({}), Some(("POST", "/rotate", json!({"graceSeconds": 0}))), 0),
        (json!({}), Some(("DELETE", "", NONE)), 0),
    ] {
        let mut body = key;
        (body["principal"], body["roles"]) = (json!("ann"), json!(["viewer"]));
        let key = site.done("POST /x/keys", body).await;
        let mut browser = site.with_key(key["key"].as_str().unwrap()).await;
        if let Some((method, after, body)) = &change {
            site.done(&format!("{method} /x/keys/{}{after}", key["id"].as_str().unwrap()), body.clone()).await;
        }
        if lasts > 0 {
            site.clock.turn(lasts - 1);
            assert!(browser.is_signed_in().await, "{change:?}");
            site.clock.turn(1);
        }
        assert_eq!(header(&browser.get("subjects").await, "location"), "/ui/sign-in?next=subjects", "{change:?}");
    }
    let mut browser = site.signed_in(&["viewer"]).await;
    assert_eq!(browser.post("sign-out", &[]).await.status(), 303);
    assert!(!browser.is_signed_in().await);
    let mut browser = site.signed_in(&["viewer"]).await;
    site.signing_key.turn(1);
    assert!(!browser.is_signed_in().await);
}

async fn a_session_counts_in_every_mode(table: TestTable) {
    let site = Site::new(table).await;
    let key = site.key(&["viewer"]).await;
    for (variables, stranger) in [
        (&[("ACCESS", "keys")][..], 303),
        (&[("ACCESS", "iam")], 303),
        (&[("ACCESS", "authorizer"), ("ANONYMOUS_READ", "true")], 303),
        (&[("ACCESS", "report-only")], 200),
        (&[("ANONYMOUS_READ", "true")], 200),
    ] {
        let site = site.beside(variables);
        assert_eq!(site.stranger().get("subjects").await.status(), stranger, "{variables:?}");
        assert_eq!(site.stranger().get("audit").await.status(), 303, "{variables:?}");
        assert!(site.with_key(&key).await.is_signed_in().await, "{variables:?}");
        let mut browser = site.stranger();
        browser.get("sign-in").await;
        let wrong = browser.post("sign-in", &[("key", &key[3..19]), ("secret", &"0".repeat(64))]).await;
        assert_eq!((wrong.status().as_u16(), header(&wrong, "set-cookie")), (403, ""), "{variables:?}");
        assert_eq!(browser.post("sign-in", &[("key", &key[3..19]), ("secret", &key[20..])]).await.status(), 303);
    }
}

async fn cookies_open_no_route_and_credentials_no_page(table: TestTable) {
    let site = Site::new(table).await;
    let key = site.key(&["administrator"]).await;
    assert_eq!(site.with_key(&key).await.send("GET /subjects", &[], String::new()).await.status(), 401);
    let behind_proxy = site.beside(&[("PROXIES", "10.0.0.1"), ("GRANTS", r#"{"*": ["viewer"]}"#)]);
    for credentials in [("authorization", &*format!("Bearer {key}")), ("x-api-key", &key), ("x-forwarded-user", "ann")]
    {
        for (path, status) in [("/subjects", 200), ("/ui/subjects", 303)] {
            let mut request = request(&format!("GET {path}"), &[credentials], String::new());
            request
                .extensions_mut()
                .insert(registrar_http::Peer { address: "10.0.0.1".parse().ok(), ..Default::default() });
            assert_eq!(
                Box::pin(behind_proxy.service.respond(request)).await.status(),
                status,
                "{path} {}",
                credentials.0
            );
        }
    }
    let alone = site.adjusted(&[], |settings| settings.http.pages.served.as_mut().unwrap().are_alone = true);
    let mut browser = alone.with_key(&key).await;
    for path in ["/subjects", "/health", "/ui/../subjects", "/uix", "//ui/subjects"] {
        assert_eq!(
            browser.send(&format!("GET {path}"), &[("x-api-key", &key)], String::new()).await.status(),
            404,
            "{path}"
        );
    }
}

async fn a_change_needs_its_origin_and_the_token_of_its_session(table: TestTable) {
    let closed = Site::new(table).await;
    let (open, key) =
        (closed.beside(&[("ACCESS", "anonymous"), ("ALLOWED_ORIGINS", "*")]), closed.key(&["operator"]).await);
    let mut anonymous = [open.stranger(), open.stranger()];
    for browser in &mut anonymous {
        browser.get("check").await;
    }
    for [mut browser, other] in [[closed.with_key(&key).await, closed.with_key(&key).await], anonymous] {
        let (own, cookieless) = (browser.token.clone(), &mut browser.clone());
        cookieless.cookies.clear();
        let body = |token| form(&[("token", token), ("mode", "READONLY")]);
        for (origins, token) in [
            (&[][..], &*own),
            (&["null"], &own),
            (&["http://registry.example"], &own),
            (&["https://registry.example:8443"], &own),
            (&["https://registry.example.evil.example"], &own),
            (&[ORIGIN, "https://evil.example"], &own),
            (&[ORIGIN], ""),
            (&[ORIGIN], &other.token),
        ] {
            let headers: Vec<_> = origins.iter().map(|origin| ("origin", *origin)).chain([FORM]).collect();
            assert_eq!(
                browser.send("POST /ui/settings", &headers, body(token)).await.status(),
                403,
                "{origins:?} {token}"
            );
        }
        let refused = cookieless.post("settings", &[("mode", "READONLY")]).await;
        assert_eq!((refused.status().as_u16(), header(&refused, "set-cookie")), (403, ""));
        assert_eq!(browser.get(&format!("settings?{}", body(&own))).await.status(), 200);
        assert_eq!(closed.done("GET /mode", NONE).await["mode"], "READWRITE");
        assert_eq!(browser.post("settings", &[("mode", "READONLY")]).await.status(), 303);
        assert_eq!(closed.done("DELETE /mode", NONE).await["mode"], "READONLY");
    }
}

async fn a_cookie_cannot_be_changed(table: TestTable) {
    let site = Site::new(table).await;
    let browser = site.signed_in(&["viewer"]).await;
    let (name, value) = browser.cookies.first_key_value().unwrap();
    for at in 0..value.len() {
        let mut forged = browser.clone();
        let other = if value.as_bytes()[at] == b'A' { "B" } else { "A" };
        forged.cookies.insert(name.clone(), [&value[..at], other, &value[at + 1..]].concat());
        assert!(!forged.is_signed_in().await, "at {at}");
    }
    let mut among_others = browser.clone();
    among_others.cookies.insert("A".to_owned(), "é".to_owned());
    assert!(among_others.is_signed_in().await);
}

async fn signing_in_leads_only_to_pages(table: TestTable) {
    let site = Site::new(table).await;
    let key = site.key(&["viewer"]).await;
    for (next, expected) in [
        ("version?subject=a%2Fb&version=2", "/ui/version?subject=a%2Fb&version=2"),
        ("//evil.example", "/ui/subjects"),
        ("https://evil.example", "/ui/subjects"),
        ("../../x/keys", "/ui/subjects"),
        ("audit?\r\nset-cookie: a=b", "/ui/subjects"),
        ("authorize?issuer=corp", "/ui/subjects"),
    ] {
        let mut browser = site.stranger();
        browser.get("sign-in").await;
        let before = browser.token.clone();
        assert_eq!(header(&browser.post("sign-in", &[("secret", &key), ("next", next)]).await, "location"), expected);
        browser.get("check").await;
        assert_ne!(browser.token, before, "the session before the sign-in does not go on");
    }
}

async fn guesses_are_delayed(table: TestTable) {
    let mut browser = Site::new(table).await.stranger();
    browser.get("sign-in").await;
    for guess in 0..12 {
        let answer = browser.post("sign-in", &[("secret", "wrong")]).await;
        assert_eq!(answer.extensions().get::<registrar_http::Delay>().is_some(), guess >= 10, "guess {guess}");
    }
}
