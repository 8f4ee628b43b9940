//! The registry as a process on any machine: all of `registrar serve` but its command line.
//!
//! [`Configuration`] gathers the settings from flags, variables and files, [`ServeOptions`] checks them, and [`serve`]
//! listens until a signal comes. Commands that work on the data itself open it as a [`DataLocation`].
//!
//! This crate is internal to registrar, and its interface may change in any release.

mod access;
mod audit;
mod aws_profile;
mod changes;
mod config_file;
mod configuration;
mod confluent;
mod connection;
mod credentials;
mod data_folder;
mod dynamodb;
mod handshakes;
mod hosted;
mod key_file;
mod long_work;
mod memory_limit;
mod open_files;
mod options;
mod place;
mod place_error;
mod probe;
mod read_batches;
mod restore;
mod serve;
mod shutdown;
mod signing_key;
mod stream;
mod table_setup;
mod telemetry;
mod tls;
mod trace;
mod upgrade;
mod usage;

pub use aws_profile::{AwsProfile, ProfileError};
pub use changes::test_webhook;
pub use configuration::{Configuration, Environment, Flags};
pub use data_folder::data_folder;
pub use hosted::HostedRegistry;
pub use key_file::parse_key_file;
pub use options::ServeOptions;
pub use place::{DataLocation, OpenStore, with_remedy};
pub use place_error::PlaceError;
pub use probe::probe;
pub use restore::{NextIds, Restore, RestoreError, RestoreReport, repair};
pub use serve::{read_keys, serve};
pub use shutdown::Signals;
pub use table_setup::TableSetup;
pub use telemetry::start_log;
pub use upgrade::{recount_folder, upgrade};
