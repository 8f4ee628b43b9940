//! `registrar verify`: checks that a registry's data is consistent. The checks of a table or a data folder are in
//! `verify_items`.

use crate::client::{ClientFlags, Destination};
use crate::failure::{Exit, Failure};
use crate::flags::WorkerFlags;
use crate::help::online;
use crate::output::listed;
use crate::verify_items::ItemFlags;
use clap::Args;
use registrar_transfer::{VerifyReport, verify};
use serde_json::json;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar verify --url http://localhost:8081", "registrar verify --data registrar-data --recount"]))]
pub(crate) struct Verify {
    #[command(flatten)]
    workers: WorkerFlags,
    #[command(flatten)]
    items: ItemFlags,
    #[command(flatten)]
    flags: ClientFlags,
}

impl Verify {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let destination = self.flags.destination()?;
        if let Destination::Data(place) = &destination {
            return Box::pin(self.items.verify(place, self.flags.server.output)).await;
        }
        self.items.refuse_for_server()?;
        let verified = verify(&self.workers.open(&destination).await?).await?;
        let VerifyReport { subjects, versions, ids, findings } = &verified;
        let summary =
            format!("checked {subjects} subjects, {versions} versions, {ids} ids; findings: {}", findings.len());
        self.flags.server.output.print(&json!(verified), &listed(findings, &summary))?;
        if findings.is_empty() {
            return Ok(());
        }
        Err(Exit::Finding.because("nothing is repaired; if the registry was being written to, verify again"))
    }
}
