//! Tests the web UI's response headers, cookies, assets and link URLs.

use crate::site::{Site, between, header, request};
use registrar_harness::{TestTable, over_every_table};
use registrar_http::{Mount, ResponseLimit};
use serde_json::json;

over_every_table!(
    every_answer_protects_its_page,
    only_loopback_without_tls_has_a_cookie_in_clear,
    assets_are_kept_by_their_tag,
    links_have_stage_base_path_and_context,
    a_page_that_lambda_cannot_send_says_so,
    the_statistics_link_to_the_dashboard
);

async fn every_answer_protects_its_page(table: TestTable) {
    let weak = ("RESPONSE_HEADERS", "set Cache-Control: public, set Content-Security-Policy: default-src *");
    let mut browser = Site::new(table).await.beside(&[weak, ("MAX_BODY_BYTES", "500")]).signed_in(&["viewer"]).await;
    for (line, bytes, status) in [
        ("GET /ui", 0, 303),
        ("GET /ui/subjects", 0, 200),
        ("HEAD /ui/subjects", 0, 200),
        ("GET /ui/audit", 0, 403),
        ("GET /ui/a/b", 0, 404),
        ("DELETE /ui/subjects", 0, 405),
        ("POST /ui/check", 501, 413),
    ] {
        let answer = browser.send(line, &[], "a".repeat(bytes)).await;
        assert_eq!((answer.status().as_u16(), header(&answer, "cache-control")), (status, "no-store"), "{line}");
        assert_eq!(header(&answer, "content-type"), "text/html; charset=utf-8", "{line}");
        let policy = header(&answer, "content-security-policy");
        assert!(policy.starts_with("default-src 'none';") && policy.ends_with("frame-ancestors 'none'"), "{line}");
        assert!(!policy.contains("unsafe") && !policy.contains('*'), "{line}");
        assert_eq!(answer.body().is_empty(), status == 303 || line.starts_with("HEAD"), "{line}");
    }
}

async fn only_loopback_without_tls_has_a_cookie_in_clear(table: TestTable) {
    let site = Site::new(table).await;
    for (host, has_tls, url, is_secure) in [
        ("127.0.0.1:8081", false, "", false),
        ("localhost", false, "", false),
        ("[::1]:8081", false, "", false),
        ("localhost:8081", true, "", true),
        ("localhost.evil.example", false, "", true),
        ("10.0.0.1:8081", false, "", true),
        ("127.0.0.1:8081", false, "https://proxy.example/ui", true),
    ] {
        let site = site
            .adjusted(&[("UI_URL", url)], |settings| settings.http.pages.served.as_mut().unwrap().has_tls = has_tls);
        let answer = site.stranger().send("GET /ui/sign-in", &[("host", host)], String::new()).await;
        let (pair, attributes) = header(&answer, "set-cookie").split_once("; ").unwrap();
        let secure = if is_secure { "; Secure" } else { "" };
        assert_eq!(attributes, format!("Max-Age=28800; Path=/{secure}; HttpOnly; SameSite=Lax"), "{host}");
        assert_eq!(pair.starts_with("__Host-"), is_secure, "{host}");
    }
    assert_eq!(site.stranger().send("GET /ui/sign-in", &[("host", "a'b")], String::new()).await.status(), 400);
}

async fn assets_are_kept_by_their_tag(table: TestTable) {
    let mut browser = Site::new(table).await.stranger();
    let page = browser.get("sign-in").await.into_body();
    for name in ["style.css", "script.js", "icon.svg"] {
        let address =
            format!("GET /ui/assets/{name}?{}", between(&page, &format!("/ui/assets/{name}?"), "\"").unwrap());
        let asset = browser.send(&address, &[], String::new()).await;
        assert!(asset.status() == 200 && header(&asset, "cache-control").ends_with("immutable"), "{name}");
        let again = browser.send(&address, &[("if-none-match", header(&asset, "etag"))], String::new()).await;
        assert!(again.status() == 304 && again.body().is_empty(), "{name}");
        assert_eq!(header(&browser.get(&format!("assets/{name}?v=other")).await, "cache-control"), "no-cache");
    }
}

async fn links_have_stage_base_path_and_context(table: TestTable) {
    let site = Site::new(table).await;
    site.register(":.team:a", "int").await;
    let events = site.signed_in(&["operator"]).await.get("audit?subject=a&context=.team").await;
    assert!(events.body().contains("<bdi>:.team:a</bdi>"), "a name without a context is one of the visitor's context");
    for (variable, path, stage, root) in [
        (("BASE_PATH", "/base"), "/base/ui", None, "/base/ui/"),
        (("BASE_PATH", ""), "/ui", Some("/v1"), "/v1/ui/"),
        (("UI_URL", "https://proxy.example/in/front/ui"), "/ui", Some("/v1"), "/in/front/ui/"),
    ] {
        let site = site.beside(&[variable, ("ACCESS", "anonymous")]);
        for page in ["subjects?context=.team", "subject?subject=:.team:a", "version?subject=a&context=.team"] {
            let mut request = request(&format!("GET {path}/{page}"), &[], String::new());
            if let Some(stage) = stage {
                request.extensions_mut().insert(Mount { prefix: stage.to_owned(), has_api: true });
            }
            let html = String::from_utf8(Box::pin(site.service.respond(request)).await.into_body().into()).unwrap();
            let links =
                [" href=\"", " src=\"", " action=\""].iter().flat_map(|attribute| html.split(attribute).skip(1));
            assert!(
                links.clone().count() > 15 && links.clone().all(|link| link.starts_with(root) || link.starts_with('#')),
                "{html}"
            );
            let navigation = between(&html, "<nav", "</nav>").unwrap();
            assert_eq!(navigation.matches("context=.team").count(), navigation.matches("href").count(), "{navigation}");
        }
    }
}

async fn a_page_that_lambda_cannot_send_says_so(table: TestTable) {
    let site = Site::new(table).await.beside(&[("ACCESS", "anonymous")]);
    site.done(
        "POST /subjects/a/versions",
        json!({"schemaType": "JSON", "schema": json!({"title": "a".repeat(20_000)}).to_string()}),
    )
    .await;
    for (encoding, status) in [("identity", 422), ("gzip", 200)] {
        let mut request =
            request("GET /ui/version?subject=a&view=stored", &[("accept-encoding", encoding)], String::new());
        request.extensions_mut().insert(ResponseLimit(10_000));
        let answer = Box::pin(site.service.respond(request)).await;
        assert!(answer.status() == status && ResponseLimit::length(&answer) <= 10_000, "{encoding}");
    }
}

async fn the_statistics_link_to_the_dashboard(table: TestTable) {
    let site = Site::new(table).await.beside(&[("UI_DASHBOARD_URL", "https://dashboard.example/d?a=1&b=2#c")]);
    let page = site.signed_in(&["operator"]).await.get("statistics").await.into_body();
    assert!(
        page.contains(r#"href="https://dashboard.example/d?a=1&amp;b=2#c" rel="noreferrer">Open the dashboard"#),
        "{page}"
    );
}
