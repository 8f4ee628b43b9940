//! Whole sequences of requests: the calls of the transcripts, in any order.

use std::sync::LazyLock;

use http::{Method, Uri};
use registrar_conformance::recorded_requests;

use crate::bodies::{audited, empty_table, exchange, give_back, server};

/// The most calls of one input; the rest is ignored.
const MAX_CALLS: usize = 80;

struct Call {
    method: Method,
    target: Uri,
    body: Vec<u8>,
}

/// Every call of the transcripts, in their order.
static CALLS: LazyLock<Vec<Call>> = LazyLock::new(|| match calls() {
    Ok(calls) => calls,
    Err(why) => panic!("{why}"),
});

fn calls() -> Result<Vec<Call>, String> {
    let parsed = recorded_requests()?.into_iter().map(|request| {
        let method = Method::from_bytes(request.method.as_bytes()).map_err(|error| error.to_string())?;
        let target = Uri::try_from(&request.target).map_err(|error| format!("{}: {error}", request.target))?;
        Ok(Call { method, target, body: request.body.unwrap_or_default() })
    });
    parsed.collect()
}

/// Each two bytes are the number of a call. After each call that writes, the table is audited.
///
/// # Panics
/// If a rule is broken.
pub fn sequences(data: &[u8]) {
    let (choices, _) = data.as_chunks::<2>();
    let table = empty_table(data);
    let server = server(&table, &[]);
    let mut is_written = false;
    for choice in choices.iter().take(MAX_CALLS) {
        let call = &CALLS[usize::from(u16::from_be_bytes(*choice)) % CALLS.len()];
        exchange(&server, &call.method, &call.target, &call.body);
        is_written |= audited(&table);
    }
    drop(server);
    if !is_written {
        give_back(table);
    }
}
