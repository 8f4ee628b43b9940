//! Stores the uses of API keys, the fetches of schemas and the refused requests that the read-only Lambda function
//! reports. That function cannot write to the table, so it logs them, and a CloudWatch subscription delivers the lines
//! here.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use flate2::read::GzDecoder;
use registrar_http::{DAY_MILLIS, KEY_USE};
use registrar_model::{ContextName, Guid, SchemaId, Subject};
use registrar_store::{Fetch, FetchKind, FetchedSchema, KeyId, RefusalNote, Store};
use serde_json::Value;
use std::collections::HashSet;
use std::io::{BufReader, Read};

/// The most bytes that are decompressed from the log data of one event, so that a small event cannot fill the memory.
const MAX_BYTES: u64 = 8 << 20;
const SIDE_BY_SIDE: usize = 16;

/// Stores the uses of API keys, the fetches of schemas and the refused requests that the log lines in an event report.
/// Lambda repeats the event after an error, which at worst counts some refused requests again.
pub(crate) async fn note(store: &Store, event: &Value) -> Result<(), String> {
    let today = store.runtime().now_millis() / DAY_MILLIS;
    let lines = lines(event).ok_or("the event holds no lines of a log")?;
    for (key, day) in uses(&lines, today) {
        store.note_key_use(key, day).await.map_err(|error| error.to_string())?;
    }
    let fetches: Vec<_> = lines.iter().filter_map(|fields| fetch(fields, today)).collect();
    for fetches in fetches.chunks(SIDE_BY_SIDE) {
        let writes = fetches.iter().map(|(fetch, principal, day)| store.note_fetch(fetch, principal, *day));
        futures_util::future::try_join_all(writes).await.map_err(|error| error.to_string())?;
    }
    for refusal in lines.iter().filter_map(refusal).collect::<Vec<_>>() {
        store.note_refusal(&refusal).await.map_err(|error| error.to_string())?;
    }
    Ok(())
}

fn refusal(fields: &Value) -> Option<RefusalNote> {
    let subject = Subject::parse(fields["subject"].as_str()?);
    let request = fields["refusal"].as_str()?.to_owned();
    Some(RefusalNote {
        subject,
        hash: fields["hash"].as_u64()?,
        request,
        count: fields["count"].as_u64()?.try_into().ok()?,
    })
}

/// Unpacks the log lines of an event, and returns the fields of those with the target `KEY_USE`. It skips other lines,
/// such as the one by which CloudWatch tries a new subscription.
fn lines(event: &Value) -> Option<Vec<Value>> {
    let packed = STANDARD.decode(event["awslogs"]["data"].as_str()?).ok()?;
    let data: Value = serde_json::from_reader(BufReader::new(GzDecoder::new(&*packed).take(MAX_BYTES))).ok()?;
    let fields = |logged: &Value| {
        let line: Value = serde_json::from_str(logged["message"].as_str()?).ok()?;
        if line["target"] == KEY_USE { line.get("fields").cloned() } else { None }
    };
    Some(data["logEvents"].as_array()?.iter().filter_map(fields).collect())
}

/// Returns the `day` of a log line, in days since 1970, but no later than `today`. A stored day is never lowered, so a
/// future one would stay.
fn day(fields: &Value, today: u64) -> Option<u64> {
    Some(fields["day"].as_u64()?.min(today))
}

fn uses(lines: &[Value], today: u64) -> HashSet<(KeyId, u64)> {
    lines.iter().filter_map(|fields| KeyId::parse(fields["key_id"].as_str()?).zip(day(fields, today))).collect()
}

/// Returns the fetch that a log line reports, with its principal and its day.
fn fetch(fields: &Value, today: u64) -> Option<(Fetch, String, u64)> {
    let schema = match fields["guid"].as_str() {
        Some(guid) => FetchedSchema::Guid(Guid::parse(guid)?),
        None => {
            FetchedSchema::Id(ContextName::parse(fields["context"].as_str()?)?, SchemaId::new(fields["id"].as_i64()?)?)
        }
    };
    let principal = fields["principal"].as_str()?.to_owned();
    let kind = FetchKind::parse(fields["kind"].as_str()?)?;
    let subject = fields["subject"].as_str().map(Subject::parse);
    Some((Fetch { schema, kind, subject }, principal, day(fields, today)?))
}

#[cfg(test)]
mod tests {
    use super::*;
    use flate2::{Compression, write::GzEncoder};
    use serde_json::json;

    #[test]
    fn only_lines_of_a_use_count_and_none_in_the_future() {
        let id = "0123456789abcdef";
        let line = |target, id, day| json!({"target": target, "fields": {"key_id": id, "day": day}}).to_string();
        for (message, day) in [
            (line(KEY_USE, id, 6), Some(6)),
            (line(KEY_USE, id, 900), Some(7)),
            (line(KEY_USE, "a", 6), None),
            (line("registrar::access", id, 6), None),
            ("CWL CONTROL MESSAGE".to_owned(), None),
        ] {
            let mut packed = GzEncoder::new(Vec::new(), Compression::fast());
            serde_json::to_writer(&mut packed, &json!({"logEvents": [{"message": message}]})).unwrap();
            let event = json!({"awslogs": {"data": STANDARD.encode(packed.finish().unwrap())}});
            assert_eq!(uses(&lines(&event).unwrap(), 7), KeyId::parse(id).zip(day).into_iter().collect(), "{message}");
        }
        assert_eq!(lines(&json!({"awslogs": {"data": "AAAA"}})), None);
    }
}
