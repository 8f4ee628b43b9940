//! How much work a check of compatibility may take.
//!
//! The work is counted in steps and not in time, so that a verdict never depends on the machine or on its load. A step
//! is a look at one field, property, constant or branch, or at the result of comparing two types; opening a pair of
//! types costs one more for everything in it. Reading an old version costs one step for each [`BYTES_PER_STEP`].

use std::fmt;

/// How many steps a check may take by default.
pub const DEFAULT_STEPS: u64 = 30_000_000;

/// How many bytes of a schema can be read for one step.
pub const BYTES_PER_STEP: usize = 2;

/// The steps that a check has left, over all versions that it looks at.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Budget {
    limit: u64,
    left: u64,
}

/// The limit of work or memory that a compatibility check would exceed. Such a check ends without a verdict.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Exceeded {
    /// The check needs more than this many steps of work.
    Steps(u64),
    /// The check would have to keep more than this many pairs of types in memory at once.
    Pairs(usize),
}

impl fmt::Display for Exceeded {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Steps(limit) => write!(f, "takes more than {limit} steps"),
            Self::Pairs(limit) => write!(f, "has to remember more than {limit} pairs of types"),
        }
    }
}

impl std::error::Error for Exceeded {}

impl Budget {
    /// A budget of so many steps.
    pub fn new(steps: u64) -> Self {
        Self { limit: steps, left: steps }
    }

    /// How many steps have been taken.
    pub fn spent(&self) -> u64 {
        self.limit - self.left
    }

    /// How many steps are left.
    pub fn left(&self) -> u64 {
        self.left
    }

    /// A budget of at most `steps` of the steps that are left.
    #[must_use]
    pub fn at_most(&self, steps: u64) -> Self {
        Self::new(self.left.min(steps))
    }

    /// Returns this budget minus the steps spent from `part`, a smaller budget that [`Self::at_most`] has made.
    #[must_use]
    pub fn after(&self, part: Self) -> Self {
        Self { left: self.left.saturating_sub(part.spent()), ..*self }
    }

    /// Subtracts `steps` from the budget.
    ///
    /// # Errors
    /// [`Exceeded::Steps`] if fewer are left.
    pub fn spend(&mut self, steps: usize) -> Result<(), Exceeded> {
        let left = u64::try_from(steps).ok().and_then(|steps| self.left.checked_sub(steps));
        self.left = left.ok_or(Exceeded::Steps(self.limit))?;
        Ok(())
    }

    /// Takes the steps of reading a text of so many bytes.
    ///
    /// # Errors
    /// As [`Self::spend`].
    pub fn spend_reading(&mut self, bytes: usize) -> Result<(), Exceeded> {
        self.spend(bytes / BYTES_PER_STEP)
    }

    /// Takes the steps of copying or scanning so many bytes, which is far cheaper than parsing them.
    pub(crate) fn spend_copying(&mut self, bytes: usize) -> Result<(), Exceeded> {
        self.spend(bytes / (16 * BYTES_PER_STEP))
    }
}

impl Default for Budget {
    fn default() -> Self {
        Self::new(DEFAULT_STEPS)
    }
}
