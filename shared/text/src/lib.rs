//! Text as people save it, and text that is safe for a terminal.
//!
//! Editors and shells add byte order marks, write UTF-16 and end lines with CRLF. Every file that a person may have
//! saved is read here, so that all of these give what the clean file gives. An error names cause and line, but neither
//! the path, which the caller adds, nor the content, which may be a secret.
//!
//! This crate is internal to registrar, and its interface may change in any release.

mod date;
mod encoding;
mod file;
#[cfg(unix)]
mod lookalike;
mod permissions;
mod pointer;
mod replace;
mod rewrite;
mod shell;
mod stream;
mod terminal;
mod tokens;

pub use date::date_time;
pub use encoding::{check_start, decode, decode_latin1, line, secret, secret_bytes};
pub use file::{MAX_BYTES, expand_home, read, read_bytes, read_from, read_latin1};
#[cfg(unix)]
pub use lookalike::describe_lookalike;
pub use permissions::{explain_denial, how_to_protect};
pub use pointer::{escape_pointer_step, unescape_pointer_step};
pub use replace::{FileBatch, FilePermissions, WriteError, create_file, ignores_case, is_temporary_file, replace_file};
pub use rewrite::{LineEdit, rewritten};
pub use shell::{Command, shell_quoted, shell_word};
pub use stream::TextStream;
pub use terminal::{PrintableLog, in_words, name_some, printable, printable_line, shorten};
pub use tokens::{Token, tokens};
