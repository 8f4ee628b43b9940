//! `Reporter`, through which a library shows notes, warnings and progress to the user. The program decides how they are
//! shown.

/// Shows a library's notes, warnings and progress to the user, for example on a terminal or in a log.
pub trait Reporter: Sync {
    /// Shows the user a line of information.
    fn note(&self, line: &str);

    /// Shows the user a warning about something that may be wrong.
    fn warn(&self, line: &str);

    /// Shows the user several lines that belong together. By default, each is shown as a note.
    fn report(&self, lines: &[String]) {
        for line in lines {
            self.note(line);
        }
    }

    /// Shows lines that the user is meant to paste into a file. They follow a note or a warning.
    fn snippet(&self, lines: &[String]) {
        self.report(lines);
    }

    /// Returns whether the lines go to a terminal, where no script relies on their form.
    fn is_for_person(&self) -> bool {
        false
    }

    /// Returns whether the user has asked for every detail of a report.
    fn is_verbose(&self) -> bool {
        false
    }

    /// Returns those of the named command-line flags that the user has given, with their values, so that a command
    /// which a message suggests can repeat them.
    fn given_flags(&self, _names: &[&str]) -> Vec<String> {
        Vec::new()
    }

    /// Starts a progress display for a task of `steps` steps. Call the returned function after each step, and drop it
    /// at the end.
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
