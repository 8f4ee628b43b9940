//! Declares the settings for the default and maximum page sizes of the API's lists
//! (`docs/reference/limits.md#pagination`).

use crate::kinds::Number;
use crate::setting::settings;

/// The page size that stands for no limit. It is the largest `int` of Java, in which Confluent's server holds a limit.
const UNLIMITED: u32 = i32::MAX.unsigned_abs();

const fn page_size(default: u32) -> Number<u32> {
    Number { default, least: 1, most: Some(UNLIMITED) }
}

settings! {
    title: "Pagination", readers: Servers;

    /// A list of schemas has at most this many entries if the request names no limit.
    REGISTRAR_SCHEMA_DEFAULT_LIMIT: Number<u32> = page_size(1_000), confluent("schema.search.default.limit");

    /// A request for a list of schemas may name a limit up to this one.
    REGISTRAR_SCHEMA_MAX_LIMIT: Number<u32> = page_size(1_000), confluent("schema.search.max.limit");

    /// A list of subjects has at most this many entries if the request names no limit.
    REGISTRAR_SUBJECT_DEFAULT_LIMIT: Number<u32> = page_size(UNLIMITED), confluent("subject.search.default.limit");

    /// A request for a list of subjects may name a limit up to this one.
    REGISTRAR_SUBJECT_MAX_LIMIT: Number<u32> = page_size(UNLIMITED), confluent("subject.search.max.limit");

    /// A list of versions has at most this many entries if the request names no limit.
    REGISTRAR_VERSION_DEFAULT_LIMIT: Number<u32> = page_size(UNLIMITED), confluent("subject.version.search.default.limit");

    /// A request for a list of versions may name a limit up to this one.
    REGISTRAR_VERSION_MAX_LIMIT: Number<u32> = page_size(UNLIMITED), confluent("subject.version.search.max.limit");

    /// A list of contexts has at most this many entries if the request names no limit.
    REGISTRAR_CONTEXT_DEFAULT_LIMIT: Number<u32> = page_size(UNLIMITED), confluent("context.search.default.limit");

    /// A request for a list of contexts may name a limit up to this one.
    REGISTRAR_CONTEXT_MAX_LIMIT: Number<u32> = page_size(UNLIMITED), confluent("context.search.max.limit");
}
