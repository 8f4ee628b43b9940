//! Detects Avro values that are misread because their meaning has changed, as given by `logicalType` or by the
//! `connect.name` of Kafka Connect and Debezium.

use crate::advice::cause::brief;
use crate::advice::loss_kind::LossKind;
use crate::avro::comparing::compat::promotes;
use crate::avro::logical;
use crate::avro::model::{Graph, NodeId, SchemaKind};
use crate::avro::outline::prop;
use crate::avro::primitive::Primitive;
use crate::direction::Direction;
use crate::json_text::Value;
use crate::number::decimal::Decimal;

#[derive(Clone, Copy, PartialEq, Eq, strum::Display)]
#[strum(serialize_all = "lowercase")]
pub(super) enum TimeUnit {
    Years,
    Days,
    Milliseconds,
    Microseconds,
    Nanoseconds,
}

#[derive(Clone, Copy, PartialEq, Eq, strum::Display)]
enum TimeOrigin {
    /// The time counts from 1970, but it is unknown whether in UTC or in local time. Neither Avro's `date` nor the
    /// type names of Kafka Connect and Debezium say which.
    #[strum(serialize = "since 1970")]
    Epoch,
    #[strum(serialize = "since 1970 in UTC")]
    UtcEpoch,
    #[strum(serialize = "since 1970 in local time")]
    LocalEpoch,
    #[strum(serialize = "since midnight")]
    Midnight,
    #[strum(serialize = "of the calendar")]
    Calendar,
    #[strum(serialize = "of a duration")]
    Duration,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Meaning<'a> {
    Plain,
    Decimal {
        precision: Option<i32>,
        scale: i32,
    },
    Time(TimeUnit, TimeOrigin),
    /// A string in a certain syntax, such as a UUID. A reader without the annotation still gets the same string.
    Text(&'static str),
    /// Bytes in the layout of this logical type, such as `duration`.
    Binary(&'a str),
    /// A `logicalType` or `connect.name` whose meaning this analysis does not know. Only some consumers apply it.
    Custom(&'a str),
}

/// What the number in a value counts. A reader with another measure takes every value for another one.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Measure {
    Unit(TimeUnit),
    Scale(i32),
}

/// How a consumer may misread, round or refuse a value, although the reader's and the writer's type are compatible.
pub(super) struct Misreading {
    pub(super) kind: LossKind,
    /// A clause that says what happens to the value, such as "large numbers are rounded".
    pub(super) effect: String,
    /// A value, as JSON, that an example message should hold to show the misreading, or `None` if none is suggested.
    pub(super) value: Option<String>,
    pub(super) extent: Extent,
}

/// What the two types show about the values that a [`Misreading`] concerns.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Extent {
    /// Every value is read as another one.
    EveryValue,
    /// Some values are damaged, or some consumers are affected.
    SomeValues,
    /// Some values make the reader fail, and none is misread.
    OnlyFailures,
    /// The old version states no unit, so the new one may only say what the numbers have always meant.
    Unknown,
}

/// An Avro type, with access to the properties that give its values a meaning, such as `logicalType` and
/// `connect.name`.
#[derive(Clone, Copy)]
pub(super) struct AnnotatedType<'a> {
    pub(super) graph: &'a Graph,
    pub(super) id: NodeId,
}

