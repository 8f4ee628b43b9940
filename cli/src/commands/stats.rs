//! `registrar stats`: shows how many subjects, versions and schemas a registry has.

use crate::client::ClientFlags;
use crate::failure::Failure;
use crate::help::online;
use crate::output::{date_time, note, plain, table};
use clap::Args;
use registrar_client::{Whole, calls};
use serde_json::json;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar stats --url http://localhost:8081"]))]
pub(crate) struct Stats {
    #[command(flatten)]
    flags: ClientFlags,
}

impl Stats {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let Whole { typed: stats, json } = self.flags.open().await?.extension(calls::stats().whole()).await?;
        if stats.needs_recount {
            note("the numbers may be wrong; run `registrar upgrade` with --data or --table");
        }
        let rows = [
            ("subjects", json!(stats.subjects)),
            ("soft-deleted subjects", json!(stats.deleted_subjects)),
            ("versions", json!(stats.versions)),
            ("soft-deleted versions", json!(stats.deleted_versions)),
            ("Avro schemas", json!(stats.schemas.get("AVRO"))),
            ("JSON schemas", json!(stats.schemas.get("JSON"))),
            ("Protobuf schemas", json!(stats.schemas.get("PROTOBUF"))),
            ("as of", json!(stats.as_of.and_then(date_time))),
        ];
        self.flags.server.output.print(&json, &table(&rows.map(|(name, value)| [name.to_owned(), plain(&value)])))
    }
}
