//! The name of one schedule.

use std::fmt;
use std::str::FromStr;

use crate::explore::{Explored, Violation, explore};
use crate::ground::{Dropped, Ground};
use crate::scenario::Topic;

/// `Topic:seed:schedule`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Seed {
    /// The topic of the scenario.
    pub topic: Topic,
    /// The number of the scenario in its topic.
    pub scenario: u64,
    /// The number of the schedule in its scenario.
    pub schedule: u64,
}

impl Seed {
    /// Runs the schedule.
    pub fn run(self, ground: Ground, dropped: Option<Dropped>) -> (Explored, Option<Violation>) {
        explore(self.topic, self.scenario, self.schedule..self.schedule + 1, ground, dropped)
    }
}

impl fmt::Display for Seed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}:{}:{}", self.topic, self.scenario, self.schedule)
    }
}

impl FromStr for Seed {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let bad = || format!("{text:?} is no seed: Topic:seed:schedule");
        let mut parts = text.split(':');
        let name = parts.next().unwrap_or_default();
        let topic = Topic::ALL.iter().copied().find(|topic| format!("{topic:?}") == name).ok_or_else(bad)?;
        let mut number = || parts.next().and_then(|part| part.parse().ok()).ok_or_else(bad);
        let (scenario, schedule) = (number()?, number()?);
        if parts.next().is_some() { Err(bad()) } else { Ok(Self { topic, scenario, schedule }) }
    }
}
