//! `Direction`, which says whether the new or the old version of a schema is the reader.

use registrar_model::Level;

/// The direction of a comparison: whether the new or the old version of a schema reads the other's data.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Direction {
    /// The new version reads old data.
    Backward,
    /// The old version reads new data.
    Forward,
}

impl Direction {
    /// Turns `(new, old)` into `(reader, writer)`, or the reverse. It keeps the order for `Backward`, and swaps it for
    /// `Forward`.
    pub fn arrange<T>(self, first: T, second: T) -> (T, T) {
        if self == Self::Backward { (first, second) } else { (second, first) }
    }

    /// Returns the directions that a compatibility level checks, such as both for FULL.
    #[doc(hidden)]
    pub fn checked_by(level: Level) -> impl Iterator<Item = Self> {
        [Self::Backward, Self::Forward].into_iter().filter(move |direction| direction.is_checked_by(level))
    }

    /// Whether a level compares in this direction.
    #[doc(hidden)]
    pub fn is_checked_by(self, level: Level) -> bool {
        self.arrange(level.checks_backward(), level.checks_forward()).0
    }

    /// Returns `backward` or `forward`, as reports print the direction.
    pub fn name(self) -> &'static str {
        self.arrange("backward", "forward").0
    }
}
