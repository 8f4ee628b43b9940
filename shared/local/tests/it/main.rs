//! A registry inside a test, as its users start it.

use registrar_local::{Exit, LocalRegistry, Transport, calls, json};
use std::io::{Read, Write};
use std::net::TcpStream;

/// A blocking request, as many serializers make it.
fn get(url: &str, path: &str) -> std::io::Result<String> {
    let mut stream = TcpStream::connect(url.trim_start_matches("http://"))?;
    write!(stream, "GET {path} HTTP/1.0\r\n\r\n")?;
    let mut response = String::new();
    stream.read_to_string(&mut response)?;
    Ok(response)
}

#[test]
fn it_needs_no_runtime_and_ends_with_its_value() {
    let registry = LocalRegistry::with_settings(None, &[("REGISTRAR_COMPATIBILITY_LEVEL", "FULL")]).unwrap();
    let url = registry.listen().unwrap();
    assert!(get(&url, "/config").unwrap().ends_with(r#"{"compatibilityLevel":"FULL"}"#));
    drop(registry);
    assert!(get(&url, "/config").is_err());
}

#[tokio::test]
async fn a_blocking_client_on_the_only_thread_sees_what_the_typed_client_wrote() {
    let (registry, other) = (LocalRegistry::in_memory().unwrap(), LocalRegistry::in_memory().unwrap());
    registry.client().call(calls::register("s", json!({"schema": "\"int\""}))).await.unwrap();
    assert!(get(&registry.listen().unwrap(), "/subjects").unwrap().ends_with(r#"["s"]"#));
    assert!(get(&other.listen().unwrap(), "/subjects").unwrap().ends_with("[]"));
}

#[tokio::test]
async fn a_folder_is_locked_while_it_is_open_and_keeps_its_schemas() {
    let folder = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("local-{}", std::process::id()));
    let registry = LocalRegistry::in_folder(&folder).unwrap();
    registry.client().call(calls::register("s", json!({"schema": "\"int\""}))).await.unwrap();
    let _open_connection = TcpStream::connect(registry.listen().unwrap().trim_start_matches("http://")).unwrap();
    assert!(LocalRegistry::in_folder(&folder).is_err());
    drop(registry);

    let closed = LocalRegistry::with_settings(Some(&folder), &[("REGISTRAR_ACCESS", "keys")]).unwrap();
    assert_eq!(closed.client().call(calls::subjects()).await.unwrap(), ["s"]);
    assert!(get(&closed.listen().unwrap(), "/subjects").unwrap().starts_with("HTTP/1.0 401"));
    drop(closed);
    std::fs::remove_dir_all(folder).unwrap();
}

#[test]
fn a_wrong_setting_is_named() {
    for (name, value) in
        [("REGISTRAR_LEVEL", "FULL"), ("REGISTRAR_COMPATIBILITY_LEVEL", "most"), ("REGISTRAR_BASE_PATH", "/a")]
    {
        let failure = LocalRegistry::with_settings(None, &[(name, value)]).err().unwrap();
        assert!(failure.exit() == Exit::Usage && failure.message.contains(name), "{failure}");
    }
}
