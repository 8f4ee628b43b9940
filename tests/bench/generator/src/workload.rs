//! The requests of a sample: templates, and the keys that fill them.
//!
//! A key is a line of words. In a template, `^0^` stands for the first word of the key, `^1^` for the second.

use std::fmt::Write;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use crate::Result;

const USAGE: &str = "arguments: ADDRESS CONNECTIONS SECONDS random|once|printed KEY_FILE GREETING HEAD BODY EXPECTED";

/// How keys are chosen.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Order {
    /// Uniformly, with repetition.
    Random,
    /// Each key once.
    Once,
    /// Each key once, and its answer is printed.
    OncePrinted,
}

/// What one sample sends.
pub(crate) struct Workload {
    pub(crate) address: String,
    pub(crate) connections: usize,
    pub(crate) duration: Duration,
    pub(crate) order: Order,
    /// The first request of each connection, which is not measured.
    pub(crate) greeting: String,
    keys: Vec<String>,
    used: AtomicUsize,
    /// Request line and headers, without `Content-Length` and the empty line.
    head: String,
    body: String,
    expected: String,
}

impl Workload {
    pub(crate) fn from_arguments(arguments: Vec<String>) -> Result<Self> {
        let [address, connections, seconds, order, keys, greeting, head, body, expected] =
            <[String; 9]>::try_from(arguments).map_err(|_| USAGE)?;
        let order = match order.as_str() {
            "random" => Order::Random,
            "once" => Order::Once,
            "printed" => Order::OncePrinted,
            _ => return Err(USAGE.into()),
        };
        let keys = std::fs::read_to_string(keys)?.lines().map(String::from).collect();
        let (connections, duration) = (connections.parse()?, Duration::try_from_secs_f64(seconds.parse()?)?);
        Ok(Self { address, connections, duration, order, greeting, keys, used: 0.into(), head, body, expected })
    }

    /// Returns `None` if the keys are used up.
    pub(crate) fn next_key(&self) -> Option<&String> {
        match self.order {
            Order::Random => fastrand::choice(&self.keys),
            Order::Once | Order::OncePrinted => self.keys.get(self.used.fetch_add(1, Ordering::Relaxed)),
        }
    }

    /// Writes the request for a key, and the text that its answer must contain.
    pub(crate) fn write(&self, key: &str, exchange: &mut Exchange) -> Result<()> {
        let Exchange { request, body, expected } = exchange;
        fill(&self.head, key, request)?;
        fill(&self.body, key, body)?;
        fill(&self.expected, key, expected)?;
        if !body.is_empty() {
            write!(request, "Content-Length: {}\r\n", body.len())?;
        }
        Ok(write!(request, "\r\n{body}")?)
    }
}

fn fill(template: &str, key: &str, text: &mut String) -> Result<()> {
    text.clear();
    let mut parts = template.split('^');
    while let Some(literal) = parts.next() {
        text.push_str(literal);
        if let Some(number) = parts.next() {
            text.push_str(key.split(' ').nth(number.parse()?).ok_or("a key has too few words")?);
        }
    }
    Ok(())
}

/// The buffers of a request, which a connection uses again.
#[derive(Default)]
pub(crate) struct Exchange {
    pub(crate) request: String,
    body: String,
    expected: String,
}

impl Exchange {
    /// Fails unless the status is 2xx and the body has the expected text. White space in the body does not count.
    pub(crate) fn check(&self, status: u16, body: &str) -> Result<()> {
        let expected = self.expected.as_str();
        let is_found = body.contains(expected) || body.replace(char::is_whitespace, "").contains(expected);
        if status / 100 == 2 && is_found {
            return Ok(());
        }
        let line = self.request.lines().next().unwrap_or_default();
        Err(format!("{line}: expected 2xx with {expected}, got {status} {body:.300}").into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wrong_status_or_verdict_fails() {
        let exchange = Exchange { expected: ":true".into(), ..Exchange::default() };
        assert!(exchange.check(200, r#"{"is_compatible": true}"#).is_ok());
        assert!(exchange.check(200, r#"{"is_compatible":false}"#).is_err());
        assert!(exchange.check(500, r#"{"is_compatible":true}"#).is_err());
    }
}
