//! `registrar register`.

use crate::failure::Failure;
use crate::flags::Submission;
use crate::help::online;
use crate::review::hints;
use crate::subjects::Intent;
use clap::Args;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar register orders-value order.avsc", "registrar register orders-value order.proto --include proto", "registrar register orders-value order.proto --reference money.proto=money@1"]))]
pub(crate) struct Register {
    #[command(flatten)]
    submission: Submission,
    /// Skip the compatibility check, and the lint rules that allow it; needs the permission registerUnchecked
    #[arg(long)]
    force: bool,
}

impl Register {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let sent = self.submission.send(Intent::SendFile, async |schema, normalize| {
            // After the write, the schema would be compared with itself.
            let warnings = schema.warnings().await;
            let registered = schema.register(normalize, self.force).await?;
            hints::note_warnings(&hints::accepted_warnings(warnings));
            Ok(registered)
        });
        sent.await
    }
}
