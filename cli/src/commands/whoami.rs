//! `registrar whoami`: shows the principal, groups and roles of the user's credentials.

use crate::client::ServerFlags;
use crate::failure::Failure;
use crate::help::online;
use clap::Args;
use registrar_access::Action;
use registrar_api::{ErrorBody, ErrorDetail};
use registrar_client::{Transport, calls};
use serde_json::json;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar whoami --profile production"]))]
pub(crate) struct Whoami {
    #[command(flatten)]
    server: ServerFlags,
}

impl Whoami {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let client = self.server.open().await?;
        let call = calls::explain(Action::ReadServer.name());
        let found = match client.extension(call.clone()).await {
            Ok(found) => found,
            Err(failure) => {
                let error = serde_json::from_slice::<ErrorBody>(client.respond(&call).await?.body());
                if error.is_ok_and(|error| error.detail() == Some(ErrorDetail::AccessOff)) {
                    return self.server.output.members(&json!({"registry": client.name(), "principal": "anonymous"}));
                }
                return Err(failure);
            }
        };
        self.server.output.members(&json!({"registry": client.name(), "principal": found.principal, "groups": found.groups, "roles": found.roles}))
    }
}
