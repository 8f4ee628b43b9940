//! Appends copies of the audit events to a file, as one line of JSON each.

use registrar_http::audit::AuditSink;
use registrar_store::EventId;
use registrar_text::explain_denial;
use serde_json::Value;
use std::fs::File;
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};

/// How many bytes at the end of the audit file are read to find the last event that was written. That is more than two
/// lines of the greatest length.
const TAIL_BYTES: u64 = 128 << 10;

/// The file to which audit events are appended. It is opened for each batch, so it can be moved away at any time.
pub(super) struct AuditFile(pub(super) PathBuf);

impl AuditSink for AuditFile {
    async fn deliver(&mut self, events: &[(EventId, String)]) -> Result<(), String> {
        let path = self.0.clone();
        let events = events.to_vec();
        let appended = tokio::task::spawn_blocking(move || append(&path, &events)).await;
        appended.map_err(io::Error::from).flatten().map_err(|error| format!("{}: {error}", self.0.display()))
    }
}

fn append(path: &Path, events: &[(EventId, String)]) -> io::Result<()> {
    let mut options = File::options();
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o640);
    let mut file =
        options.read(true).append(true).create(true).open(path).map_err(|error| explain_denial(error, path, None))?;
    let mut tail = Vec::new();
    file.seek(SeekFrom::Start(file.metadata()?.len().saturating_sub(TAIL_BYTES)))?;
    (&file).take(TAIL_BYTES).read_to_end(&mut tail)?;
    file.write_all(&missing(&tail, events))?;
    file.sync_all()?;
    // The name of a new file is durable only with its folder.
    path.parent().map_or(Ok(()), |folder| File::open(folder)?.sync_all())
}

/// Returns the bytes of a batch of events that a file which ends in `tail` still lacks. A crash or a full disk may have
/// left any beginning of the batch in the file.
fn missing(tail: &[u8], events: &[(EventId, String)]) -> Vec<u8> {
    let mut lines = tail.rsplit(|&byte| byte == b'\n');
    let begun = lines.next().unwrap_or_default();
    let last = lines.next().and_then(event_id);
    let written = events.iter().position(|(id, _)| Some(*id) == last).map_or(0, |at| at + 1);
    let text: Vec<u8> = events[written..].iter().flat_map(|(_, line)| line.bytes().chain(*b"\n")).collect();
    text.strip_prefix(begun).map_or_else(|| [&b"\n"[..], &text].concat(), <[u8]>::to_vec)
}

fn event_id(line: &[u8]) -> Option<EventId> {
    EventId::parse(serde_json::from_slice::<Value>(line).ok()?["eventId"].as_str()?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_batch_that_was_cut_at_any_byte_is_completed() {
        let events =
            [1, 2, 3].map(|micros| EventId { micros, random: 0 }).map(|id| (id, format!(r#"{{"eventId":"{id}"}}"#)));
        let whole = format!("other text\n{}\n{}\n{}\n", events[0].1, events[1].1, events[2].1).into_bytes();
        for cut in "other text".len()..=whole.len() {
            assert_eq!(missing(&whole[..cut], &events), whole[cut..], "after {cut} bytes");
        }
    }
}
