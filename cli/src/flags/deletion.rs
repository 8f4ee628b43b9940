//! The flags for deleting an encryption key (a KEK or DEK), softly or permanently.

use crate::failure::Failure;
use crate::output::Output;
use clap::Args;
use registrar_client::{Call, RegistryClient, Transport};
use serde::de::IgnoredAny;
use serde_json::json;

#[derive(Debug, Args)]
pub(crate) struct KeyDeletion {
    /// Delete a soft-deleted key permanently; fields that it protects can never be decrypted again
    #[arg(long, requires = "yes")]
    permanent: bool,
    /// Confirm a permanent delete
    #[arg(long, short)]
    yes: bool,
}

impl KeyDeletion {
    pub(crate) async fn send(
        &self,
        client: &RegistryClient,
        call: Call<IgnoredAny>,
        output: Output,
    ) -> Result<(), Failure> {
        client.call(call.flag("permanent", self.permanent)).await?;
        let text = if self.permanent { "permanently deleted" } else { "soft-deleted" };
        output.show(&json!({"deleted": true, "permanent": self.permanent}), text)
    }
}
