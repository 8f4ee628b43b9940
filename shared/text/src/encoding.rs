//! Decodes the bytes of a text file, or of one line, to a string, handling byte order marks, UTF-16 and line ends.

use crate::comments::Comments;
use crate::stream::TextStream;
use std::io::{self, ErrorKind, Read};

const MARK: char = '\u{feff}';
const REMEDY: &str = "save the file as UTF-8";

/// Decodes the bytes of a text file, which are UTF-8, or UTF-16 with a byte order mark. The result has no byte order
/// mark, and `\n` as its line end. Bytes that are not UTF-8 are an error, except within `comments`.
pub fn decode(bytes: &[u8], comments: Comments) -> io::Result<String> {
    let bytes = match String::from_utf8(unmarked(bytes)?) {
        Ok(text) => return Ok(with_line_feeds(text)),
        Err(error) => error.into_bytes(),
    };
    let places = comments.find(&bytes);
    let mut text = String::with_capacity(bytes.len());
    let mut at = 0;
    for chunk in bytes.utf8_chunks() {
        text.push_str(chunk.valid());
        at += chunk.valid().len();
        for &byte in chunk.invalid() {
            if !places.get(places.partition_point(|place| place.end <= at)).is_some_and(|place| place.contains(&at)) {
                return Err(invalid(format!("line {}: {}", text.split('\n').count(), not_utf8(byte))));
            }
            text.push(char::from(byte));
            at += 1;
        }
    }
    Ok(with_line_feeds(text))
}

/// Like [`decode`], but a text that is not UTF-8 is ISO 8859-1 throughout.
pub(crate) fn decode_latin1(bytes: &[u8]) -> io::Result<String> {
    let text = String::from_utf8(unmarked(bytes)?);
    Ok(with_line_feeds(text.unwrap_or_else(|error| error.as_bytes().iter().copied().map(char::from).collect())))
}

/// Returns one line of a [`TextStream`] without its line end, and without the byte order mark that a line may begin
/// with if files were concatenated.
pub fn line(bytes: &[u8]) -> io::Result<&str> {
    check_start(bytes)?;
    let text = str::from_utf8(bytes).map_err(|error| invalid(not_utf8(bytes[error.valid_up_to()])))?;
    Ok(secret(text))
}

/// Returns a secret without what an editor or `echo` adds: a byte order mark and final line ends.
pub fn secret(text: &str) -> &str {
    text.trim_start_matches(MARK).trim_end_matches(['\n', '\r'])
}

/// Trims the bytes of a key as [`secret`] trims a text. Bytes that are not text lose only one final line feed, since
/// any byte may be a part of a binary key.
pub fn secret_bytes(bytes: &[u8]) -> Vec<u8> {
    let converted =
        || unmarked(bytes).ok().filter(|plain| plain.is_ascii()).and_then(|plain| String::from_utf8(plain).ok());
    match String::from_utf8(bytes.to_vec()).ok().or_else(converted) {
        Some(text) => secret(&text).into(),
        None => bytes.strip_suffix(b"\n").unwrap_or(bytes).to_vec(),
    }
}

fn unmarked(bytes: &[u8]) -> io::Result<Vec<u8>> {
    let mut plain = Vec::with_capacity(bytes.len());
    TextStream::new(bytes).read_to_end(&mut plain)?;
    check_start(&plain)?;
    Ok(plain)
}

/// Fails if the first bytes show a ZIP or gzip file, or UTF-16 without a byte order mark. A parser would only report a
/// wrong first character, which nobody can see.
pub fn check_start(bytes: &[u8]) -> io::Result<()> {
    let problem = match bytes {
        [0, 1..=127, 0, 1..=127, ..] | [1..=127, 0, 1..=127, 0, ..] => "it looks like UTF-16 without a byte order mark",
        [b'P', b'K', 3, 4, ..] => "it is a ZIP archive or an office document, not text",
        [0x1f, 0x8b, ..] => return Err(invalid("it is compressed with gzip; unpack it".to_owned())),
        _ => return Ok(()),
    };
    Err(invalid(format!("{problem}; {REMEDY} text")))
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

fn not_utf8(byte: u8) -> String {
    format!("the byte 0x{byte:02X} is not UTF-8, perhaps Latin-1 or Windows-1252; {REMEDY}")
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
            assert_eq!(decode(form, Comments::None).unwrap(), clean);
        }
    }

    #[test]
    fn latin1_is_read_in_comments_only() {
        assert_eq!(decode(b"a /* \xe4\n\xfc */ // \xa9", Comments::Slashes).unwrap(), "a /* ä\nü */ // ©");
        assert_eq!(decode(b"a = 1 # it's \xe4\n", Comments::Hash).unwrap(), "a = 1 # it's ä\n");
        let refused: [(&[u8], _); 4] = [
            (b"// \xfc\n\"http://\xe4\"", Comments::Slashes),
            (b"\na#\xe4", Comments::Hash),
            (b"-- a\n\xe4", Comments::Dashes),
            (b"\n# \xe4", Comments::None),
        ];
        for (bytes, comments) in refused {
            assert!(decode(bytes, comments).unwrap_err().to_string().starts_with("line 2: the byte 0xE4 is not UTF-8"));
        }
    }

    #[test]
    fn other_encodings_are_named() {
        for (bytes, cause) in
            [(&b"{\0}\0"[..], "UTF-16 without"), (b"\xff\xfe\0\0a\0\0\0", "UTF-32"), (b"\xff\xfea", "UTF-16")]
        {
            assert!(decode(bytes, Comments::None).unwrap_err().to_string().contains(cause));
        }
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