impl<'a> AnnotatedType<'a> {
    fn property(self, name: &str) -> Option<Value<'a>> {
        prop(&self.graph.node(self.id).props, name)
    }

    fn primitive(self) -> Option<Primitive> {
        if let SchemaKind::Primitive(primitive) = self.graph.kind(self.id) { Some(*primitive) } else { None }
    }

    pub(super) fn is_string(self) -> bool {
        self.primitive() == Some(Primitive::String)
    }

    /// Returns the first branch of a union that can read a primitive type.
    fn first_branch_for(self, written: Primitive) -> Option<Self> {
        let SchemaKind::Union(branches) = self.graph.kind(self.id) else { return None };
        let mut branches = branches.iter().map(|&id| Self { id, ..self });
        branches.find(|branch| branch.primitive().is_some_and(|read| promotes(written, read)))
    }

    /// Returns the meaning that `logicalType` gives this type. An invalid one gives none, because readers ignore it.
    fn logical_meaning(self) -> Option<Meaning<'a>> {
        let name = self.property("logicalType")?.as_str()?;
        if logical::fits(self.graph, self.id, name).is_none() {
            return Some(Meaning::Custom(name));
        }
        if let Some((precision, scale)) = logical::valid(self.graph, self.id)?.decimal {
            return Some(Meaning::Decimal { precision: Some(precision), scale });
        }
        Some(match name {
            "date" => Meaning::Time(TimeUnit::Days, TimeOrigin::Epoch),
            "time-millis" => Meaning::Time(TimeUnit::Milliseconds, TimeOrigin::Midnight),
            "time-micros" => Meaning::Time(TimeUnit::Microseconds, TimeOrigin::Midnight),
            "timestamp-millis" => Meaning::Time(TimeUnit::Milliseconds, TimeOrigin::UtcEpoch),
            "timestamp-micros" => Meaning::Time(TimeUnit::Microseconds, TimeOrigin::UtcEpoch),
            "timestamp-nanos" => Meaning::Time(TimeUnit::Nanoseconds, TimeOrigin::UtcEpoch),
            "local-timestamp-millis" => Meaning::Time(TimeUnit::Milliseconds, TimeOrigin::LocalEpoch),
            "local-timestamp-micros" => Meaning::Time(TimeUnit::Microseconds, TimeOrigin::LocalEpoch),
            "local-timestamp-nanos" => Meaning::Time(TimeUnit::Nanoseconds, TimeOrigin::LocalEpoch),
            "uuid" if self.primitive().is_some() => Meaning::Text("a UUID"),
            "uuid" | "duration" | "big-decimal" => Meaning::Binary(name),
            _ => Meaning::Custom(name),
        })
    }

    /// Returns the meaning that Kafka Connect or Debezium gives this type by its `connect.name`, if there is one.
    fn connect_meaning(self) -> Option<Meaning<'a>> {
        const PACKAGES: [&str; 3] = ["org.apache.kafka.connect.data.", "io.debezium.time.", "io.debezium.data."];

        let name = self.property("connect.name")?.as_str()?;
        let parameter = |name| {
            let value = self.property("connect.parameters")?.get(name)?;
            value.as_str().or(value.as_number())?.parse().ok()
        };

        Some(match PACKAGES.iter().find_map(|package| name.strip_prefix(package))? {
            "Decimal" => {
                Meaning::Decimal { precision: parameter("connect.decimal.precision"), scale: parameter("scale")? }
            }
            "Year" => Meaning::Time(TimeUnit::Years, TimeOrigin::Calendar),
            "Date" => Meaning::Time(TimeUnit::Days, TimeOrigin::Epoch),
            "Time" => Meaning::Time(TimeUnit::Milliseconds, TimeOrigin::Midnight),
            "MicroTime" => Meaning::Time(TimeUnit::Microseconds, TimeOrigin::Midnight),
            "NanoTime" => Meaning::Time(TimeUnit::Nanoseconds, TimeOrigin::Midnight),
            "Timestamp" => Meaning::Time(TimeUnit::Milliseconds, TimeOrigin::Epoch),
            "MicroTimestamp" => Meaning::Time(TimeUnit::Microseconds, TimeOrigin::Epoch),
            "NanoTimestamp" => Meaning::Time(TimeUnit::Nanoseconds, TimeOrigin::Epoch),
            "MicroDuration" => Meaning::Time(TimeUnit::Microseconds, TimeOrigin::Duration),
            "NanoDuration" => Meaning::Time(TimeUnit::Nanoseconds, TimeOrigin::Duration),
            "ZonedTimestamp" | "IsoTimestamp" => Meaning::Text("an ISO timestamp"),
            "ZonedTime" | "IsoTime" => Meaning::Text("an ISO time"),
            "IsoDate" => Meaning::Text("an ISO date"),
            "Interval" => Meaning::Text("an ISO duration"),
            // Connect hands these on as the strings that they are.
            "Enum" | "EnumSet" | "Json" | "Uuid" | "Xml" => return None,
            _ => Meaning::Custom(name),
        })
    }

    /// Returns what a value means to consumers that prefer `logicalType`, and to those that prefer `connect.name`.
    fn meanings(self) -> [Meaning<'a>; 2] {
        let logical = self.logical_meaning();
        let connect = self.connect_meaning();
        [logical.or(connect), connect.or(logical)].map(|meaning| meaning.unwrap_or(Meaning::Plain))
    }

    /// Returns the time units and decimal scales among the type's meanings.
    pub(super) fn measures(self) -> impl Iterator<Item = Measure> {
        self.meanings().into_iter().filter_map(|meaning| match meaning {
            Meaning::Time(unit, _) => Some(Measure::Unit(unit)),
            Meaning::Decimal { scale, .. } => Some(Measure::Scale(scale)),
            _ => None,
        })
    }

    /// Returns how many bits of an `int` Kafka Connect keeps: 8 or 16 if `connect.type` says so, and otherwise 32.
    fn connect_bits(self) -> u32 {
        match self.property("connect.type").and_then(Value::as_str) {
            Some("int8") => 8,
            Some("int16") => 16,
            _ => 32,
        }
    }

    fn describe(self, meaning: Meaning<'_>) -> String {
        match meaning {
            Meaning::Plain => format!("plain {}", self.graph.kind(self.id).type_name()),
            Meaning::Decimal { scale, .. } => format!("a decimal of scale {scale}"),
            Meaning::Time(unit, origin) => format!("{unit} {origin}"),
            Meaning::Text(name) => name.to_owned(),
            Meaning::Binary(name) | Meaning::Custom(name) => brief(name),
        }
    }

    /// Returns a short name for the type's `logicalType` or `connect.name`, such as `decimal(9, 2)`, or `None` if
    /// neither gives the values a meaning.
    pub(super) fn annotation(self) -> Option<String> {
        match self.meanings()[0] {
            Meaning::Plain => None,
            Meaning::Decimal { precision: Some(precision), scale } => Some(format!("decimal({precision}, {scale})")),
            _ => self.property("logicalType").or(self.property("connect.name"))?.as_str().map(brief),
        }
    }
}

