//! The variables of requests that take long.

use super::{COUNT, COUNT_OR_NONE, Variable, set, steps};

pub(super) static VARIABLES: &[Variable] = &[
    Variable {
        name: "REGISTRAR_REQUEST_SECONDS",
        values: COUNT,
        meaning: "seconds that a request may wait for the table, and again after each of its commits; default 15; only \
                  serve",
        set: |settings, value| set(&mut settings.http.request_seconds, steps(value)),
    },
    Variable {
        name: "REGISTRAR_WORK_SECONDS",
        values: COUNT,
        meaning: "seconds that a request may take beyond REGISTRAR_REQUEST_SECONDS, to compute and to wait for a thread; after \
                  both, counted from its last commit, it gets 503; default 45; only serve",
        set: |settings, value| set(&mut settings.http.work_seconds, steps(value)),
    },
    Variable {
        name: "REGISTRAR_LONG_WORK_BYTES",
        values: COUNT_OR_NONE,
        meaning: "a request with a text of more bytes than this moves to a thread for long requests; default 32768; only serve",
        set: |settings, value| set(&mut settings.registry.long_work_bytes, value.parse().ok()),
    },
];
