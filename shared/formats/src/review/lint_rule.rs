//! The lint rules, and what one of them finds.

/// A rule of [`lint`](super::lint()). Its name is that of the variant, as in `no-default`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, strum::IntoStaticStr, strum::VariantNames)]
#[strum(serialize_all = "kebab-case")]
pub enum LintRule {
    /// A number of Protobuf is removed and not reserved.
    NumberNotReserved,
    /// A number of Protobuf had another name, or was reserved.
    NumberReused,
    /// A name had another number, was reserved, or was removed and is back with another type.
    NameReused,
    /// A field of Avro has no default.
    NoDefault,
    /// A field or type of Avro seems to be renamed, and has no alias.
    RenameWithoutAlias,
    /// A field of Protobuf changes between single, repeated and required.
    CardinalityChanged,
    /// A field of Protobuf gets a type that reads old values differently.
    TypeChanged,
    /// A number or name of Protobuf is no longer reserved.
    ReservationDropped,
    /// A field or enum of Protobuf gets another default.
    DefaultChanged,
    /// A field of Protobuf moves into, out of or between `oneof`s.
    OneofChanged,
    /// A call of a service gets other messages, streams or another idempotency level.
    RpcChanged,
    /// A file of Protobuf gets another package.
    PackageChanged,
    /// A `default` or `logicalType` of Avro stands where it has no effect.
    IneffectiveAttribute,
}

/// A place that breaks a rule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lint {
    /// The rule.
    pub rule: LintRule,
    /// The type or field.
    pub path: String,
    /// What is wrong, and what to do.
    pub message: String,
    /// The index of the newest earlier version against which the rule is broken. `None` if the rule needs no history.
    pub earlier: Option<usize>,
}

impl LintRule {
    /// The lint rules that a content rule applies if it names none. The list must not grow, or servers would begin to
    /// refuse more schemas.
    pub const DEFAULTS: [Self; 5] =
        [Self::NumberNotReserved, Self::NumberReused, Self::NameReused, Self::NoDefault, Self::RenameWithoutAlias];

    /// Whether the rule is about a name or number that had another meaning.
    #[doc(hidden)]
    pub fn is_reuse(self) -> bool {
        matches!(self, Self::NumberReused | Self::NameReused)
    }

    pub(super) fn at(self, path: String, message: String) -> Lint {
        Lint { rule: self, path, message, earlier: None }
    }
}