fn keeps_meaning(written: Meaning<'_>, read: Meaning<'_>) -> bool {
    use TimeOrigin::{Epoch, LocalEpoch, UtcEpoch};
    match (written, read) {
        (Meaning::Text(_) | Meaning::Custom(_), Meaning::Plain) | (Meaning::Plain, Meaning::Custom(_)) => true,
        (Meaning::Time(from, Epoch), Meaning::Time(to, UtcEpoch | LocalEpoch))
        | (Meaning::Time(from, UtcEpoch | LocalEpoch), Meaning::Time(to, Epoch)) => from == to,
        (Meaning::Decimal { scale: from, .. }, Meaning::Decimal { scale: to, .. }) => from == to,
        _ => written == read,
    }
}

/// Returns the extent of a change from the meaning `old` to `new`. `has_string` says that one of the types is a string.
fn extent_of_change(old: Meaning<'_>, new: Meaning<'_>, has_string: bool) -> Extent {
    match (old, new) {
        (Meaning::Decimal { scale: from, .. }, Meaning::Decimal { scale: to, .. }) if from != to => Extent::EveryValue,
        (Meaning::Decimal { .. }, _) | (_, Meaning::Decimal { .. }) if has_string => Extent::EveryValue,
        (Meaning::Time(from, _), Meaning::Time(to, _)) if from != to => Extent::EveryValue,
        (Meaning::Plain, Meaning::Time(..)) => Extent::Unknown,
        (Meaning::Plain, Meaning::Text(_)) | (Meaning::Text(_), Meaning::Plain) => Extent::OnlyFailures,
        _ => Extent::SomeValues,
    }
}

fn decimal_text(digits: &str, scale: i32) -> String {
    Decimal { negative: false, digits: digits.to_owned(), scale: scale.into() }.to_java()
}

