//! `registrar changes`: turns the change feed on or off.

use crate::client::ClientFlags;
use crate::failure::Failure;
use crate::help::online;
use clap::{Args, ValueEnum};
use registrar_client::{Transport, Whole, calls};

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar changes on"]))]
pub(crate) struct Changes {
    /// The new state; off invalidates all cursors
    state: State,
    #[command(flatten)]
    flags: ClientFlags,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum State {
    On,
    Off,
}

impl Changes {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let call = calls::switch_changes(self.state == State::On).whole();
        let Whole { typed, json } = self.flags.open().await?.call(call).await?;
        self.flags.server.output.print(&json, if typed.enabled { "the feed is on" } else { "the feed is off" })
    }
}
