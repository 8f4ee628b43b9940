//! Tests of a webhook's pauses between retries, and of the validation of its custom headers.

use super::*;
use serde_json::{Value, json};

fn receiver(headers: &Value) -> Result<Receiver, String> {
    let secret = format!("whsec_{}", "A".repeat(32));
    let described = json!([{"name": "a", "url": "http://127.0.0.1:1", "secrets": [secret], "retrySeconds": [5, 30], "headers": headers}]);
    Ok(Receiver::parse_all(&described.to_string())?.remove(0))
}

#[test]
fn a_receiver_rests_for_its_pause_or_the_time_that_it_has_asked_for() {
    let webhook = Webhook::new(receiver(&json!({})).unwrap(), "source", true).unwrap();
    for (attempts, left, retry_after, rests) in [
        (1, 5, 0, true),
        (1, 0, 0, false),
        (1, 6, 0, false),
        (2, 30, 0, true),
        (3, 1, 0, false),
        (1, 90, 90, true),
        (1, 91, 90, false),
    ] {
        let notes = WebhookNotes { attempts, next_attempt: Some(left * 1_000), retry_after, ..WebhookNotes::default() };
        assert_eq!(
            webhook.wait_before_next_attempt(&notes, 0),
            rests.then_some(NextPoll::After(Duration::from_secs(left))),
            "{notes:?}"
        );
        assert_eq!(
            webhook.wait_before_next_attempt(&WebhookNotes { is_stopped: true, ..notes }, 0),
            Some(NextPoll::Idle)
        );
    }
}

#[test]
fn a_wrong_header_is_refused_without_its_value() {
    for (headers, expected) in [
        (json!({"Webhook-Signature": "hidden"}), "is set by the sender"),
        (json!({"Content-Length": "hidden"}), "is set by the sender"),
        (json!({"X-Token": "hidden\n"}), "is not one line"),
        (json!({"X-Token: hidden": ""}), "no header can have"),
        (json!("X-Token: hidden"), "expected a map"),
    ] {
        let error = receiver(&headers).unwrap_err();
        assert!(error.contains(expected) && !error.contains("hidden"), "{error}");
    }
}
