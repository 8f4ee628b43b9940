//! Bytes as hexadecimal text.
//!
//! ```
//! use registrar_codecs::hex;
//!
//! let bytes = hex::parse_dump("00000000: 0000 0000 012a    .....*")?;
//! assert_eq!(hex::print(&bytes), "00000000012a");
//! # Ok::<(), registrar_codecs::CodecError>(())
//! ```

use crate::error::{CodecError, Result};
use crate::limits::MAX_MESSAGE_BYTES;

/// Returns `bytes` as hex text, with two lower-case digits for each byte.
pub fn print(bytes: &[u8]) -> String {
    bytes.iter().flat_map(|byte| digits(*byte)).map(char::from).collect()
}

/// Appends two lower-case hex digits for each byte to `out`: the text that [`print()`] returns.
pub fn append(out: &mut Vec<u8>, bytes: &[u8]) {
    out.reserve(2 * bytes.len());
    for byte in bytes {
        out.extend_from_slice(&digits(*byte));
    }
}

fn digits(byte: u8) -> [u8; 2] {
    const DIGITS: &[u8; 16] = b"0123456789abcdef";
    [DIGITS[usize::from(byte >> 4)], DIGITS[usize::from(byte & 15)]]
}

/// Parses hex text that has no separators, which is the usual case. Returns `None` for any other text.
fn parse_dense(text: &[u8]) -> Option<Vec<u8>> {
    // A table has no branches to mispredict.
    const VALUES: [u8; 256] = {
        let mut values = [u8::MAX; 256];
        let mut value = 0;
        while value < 16 {
            let digit = if value < 10 { b'0' + value } else { b'a' + value - 10 };
            (values[digit as usize], values[digit.to_ascii_uppercase() as usize]) = (value, value);
            value += 1;
        }
        values
    };
    let (pairs, []) = text.as_chunks() else { return None };
    let mut bytes = Vec::with_capacity(pairs.len());
    for &[high, low] in pairs {
        let high = VALUES[usize::from(high)];
        let low = VALUES[usize::from(low)];
        if high | low > 15 {
            return None;
        }
        bytes.push((high << 4) | low);
    }
    Some(bytes)
}

/// Parses hex text into bytes. White space, commas, colons, `0x` and `\x` may stand between the pairs of digits.
pub fn parse(text: &str) -> Result<Vec<u8>> {
    if let Some(bytes) = parse_dense(text.as_bytes()) {
        return Ok(bytes);
    }
    let text = text.replace("0x", " ").replace("\\x", " ").replace([',', ':'], " ");
    let byte = |pair: &[u8]| {
        let digit = |index: usize| char::from(*pair.get(index)?).to_digit(16);
        let byte = digit(0).zip(digit(1)).and_then(|(high, low)| u8::try_from(high * 16 + low).ok());
        byte.ok_or_else(|| CodecError::new(format_args!("\"{}\" is not two hexadecimal digits", pair.escape_ascii())))
    };
    text.split_whitespace().flat_map(|word| word.as_bytes().chunks(2)).map(byte).collect()
}

/// Parses the output of `xxd` or `hexdump -C` into bytes. Any other text is read as plain hex, by [`parse`].
pub fn parse_dump(text: &str) -> Result<Vec<u8>> {
    let text = text.trim();
    let is_xxd = text.starts_with("00000000: ");
    if !(is_xxd || text.starts_with("00000000  ") && text.contains('|')) {
        return parse(text);
    }
    let mut dump = Dump { before_characters: if is_xxd { "  " } else { "|" }, ..Dump::default() };
    for (number, line) in (1..).zip(text.lines().flat_map(|line| line.trim().split('\r'))) {
        dump.read(line.trim()).map_err(|error| CodecError::new(format_args!("line {number}: {error}")))?;
    }
    Ok(dump.bytes)
}

/// The state of parsing the output of `xxd` or `hexdump -C`, whose lines have an offset, hex digits and characters.
#[derive(Default)]
struct Dump {
    before_characters: &'static str,
    bytes: Vec<u8>,
    last_line: Vec<u8>,
    /// Whether the dump has just had a `*` line, which means that the line before it repeats up to the next offset.
    repeats: bool,
}

impl Dump {
    fn read(&mut self, line: &str) -> Result<()> {
        if line == "*" {
            self.repeats = true;
            return Ok(());
        }
        let (offset, rest) = line.split_once([':', ' ']).unwrap_or((line, ""));
        let offset = usize::from_str_radix(offset, 16).ok().filter(|offset| *offset <= MAX_MESSAGE_BYTES);
        let offset = offset.ok_or_else(|| CodecError::new(format_args!("no offset of at most {MAX_MESSAGE_BYTES}")))?;
        if std::mem::take(&mut self.repeats) {
            self.bytes.extend(self.last_line.iter().cycle().take(offset.saturating_sub(self.bytes.len())));
        }
        if offset != self.bytes.len() {
            return Err(CodecError::new(format_args!("the offset should be {:08x}", self.bytes.len())));
        }
        self.last_line = parse(rest.split_once(self.before_characters).map_or(rest, |(digits, _)| digits))?;
        self.bytes.extend(&self.last_line);
        Ok(())
    }
}
