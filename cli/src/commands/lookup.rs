//! `registrar lookup`: finds the id and version of a schema in a subject.

use crate::failure::Failure;
use crate::flags::Submission;
use crate::help::online;
use crate::subjects::Intent;
use clap::Args;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar lookup orders-value order.avsc"]))]
pub(crate) struct Lookup {
    #[command(flatten)]
    submission: Submission,
}

impl Lookup {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        self.submission.send(Intent::CompareFile, async |schema, normalize, _| schema.look_up(normalize).await).await
    }
}
