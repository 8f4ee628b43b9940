//! Reads the raw bytes of one Kafka message, or of several with a line feed after each. Only the schema tells such a
//! line feed from data.

use crate::failure::{Exit, Failure};
use crate::messages::buffers::InputBuffer;
use crate::messages::decoder::{Decoder, Record, SAFE_FLAGS};
use crate::messages::unfit;
use crate::output::note;
use registrar_codecs::{Extent, after_tombstone};

/// The length of a message's prefix: the magic byte and the schema id.
const PREFIX_BYTES: usize = 5;

pub(super) fn read(input: &mut InputBuffer, decoder: &mut Decoder<'_>) -> Result<(), Failure> {
    if decoder.flags.lack_prefix() || !input.has(1, &mut decoder.out)? {
        input.until(&mut decoder.out, |_| None)?;
        return decoder.take(Record::of(None, Some(input.bytes())), &input.name);
    }
    let mut number = 0_u64;
    while input.has(1, &mut decoder.out)? {
        number += 1;
        let found = next(input, decoder)?;
        let place = format_args!("{}, record {number}", input.name);
        let length = match found {
            Ok((message, length)) => {
                decoder.take(Record::of(None, message.map(|end| &input.bytes()[..end])), place)?;
                length
            }
            Err(failure) => {
                let failure = decoder.damaged(failure, input.bytes());
                decoder.refuse(explained(failure, input.bytes()), place)?;
                let starts_record = |three: &[u8]| three == b"\n\0\0";
                input.until(&mut decoder.out, |bytes| bytes.windows(3).position(starts_record).map(|at| at + 1))?
            }
        };
        input.consume(length);
    }
    Ok(())
}

/// Two lengths in bytes: that of a message (`None` for a tombstone), and that of the input that it takes up, including
/// any line feed after it.
type Lengths = (Option<usize>, usize);

/// Finds where the next message ends in input of `--format raw`, and reads more input as needed. The outer error is a
/// failed read, and the inner error is a record that cannot be decoded.
fn next(input: &mut InputBuffer, decoder: &mut Decoder<'_>) -> Result<Result<Lengths, Failure>, Failure> {
    if input.bytes().starts_with(b"N") {
        input.has(b"NULL\n".len(), &mut decoder.out)?;
    }
    if let Some(rest) = after_tombstone(input.bytes()) {
        return Ok(Ok((None, input.bytes().len() - rest.len())));
    }
    loop {
        let bytes = input.bytes();
        match decoder.extent(bytes, input.is_at_end) {
            Err(failure) => return Ok(Err(failure)),
            Ok(Some(Extent::Ends { rest })) if rest > 0 || input.is_at_end => {
                return Ok(ended(bytes, bytes.len() - rest));
            }
            Ok(Some(Extent::Open)) if input.is_at_end => return Ok(open(bytes, decoder)),
            Ok(_) => input.more(&mut decoder.out)?,
        }
    }
}

fn ended(bytes: &[u8], end: usize) -> Result<Lengths, Failure> {
    match &bytes[end..] {
        [b'\n', ..] => Ok((Some(end), end + 1)),
        // JSON may have white space after its value. The other languages refuse it when they are decoded.
        rest if rest.trim_ascii().is_empty() => Ok((Some(bytes.len()), bytes.len())),
        _ => Err(unfit(format_args!(
            "the message ends after {end} bytes, and no line feed follows; is it of another schema?"
        ))),
    }
}

/// Treats the rest of the input as one message, for a schema that does not say where a message ends. Fails if the input
/// seems to have several messages.
fn open(bytes: &[u8], decoder: &mut Decoder<'_>) -> Result<Lengths, Failure> {
    let prefix = &bytes[..PREFIX_BYTES.min(bytes.len())];
    // Only the Avro schema `bytes` takes a line feed after its end for data, too.
    let takes_anything = matches!(decoder.extent(&[bytes, b"\n"].concat(), true), Ok(Some(Extent::Open)));
    if takes_anything && bytes.windows(1 + prefix.len()).any(|part| part[0] == b'\n' && part[1..] == *prefix) {
        return Err(unfit("the input seems to have several messages, and their schema does not say where they end"));
    }
    if takes_anything && bytes.ends_with(b"\n") {
        note(&format!(
            "warning: the last line feed is taken for a part of the message; if a tool added it, {SAFE_FLAGS}"
        ));
    }
    Ok((Some(bytes.len()), bytes.len()))
}

/// Adds a hint to the error for raw input that cannot be decoded, if `bytes` suggest a cause. For example, they may
/// hold several records, or a length in front of each message.
fn explained(failure: Failure, bytes: &[u8]) -> Failure {
    match (failure.exit(), bytes) {
        (Exit::NotFound | Exit::Finding, [0, _, _, 5..=255, 0, 0, ..] | [0, _, 1..=255, _, 0, 0, ..]) => {
            failure.kind.because(format!("{failure}; if each message follows its length, add --format length"))
        }
        (Exit::Finding, [0, 0, ..] | [1 | 3, ..]) if bytes.contains(&b'\n') => {
            unfit(format_args!("{failure}; if these are several records, {SAFE_FLAGS}"))
        }
        (Exit::Finding, _) if bytes.windows(3).any(|next| next == b"\n\0\0") => {
            unfit(format_args!("{failure}; if this is the rest of a record with a line feed, {SAFE_FLAGS}"))
        }
        _ => failure,
    }
}
