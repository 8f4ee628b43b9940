//! The flag of the commands that read or write a whole registry.

use crate::client::Destination;
use crate::failure::Failure;
use clap::Args;
use clap::builder::TypedValueParser;
use registrar_transfer::{Api, Workers};
use std::num::NonZeroU16;

#[derive(Clone, Copy, Debug, Args)]
pub(crate) struct WorkerFlags {
    /// Calls at one time
    #[arg(long, value_name = "COUNT", default_value = "8")]
    #[arg(value_parser = clap::value_parser!(u16).range(1..=256).try_map(NonZeroU16::try_from))]
    parallel: NonZeroU16,
}

impl WorkerFlags {
    pub(crate) fn workers(self) -> Workers {
        Workers(self.parallel)
    }

    pub(crate) async fn open(self, destination: &Destination) -> Result<Api, Failure> {
        Ok(Api::new(destination.open().await?, self.workers()))
    }
}