/// Returns how a written value is misread or refused, although the compatibility check accepts the two types, or `None`
/// if it is unharmed. The meanings are compared twice: for consumers that prefer `logicalType`, and for those that
/// prefer `connect.name`.
pub(super) fn find_misreading(
    reader: AnnotatedType<'_>,
    writer: AnnotatedType<'_>,
    direction: Direction,
) -> Option<Misreading> {
    const CONSUMERS: &str = "by consumers that apply the reader's type, as Java does";

    let has_string = reader.is_string() || writer.is_string();
    let mut guess = None;
    for (written, read) in writer.meanings().into_iter().zip(reader.meanings()) {
        let (kind, effect) = match (written, read) {
            (Meaning::Decimal { scale: from, .. }, Meaning::Decimal { scale: to, .. }) if from != to => {
                let [before, after] = [from, to].map(|scale| decimal_text("1250", scale));
                (LossKind::LogicalTypeChanged, format!("{before} is read as {after} {CONSUMERS}"))
            }
            (Meaning::Decimal { precision: Some(from), .. }, Meaning::Decimal { precision: Some(to), .. })
                if from > to =>
            {
                (
                    LossKind::ValueDoesNotFit,
                    format!(
                        "a value of {from} digits is rounded or refused by consumers that enforce a precision of {to}"
                    ),
                )
            }
            _ if keeps_meaning(written, read) => continue,
            (Meaning::Plain, Meaning::Text(syntax)) => {
                (LossKind::ValueDoesNotFit, format!("a value that is not {syntax} is refused {CONSUMERS}"))
            }
            _ => (
                LossKind::LogicalTypeChanged,
                format!(
                    "a value written as {} is read as {} {CONSUMERS}",
                    writer.describe(written),
                    reader.describe(read)
                ),
            ),
        };

        let (new, old) = direction.arrange(read, written);
        match extent_of_change(old, new, has_string) {
            Extent::Unknown => {
                let effect =
                    format!("{effect}; that is right if the numbers have always meant {}", reader.describe(new));
                guess = Some(Misreading { kind, effect, value: None, extent: Extent::Unknown });
            }
            extent => return Some(Misreading { kind, effect, value: None, extent }),
        }
    }

    find_lossy_conversion(reader, writer).or(guess)
}

/// Returns the damage to a value if a consumer reads it with the first branch of the reader's union that accepts it.
///
/// Java reads a `long` with the second branch of `["double", "long"]`, and fastavro with the first. `written` is the
/// type `writer`, or one of its branches.
pub(super) fn find_shadowed_branch(
    reader: AnnotatedType<'_>,
    writer: AnnotatedType<'_>,
    written: AnnotatedType<'_>,
) -> Option<Misreading> {
    let primitive = written.primitive()?;
    let first = reader.first_branch_for(primitive)?;
    // If the writer's union has the same flaw, this change has not introduced it.
    if writer.first_branch_for(primitive).is_some_and(|own| own.primitive() == first.primitive()) {
        return None;
    }
    let misreading = find_lossy_conversion(first, written)?;
    let effect = format!("{} by consumers that take the first matching branch, unlike Java", misreading.effect);
    Some(Misreading { effect, ..misreading })
}

/// Returns how values are damaged when one primitive type is read as another, or `None` if all of them survive.
fn find_lossy_conversion(reader: AnnotatedType<'_>, writer: AnnotatedType<'_>) -> Option<Misreading> {
    // 2^bits + 1 is the first integer that a mantissa of so many bits cannot hold.
    let rounding = |bits: u32| {
        let nearest = 1_u64 << bits;
        let effect = format!("large numbers are rounded: {} is read as {nearest}", nearest + 1);
        Misreading {
            kind: LossKind::PrecisionLost,
            effect,
            value: Some((nearest + 1).to_string()),
            extent: Extent::SomeValues,
        }
    };

    Some(match (writer.primitive()?, reader.primitive()?) {
        (Primitive::Int | Primitive::Long, Primitive::Float) if writer.connect_bits() > f32::MANTISSA_DIGITS => {
            rounding(f32::MANTISSA_DIGITS)
        }
        (Primitive::Long, Primitive::Double) => rounding(f64::MANTISSA_DIGITS),
        (Primitive::Bytes, Primitive::String) => Misreading {
            kind: LossKind::BytesReadAsText,
            effect: "bytes that are not UTF-8 are lost: 0xFF is refused or read as U+FFFD".to_owned(),
            value: Some("\"\\u00ff\"".to_owned()),
            extent: Extent::SomeValues,
        },
        (Primitive::Int, Primitive::Int) if reader.connect_bits() < writer.connect_bits() => {
            let value = 1_u32 << (reader.connect_bits() - 1);
            Misreading {
                kind: LossKind::ValueDoesNotFit,
                effect: format!("Kafka Connect reads {value} as -{value}"),
                value: None,
                extent: Extent::SomeValues,
            }
        }
        _ => return None,
    })
}
