//! Prints the libraries' notes, warnings and progress on stderr.

use crate::output::{lines, note, write_err};
use indicatif::{ProgressBar, ProgressFinish, ProgressStyle, WeakProgressBar};
use registrar_client::Reporter;
use std::io::IsTerminal;
use std::sync::{Mutex, PoisonError};

const BAR: &str = "{msg:13} {wide_bar} {pos}/{len}, {per_sec:0}, {eta} left";

/// The progress bar that was started last. It may have ended since.
static SHOWN_BAR: Mutex<Option<WeakProgressBar>> = Mutex::new(None);

/// Runs `print` while the progress bar is hidden, so that a line is not mixed with the bar.
fn above_bar(print: impl FnOnce()) {
    let bar = SHOWN_BAR.lock().unwrap_or_else(PoisonError::into_inner).as_ref().and_then(WeakProgressBar::upgrade);
    match bar {
        Some(bar) => bar.suspend(print),
        None => print(),
    }
}

/// Prints a command's notes and warnings on stderr, and a progress bar if stderr is a terminal. The variant sets how
/// much is printed.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Terminal {
    Normal,
    /// Prints warnings, but leaves out the lines that only inform (`--quiet`).
    Quiet,
    /// Prints every detail of a report (`--verbose`).
    Verbose,
}

impl Reporter for Terminal {
    fn note(&self, line: &str) {
        if *self != Self::Quiet {
            above_bar(|| note(line));
        }
    }

    fn warn(&self, line: &str) {
        above_bar(|| note(&format!("warning: {line}")));
    }

    fn report(&self, report: &[String]) {
        if *self != Self::Quiet && self.is_for_person() {
            return write_err(&registrar_text::printable(&lines(report)));
        }
        for line in report {
            self.note(line);
        }
    }

    fn snippet(&self, snippet: &[String]) {
        for line in snippet {
            write_err(&format!("  {}", registrar_text::printable(&lines([line]))));
        }
    }

    fn is_for_person(&self) -> bool {
        std::io::stderr().is_terminal()
    }

    fn is_verbose(&self) -> bool {
        *self == Self::Verbose
    }

    fn given_flags(&self, names: &[&str]) -> Vec<String> {
        let mut words =
            std::env::args_os().map(|word| word.to_string_lossy().into_owned()).take_while(|word| word != "--");
        let mut given = Vec::new();
        while let Some(word) = words.next() {
            let has_value_of = |name: &&str| {
                word.strip_prefix(name).is_some_and(|rest| rest.starts_with('=') || !name.starts_with("--"))
            };
            if names.contains(&word.as_str()) {
                given.push(word);
                given.extend(words.next());
            } else if names.iter().any(has_value_of) {
                given.push(word);
            }
        }
        given
    }

    fn progress(&self, label: &'static str, steps: usize) -> Box<dyn Fn()> {
        let style = ProgressStyle::with_template(BAR).unwrap_or_else(|_| ProgressStyle::default_bar());
        let bar =
            ProgressBar::new(steps as u64).with_style(style).with_message(label).with_finish(ProgressFinish::AndClear);
        *SHOWN_BAR.lock().unwrap_or_else(PoisonError::into_inner) = Some(bar.downgrade());
        Box::new(move || bar.inc(1))
    }
}
