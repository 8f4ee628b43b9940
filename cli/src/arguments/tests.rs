//! Tests the parsing of valid and invalid command lines.

use super::*;
use registrar_settings::declared;

fn serve(arguments: &[&str]) -> Result<ServeOptions, clap::Error> {
    let line = ["registrar", "serve"].iter().chain(arguments).map(OsString::from);
    let Arguments::Serve(arguments) = checked(line, &Environment::new())? else { panic!("another command") };
    Ok(*arguments)
}

fn table(name: &str, endpoint: Option<&str>, region: Option<&str>, create: bool) -> DataLocation {
    DataLocation::Table {
        name: name.into(),
        endpoint: endpoint.map(Into::into),
        region: region.map(Into::into),
        create,
    }
}

#[test]
fn the_definition_is_sound() {
    Cli::command().debug_assert();
}

#[test]
fn places() {
    for (arguments, expected) in [
        (vec![], DataLocation::Folder("registrar-data".into())),
        (vec!["--data", "a/b"], DataLocation::Folder("a/b".into())),
        (vec!["--in-memory"], DataLocation::Memory),
        (vec!["--table", "t"], table("t", None, None, false)),
        (
            vec!["--table", "t", "--endpoint", "http://x", "--region", "r", "--create-table"],
            table("t", Some("http://x"), Some("r"), true),
        ),
        (vec!["--data", "", "--table", "t"], table("t", None, None, false)),
    ] {
        assert_eq!(serve(&arguments).unwrap().place, expected, "{arguments:?}");
    }
}

#[test]
fn bad_command_lines_exit_with_2() {
    for arguments in [
        vec!["--data", "a", "--in-memory"],
        vec!["--data", "a", "--table", "t"],
        vec!["--in-memory", "--table", "t"],
        vec!["--endpoint", "http://x"],
        vec!["--create-table"],
        vec!["--in-memory", "--region", "r"],
        vec!["--table"],
        vec!["--listen", "nowhere"],
        vec!["--listen", ":8081"],
        vec!["--listen", "127.0.0.1:99999"],
        vec!["--base-path", "registry"],
        vec!["--no-such-flag"],
        vec!["stray"],
        vec!["--access", "open"],
        vec!["--access", "iam"],
        vec!["--access", "authorizer"],
        vec!["--tls-cert", "c"],
        vec!["--tls-key", "k"],
        vec!["--tls-client-ca", "a"],
        vec!["--tls-cert", "c", "--tls-key", "k", "--tls-client-auth", "required"],
        vec!["--tls-cert", "c", "--tls-key", "k", "--tls-client-ca", "a", "--tls-client-auth", "no"],
    ] {
        assert_eq!(serve(&arguments).unwrap_err().exit_code(), 2, "{arguments:?}");
    }
    assert_eq!(checked(["registrar".into()], &Environment::new()).unwrap_err().exit_code(), 2);
}

#[test]
fn addresses_and_base_paths() {
    assert_eq!(serve(&[]).unwrap().listen, "127.0.0.1:8081");
    assert_eq!(serve(&["--listen", "[::1]:0"]).unwrap().listen, "[::1]:0");
    assert_eq!(serve(&["--base-path", "/a/"]).unwrap().settings.http.base_path, "/a");
    assert_eq!(serve(&["--key-file", "a/b"]).unwrap().key_file, Some("a/b".into()));
    assert_eq!(serve(&["--key-file", ""]).unwrap().key_file, None);
}

#[test]
fn bad_settings_are_bad_arguments() {
    let line = ["registrar", "serve"].map(OsString::from);
    let error = checked(line, &Environment::from([("REGISTRAR_GZIP".into(), "maybe".into())])).unwrap_err();
    assert_eq!(error.exit_code(), 2);
    assert_eq!(error.to_string(), "error: REGISTRAR_GZIP=\"maybe\" is not true or false\n");
}

#[test]
fn help_names_every_flag_and_setting() {
    let error = serve(&["--help"]).unwrap_err();
    assert_eq!(error.exit_code(), 0);
    let help = error.to_string();
    for flag in [
        "--listen",
        "--data",
        "--in-memory",
        "--table",
        "--endpoint",
        "--region",
        "--create-table",
        "--base-path",
        "--key-file",
    ] {
        assert!(help.contains(flag), "{flag}");
    }
    for name in ["LISTEN", "DATA", "IN_MEMORY", "TABLE", "ENDPOINT", "REGION", "BASE_PATH", "KEY_FILE"] {
        assert!(help.contains(&format!("REGISTRAR_{name}")), "{name}");
    }
    for about in declared::all().map(registrar_settings::AnySetting::about).filter(|about| about.is_for_serve()) {
        assert_eq!(help.contains(about.name), !about.is_hidden, "{}", about.name);
    }
    assert!(!help.contains("PINS_PER_COMMIT"));
}
