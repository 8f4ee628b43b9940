//! Quotes words and builds `registrar` command lines so that they can be pasted into a POSIX shell.

use std::fmt;

/// Quotes a text, if necessary, so that a POSIX shell reads it as one word. The result has no line break.
pub fn shell_word(text: &str) -> String {
    let is_plain = |letter: char| letter.is_ascii_alphanumeric() || "_-./:@=".contains(letter);
    // zsh expands a word that begins with an equals sign.
    if !text.is_empty() && !text.starts_with('=') && text.chars().all(is_plain) {
        return text.to_owned();
    }
    if text.contains(crate::terminal::is_obeyed) {
        // Output is escaped for the terminal, so the shell has to make these characters itself.
        return format!("\"$(printf '{}')\"", text.bytes().map(for_printf).collect::<String>());
    }
    shell_quoted(text)
}

/// Returns a text in single quotes, within which a shell expands nothing.
pub fn shell_quoted(text: &str) -> String {
    format!("'{}'", text.replace('\'', r"'\''"))
}

fn for_printf(byte: u8) -> String {
    if byte.is_ascii_alphanumeric() { char::from(byte).to_string() } else { format!("\\{byte:03o}") }
}

/// A command line of the program `registrar`, for advice in messages. Printing it quotes its words for a POSIX shell.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Command {
    name: &'static str,
    arguments: Vec<String>,
    flags: Vec<String>,
}

impl Command {
    /// Creates a command line from a subcommand such as `config`, and its positional arguments.
    pub fn new(name: &'static str, arguments: &[&str]) -> Self {
        Self { name, arguments: arguments.iter().map(ToString::to_string).collect(), flags: Vec::new() }
    }

    /// Adds a flag with its value.
    #[must_use]
    pub fn flag(self, name: &str, value: &str) -> Self {
        if value.starts_with('-') { self.flags([format!("{name}={value}")]) } else { self.flags([name, value]) }
    }

    /// Appends flags and their values to the command line, each item as one word.
    #[must_use]
    pub fn flags(mut self, words: impl IntoIterator<Item = impl Into<String>>) -> Self {
        self.flags.extend(words.into_iter().map(Into::into));
        self
    }
}

impl fmt::Display for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let words = if self.arguments.iter().any(|word| word.starts_with('-') && word != "-") {
            [&self.flags[..], &["--".to_owned()], &self.arguments].concat()
        } else {
            [&self.arguments[..], &self.flags].concat()
        };
        write!(f, "registrar {}", self.name)?;
        words.iter().try_for_each(|word| write!(f, " {}", shell_word(word)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_shell_reads_each_word_back() {
        for word in ["plain", "", "it's $HOME", "a$(echo b)`echo c`", "*", "~", "-a\tb\n%s\\ä'"] {
            let script = format!("printf %s {}", shell_word(word));
            let printed = std::process::Command::new("sh").args(["-c", &script]).output().unwrap();
            assert_eq!(printed.stdout, word.as_bytes());
        }
    }

    #[test]
    fn a_name_with_a_dash_is_not_taken_for_a_flag() {
        let command = Command::new("config", &["-a"]).flag("--level", "FULL").flag("--profile", "-b");
        assert_eq!(command.to_string(), "registrar config --level FULL --profile=-b -- -a");
    }
}
