//! `registrar info`: shows a server's version and deployment attributes.

use crate::client::ServerFlags;
use crate::failure::Failure;
use crate::flags::values::without_nulls;
use crate::help::online;
use crate::views::to_json;
use clap::Args;
use registrar_client::{Transport, calls};
use serde_json::json;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar info --url http://localhost:8081"]))]
pub(crate) struct Info {
    #[command(flatten)]
    server: ServerFlags,
}

impl Info {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let client = self.server.open().await?;
        let version = client.call(calls::server_version()).await?;
        let cluster = to_json(&client.call(calls::cluster_id()).await?)?;
        let deployment = client.call(calls::deployment()).await?;
        self.server.output.members(&without_nulls(json!({
            "version": version.version,
            "commitId": version.commit_id,
            "clusterId": cluster["scope"]["clusters"]["schema-registry-cluster"],
            "schemaTypes": client.call(calls::schema_types()).await?,
            "attributes": deployment.attributes,
            "idRange": deployment.id_range,
        })))
    }
}
