//! `registrar register`.

use crate::failure::Failure;
use crate::flags::Submission;
use crate::help::online;
use clap::Args;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar register orders-value order.avsc", "registrar register orders-value order.proto --include proto", "registrar register orders-value order.proto --reference money.proto=money@1"]))]
pub(crate) struct Register {
    #[command(flatten)]
    submission: Submission,
}

impl Register {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        self.submission.send(async |schema, normalize| schema.register(normalize).await).await
    }
}
