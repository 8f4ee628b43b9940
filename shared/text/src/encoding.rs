//! Decodes the bytes of a text file, or of one line, to a string, handling byte order marks, UTF-16 and line ends.

use encoding_rs::{DecoderResult, Encoding, UTF_8};
use std::io::{self, ErrorKind};

const MARK: char = '\u{feff}';
const REMEDY: &str = "save the file as UTF-8";

/// Decodes the bytes of a text file, which are UTF-8, or UTF-16 with a byte order mark. The result has no byte order
/// mark, and `\n` as its line end. Bytes that cannot be decoded are an error that names their line.
pub fn decode(bytes: &[u8]) -> io::Result<String> {
    check_start(bytes)?;

    let mut decoder = UTF_8.new_decoder();
    let capacity = decoder.max_utf8_buffer_length_without_replacement(bytes.len());
    let mut text = String::with_capacity(capacity.ok_or(ErrorKind::FileTooLarge)?);
    let (result, _) = decoder.decode_to_string_without_replacement(bytes, &mut text, true);

    let mut text = with_line_feeds(text);
    if result != DecoderResult::InputEmpty {
        return Err(invalid(format!("line {}: {}", text.split('\n').count(), undecodable(decoder.encoding()))));
    }
    text.shrink_to_fit();
    Ok(text)
}

/// Decodes a text like [`decode`], but as ISO 8859-1 if it has no byte order mark and is not UTF-8.
pub fn decode_latin1(bytes: &[u8]) -> io::Result<String> {
    if Encoding::for_bom(bytes).is_some() || str::from_utf8(bytes).is_ok() {
        return decode(bytes);
    }
    check_start(bytes)?;
    Ok(with_line_feeds(encoding_rs::mem::decode_latin1(bytes).into_owned()))
}

/// Returns one line of a [`TextStream`](crate::TextStream) without its line end, and without the byte order mark that a line may begin
/// with if files were concatenated.
pub fn line(bytes: &[u8]) -> io::Result<&str> {
    check_start(bytes)?;
    let text = str::from_utf8(bytes).map_err(|_| invalid(undecodable(UTF_8)))?;
    Ok(secret(text))
}

/// Returns a secret without what an editor or `echo` adds: a byte order mark and final line ends.
pub fn secret(text: &str) -> &str {
    text.trim_start_matches(MARK).trim_end_matches(['\n', '\r'])
}

/// Trims the bytes of a key as [`secret`] trims a text. Bytes that are not text lose only one final line feed, since
/// any byte may be a part of a binary key.
pub fn secret_bytes(bytes: &[u8]) -> Vec<u8> {
    let converted = || decode(bytes).ok().filter(|text| text.is_ascii());
    match String::from_utf8(bytes.to_vec()).ok().or_else(converted) {
        Some(text) => secret(&text).into(),
        None => bytes.strip_suffix(b"\n").unwrap_or(bytes).to_vec(),
    }
}

/// Fails if the first bytes show that a file is not text: it is a ZIP or gzip file, or has a NUL among its first
/// characters. A parser would only report a wrong character, which nobody can see.
pub fn check_start(bytes: &[u8]) -> io::Result<()> {
    let problem = match bytes {
        [0, ..] | [_, 0, ..] | [0xff, 0xfe, 0, 0, ..] => format!("line 1: it has a NUL character; {REMEDY}"),
        [b'P', b'K', 3, 4, ..] => format!("it is a ZIP archive or an office document, not text; {REMEDY} text"),
        [0x1f, 0x8b, ..] => "it is compressed with gzip; unpack it".to_owned(),
        _ => return Ok(()),
    };
    Err(invalid(problem))
}

fn with_line_feeds(mut text: String) -> String {
    if text.contains('\r') {
        // A carriage return alone ends lines only in a file that has no line feed, as Excel for Mac saves it.
        text = if text.contains('\n') {
            text.replace("\r\r\n", "\n").replace("\r\n", "\n")
        } else {
            text.replace('\r', "\n")
        };
    }
    if text.contains(MARK) {
        // Files that were joined have a mark at the start of a line.
        text = text.split_inclusive('\n').map(|line| line.trim_start_matches(MARK)).collect();
    }
    text
}

pub(crate) fn undecodable(encoding: &'static Encoding) -> String {
    format!("it has bytes that are not {}; {REMEDY}", encoding.name())
}

fn invalid(problem: String) -> io::Error {
    io::Error::new(ErrorKind::InvalidData, problem)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_saved_form_gives_the_clean_text() {
        let clean = "ä 𝄞\nb\n";
        let marked = "\u{feff}ä 𝄞\r\nb\r\n";
        let little: Vec<u8> = marked.encode_utf16().flat_map(u16::to_le_bytes).collect();
        let big: Vec<u8> = marked.encode_utf16().flat_map(u16::to_be_bytes).collect();
        for form in [marked.as_bytes(), &little, &big, "ä 𝄞\rb\r".as_bytes(), "\u{feff}ä 𝄞\n\u{feff}b\n".as_bytes()]
        {
            assert_eq!(decode(form).unwrap(), clean);
        }
    }

    #[test]
    fn undecodable_bytes_are_refused_with_their_line() {
        let refused: [(&[u8], _); 6] = [
            (b"a\n// \xe4", "line 2: it has bytes that are not UTF-8"),
            (b"\xef\xbf\xbd\r\r# \xe4", "line 3: it has bytes that are not UTF-8"),
            (b"\xff\xfe\n\0\0\xd8a\0", "line 2: it has bytes that are not UTF-16LE"),
            (b"\xff\xfea", "line 1: it has bytes that are not UTF-16LE"),
            (b"{\0}\0", "line 1: it has a NUL character"),
            (b"\xff\xfe\0\0a\0\0\0", "line 1: it has a NUL character"),
        ];
        for (bytes, cause) in refused {
            assert_eq!(decode(bytes).unwrap_err().to_string(), format!("{cause}; save the file as UTF-8"));
        }
    }

    #[test]
    fn latin1_is_read_only_where_it_is_asked_for() {
        assert_eq!(decode_latin1(b"\xe4\r\n").unwrap(), "ä\n");
        assert_eq!(decode_latin1("ä".as_bytes()).unwrap(), "ä");
    }

    #[test]
    fn a_secret_keeps_its_spaces() {
        assert_eq!(secret("\u{feff} a b \r\n"), " a b ");
    }

    #[test]
    fn a_binary_secret_is_not_taken_for_text() {
        assert_eq!(secret_bytes(b"\xff\xfea\0\r\0\n\0"), b"a");
        assert_eq!(secret_bytes(b"\xff\xfe\x80\x90a\r\n"), b"\xff\xfe\x80\x90a\r");
    }
}
