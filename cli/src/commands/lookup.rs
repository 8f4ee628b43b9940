//! `registrar lookup`: finds the id and version of a schema in a subject.

use crate::failure::Failure;
use crate::flags::{Route, Submission};
use crate::help::online;
use clap::Args;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar lookup orders-value order.avsc"]))]
pub(crate) struct Lookup {
    #[command(flatten)]
    submission: Submission,
}

impl Lookup {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        self.submission.send(Route::LookUp, async |schema, normalize, _| schema.look_up(normalize).await).await
    }
}
