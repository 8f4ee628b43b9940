//! How near a client's schema is to the file that the client was built from.

/// The result of [`likeness`](crate::review::likeness), from the farthest to the nearest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Likeness {
    /// It means something else.
    Different,
    /// It lacks only options that clients drop. An author could have made that difference too.
    Stripped,
    /// It differs at most in its spelling.
    Same,
}
