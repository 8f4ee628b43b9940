//! Tests of how the TOML configuration file of `serve` is read, and of its error messages.

use super::*;

fn parse(bytes: &[u8]) -> Result<(Values, Vec<String>), String> {
    let mut ignored = IgnoredKeys::default();
    Ok((
        ConfigFile { path: Path::new("etc/r.toml"), text: str::from_utf8(bytes).unwrap() }.values(&mut ignored)?,
        ignored.warnings,
    ))
}

#[test]
fn native_values_become_the_texts_of_variables() {
    for (line, name, expected) in [
        ("gzip = false", "REGISTRAR_GZIP", "false"),
        ("gzip = 'false'", "REGISTRAR_GZIP", "false"),
        ("max_values = 1_000", "REGISTRAR_MAX_VALUES", "1000"),
        ("max_values = 0x10", "REGISTRAR_MAX_VALUES", "16"),
        ("otel_traces_sampler_arg = 0.25", "OTEL_TRACES_SAMPLER_ARG", "0.25"),
        ("data = 'a/b'", "REGISTRAR_DATA", "etc/a/b"),
        ("data = '/a/b'", "REGISTRAR_DATA", "/a/b"),
        ("data = ''", "REGISTRAR_DATA", "registrar-data"),
        ("proxies = ['10.0.0.1', '::1']", "REGISTRAR_PROXIES", "10.0.0.1,::1"),
        (r#"response_headers = ['set A: "b", c\']"#, "REGISTRAR_RESPONSE_HEADERS", r#""set A: \"b\", c\\""#),
        ("[grants]\n'key:a' = ['viewer']", "REGISTRAR_GRANTS", r#"{"key:a":["viewer"]}"#),
        ("[[issuers]]\na = 1\nb = true", "REGISTRAR_ISSUERS", r#"[{"a":1,"b":true}]"#),
    ] {
        let (values, warnings) = parse(line.as_bytes()).unwrap();
        assert_eq!((values.text(name).as_deref(), warnings), (Some(expected), Vec::new()), "{line}");
    }
}

#[test]
fn every_setting_of_serve_has_a_key() {
    for setting in declared::all().filter(|setting| is_key_of_file(setting.about())) {
        let text = setting.default_text().unwrap_or_else(|| "/a:1".to_owned());
        let (values, _) = parse(format!("{} = '{text}'", setting.about().key()).as_bytes()).unwrap();
        assert_eq!(values.origin(setting), Some(&Origin::File { place: "etc/r.toml, line 1".to_owned() }));
    }
}

#[test]
fn an_error_names_file_line_and_key() {
    for (line, expected) in [
        (&b"gzip = 'maybe'"[..], "gzip=\"maybe\" is not true or false"),
        (b"gzip = 1", "gzip must be true or false"),
        (b"max_values = 0", "max_values=\"0\" is not a whole number above 0"),
        (b"max_values = 1.5", "max_values=\"1.5\" is not a whole number above 0"),
        (b"listen = 8081", "listen must be a string in quotes: HOST:PORT"),
        (b"proxies = [1]", "proxies must be an array of strings"),
        (b"deployment = ['a,b']", "deployment must be an array whose strings have no commas"),
        (b"searched_contexts = []", "searched_contexts must be a list with at least one item"),
        (b"grants = { a = 2020-01-01 }", "grants must be free of dates"),
        (b"local_kms_secret = hunter2", "local_kms_secret is not valid TOML: "),
        (b"search = false", "search is not valid TOML: duplicate key"),
        (b"hunter2", "the text is not valid TOML: "),
    ] {
        let error = parse(&[&b"search = true\r\n"[..], line].concat()).unwrap_err();
        assert!(error.starts_with(&format!("etc/r.toml, line 2: {expected}")) && !error.contains("hunter2"), "{error}");
    }
}

#[test]
fn an_invisible_character_is_named() {
    let error = parse("gzip =\u{a0}true".as_bytes()).unwrap_err();
    assert!(error.ends_with("the line has the invisible character U+00A0"), "{error}");
}

#[test]
fn a_key_that_serve_does_not_read_gets_a_warning() {
    let text = "gzpi = 'hunter2'\nmode.mutability = false\nfronts = 'a'\n[tls]\ncert = 'c'\n[server]\nlisten = 'a:1'";
    let expected = [
        "line 1: gzpi is not a setting and is ignored; the nearest one is gzip",
        "line 2: mode.mutability is not a setting and is ignored; the nearest one is mode_mutability",
        "line 3: fronts is ignored, because only the Lambda functions read it",
        "line 5: tls.cert is not a setting and is ignored; the nearest one is tls_cert",
        "line 7: server.listen is not a setting and is ignored; the nearest one is listen",
    ];
    assert_eq!(parse(text.as_bytes()).unwrap().1, expected.map(|warning| format!("etc/r.toml, {warning}")));
}
