//! How messages look as JSON.

/// The choices for reading and printing JSON. Each is ignored by the languages that it does not concern.
#[derive(Clone, Copy, Debug, Default)]
#[non_exhaustive]
pub struct JsonOptions {
    /// Without a choice the plain form is used, and a union wrapper that means something else in the standard form is refused.
    pub avro_json: Option<AvroJson>,
    /// Whether Avro's dates, times and timestamps are printed as ISO 8601. They are always read that way, too.
    pub iso_times: bool,
    /// Whether Protobuf fields without presence are printed when they are zero or empty.
    pub zero_values: bool,
}

/// A JSON form of Avro.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AvroJson {
    /// A union of `null` and one type is the value itself, and a decimal is its digits.
    Plain,
    /// The form of the specification: each union value but `null` is wrapped, and a decimal is its bytes.
    Standard,
}
