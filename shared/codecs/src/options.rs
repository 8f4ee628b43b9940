//! How messages look as JSON.

/// The choices for reading and printing JSON. Each is ignored by the languages that it does not concern.
#[derive(Clone, Copy, Debug, Default)]
#[non_exhaustive]
#[expect(clippy::struct_excessive_bools, reason = "the choices are independent")]
pub struct JsonOptions {
    /// The JSON form of Avro values. With `None` the plain form is used, and a union wrapper that means something else
    /// in the standard form is refused.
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
    /// Whether a JSON message is printed although it violates its schema.
    pub skips_validation: bool,
}

/// Whether the index of a nested message counts the entry types of the maps beside it. Clients disagree on that.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MapEntries {
    /// Message indexes count the entry types of Protobuf maps, as in a compiled descriptor. If the schema was
    /// registered as text, those types are taken to come first.
    Counted,
    /// Message indexes do not count the entry types of Protobuf maps.
    Skipped,
}

/// A JSON form of Avro.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AvroJson {
    /// A union of `null` and one type is the value itself, and a decimal is its digits.
    Plain,
    /// The form of the specification: each union value but `null` is wrapped, and a decimal is its bytes.
    Standard,
}
