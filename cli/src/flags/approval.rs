//! The flag `--accept`, which every command has that judges a write.

use clap::Args;
use registrar_explain::judge::{Approvals, Force};

#[derive(Debug, Args)]
pub(crate) struct AcceptFlag {
    /// Approve the findings or the plan that were printed with this id, and no others; may be repeated
    #[arg(long, value_name = "ID")]
    accept: Vec<Approvals>,
}

impl AcceptFlag {
    pub(crate) fn approvals(&self) -> Approvals {
        self.accept.iter().cloned().collect()
    }

    /// Returns the approvals of a command that has `--force` too.
    pub(crate) fn approvals_with(&self, force: bool) -> Approvals {
        self.approvals().with_force(if force { Force::Given } else { Force::No })
    }
}
