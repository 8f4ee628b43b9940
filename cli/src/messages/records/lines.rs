//! Reads Kafka records as hex or base64, one on each line or wrapped over several.

use super::WrittenAs;
use crate::failure::Failure;
use crate::messages::buffers::{BYTE_ORDER_MARK, InputBuffer};
use crate::messages::decoder::{Decoder, Record};
use crate::messages::diagnosis::Origin;
use crate::messages::glue;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use registrar_codecs::{Extent, Guess, hex};

/// The line widths at which `od`, `xxd -p`, `openssl`, `basenc`, `base64` and `fold` wrap their output. A line of such
/// a width may continue on the next one.
const WRAP_WIDTHS: [usize; 6] = [32, 47, 60, 64, 76, 80];
/// The most continuation lines of one wrapped hex or base64 message that may look like the prefix of a new message.
/// Each such line makes `decode` parse the message again, to see whether it is complete.
const MAX_AMBIGUOUS_LINES: usize = 1000;

/// Hands each record of a hex or base64 input to the decoder. A record is one line, or several if a tool such as
/// `base64` has wrapped it.
pub(super) fn read(input: &mut InputBuffer, format: WrittenAs, decoder: &mut Decoder<'_>) -> Result<(), Failure> {
    let has_keys = decoder.flags.keys;
    let lack_prefix = decoder.flags.lack_prefix();
    let mut lines_read = 0_usize;
    loop {
        let mut record_end = input.line_end(0, &mut decoder.out)?;
        if input.bytes().starts_with(BYTE_ORDER_MARK) {
            input.consume(BYTE_ORDER_MARK.len());
            continue;
        }
        if record_end == 0 {
            return Ok(());
        }

        let width = input.bytes()[..record_end].trim_ascii().len();
        let mut line_count = 1;
        if WRAP_WIDTHS.contains(&width) && !has_keys && !lack_prefix {
            (record_end, line_count) = find_wrapped_end(input, record_end, format, decoder)?;
        }

        let text = &input.bytes()[..record_end];
        let place = format_args!("{}, line {}", input.name, lines_read + 1);
        // A blank line is skipped, unless it can be an empty message without a prefix, or a null key and value.
        let is_record = width > 0 || lack_prefix || (has_keys && text.contains(&b' '));
        if is_record {
            match parse_key_and_value(text, format, has_keys) {
                Ok([key, value]) => decoder.take(Record::of(key.as_deref(), value.as_deref()), place)?,
                Err(failure) => {
                    decoder.refuse(explain_unreadable_line(failure, text, input.bytes(), &decoder.origin), place)?;
                }
            }
        }

        // The text may end at a byte order mark, after which the same line of the file goes on.
        let ends_with_line_break = matches!(text.last(), Some(b'\n' | b'\r'));
        lines_read += if ends_with_line_break { line_count } else { line_count - 1 };
        input.consume(record_end);
    }
}

/// Decodes the key and the value on a line of hex or base64. With `--keys`, an empty key or value is null.
fn parse_key_and_value(text: &[u8], format: WrittenAs, has_keys: bool) -> Result<[Option<Vec<u8>>; 2], Failure> {
    let word = |text: &[u8]| match text.trim_ascii() {
        b"null" | b"NULL" if format == WrittenAs::Hex || has_keys => Ok(None),
        b"" if has_keys => Ok(None),
        text => bytes(text, format).map(Some),
    };
    if !has_keys {
        return Ok([None, word(text)?]);
    }
    let blank = text.iter().position(|byte| matches!(byte, b' ' | b'\t'));
    let (key, value) = text.split_at(blank.ok_or("with --keys a line has the key, a space and the value")?);
    Ok([word(key)?, word(value)?])
}

fn bytes(text: &[u8], format: WrittenAs) -> Result<Vec<u8>, Failure> {
    let read = if format == WrittenAs::Base64 {
        // The URL form has two other letters, and often no padding.
        let standard = |byte| match byte {
            b'-' => b'+',
            b'_' => b'/',
            other => other,
        };
        let unbroken = || {
            let mut text: Vec<_> =
                text.iter().copied().filter(|byte| !byte.is_ascii_whitespace()).map(standard).collect();
            text.resize(text.len().next_multiple_of(4), b'=');
            text
        };
        STANDARD.decode(text).or_else(|_| STANDARD.decode(unbroken())).map_err(|error| format!("not base64: {error}"))
    } else {
        let text = str::from_utf8(text).map_err(|_| "neither hex nor a message with a prefix; see --format")?;
        hex::parse_dump(text).map_err(|error| error.to_string())
    };
    Ok(read.map_err(|why| format!("{why}; see --format"))?)
}

/// Adds the likely cause to the error for a line that is not valid hex or base64, if one can be guessed. `text` is that
/// line, and `rest` is the buffered input from its start on.
fn explain_unreadable_line(failure: Failure, text: &[u8], rest: &[u8], origin: &Origin) -> Failure {
    match text {
        [0xff, 0xfe, ..] | [0xfe, 0xff, ..] => {
            "a text in UTF-16 begins here; name each file instead of joining them".into()
        }
        // That is a faulty line of hex or base64.
        [b'0', ..] | [b'A', b'A', ..] if !text.starts_with(b"0000000 ") => failure,
        _ => match STANDARD.decode(text.trim_ascii()) {
            // Many words are base64 too, but they have no padding, and their bytes are not Protobuf.
            Ok(bytes) if text.contains(&b'=') || Guess::of(&bytes) == Some(Guess::BareProtobuf) => {
                origin.read_as(WrittenAs::Base64).guessed(failure, &bytes)
            }
            _ => origin.read_as(WrittenAs::Raw).guessed(failure, rest),
        },
    }
}

/// Finds the lines that continue a wrapped message, whose first line ends at the offset `end`. All its lines have the
/// same width, but the last may be shorter. Returns the offset at which the message ends, and its number of lines.
fn find_wrapped_end(
    input: &mut InputBuffer,
    mut end: usize,
    format: WrittenAs,
    decoder: &mut Decoder<'_>,
) -> Result<(usize, usize), Failure> {
    let width = input.bytes()[..end].trim_ascii().len();
    let mut line_count = 1;
    let mut ambiguous_lines = 0;
    let measure_message = |text: &[u8], decoder: &mut Decoder<'_>| decoder.extent(&bytes(text, format)?, false);

    // A message that ends by itself is printed without waiting for the next line.
    if matches!(measure_message(&input.bytes()[..end], decoder), Ok(Some(Extent::Ends { .. }))) {
        return Ok((end, line_count));
    }

    loop {
        let next_end = input.line_end(end, &mut decoder.out)?;
        let next_line = input.bytes()[end..next_end].trim_ascii();
        let Ok(next_bytes) = bytes(next_line, format) else { break };
        if !(1..=width).contains(&next_line.len()) {
            break;
        }

        // A line that looks like Confluent's or Glue's prefix begins a new message, unless this one is incomplete.
        let looks_like_prefix = matches!(next_bytes[..], [0, 0, _, _, _, ..] | [glue::MAGIC, 0 | 5, ..]);
        if looks_like_prefix {
            ambiguous_lines += 1;
            if ambiguous_lines > MAX_AMBIGUOUS_LINES {
                break;
            }
            let needs_more_bytes = matches!(measure_message(&input.bytes()[..end], decoder), Ok(None));
            if !needs_more_bytes {
                break;
            }
        }

        end = next_end;
        line_count += 1;
        if next_line.len() < width {
            break;
        }
    }
    Ok((end, line_count))
}
