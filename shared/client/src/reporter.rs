//! What a library tells the user while it works. The program decides how that is shown.

/// The receiver of notes, warnings and progress.
pub trait Reporter: Sync {
    /// Takes a line that only informs.
    fn note(&self, line: &str);

    /// Takes a line about something that may be wrong.
    fn warn(&self, line: &str);

    /// Takes the lines of a report, which belong together.
    fn report(&self, lines: &[String]) {
        for line in lines {
            self.note(line);
        }
    }

    /// Takes lines that the user is to paste into a file, and that follow a note or a warning.
    #[doc(hidden)]
    fn snippet(&self, lines: &[String]) {
        self.report(lines);
    }

    /// Returns whether the lines go to a terminal, where no script relies on their form.
    fn is_for_person(&self) -> bool {
        false
    }

    /// Returns whether the user has asked for every detail of a report.
    #[doc(hidden)]
    fn is_verbose(&self) -> bool {
        false
    }

    /// Returns those of the named flags that the user has given, with their values. A printed command repeats them.
    fn given_flags(&self, _names: &[&str]) -> Vec<String> {
        Vec::new()
    }

    /// Begins a task of `steps` steps. The result is called after each step, and dropped at the end.
    fn progress(&self, _label: &'static str, _steps: usize) -> Box<dyn Fn()> {
        Box::new(|| ())
    }
}

/// A reporter that shows nothing.
#[derive(Clone, Copy, Debug)]
pub struct Silent;

impl Reporter for Silent {
    fn note(&self, _: &str) {}

    fn warn(&self, _: &str) {}
}
