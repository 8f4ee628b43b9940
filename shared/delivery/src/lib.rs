//! Delivers the registry's feed of changes to its consumers, such as webhooks, in the background
//! (`docs/guides/changes.md`).
//!
//! A [`Consumer`] reads the feed from a cursor that it keeps in the table, so it misses nothing whenever its process
//! ends. `serve` runs each with [`keep_running`], and the function on the table's stream runs all with
//! [`run_until_idle`]. A [`Lease`] keeps several processes from doing the same work.
//!
//! This crate is internal to registrar, and its interface may change in any release.

mod backlog;
mod change;
mod consumer;
mod error;
mod lease;
mod run;
mod sequencer;
mod webhook;

pub use backlog::{Backlog, unread};
pub use change::{WebhookNotes, show_change};
pub use consumer::{Consumer, NextPoll};
pub use error::DeliveryError;
pub use lease::Lease;
pub use run::{keep_running, run_until_idle};
pub use sequencer::Sequencer;
pub use webhook::{Receiver, Webhook, note_unconfigured};
