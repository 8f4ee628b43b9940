//! Applies line edits to a file's bytes, and keeps the file's encoding and line ends.

const MARK: &[u8] = "\u{feff}".as_bytes();

/// One step of an edit that goes through a file line by line.
#[derive(Clone, Copy, Debug)]
pub enum LineEdit<'a> {
    /// Keeps the next line of the original file.
    Keep,
    /// Removes the next line of the original file.
    Remove,
    /// Inserts this text, which must include its line end, before the next line of the original file.
    Add(&'a str),
}

/// Applies line edits to a file's bytes, and keeps its encoding and line ends. The edits count the lines of the text
/// that [`decode`](crate::decode) makes of the file. Lines that stay keep their bytes.
pub fn rewritten(file: &[u8], edits: &[LineEdit<'_>]) -> Vec<u8> {
    match file {
        [0xff, 0xfe, ..] => in_utf16(file, edits, u16::from_le_bytes, u16::to_le_bytes),
        [0xfe, 0xff, ..] => in_utf16(file, edits, u16::from_be_bytes, u16::to_be_bytes),
        _ => in_bytes(file, edits),
    }
}

fn in_utf16(file: &[u8], edits: &[LineEdit<'_>], read: fn([u8; 2]) -> u16, write: fn(u16) -> [u8; 2]) -> Vec<u8> {
    let units: Vec<_> = file.as_chunks().0.iter().copied().map(read).collect();
    let edited = in_bytes(String::from_utf16_lossy(&units).as_bytes(), edits);
    String::from_utf8_lossy(&edited).encode_utf16().flat_map(write).collect()
}

fn in_bytes(file: &[u8], edits: &[LineEdit<'_>]) -> Vec<u8> {
    let body = file.strip_prefix(MARK).unwrap_or(file);
    let separator = if body.contains(&b'\n') { b'\n' } else { b'\r' };
    let mut lines = body.split_inclusive(|&byte| byte == separator).peekable();
    let mut end = lines.peek().copied().and_then(line_end).unwrap_or("\n");
    let mut edited = file[..file.len() - body.len()].to_vec();
    for edit in edits {
        if let LineEdit::Add(line) = edit {
            edited.extend(line.replace('\n', end).bytes());
        } else if let Some(line) = lines.next() {
            end = line_end(line).unwrap_or(end);
            if matches!(edit, LineEdit::Keep) {
                edited.extend(line);
            }
        }
    }
    edited
}

fn line_end(line: &[u8]) -> Option<&'static str> {
    ["\r\r\n", "\r\n", "\n", "\r"].into_iter().find(|end| line.ends_with(end.as_bytes()))
}
