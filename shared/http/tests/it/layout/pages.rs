//! Tests that pages by offset and by cursor add up to the whole list, sorted as Java sorts it.

use registrar_harness::schemas::{associate, association, number, record, referring, register, subject};
use registrar_harness::{InMemory, TestTable, instant_runtime};
use registrar_model::JavaString;
use registrar_registry::RegisterOptions;
use serde_json::{Value, json};

use crate::layout::ask;

/// Names that a table would sort otherwise, with or without escapes, and names on both sides of the contexts.
fn names() -> Vec<String> {
    let ends = [
        "",
        " ",
        "!",
        "#",
        "$",
        "%",
        "-",
        "/",
        "b",
        "\u{D7FF}x",
        "\u{FF21}",
        "\u{FF21}\u{1F600}",
        "\u{1F600}",
        "\u{1F601}",
    ];
    let within =
        ["a", ":.c:a", "\u{FF21}", "\u{1F600}"].into_iter().flat_map(|start| ends.map(|end| format!("{start}{end}")));
    let mut names: Vec<String> = within.chain(["0", ":-", ":x", ":.c-d:a", ":.cd:b"].map(str::to_owned)).collect();
    names.sort_by_key(|name| JavaString(name.clone()));
    names
}

async fn filled(table: TestTable) -> InMemory {
    let at = table.registry(instant_runtime(1)).await;
    ask(&at, "PUT /config/:.__GLOBAL:", &json!({ "compatibility": "NONE" })).await;
    register(&at.registry, ":.c:a", record(0)).await.unwrap();
    for (n, name) in names().iter().enumerate() {
        register(&at.registry, name, record(0)).await.unwrap();
        for more in 0..n % 4 {
            let mut referrer = referring(":.c:a");
            referrer.schema = referrer.schema.map(|text| text.replace("Holder", &format!("Holder{}", n / 3 + more)));
            at.registry.register(&subject(name), referrer, &RegisterOptions::default()).await.unwrap();
        }
        match n % 5 {
            _ if name == ":.c:a" => {}
            0 => drop(at.registry.delete_subject(&subject(name), false).await.unwrap()),
            1 => drop(at.registry.delete_version(&subject(name), number(1), false).await.unwrap()),
            2 => associate(&at.registry, &association(&format!("t{n}"), "key", Some(name), None)).await.unwrap(),
            _ => {}
        }
    }
    ask(&at, "PUT /config/alias", &json!({ "alias": ":.c:a" })).await;
    at
}

/// The entries, and the address of the next page.
async fn page(at: &InMemory, target: &str) -> (Vec<Value>, Option<String>) {
    let answer = ask(at, &format!("GET {target}"), &Value::Null).await;
    assert_eq!(answer.status(), 200, "{target}");
    let next = answer.headers().get("link").map(|link| {
        let query = link.to_str().unwrap().strip_prefix('<').unwrap().strip_suffix(">; rel=\"next\"").unwrap();
        format!("{}{query}", target.split('?').next().unwrap())
    });
    (answer.body().as_array().unwrap().clone(), next)
}

const LISTS: [&str; 16] = [
    "/subjects?deleted=true",
    "/subjects?deletedOnly=true",
    "/subjects?subjectPrefix=:*:a",
    "/subjects?subjectPrefix=%EF%BC%A1",
    "/contexts/.c/subjects?",
    "/schemas?subjectPrefix=:*:",
    "/schemas?subjectPrefix=:.c&deleted=true",
    "/schemas?subjectPrefix=:*:&latestOnly=true",
    "/schemas?subjectPrefix=a&latestOnly=true&deleted=true",
    "/schemas?subjectPrefix=a&aliases=true",
    "/schemas?subjectPrefix=:*:&associationType=key",
    "/schemas?subjectPrefix=a&lifecycle=NONE&latestOnly=true",
    "/schemas/ids/1/subjects?",
    "/schemas/ids/1/versions?deleted=true",
    "/subjects/:.c:a/versions/1/referencedby?",
    "/subjects/:.c:a/versions/1/referencedby?deleted=true",
];

async fn pages_are_the_parts_of_the_whole_list(table: TestTable) {
    let at = filled(table).await;
    assert_eq!(page(&at, "/subjects?deleted=true").await.0, names());
    let default: Vec<String> = names().into_iter().filter(|name| !name.starts_with(":.")).collect();
    assert_eq!(page(&at, "/schemas/ids/1/subjects?deleted=true").await.0, default);
    for list in LISTS {
        let (whole, next) = page(&at, list).await;
        assert!(whole.len() > 5 && next.is_none(), "{list}");
        for (offset, limit) in [(0, 1), (3, 4), (whole.len() - 2, 2)] {
            let mut next = Some(format!("{list}&offset={offset}&limit={limit}"));
            for expected in whole[offset..].chunks(limit) {
                let target = next.unwrap();
                let (entries, after) = page(&at, &target).await;
                next = after;
                assert_eq!(entries, expected, "{target}");
            }
            assert_eq!(next, None, "{list}");
        }
        assert_eq!(page(&at, &format!("{list}&offset=2147483647")).await, (Vec::new(), None));
        assert_eq!(ask(&at, &format!("GET {list}&cursor=x"), &Value::Null).await.status(), 400);
    }
}

async fn a_cursor_outlives_its_entry(table: TestTable) {
    let at = table.registry(instant_runtime(1)).await;
    for name in ["a", "b"] {
        register(&at.registry, name, record(0)).await.unwrap();
    }
    for list in ["/subjects", "/schemas", "/schemas/ids/1/versions"] {
        let next = page(&at, &format!("{list}?limit=1")).await.1.unwrap();
        let before = page(&at, &next).await;
        for permanent in [false, true] {
            at.registry.delete_subject(&subject("a"), permanent).await.unwrap();
        }
        assert_eq!(page(&at, &next).await, before);
        register(&at.registry, "a", record(0)).await.unwrap();
    }
}

registrar_harness::over_every_table!(pages_are_the_parts_of_the_whole_list, a_cursor_outlives_its_entry);
