//! Values, prefixes and dumps.

use crate::{assert_refused, codec, decode};
use registrar_codecs::{AvroJson, Codec, Frame, JsonOptions, NamedText, SchemaId, SchemaKey, SchemaType, hex};
use serde_json::json;

#[test]
fn values_and_bytes_are_as_the_rows_say() {
    for row in include_str!("values.tsv").lines().filter(|line| !line.starts_with('#')) {
        let [language, schema, way, given, expected] = row.split('\t').collect::<Vec<_>>().try_into().unwrap();
        let codec = || Codec::new(SchemaType::parse(language).unwrap(), schema, &[]);
        let mut words = way.split(' ');
        let (way, options) = (words.next().unwrap(), words.fold(JsonOptions::default(), with_option));
        let encoded = || Ok(hex::print(&codec()?.encode_text(given.as_bytes(), None, options)?.payload));
        let decoded = |digits| {
            let mut text = Vec::new();
            codec()?.decode_text(Frame::bare(&hex::parse(digits)?, None), None, options, &mut text)?;
            Ok(String::from_utf8(text).unwrap())
        };
        match way {
            "!>" => assert_refused(encoded(), expected),
            "!<" => assert_refused(decoded(given), expected),
            ">" => assert_eq!(encoded(), Ok(expected.to_owned()), "{row}"),
            "<" => assert_eq!(decoded(expected), Ok(given.to_owned()), "{row}"),
            _ => assert_eq!((encoded(), decoded(expected)), (Ok(expected.to_owned()), Ok(given.to_owned())), "{row}"),
        }
    }
}

fn with_option(mut options: JsonOptions, word: &str) -> JsonOptions {
    match word {
        "plain" => options.avro_json = Some(AvroJson::Plain),
        "standard" => options.avro_json = Some(AvroJson::Standard),
        "iso" => options.iso_times = true,
        "zeros" => options.zero_values = true,
        other => panic!("there is no option {other}"),
    }
    options
}

#[test]
fn a_value_whose_number_may_be_rounded_is_refused() {
    let decimal = codec(SchemaType::Avro, r#"{"type":"bytes","logicalType":"decimal","precision":30,"scale":6}"#);
    assert_refused(decimal.encode(&"900719925474099.31".parse().unwrap(), None), "must be a string");
    let long = codec(SchemaType::Protobuf, "message M { optional int64 a = 1; }");
    assert_refused(long.encode(&r#"{"a":9007199254740993.0}"#.parse().unwrap(), None), "at /a");
    let any = codec(SchemaType::Json, "{}");
    assert_refused(decode(&any, b"[31415926535897932384]"), "use decode_text, at /0");
    assert_eq!(decode(&any, b"[0.10, 1e2]"), Ok(json!([0.1, 100.0])));
}

#[test]
fn a_name_keeps_the_meaning_that_it_has_in_its_own_text() {
    let references = [
        ("F", r#"{"type":"fixed","name":"F","size":1}"#),
        ("x.Q", r#"{"type":"record","name":"x.Q","fields":[{"name":"f","type":"F"}]}"#),
        ("x.F", r#"{"type":"fixed","name":"x.F","size":2}"#),
    ];
    let references = references.map(|(name, text)| NamedText { name: name.into(), text: text.into() });
    let schema = json!({"type": "record", "name": "R", "fields": [
        {"name": "a", "type": "F"}, {"name": "b", "type": "x.F"}, {"name": "c", "type": "x.Q"},
    ]});
    let codec = Codec::new(SchemaType::Avro, &schema.to_string(), &references).unwrap();
    assert_eq!(decode(&codec, b"abcd"), Ok(json!({"a": "a", "b": "bc", "c": {"f": "d"}})));
}

#[test]
fn the_prefix_names_schema_and_message() {
    let codec = codec(SchemaType::Protobuf, "package p; message A {} message B { message C {} message D {} }");
    let read = |digits| codec.decode(Frame::read(&hex::parse(digits)?, None)?.1);
    for (name, digits) in [("A", "000000000100"), ("B", "00000000010202"), ("B.D", "0000000001040202")] {
        let message = codec.encode(&json!({}), Some(name)).unwrap().with_prefix(SchemaKey::Id(SchemaId::FIRST));
        assert_eq!((&*hex::print(&message), read(digits).unwrap().message_type), (digits, Some(format!("p.{name}"))));
    }
    for (digits, expected) in [
        ("000000", "too short"),
        ("010000000100", "too short"),
        ("7b7d", "the byte 0x7b"),
        ("00ffffffff", "id -1"),
        ("0000000001", "cut off"),
        ("00000000010201", "negative"),
        ("0000000001 feffffff0f 00 00", "p.A has no message with the index 0"),
    ] {
        assert_refused(read(digits), expected);
    }
    assert_refused(codec.encode(&json!({}), Some("X")), "it has A, B");
}

#[test]
fn dumps_are_read_without_offsets_and_characters() {
    for dump in [
        "61626162\n616263",
        "0x61, 0x62 \\x61\\x62 61:62:63",
        "00000000: 6162 6162  abab\n00000004: 6162 63    abc\n",
        "00000000  61  62  |ab|\n*\n00000006  63  |c|\n00000007\n",
    ] {
        assert_eq!(hex::parse_dump(dump).unwrap(), b"abababc", "{dump}");
    }
    for (dump, expected) in [
        ("616", "\"6\" is not"),
        ("00000000: 61  a\n00000002: 61  a", "line 2: the offset should be 00000001"),
        ("00000000  61  |a|\n*\nffffffffff", "line 3: no offset"),
    ] {
        assert_refused(hex::parse_dump(dump), expected);
    }
}
