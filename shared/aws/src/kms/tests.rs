//! Tests of the calls to AWS KMS, against a fake server: which requests are sent, and how each response is handled.

use super::*;
use crate::data_keys;
use aws_credential_types::Credentials;
use registrar_harness::{TestTable, scripted_server};
use registrar_net::{AwsEndpoint, Proxies, Trust};
use registrar_store::{Keyring, Runtime};
use tokio::net::TcpSocket;

const PLAINTEXT: &str = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";

/// A socket that refuses connections, because it does not listen. Nobody else can take its port while it lives.
fn closed_port() -> TcpSocket {
    let socket = TcpSocket::new_v4().unwrap();
    socket.bind("127.0.0.1:0".parse().unwrap()).unwrap();
    socket
}

fn kms(endpoint: &str) -> AwsClient {
    AwsClient {
        service: SERVICE,
        region: "eu-west-1".into(),
        endpoint: AwsEndpoint::default().unless(Some(endpoint.into())),
        credentials: Credentials::new("AKID", "secret", Some("session".into()), None, "test"),
        trust: Trust::AmazonFirst,
        proxies: Proxies::default(),
        runtime: Runtime::system(),
    }
}

fn decrypted() -> (u16, String) {
    (200, json!({ "KeyId": "arn:aws:kms:eu-west-1:1:key/1", "Plaintext": PLAINTEXT }).to_string())
}

async fn read(value: &str, endpoint: &str) -> Result<Keyring, String> {
    let store = TestTable::Embedded.not_made(Runtime::system()).store;
    data_keys::decrypt_all(Some(value), || Ok(kms(endpoint)), || store.retry_budget()).await.map(|keys| keys.keyring)
}

#[tokio::test]
async fn one_signed_request_a_key() {
    let (endpoint, asked) = scripted_server(vec![decrypted()]);
    let key = decrypt(&kms(&endpoint), "Q0lQSEVS").await.unwrap();
    assert_eq!((key.plaintext, &*key.key_arn), ((0..32).collect(), "arn:aws:kms:eu-west-1:1:key/1"));
    let asked = asked.join().unwrap();
    let (head, body) = asked[0].split_once("\r\n\r\n").unwrap();
    assert!(head.starts_with("post / http/1.1\r\n"), "{head}");
    for line in [
        "content-type: application/x-amz-json-1.1",
        "x-amz-target: trentservice.decrypt",
        "x-amz-security-token: session",
        "/eu-west-1/kms/aws4_request, ",
        "signedheaders=content-type;host;x-amz-date;x-amz-security-token;x-amz-target, signature=",
    ] {
        assert!(head.contains(line), "{line}: {head}");
    }
    let body: Value = serde_json::from_str(body).unwrap();
    assert_eq!(body, json!({ "CiphertextBlob": "Q0lQSEVS", "EncryptionContext": { "registrar": "metadata" } }));
}

/// The signature is the one that botocore, AWS's own signer for Python, makes of the same request at the same time.
#[test]
fn the_signature_is_that_of_others() {
    let kms = AwsClient { endpoint: AwsEndpoint::default(), runtime: registrar_harness::instant_runtime(1), ..kms("") };
    let request = kms.request("Decrypt", &body("Q0lQSEVS")).unwrap();
    assert_eq!(request.headers()["x-amz-date"], "20240101T000000Z");
    let authorization = request.headers()["authorization"].to_str().unwrap();
    let signature = authorization.split("Signature=").nth(1).unwrap();
    assert_eq!(signature, "d179e949c3296592969ee81c9abac3640c07f7b8875d098ffa7b3bf04a2a75ec", "{authorization}");
}

