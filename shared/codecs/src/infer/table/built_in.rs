//! Translates the built-in scalar SQL types to Avro types. Where databases disagree about a type's name, the wider type
//! is taken.

use serde_json::{Value, json};

/// The database that a table's SQL comes from. It decides the meaning of type names on which databases disagree.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Dialect {
    /// Postgres, where a plain `timestamp` has no time zone.
    PostgreSql,
    /// `MySQL`, where `serial` is unsigned and has 64 bits, a plain `decimal` has 10 digits, and geometries are binary.
    MySql,
    /// Snowflake, where integer types such as `int` have 38 digits, and a plain `timestamp` has no time zone.
    Snowflake,
    /// `BigQuery`, where integer types such as `int` have 64 bits, and a plain `numeric` has 38 digits.
    BigQuery,
    /// `SQLite`, where integer types such as `int` have 64 bits.
    Sqlite,
}

/// A scalar SQL type as it is written, in lower case.
pub(super) struct Scalar<'a> {
    pub(super) name: &'a str,
    /// The text in the type's brackets, such as `10,2` for `decimal(10,2)`.
    pub(super) arguments: Option<&'a str>,
    /// All words of the SQL type outside its brackets, with spaces between them.
    pub(super) words: &'a str,
}

/// The Avro type for a SQL type, with a warning for the user if it may not be the right one.
pub(super) type Translated = (Value, Option<&'static str>);

const TEXTS: &str = "char character nchar national varchar varchar2 nvarchar nvarchar2 bpchar name string text citext tinytext \
    mediumtext longtext clob enum set json jsonb jsonpath xml inet cidr macaddr macaddr8 ntext sysname";
/// The SQL types that have no counterpart in Avro, and therefore become strings.
const AS_TEXTS: &str = "variant object array file interval timetz money decfloat tsvector tsquery pg_lsn pg_snapshot txid_snapshot tid \
    aclitem refcursor pg_node_tree int2vector oidvector range int4range int8range numrange tsrange tstzrange daterange int4multirange \
    int8multirange nummultirange tsmultirange tstzmultirange datemultirange line lseg box path circle geography regclass regcollation \
    regconfig regdictionary regnamespace regoper regoperator regproc regprocedure regrole regtype smallmoney sql_variant hierarchyid";
const GEOMETRIES: &str =
    "geometry point linestring polygon multipoint multilinestring multipolygon geometrycollection geomcollection";
const BINARIES: &str = "bit varbit binary varbinary bytea bytes blob tinyblob mediumblob longblob image rowversion";
const INTEGERS: &str = "tinyint smallint mediumint int integer bigint byteint";

/// Returns the Avro schema for the logical type `name`, such as an `int` for `date`. It knows `uuid`, dates, times and
/// timestamps, and returns `None` for any other name.
pub(super) fn logical(name: &str) -> Option<Value> {
    let of = match name.trim_start_matches("local-") {
        "uuid" => "string",
        "date" | "time-millis" => "int",
        "time-micros" | "timestamp-millis" | "timestamp-micros" | "timestamp-nanos" => "long",
        _ => return None,
    };
    Some(json!({"type": of, "logicalType": name}))
}

impl Scalar<'_> {
    /// Returns the Avro type for this SQL type, with a warning if it may be the wrong one. `None` for an unknown type.
    pub(super) fn in_avro(&self, dialect: Option<Dialect>) -> Option<Translated> {
        let is_among = |names: &str| names.split(' ').any(|name| name == self.name);
        if let Some(integer_type) = self.integer_in_avro(dialect) {
            return Some(integer_type);
        }

        let primitive = match (self.name, dialect) {
            (_, Some(Dialect::MySql)) if is_among(GEOMETRIES) => "bytes",
            ("boolean" | "bool", _) => "boolean",
            ("bit", _) if !self.has_word("varying") && self.arguments.is_none_or(|bits| bits == "1") => "boolean",
            ("float4", None | Some(Dialect::PostgreSql | Dialect::MySql)) => "float",
            _ if is_among("real float float4 float8 float64 double") => "double",
            _ if is_among("decimal dec fixed numeric number bignumeric bigdecimal") => return self.number(dialect),
            _ if is_among(BINARIES) => "bytes",
            _ if is_among(TEXTS) => "string",
            _ if is_among(AS_TEXTS) || is_among(GEOMETRIES) || (self.name == "time" && self.has_word("with")) => {
                return Some(("string".into(), Some("is a string, because Avro has no such type")));
            }
            ("uuid" | "uniqueidentifier", _) => return Some((logical("uuid")?, None)),
            ("date", _) => return Some((logical("date")?, None)),
            _ => return self.time(dialect),
        };
        Some((primitive.into(), None))
    }

    /// Returns an Avro type that holds every value of this SQL integer type, or `None` for any other type.
    fn integer_in_avro(&self, dialect: Option<Dialect>) -> Option<Translated> {
        let is_among = |names: &str| names.split(' ').any(|name| name == self.name);
        let is_unsigned = self.has_word("unsigned") || self.has_word("zerofill");
        let has_common_name = is_among(INTEGERS);

        let primitive = match (self.name, dialect) {
            // Some databases have sizes of their own.
            (_, Some(Dialect::Snowflake)) if has_common_name => return decimal("38"),
            (_, Some(Dialect::BigQuery | Dialect::Sqlite)) if has_common_name => "long",
            ("int2" | "int4" | "int8", Some(Dialect::Sqlite)) => "long",

            // Avro's integers are signed, so unsigned ones need a wider type.
            ("serial", Some(Dialect::MySql)) | ("xid8", _) => return decimal("20"),
            ("bigint" | "int8", _) if is_unsigned => return decimal("20"),
            ("int" | "integer" | "int4", _) if is_unsigned => "long",

            _ if is_among("bigint int8 int64 bigserial serial8 oid xid cid") => "long",
            _ if is_among("int1 int2 int3 int4 middleint smallserial serial serial2 serial4 year") => "int",
            _ if has_common_name => "int",
            _ => return None,
        };
        Some((primitive.into(), None))
    }

    /// Returns whether this is one of the common SQL integer types, such as `smallint` or `bigint`. In Snowflake they
    /// all have 38 digits.
    pub(super) fn is_integer(&self) -> bool {
        INTEGERS.split(' ').any(|name| name == self.name)
    }

    fn has_word(&self, word: &str) -> bool {
        self.words.split(' ').any(|written| written == word)
    }

    fn number(&self, dialect: Option<Dialect>) -> Option<Translated> {
        // A listing such as `information_schema.columns` has the digits in other cells, which a query may have left
        // out.
        let by_default = |digits| {
            decimal(digits).map(|(of, _)| (of, Some("has no precision and scale, so it holds only whole numbers")))
        };
        match (self.arguments, dialect) {
            (Some(arguments), _) => decimal(arguments),
            _ if self.name.starts_with("big") => decimal("77,38"),
            (_, Some(Dialect::BigQuery)) => decimal("38,9"),
            (_, Some(Dialect::Snowflake)) => by_default("38"),
            (_, Some(Dialect::MySql)) => by_default("10"),
            _ => Some(("string".into(), Some("is a string, because a decimal needs a precision and a scale"))),
        }
    }

    /// Returns the logical type of Avro for a SQL time or timestamp, with a warning if it loses digits or guesses the
    /// time zone. Returns `None` for any other type.
    fn time(&self, dialect: Option<Dialect>) -> Option<Translated> {
        // The words are those of WITH TIME ZONE and WITHOUT TIME ZONE.
        let is_local = self.has_word("without")
            || (!self.has_word("with") && matches!(dialect, Some(Dialect::PostgreSql | Dialect::Snowflake)));
        let logical_name = match self.name {
            "time" => "time-micros",
            "timestamp" if is_local => "local-timestamp-micros",
            "smalldatetime" | "datetime" | "datetime2" | "timestamp_ntz" | "timestampntz" => "local-timestamp-micros",
            "timestamp" | "timestamptz" | "timestamp_tz" | "timestamp_ltz" | "timestampltz" | "datetimeoffset" => {
                "timestamp-micros"
            }
            _ => return None,
        };

        // Without digits in the type, Snowflake keeps nine and SQL Server seven.
        let exceeds_micros_by_default = dialect == Some(Dialect::Snowflake)
            || self.name.ends_with("ntz")
            || matches!(self.name, "timestamp_tz" | "timestamp_ltz" | "timestampltz" | "datetime2" | "datetimeoffset");
        let fraction_digits = self.arguments.and_then(|digits| digits.parse::<u8>().ok());
        let loses_digits = fraction_digits.map_or(exceeds_micros_by_default, |digits| digits > 6);
        let is_zone_unclear = self.name == "timestamp" && !is_local && !self.has_word("with") && dialect.is_none();

        let warning = match (loses_digits, is_zone_unclear) {
            (true, true) => {
                Some("keeps only microseconds, and is an instant although it may have no time zone; --dialect decides")
            }
            (true, false) => Some("keeps only microseconds"),
            (false, true) => Some(
                "is an instant, but has no time zone in PostgreSQL and Snowflake; --dialect decides. SQL Server needs --map-type timestamp=bytes",
            ),
            (false, false) => None,
        };
        Some((logical(logical_name)?, warning))
    }
}

/// Returns the Avro decimal for a precision and scale such as `10,2`.
/// Postgres allows a scale below 0 or above the precision. Avro does not, so such a decimal gets more digits.
fn decimal(arguments: &str) -> Option<Translated> {
    let (precision, scale) = arguments.split_once(',').unwrap_or((arguments, "0"));
    let precision = i32::from(precision.parse::<u16>().ok()?);
    let scale = i32::from(scale.parse::<i16>().ok()?);
    let digits = precision.max(scale) - scale.min(0);
    (precision > 0)
        .then(|| (json!({"type": "bytes", "logicalType": "decimal", "precision": digits, "scale": scale.max(0)}), None))
}
