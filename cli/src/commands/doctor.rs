//! `registrar doctor`: checks a deployment, and names the likely cause of each failure. The checks are in
//! `crate::doctor_checks`.

use crate::client::ServerFlags;
use crate::doctor_checks::{self, Burst, CheckOutcome, Idle, OptionalChecks};
use crate::failure::Failure;
use crate::help::online;
use clap::Args;
use std::time::Duration;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar doctor https://abc123.execute-api.eu-west-1.amazonaws.com/prod", "registrar doctor --profile production --write"]))]
pub(crate) struct Doctor {
    /// Address of the registry, in place of --url
    #[arg(value_name = "URL", conflicts_with = "url")]
    address: Option<String>,
    /// Also test writes, lookups and the web UI in a scratch context, which is removed afterwards; needs the role operator
    #[arg(long)]
    write: bool,
    /// Also send this many reads at once (at most 2000), without retries, and name the limit that refuses any
    #[arg(long, value_name = "COUNT", value_parser = clap::value_parser!(u16).range(1..=2_000))]
    burst: Option<u16>,
    /// Also list schemas, stay idle for this time, and read again without retries; 75 outlasts DynamoDB's connections
    #[arg(long, value_name = "SECONDS", value_parser = clap::value_parser!(u64).range(1..=3_600))]
    idle: Option<u64>,
    #[command(flatten)]
    server: ServerFlags,
}

impl Doctor {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let server = self.server.or_url(self.address);
        let destination = server.destination()?;
        let client = destination.open().await?;
        let addresses = destination.open_each().await?;
        let patience = destination.timeout()?.unwrap_or_default();
        let without_retries = server.destination()?.without_retries();
        let idle = match self.idle {
            Some(seconds) => Some(Idle { client: without_retries.open().await?, pause: Duration::from_secs(seconds) }),
            None => None,
        };
        let burst = match self.burst {
            Some(count) => Some(Burst { client: without_retries.open().await?, count }),
            None => None,
        };
        let extras = OptionalChecks { destination, may_write: self.write, patience, idle, burst };
        let report = Box::pin(doctor_checks::run(&client, &addresses, extras)).await;
        server.output.show(&report.json(), &report.text())?;
        match report.checks.iter().find_map(|check| {
            if let CheckOutcome::Failed(problem) = &check.outcome { Some((check.name, problem)) } else { None }
        }) {
            Some((name, problem)) => Err(problem.exit().because(format!("the check of {name} has failed"))),
            None => Ok(()),
        }
    }
}
