//! Extracts the records from the output of a Kafka console tool, and skips the tool's own messages.

use std::borrow::Cow;

const KCAT_END: &str = "% Reached end of topic ";
/// The log message with which Kafka's console consumer announces that it stops. The next line has the reason.
const STOPPING: &str = "ERROR Error processing message, terminating consumer process";
/// The exception with which the console consumer stops at the end of the topic, after `--timeout-ms`. Any other reason
/// means that the dump is incomplete.
const TIMEOUT: &str = "org.apache.kafka.common.errors.TimeoutException";
const TOTAL: &str = "Processed a total of ";
const NOTICES: [&str; 9] = [
    TOTAL,
    "The consumer rebalance protocol (KIP-848)",
    "SLF4J",
    "log4j:WARN",
    "% Auto-selecting Consumer mode",
    "Picked up JAVA_TOOL_OPTIONS:",
    "Picked up _JAVA_OPTIONS:",
    "NOTE: Picked up JDK_JAVA_OPTIONS:",
    "OpenJDK 64-Bit Server VM warning:",
];

/// Returns each record in the output of the console consumer, kcat or rpk, with the number of its first line. It skips
/// the tool's own notices, and yields an error where the output shows that the dump is incomplete.
pub(super) fn records(text: &str) -> impl Iterator<Item = Result<(Cow<'_, str>, usize), String>> {
    let mut lines = text.lines().zip(1..).peekable();
    std::iter::from_fn(move || {
        loop {
            let (line, number) = lines.next()?;
            if line.starts_with('[') && line.contains(STOPPING) {
                let reason = lines.next().map_or("", |(reason, _)| reason);
                if !reason.starts_with(TIMEOUT) {
                    return Some(Err(format!(
                        "line {number}: the consumer stopped before the end: {}",
                        quoted(reason)
                    )));
                }
                // A timeout is the normal end of the topic. Skip its stack trace.
                while lines.next_if(|(frame, _)| frame.starts_with("\tat ")).is_some() {}
            } else if let Some(start) = text_before_kcat_notice(line) {
                // kcat buffers its stdout, so its stderr may cut a record in two.
                if !start.is_empty() {
                    let rest = lines.next().map_or("", |(rest, _)| rest);
                    return Some(Ok(([start, rest].concat().into(), number)));
                }
            } else if line == "{" {
                // rpk indents each record unless it gets --pretty-print=false.
                let Some(record) = join_indented_record(&mut lines) else {
                    return Some(Err(format!("line {number}: the record is cut off")));
                };
                return Some(Ok((record.into(), number)));
            } else if !is_notice(line) {
                return Some(Ok((line.into(), number)));
            }
        }
    })
}

/// Joins the lines that follow an opening brace into one record. Returns `None` if the closing brace is missing.
fn join_indented_record<'a>(lines: impl Iterator<Item = (&'a str, usize)>) -> Option<String> {
    let mut record = "{".to_owned();
    for (line, _) in lines {
        record.push_str(line);
        if line == "}" {
            return Some(record);
        }
    }
    None
}

/// Returns how many records Kafka's console consumer says that it has printed, in its "Processed a total of" lines.
/// Returns 0 if the dump has no such line.
pub(super) fn announced(text: &str) -> u64 {
    let totals = text.lines().filter_map(|line| line.strip_prefix(TOTAL)?.split(' ').next()?.parse::<u64>().ok());
    totals.fold(0, u64::saturating_add)
}

fn is_notice(line: &str) -> bool {
    line.trim().is_empty()
        || NOTICES.iter().any(|notice| line.starts_with(notice))
        || (["Option --", "Warning: --"].iter().any(|start| line.starts_with(start)) && line.contains(" is deprecated"))
}

fn text_before_kcat_notice(line: &str) -> Option<&str> {
    let (start, notice) = line.rsplit_once(KCAT_END)?;
    let (topic, offset) = notice.split_once("] at offset ")?;
    (!topic.contains('"') && offset.trim_end_matches(": exiting").parse::<u64>().is_ok()).then_some(start)
}

/// Returns a line in backticks for an error message, shortened if it is long.
pub(super) fn quoted(line: &str) -> String {
    const CHARACTERS: usize = 160;
    format!("`{}`", registrar_text::shorten(line, CHARACTERS))
}
