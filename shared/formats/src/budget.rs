//! `Budget`, which limits how much work a compatibility check may do.
//!
//! The work is counted in steps and not in time, so that a verdict never depends on the machine or on its load. A step
//! is a look at one field, property, constant or branch, or at the result of comparing two types; opening a pair of
//! types costs one more for everything in it. Reading an old version costs one step for each [`BYTES_PER_STEP`].

use std::fmt;

/// The default limit on the work of a compatibility check, in steps. A step is about one look at a field or a branch.
pub const DEFAULT_STEPS: u64 = 30_000_000;

/// Parsing this many bytes of a schema counts as one step, the unit in which a `Budget` measures work.
pub const BYTES_PER_STEP: usize = 2;

/// A limit on the work of comparing schemas, such as that of one compatibility check over all its versions. Work is
/// counted in steps, each of which is about one look at a field or a branch.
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
    /// Creates a budget that allows `steps` units of work.
    pub fn new(steps: u64) -> Self {
        Self { limit: steps, left: steps }
    }

    /// Returns how many steps of work have been charged to this budget.
    pub fn spent(&self) -> u64 {
        self.limit - self.left
    }

    /// Returns how many more steps of work this budget allows.
    pub fn left(&self) -> u64 {
        self.left
    }

    /// Returns a separate budget that allows `steps` units of work, or as many as this one has left if that is fewer.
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

    /// Charges the budget for the work of parsing a text that is `bytes` long.
    ///
    /// # Errors
    /// [`Exceeded::Steps`] if the budget has too few steps left.
    pub fn spend_reading(&mut self, bytes: usize) -> Result<(), Exceeded> {
        self.spend(bytes / BYTES_PER_STEP)
    }

    /// Charges the budget for copying or scanning a text that is `bytes` long, which is far cheaper than parsing it.
    #[doc(hidden)]
    pub fn spend_copying(&mut self, bytes: usize) -> Result<(), Exceeded> {
        self.spend(bytes / (16 * BYTES_PER_STEP))
    }
}

impl Default for Budget {
    fn default() -> Self {
        Self::new(DEFAULT_STEPS)
    }
}
