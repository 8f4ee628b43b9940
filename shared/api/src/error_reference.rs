//! Generates the page `docs/reference/errors.md` from the error codes.

use crate::ErrorCode;

const HEAD: &str = "\
# Errors

<!-- Generated from shared/api/src/error_code.rs: REGISTRAR_WRITE_DOCS=1 cargo test -p registrar-http openapi -->

Every error has the body `{\"error_code\": CODE, \"message\": \"…\"}`. The HTTP status is the first three digits of the code.
For a 5xx status, the log has the cause. On AWS, API Gateway has errors of its own in the same form.

| code | name | when |
|---|---|---|
";

const TAIL: &str = "
## Codes that are never returned

Confluent declares 40902 and 42207, but does not raise them either. 50003 and 50004 are about a leader, which registrar does
not have. Only clients raise 50005.
";

/// The error reference as Markdown.
pub fn error_reference() -> String {
    let codes = || ErrorCode::ALL.iter().copied();
    let rows = codes().map(|code| format!("| {} | `{code:?}` | {} |\n", code.number(), code.meaning()));
    let details = codes().filter_map(|code| Some(format!("\n## {} in detail\n\n{}\n", code.number(), code.details()?)));
    [HEAD.to_owned()].into_iter().chain(rows).chain(details).chain([TAIL.to_owned()]).collect()
}
