//! The declarations are sound, sources override each other in order, and unknown names get a hint.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on")]

use registrar_settings::{Origin, SettingInfo, Values, declared, nearest, unknown_variables};
use std::collections::BTreeSet;

fn values(pairs: &[(&str, &str)]) -> Values {
    let lookup = |name: &str| pairs.iter().find(|(known, _)| *known == name).map(|(_, value)| (*value).to_owned());
    Values::from_variables(|_| true, lookup).unwrap()
}

fn warnings(name: &str, value: &str) -> Vec<String> {
    unknown_variables([(name.into(), value.into())])
}

#[test]
fn every_declaration_is_sound() {
    let mut names = BTreeSet::new();
    for setting in declared::all() {
        let about = setting.about();
        assert!(names.insert(about.key()), "two settings have the key of {}", about.name);
        assert!(about.confluent.is_none_or(|name| names.insert(name.to_owned())), "{}", about.name);
        assert!(setting.default_text().is_none_or(|text| setting.accepts(&text)), "the default of {}", about.name);
        assert!(about.meaning().ends_with('.') && !about.meaning().starts_with(char::is_lowercase), "{}", about.name);
        assert!(about.flag_value.is_none() || about.is_for_serve(), "{}", about.name);
    }
}

#[test]
fn a_value_or_else_the_default_is_read() {
    let given = values(&[("REGISTRAR_GZIP", " False "), ("REGISTRAR_AUDIT_DAYS", "7"), ("REGISTRAR_MAX_VALUES", " ")]);
    assert!(!given.get(&declared::REGISTRAR_GZIP));
    assert_eq!(given.get(&declared::REGISTRAR_AUDIT_DAYS), 7);
    assert_eq!(given.get(&declared::REGISTRAR_MAX_VALUES), 120_000);
    assert_eq!(given.text("OTEL_BSP_MAX_QUEUE_SIZE").as_deref(), Some("2048"));
}

#[test]
fn an_error_names_the_origin() {
    for (origin, label) in [
        (Origin::Flag, "--listen"),
        (Origin::Variable, "REGISTRAR_LISTEN"),
        (Origin::File { place: "a.toml, line 2".into() }, "a.toml, line 2: listen"),
    ] {
        let error = Values::default().set(&declared::REGISTRAR_LISTEN, ":1", origin).unwrap_err();
        assert_eq!(error.to_string(), format!("{label}=\":1\" is not HOST:PORT"));
    }
}

#[test]
fn the_source_of_changes_is_a_uri_reference() {
    let set = |text| Values::default().set(&declared::REGISTRAR_CHANGES_SOURCE, text, Origin::Variable).map(drop);
    for text in
        ["prod", "/a/b:c", "urn:corp:registry", "https://u:p@a.example:8081/%C3%A9?a=b#c", "//[::1]", "//[::1]:1/"]
    {
        assert!(set(text).is_ok(), "{text}");
    }
    for text in
        ["my registry", "é", "100%", "%4g", "a#b#c", "10.0.0.1:8081", ":a", "http://a:b", "//[a]", "/[a]", "//a@b@c"]
    {
        let expected = format!("REGISTRAR_CHANGES_SOURCE=\"{text}\" is not a URI reference");
        assert_eq!(set(text).unwrap_err().to_string(), expected);
    }
}

#[test]
fn a_secret_is_not_shown() {
    let given = values(&[("REGISTRAR_ISSUERS", "hunter2")]);
    let error = given.parse::<()>(&declared::REGISTRAR_ISSUERS, |_| Err(None)).unwrap_err();
    assert!(!format!("{error} {error:?} {given:?}").contains("hunter2"));
}

#[test]
fn a_stronger_source_overrides_a_setting_and_its_alternatives() {
    let weaker = values(&[("REGISTRAR_TABLE", "t"), ("REGISTRAR_AUDIT_DAYS", "1"), ("REGISTRAR_GZIP", "false")]);
    for (in_memory, table) in [("true", None), ("false", Some("t"))] {
        let mut given = values(&[("REGISTRAR_IN_MEMORY", in_memory), ("REGISTRAR_AUDIT_DAYS", "2")]);
        given.fill_from(weaker.clone());
        assert_eq!(given.get(&declared::REGISTRAR_TABLE).as_deref(), table);
        assert_eq!((given.get(&declared::REGISTRAR_AUDIT_DAYS), given.get(&declared::REGISTRAR_GZIP)), (2, false));
    }
}

#[test]
fn an_unknown_variable_gets_the_nearest_name() {
    for (name, known) in [
        ("REGISTRAR_GZPI", "REGISTRAR_GZIP"),
        ("REGISTRAR_COMPATIBILITY", "REGISTRAR_COMPATIBILITY_LEVEL"),
        ("REGISTRAR_APIKEY", "REGISTRAR_API_KEY"),
        ("REGISTRAR_URL", "SCHEMA_REGISTRY_URL"),
        ("REGISTRAR_COMPRESSION_ENABLE", "REGISTRAR_GZIP"),
        ("SOURCE_REGISTRAR_API_KYE", "SOURCE_REGISTRAR_API_KEY"),
    ] {
        assert_eq!(
            warnings(name, "hunter2"),
            [format!("{name} is not a setting and is ignored; the nearest one is {known}")]
        );
    }
    assert_eq!(warnings("REGISTRAR_PORT", "8081").len(), 1);
    assert_eq!(nearest("base-path", SettingInfo::is_for_serve).unwrap().key(), "base_path");
}

#[test]
fn known_and_foreign_variables_get_no_warning() {
    for (name, value) in [
        ("REGISTRAR_PINS_PER_COMMIT", "2"),
        ("SOURCE_REGISTRAR_API_KEY", "k"),
        ("PATH", "/bin"),
        ("REGISTRAR_PORT", "tcp://10.0.0.1:8081"),
        ("REGISTRAR_PORT_8081_TCP_ADDR", "10.0.0.1"),
        ("REGISTRAR_SERVICE_HOST", "10.0.0.1"),
        ("REGISTRAR_METRICS_SERVICE_PORT_HTTP", "9090"),
        ("REGISTRAR_METRICS_PORT", "tcp://10.0.0.1:9090"),
    ] {
        assert_eq!(warnings(name, value), [""; 0], "{name}");
    }
}
