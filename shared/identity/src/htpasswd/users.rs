//! Parses the users of an htpasswd file, and checks a password against its bcrypt hash.

use crate::read_secret_text;
use bcrypt::HashParts;
use std::collections::HashMap;
use std::hint::black_box;
use std::path::Path;

const MIN_COST: u32 = 4;
/// The highest bcrypt cost that is accepted. Each step doubles the time of a check, which any stranger can cause.
const MAX_COST: u32 = 12;

pub(super) struct Users {
    /// Each user's bcrypt hash and its cost, by user name.
    hashes: HashMap<String, (String, u32)>,
    highest_cost: u32,
}

impl Users {
    /// Reads an htpasswd file. An error names a bad line by number and never quotes it, since it may hold a password.
    pub(super) fn read(path: &Path) -> Result<Self, String> {
        let text = read_secret_text(path)?;
        let mut users = Self { hashes: HashMap::new(), highest_cost: MIN_COST };
        for (number, line) in (1..).zip(text.lines().map(str::trim)) {
            if !line.is_empty() && !line.starts_with('#') {
                users.add(line).map_err(|error| format!("line {number} of {} {error}", path.display()))?;
            }
        }
        Ok(users)
    }

    fn add(&mut self, line: &str) -> Result<(), String> {
        let invalid =
            || format!("is not USER:HASH with bcrypt of cost {MIN_COST} to {MAX_COST}; use htpasswd -B -C 10");
        let (user, hash) =
            line.split_once(':').filter(|(user, hash)| !user.is_empty() && hash.is_ascii()).ok_or_else(invalid)?;
        let cost = hash.parse::<HashParts>().ok().map(|parts| parts.get_cost());
        let cost = cost.filter(|cost| (MIN_COST..=MAX_COST).contains(cost)).ok_or_else(invalid)?;
        self.highest_cost = self.highest_cost.max(cost);
        self.hashes
            .insert(user.to_owned(), (hash.to_owned(), cost))
            .map_or(Ok(()), |_| Err("repeats a user".to_owned()))
    }

    pub(super) fn has(&self, user: &str, password: &[u8]) -> bool {
        let line = self.hashes.get(user);
        if line.is_some_and(|(hash, _)| bcrypt::verify(password, hash).unwrap_or(false)) {
            return true;
        }
        // Every refusal takes equally long, so that its duration does not reveal whether the user exists.
        for cost in padding(line.map(|(_, cost)| *cost), self.highest_cost) {
            black_box(bcrypt::hash_with_salt(password, cost, [0; 16]).ok());
        }
        false
    }
}

/// Returns the costs of the extra bcrypt runs that make every refusal take as long as one check of the highest cost, so
/// that its duration does not reveal whether a user exists.
fn padding(spent: Option<u32>, highest: u32) -> Vec<u32> {
    spent.map_or_else(|| vec![highest], |spent| (spent..highest).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_refusal_runs_the_same_number_of_rounds() {
        for spent in [None, Some(4), Some(9), Some(10)] {
            let rounds: u32 = padding(spent, 10).into_iter().chain(spent).map(|cost| 1 << cost).sum();
            assert_eq!(rounds, 1 << 10, "{spent:?}");
        }
    }
}
