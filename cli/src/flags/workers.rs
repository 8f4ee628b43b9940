//! The flag for the number of parallel requests, in the commands that read or write a whole registry.

use crate::client::Destination;
use crate::failure::Failure;
use crate::terminal::Terminal;
use clap::Args;
use clap::builder::TypedValueParser;
use registrar_client::Workers;
use registrar_transfer::Api;
use std::num::NonZeroU16;

/// The default number of concurrent requests for a registry on this machine, 32. It is higher than usual, because
/// writes to a data folder that arrive together share one disk sync.
const LOCAL: NonZeroU16 = NonZeroU16::MIN.saturating_add(31);

#[derive(Clone, Copy, Debug, Args)]
pub(crate) struct WorkerFlags {
    /// Number of concurrent requests [default: 8, or 32 for a registry on this machine]
    #[arg(long, value_name = "COUNT")]
    #[arg(value_parser = clap::value_parser!(u16).range(1..=256).try_map(NonZeroU16::try_from))]
    parallel: Option<NonZeroU16>,
}

impl WorkerFlags {
    pub(crate) fn workers(self) -> Workers {
        Workers { count: self.parallel.unwrap_or(Workers::USUAL), reporter: &Terminal::Normal }
    }

    pub(crate) async fn open(self, destination: &Destination) -> Result<Api, Failure> {
        let client = destination.open().await?;
        let is_local = ["://127.0.0.1:", "://localhost:", "://[::1]:"].iter().any(|host| client.name().contains(host));
        Ok(Api::new(
            client,
            Workers {
                count: self.parallel.unwrap_or(if is_local { LOCAL } else { Workers::USUAL }),
                reporter: &Terminal::Normal,
            },
        ))
    }
}
