//! Tests the response that a client gets if the key management service (KMS) fails to wrap a key. Nothing is stored
//! then.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

use bytes::Bytes;
use http::Request;
use registrar_harness::{TestTable, instant_runtime, over_every_table};
use registrar_http::{HttpOptions, HttpService, service};
use registrar_registry::{KeyMaterial, KeyProvider, KmsCall, KmsError, Settings};
use serde_json::{Value, json};
use std::sync::{Arc, Mutex};

/// A KMS that wraps a key as itself, after it has answered these errors.
#[derive(Debug)]
struct Failing(Mutex<Vec<KmsError>>);

impl Failing {
    fn respond<T: Send + 'static>(&self, success: T) -> KmsCall<'_, T> {
        Box::pin(std::future::ready(self.0.lock().unwrap().pop().map_or(Ok(success), Err)))
    }
}

impl KeyProvider for Failing {
    fn has(&self, _: &str, _: &str) -> bool {
        true
    }

    fn wrap<'a>(&'a self, _: &'a str, material: &'a KeyMaterial) -> KmsCall<'a, Vec<u8>> {
        self.respond(material.reveal().to_vec())
    }

    fn unwrap<'a>(&'a self, _: &'a str, wrapped: &'a [u8]) -> KmsCall<'a, KeyMaterial> {
        self.respond(KeyMaterial::new(wrapped.to_vec()))
    }
}

async fn ask(service: &HttpService, method: &str, path: &str, body: &Value) -> Value {
    let request = Request::builder().method(method).uri(format!("/dek-registry/v1/keks{path}"));
    let answer = Box::pin(service.respond(request.body(Bytes::from(body.to_string())).unwrap())).await;
    serde_json::from_slice(answer.body()).unwrap()
}

async fn only_a_passing_failure_is_tried_again(table: TestTable) {
    let why = || "arn:aws:sts::111122223333:assumed-role/writer".to_owned();
    let failed = (50070, "The KMS could not wrap or unwrap a DEK with the key of 'k'");
    for (errors, refusal) in [
        (vec![KmsError::Transient(why()); 3], None),
        (vec![KmsError::Transient(why()); 2_000], Some(failed)),
        (vec![KmsError::Failed(why())], Some(failed)),
        (vec![KmsError::Denied(why())], Some((40370, "The KMS denies this server the key of 'k'"))),
    ] {
        let settings = Settings { key_providers: vec![Arc::new(Failing(errors.into()))], ..Settings::default() };
        let service = service(table.registry(instant_runtime(1)).await.registry_with(settings), HttpOptions::default());
        ask(&service, "POST", "", &json!({"name": "k", "kmsType": "any", "kmsKeyId": "id", "shared": true})).await;
        let answer = ask(&service, "POST", "/k/deks/s", &json!({})).await;
        let subjects = ask(&service, "GET", "/k/deks", &Value::Null).await;
        match refusal {
            Some((code, message)) => {
                assert_eq!((answer, subjects), (json!({"error_code": code, "message": message}), json!([])));
            }
            None => assert!(answer["keyMaterial"].is_string() && subjects == json!(["s"]), "{answer}"),
        }
    }
}

over_every_table!(only_a_passing_failure_is_tried_again);