#[tokio::test]
async fn keys_are_asked_for_in_order_and_the_first_encrypts() {
    let (endpoint, asked) = scripted_server(vec![decrypted(), decrypted()]);
    let keys = read("new:TmV3, old:T2xk", &endpoint).await.unwrap();
    assert_eq!(format!("{keys:?}"), "Keyring(Some(Keys { seals: DataKey(new), older: [DataKey(old)] }))");
    let asked = asked.join().unwrap();
    assert!(asked[0].contains("TmV3") && asked[1].contains("T2xk"), "{asked:?}");
}

#[tokio::test]
async fn without_a_value_kms_is_not_asked() {
    for value in [None, Some(""), Some(" ")] {
        let never = || Err("asked".to_owned());
        let store = TestTable::Embedded.not_made(Runtime::system()).store;
        let keys = data_keys::decrypt_all(value, never, || store.retry_budget()).await.unwrap().keyring;
        assert_eq!(format!("{keys:?}"), format!("{:?}", Keyring::default()));
    }
}

#[tokio::test]
async fn what_passes_is_asked_again() {
    let throttled = json!({ "__type": "ThrottlingException", "message": "slow down" }).to_string();
    let (endpoint, asked) = scripted_server(vec![(400, throttled), (500, String::new()), decrypted()]);
    read("a:QQ==", &endpoint).await.unwrap();
    assert_eq!(asked.join().unwrap().len(), 3);
}

#[tokio::test]
async fn what_does_not_pass_is_said() {
    let denied = json!({ "__type": "com.amazonaws.kms#AccessDeniedException", "Message": "no" }).to_string();
    let short = json!({ "Plaintext": "AAEC" }).to_string();
    for (status, body, message) in [
        (400, denied, "key 'a': AccessDeniedException: no (HTTP 400)"),
        (400, "<html>".to_owned(), "key 'a': no error name: no message (HTTP 400)"),
        (200, "{}".to_owned(), "key 'a': the response holds no key"),
        (200, short, "key 'a' has 3 bytes, not 32"),
    ] {
        let (endpoint, asked) = scripted_server(vec![(status, body)]);
        assert_eq!(read("a:QQ==", &endpoint).await.unwrap_err(), message);
        asked.join().unwrap();
    }
    assert_eq!(read("a", "http://127.0.0.1:1").await.unwrap_err(), "not NAME:CIPHERTEXT");
    let (endpoint, asked) = scripted_server(vec![decrypted(), decrypted()]);
    assert_eq!(read("a:QQ==,a:QQ==", &endpoint).await.unwrap_err(), "there are two keys named 'a'");
    asked.join().unwrap();
}

#[tokio::test]
async fn whom_it_cannot_reach_is_said() {
    let closed = closed_port();
    let nobody = closed.local_addr().unwrap();
    let endpoint = format!("http://{nobody}");
    let Err(AwsError::Transient(why)) = decrypt(&kms(&endpoint), "QQ==").await else { panic!("an answer") };
    assert!(why.starts_with(&format!("no response from {endpoint}: ")) && why.contains("refused"), "{why}");
}

#[tokio::test]
async fn a_call_goes_through_the_proxy() {
    let closed = closed_port();
    let nobody = closed.local_addr().unwrap();
    let (proxy, asked) = scripted_server(vec![decrypted()]);
    let proxies = Proxies::read(|name| (name == "HTTP_PROXY").then(|| proxy.clone()));
    decrypt(&AwsClient { proxies, ..kms(&format!("http://{nobody}")) }, "QQ==").await.unwrap();
    assert!(asked.join().unwrap()[0].starts_with(&format!("post http://{nobody}/ http/1.1\r\n")));
}

#[test]
fn endpoints() {
    for (region, expected) in [
        ("eu-west-1", "https://kms.eu-west-1.amazonaws.com"),
        ("us-gov-west-1", "https://kms.us-gov-west-1.amazonaws.com"),
        ("cn-north-1", "https://kms.cn-north-1.amazonaws.com.cn"),
    ] {
        assert_eq!(
            AwsClient { region: region.into(), endpoint: AwsEndpoint::default(), ..kms("") }.endpoint(),
            expected
        );
    }
}
