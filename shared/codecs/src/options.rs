//! The options for converting messages to and from JSON, such as how Avro unions and timestamps are written.

/// The options for converting messages to and from JSON. Each is ignored for the schema types that it does not concern.
#[derive(Clone, Copy, Debug, Default)]
#[non_exhaustive]
#[expect(clippy::struct_excessive_bools, reason = "the choices are independent")]
pub struct JsonOptions {
    /// How Avro unions and decimals are written in JSON. With `None` the plain form is used, but input is refused if a
    /// union wrapper such as `{"int": 1}` would mean something else in the standard form.
    pub avro_json: Option<AvroJson>,
    /// Whether Avro's dates, times and timestamps are printed as ISO 8601. Input may always be ISO 8601 or a number.
    pub iso_times: bool,
    /// Whether Protobuf fields without presence are printed when they are zero or empty.
    pub zero_values: bool,
    /// Whether Protobuf fields are printed under their JSON names, such as `orderId`. Both names are always read.
    pub json_names: bool,
    /// Whether the producer's Protobuf message indexes count the entry types of maps among the nested messages. With
    /// `None`, nested messages are counted as the stored schema lists them.
    pub map_entries: Option<MapEntries>,
    /// Whether a JSON Schema message is decoded without being validated against the writer's schema.
    pub skips_validation: bool,
}

/// Whether a producer's Protobuf message indexes count the entry types that `map<…>` fields generate among the nested
/// messages. Clients disagree on that.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MapEntries {
    /// Message indexes count the entry types of Protobuf maps, as in a compiled descriptor. If the schema was
    /// registered as text, those types are taken to come first.
    Counted,
    /// Message indexes do not count the entry types of Protobuf maps.
    Skipped,
}

/// The two ways to write an Avro value as JSON. They differ in unions and decimals.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AvroJson {
    /// Avro's JSON in a plain form: a union of `null` and one type is just its value, and a decimal is a text such as
    /// `"12.50"`.
    Plain,
    /// The JSON encoding of the Avro specification: each union value but `null` names its branch, as in `{"int": 1}`,
    /// and a decimal is a string of its raw bytes.
    Standard,
}
