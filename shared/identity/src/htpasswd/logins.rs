//! Caches correct passwords and limits wrong guesses, for each pair of client network and user. Both are held as keyed
//! hashes.
//!
//! A password is cached only for the network that sent it, so every other network needs a bcrypt check for each guess.
//! A pair's guesses are never forgotten before its password, so the cache cannot be used to try more guesses than the
//! limit allows.

use crate::{AuthenticationError, age, lock};
use ring::hmac::{self, Tag};
use ring::rand::SystemRandom;
use std::collections::HashMap;
use std::net::Ipv6Addr;
use std::sync::Mutex;
use std::time::{Duration, SystemTime};
use subtle::ConstantTimeEq;

/// How many different passwords one network may try for one user within `WINDOW`. A repeated password counts once.
const MAX_GUESSES: usize = 10;
const WINDOW: Duration = Duration::from_mins(1);
const MAX_PAIRS: usize = 8192;

type Pair = (Ipv6Addr, String);

pub(super) struct Logins {
    key: hmac::Key,
    pairs: Mutex<HashMap<Pair, Passwords>>,
}

pub(super) struct LoginAttempt {
    pair: Pair,
    password: Tag,
}

#[derive(Default)]
struct Passwords {
    right: Option<Tag>,
    guesses: Vec<(Tag, SystemTime)>,
}

impl Logins {
    pub(super) fn new() -> Result<Self, String> {
        let key = hmac::Key::generate(hmac::HMAC_SHA256, &SystemRandom::new())
            .map_err(|_| "the system's random number generator failed")?;
        Ok(Self { key, pairs: Mutex::default() })
    }

    pub(super) fn attempt(&self, network: Ipv6Addr, user: &str, password: &[u8]) -> LoginAttempt {
        LoginAttempt {
            pair: (network, user.to_owned()),
            password: hmac::sign(&self.key, &[user.as_bytes(), password].join(&0)),
        }
    }

    /// Returns whether the password is remembered as right, and otherwise counts it as a guess of this client network
    /// for this user. After `MAX_GUESSES`, even the right password gets `Busy`, since another answer would confirm it.
    pub(super) fn is_known(&self, attempt: &LoginAttempt, now: SystemTime) -> Result<bool, AuthenticationError> {
        let mut pairs = lock(&self.pairs);
        make_room(&mut pairs);
        let Passwords { right, guesses } = pairs.entry(attempt.pair.clone()).or_default();
        guesses.retain(|(_, time)| age(*time, now) < WINDOW);
        let is_counted = guesses.iter().any(|(guess, _)| are_equal(guess, &attempt.password));
        if !is_counted && guesses.len() >= MAX_GUESSES {
            return Err(AuthenticationError::Busy);
        }
        let is_right = right.is_some_and(|right| are_equal(&right, &attempt.password));
        if !is_right && !is_counted {
            guesses.push((attempt.password, now));
        }
        Ok(is_right)
    }

    pub(super) fn remember(&self, LoginAttempt { pair, password }: LoginAttempt) {
        let mut pairs = lock(&self.pairs);
        let passwords = pairs.entry(pair).or_default();
        passwords.guesses.retain(|(guess, _)| !are_equal(guess, &password));
        passwords.right = Some(password);
    }
}

/// Shrinks the map of logins by network and user if it is full. Entries without a correct password are dropped first,
/// so that strangers cannot push users out.
fn make_room(pairs: &mut HashMap<Pair, Passwords>) {
    if pairs.len() >= MAX_PAIRS {
        pairs.retain(|_, passwords| passwords.right.is_some());
        if pairs.len() > MAX_PAIRS / 2 {
            pairs.clear();
        }
    }
}

fn are_equal(one: &Tag, other: &Tag) -> bool {
    one.as_ref().ct_eq(other.as_ref()).into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn strangers_neither_use_a_remembered_password_nor_push_it_out() {
        let logins = Logins::new().unwrap();
        let from = |network: usize| logins.attempt((network as u128).into(), "ann", b"right");
        logins.remember(from(0));
        for network in (0..2 * MAX_PAIRS).rev() {
            assert_eq!(logins.is_known(&from(network), SystemTime::UNIX_EPOCH), Ok(network == 0));
        }
        assert!(lock(&logins.pairs).len() <= MAX_PAIRS);
    }
}
