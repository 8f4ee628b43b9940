//! Tests conditional writes of configurations and modes under `If-Match` and `If-None-Match`.

use crate::access::closed::{Closed, NONE, request};
use http::Response;
use registrar_harness::{Point, TestTable, over_every_table};
use registrar_http::Peer;
use registrar_store::table::Operation;
use serde_json::{Value, json};

over_every_table!(
    a_write_holds_only_over_the_state_that_it_names,
    the_tag_of_every_read_names_what_is_stored,
    of_two_writes_over_one_read_the_second_is_refused,
    a_refused_write_deletes_nothing,
    a_page_of_an_allowed_origin_can_write_conditionally
);

const SCOPES: [&str; 5] = ["", "/:.__GLOBAL:", "/:.c:", "/s", "/:.c:s"];
const UNSET: (&str, &str) = ("if-none-match", "*");

/// Each path, with three values.
fn settings() -> impl Iterator<Item = (String, [Value; 3])> {
    SCOPES.into_iter().flat_map(|scope| {
        let levels = ["FULL", "NONE", "FORWARD"].map(|level| json!({"compatibility": level}));
        let modes = ["READWRITE", "IMPORT", "READONLY"].map(|mode| json!({"mode": mode}));
        [(format!("/config{scope}"), levels), (format!("/mode{scope}"), modes)]
    })
}

impl Closed {
    async fn with(&self, header: (&str, &str), line: &str, body: &Value) -> Response<Value> {
        self.send(request(line, &[("x-api-key", &self.admin), header], body, Peer::default())).await
    }

    async fn tag(&self, target: &str) -> String {
        self.ask(&self.admin, &format!("GET {target}"), NONE).await.headers()["etag"].to_str().unwrap().to_owned()
    }
}

async fn a_write_holds_only_over_the_state_that_it_names(table: TestTable) {
    let closed = Closed::new(table).await;
    for (path, [first, second, _]) in settings() {
        let (put, delete) = (format!("PUT {path}"), format!("DELETE {path}"));
        assert_eq!(closed.with(("if-match", "*"), &put, &first).await.status(), 412, "{path}");
        assert_eq!(closed.with(UNSET, &put, &first).await.status(), 200, "{path}");
        let old = closed.tag(&path).await;
        assert_eq!(
            closed.with(("if-match", &format!("\"other\", {old}")), &put, &second).await.status(),
            200,
            "{path}"
        );
        let new = closed.tag(&path).await;
        let weak = format!("W/{new}");
        for header in [UNSET, ("if-match", &old), ("if-match", &weak), ("if-match", ""), ("if-none-match", &new)] {
            for (line, body) in [(&put, &first), (&delete, NONE)] {
                assert_eq!(closed.with(header, line, body).await.body()["error_code"], 412, "{line} {header:?}");
            }
        }
        assert_eq!(closed.with(("if-none-match", &new), &format!("GET {path}"), NONE).await.status(), 304, "{path}");
        for status in [200, 412] {
            assert_eq!(closed.with(("if-match", &new), &delete, NONE).await.status(), status, "{path}");
        }
    }
}

async fn the_tag_of_every_read_names_what_is_stored(table: TestTable) {
    let closed = Closed::new(table).await;
    let long = json!({"compatibility": "BACKWARD", "compatibilityGroup": "g".repeat(5_000)});
    for (query, encoding) in
        [("", "identity"), ("", "gzip"), ("?stored=true", "gzip"), ("?defaultToGlobal=true", "identity")]
    {
        closed.done("PUT /config/s", &long).await;
        let read = closed.with(("accept-encoding", encoding), &format!("GET /config/s{query}"), NONE).await;
        let condition = ("if-match", read.headers()["etag"].to_str().unwrap());
        // Most reads show the same afterwards, since they fill in the default level.
        for status in [200, 412] {
            let answer = closed.with(condition, "PUT /config/s", &json!({"compatibility": null})).await;
            assert_eq!(answer.status(), status, "{query} {encoding}");
        }
    }
    let defaults = closed.tag("/config").await;
    for status in [200, 412] {
        let answer = closed.with(("if-match", &defaults), "PUT /config", &json!({"compatibility": "BACKWARD"})).await;
        assert_eq!(answer.status(), status);
    }
}

/// The first write stands before its commit, with its condition judged, while another process makes the second.
async fn of_two_writes_over_one_read_the_second_is_refused(table: TestTable) {
    let closed = Closed::new(table).await;
    let other = closed.beside(&[]);
    for (path, [first, second, third]) in settings() {
        let (put, delete) = (format!("PUT {path}"), format!("DELETE {path}"));
        for (is_set, line, body, winner) in
            [(false, &put, &third, &first), (true, &put, &third, &second), (true, &delete, NONE, &first)]
        {
            let tag = if is_set { closed.tag(&path).await } else { String::new() };
            let header = if is_set { ("if-match", tag.as_str()) } else { UNSET };
            let mut stop = closed.at.faults.stop_at_nth(Operation::Commit, 1, Point::Before);
            let fast = async {
                stop.reached().await;
                let status = other.with(header, &put, winner).await.status();
                let left = other.tag(&path).await;
                stop.release();
                (status, left)
            };
            let (slow, (fast, left)) = tokio::join!(closed.with(header, line, body), fast);
            assert_eq!((slow.status().as_u16(), fast.as_u16(), closed.tag(&path).await), (412, 200, left), "{line}");
        }
        closed.done(&delete, NONE).await;
    }
}

async fn a_refused_write_deletes_nothing(table: TestTable) {
    let closed = Closed::new(table).await;
    closed.register("s", &json!({"schema": "\"int\""})).await;
    closed.done("DELETE /subjects/s", NONE).await;
    for path in ["/mode", "/mode/s"] {
        closed.done(&format!("PUT {path}"), &json!({"mode": "READWRITE"})).await;
        assert_eq!(closed.with(UNSET, &format!("PUT {path}"), &json!({"mode": "IMPORT"})).await.status(), 412);
    }
    assert_eq!(closed.done("GET /subjects?deleted=true", NONE).await, json!(["s"]));
    closed.done("PUT /mode/s", &json!({"mode": "READONLY"})).await;
    let tag = closed.tag("/mode").await;
    for (header, status, of_subject) in [(UNSET, 412, 200), (("if-match", tag.as_str()), 200, 404)] {
        assert_eq!(closed.with(header, "DELETE /mode?recursive=true", NONE).await.status(), status);
        assert_eq!(closed.status(&closed.admin, "GET /mode/s").await, of_subject);
    }
}

async fn a_page_of_an_allowed_origin_can_write_conditionally(table: TestTable) {
    const ORIGIN: (&str, &str) = ("origin", "https://app.example");
    let closed = Closed::new(table).await.beside(&[("ALLOWED_ORIGINS", ORIGIN.1)]);
    assert_eq!(closed.with(ORIGIN, "GET /config", NONE).await.headers()["access-control-expose-headers"], "etag");
    let asked = [
        ORIGIN,
        ("access-control-request-method", "PUT"),
        ("access-control-request-headers", "if-match, if-none-match"),
    ];
    let preflight = closed.send(request("OPTIONS /config", &asked, NONE, Peer::default())).await;
    assert_eq!(preflight.headers()["access-control-allow-headers"], asked[2].1);
}
