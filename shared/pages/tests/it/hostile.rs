//! Tests hostile names, texts and form fields: no markup is injected, no page fails, and no name leads to another
//! subject.

use crate::site::{NONE, Site, escaped};
use registrar_harness::{TestTable, over_every_table};
use serde_json::json;

over_every_table!(
    a_name_is_text_and_leads_to_its_own_subject,
    no_field_makes_a_page_fail,
    a_short_input_makes_no_long_page,
    long_schemas_are_listed_fewer_at_a_time
);

const MARKUP: &str = "\"'></textarea></title><x-evil onload=a>";
const PAGES: &str = "subjects subject version versions difference check register draft state delete restore settings mode \
                     drafts contexts exporters lookup decode webhooks statistics audit api sign-in authorize callback";
const FIELDS: &str = "subject context scope version old new before from view q by state older cursor offset language loaded schema \
                      references metadata ruleSet draft message header id format since until principal outcome operation type \
                      error next issuer done name description confirmation restored mode normalize alias defaultMetadata";

async fn a_name_is_text_and_leads_to_its_own_subject(table: TestTable) {
    let site = Site::new(table).await;
    let (mut browser, long) = (site.signed_in(&["operator"]).await, "é".repeat(450));
    let context = format!(":.{MARKUP}:a");
    let names = [
        MARKUP,
        "a",
        "a/versions/1",
        "a?permanent=true",
        "a#b",
        "a%2Fb",
        "a+b c",
        " a",
        "..",
        ".",
        "*",
        "\u{202e}a",
        &context,
        &long,
    ];
    let field = json!({"name": "f", "type": "string", "doc": MARKUP, "default": MARKUP, "confluent:tags": [MARKUP]});
    let schema = json!({"type": "record", "name": "R", "doc": MARKUP, "fields": [field]}).to_string();
    for name in names {
        let metadata = json!({"properties": {"owner": MARKUP}, "tags": {"**": [MARKUP]}}).to_string();
        let registered =
            browser.post("register", &[("subject", name), ("schema", &schema), ("metadata", &metadata)]).await;
        assert_eq!(registered.status(), 303, "{name}");
        site.register(name, "bytes").await;
    }
    for (deleted, name) in names.into_iter().enumerate() {
        for page in [
            "subjects?context=*&q=evil&older=true&",
            "subject?",
            "version?version=1&",
            "version?version=1&view=text&",
            "version?version=1&view=stored&",
            "version?version=1&view=example&",
            "version?version=1&view=references&",
            "difference?",
            "check?from=1&",
            "delete?",
            "audit?",
            "contexts?",
            "statistics?",
        ] {
            let answer = browser.get(&format!("{page}subject={}", escaped(name))).await;
            assert!(answer.status() == 200 && !answer.body().contains("<x-evil"), "{page}{name}: {}", answer.body());
        }
        assert_eq!(browser.post("delete", &[("subject", name), ("confirmation", name)]).await.status(), 303, "{name}");
        let gone = site.done("GET /subjects?deletedOnly=true&subjectPrefix=:*:", NONE).await;
        assert!(
            gone.as_array().is_some_and(|gone| gone.len() == deleted + 1 && gone.contains(&name.into())),
            "{name}: {gone}"
        );
    }
}

async fn no_field_makes_a_page_fail(table: TestTable) {
    let site = Site::new(table).await;
    site.register("a", "int").await;
    site.register("a", "long").await;
    let (mut browser, long) = (site.signed_in(&["operator"]).await, "é".repeat(12_000));
    let values = [
        MARKUP,
        "0",
        "-1",
        "1",
        "4294967295",
        "18446744073709551615",
        ":.:",
        ":.__GLOBAL:",
        "\0\n",
        "[{}]",
        "\"",
        &long,
    ];
    let (fields, mut random) = (FIELDS.split(' ').collect::<Vec<_>>(), fastrand::Rng::with_seed(1));
    for page in PAGES.split(' ') {
        for round in 0..40 {
            let chosen = random.choose_multiple(fields.iter().copied(), 6);
            let mut sent: Vec<_> =
                chosen.into_iter().map(|name| (name, values[random.usize(..values.len() - round % 2)])).collect();
            sent.extend([("subject", "a"), ("version", "1")]);
            let is_post = round % 2 == 0;
            let answer = if is_post {
                browser.post(page, &sent).await
            } else {
                browser.get(&format!("{page}?{}", crate::site::form(&sent))).await
            };
            assert!(!answer.status().is_server_error() && !answer.body().contains("<x-evil"), "{page} {sent:?}");
        }
    }
}

async fn a_short_input_makes_no_long_page(table: TestTable) {
    let site = Site::new(table).await;
    let mut browser = site.signed_in(&["operator"]).await;
    let record = |name: &str| {
        let fields: Vec<_> = (0..1_000).map(|number| json!({"name": format!("f{number}"), "type": "int"})).collect();
        json!({"type": "record", "name": name, "fields": fields}).to_string()
    };
    let long = "x".repeat(20_000);
    let many: Vec<_> = (0..1_000).map(|number| number.to_string()).collect();
    for (subject, body, expected) in [
        ("a", json!({"schema": record("R"), "metadata": {"tags": {"**": [long]}}}), "more than 5000 tags"),
        ("b", json!({"schema": record("R"), "metadata": {"tags": {"**": many}}}), "more than 5000 tags"),
        ("c", json!({"schema": record(&long)}), "too long in total"),
    ] {
        site.done(&format!("POST /subjects/{subject}/versions"), body).await;
        let page = browser.get(&format!("version?subject={subject}")).await.into_body();
        assert!(page.contains(expected) && page.len() < 10_000, "{subject}: {} bytes", page.len());
    }
    let values = format!("[{}0]", "0,".repeat(120_000));
    for (page, field, value, status) in [
        ("check", "context", &long, 400),
        ("check", "metadata", &values, 413),
        ("settings", "defaultMetadata", &values, 413),
    ] {
        assert_eq!(browser.post(page, &[("schema", "\"int\""), (field, value)]).await.status(), status, "{field}");
    }
}

async fn long_schemas_are_listed_fewer_at_a_time(table: TestTable) {
    let site = Site::new(table).await.beside(&[("MAX_ANSWER_BYTES", "100")]);
    for subject in ["a", "b", "c"] {
        site.register(subject, "int").await;
    }
    let page = site.signed_in(&["viewer"]).await.get("versions").await;
    assert!(page.status() == 200 && page.body().contains("subject?subject=a") && page.body().contains("Next page"));
}
