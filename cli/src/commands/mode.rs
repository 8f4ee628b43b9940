//! `registrar mode`: shows or changes the mode, such as READONLY, of a subject, a context or the registry.

use crate::failure::Failure;
use crate::flags::{AcceptFlag, ScopeFlags};
use crate::help::online;
use clap::Args;
use registrar_client::calls::Setting;
use serde_json::json;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar mode orders-value --set READONLY", "registrar mode orders-value --reset", "registrar mode --subject 'payments.*' --set READONLY"]))]
pub(crate) struct Mode {
    /// Set the mode
    #[arg(long, alias = "mode", value_name = "MODE", ignore_case = true, conflicts_with = "reset")]
    #[arg(value_parser = ["READWRITE", "READONLY", "READONLY_OVERRIDE", "IMPORT"])]
    set: Option<String>,
    /// Set IMPORT although there are schemas
    #[arg(long, requires = "set")]
    force: bool,
    #[command(flatten)]
    accept: AcceptFlag,
    #[command(flatten)]
    scope: ScopeFlags,
}

impl Mode {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let mode = self.set.map(|mode| mode.to_uppercase());
        let approvals = self.accept.approvals();
        if self.scope.selects_many()? {
            return Box::pin(self.scope.set_many_modes(mode.as_deref(), self.force, &approvals)).await;
        }
        let change = mode.map(|mode| json!({"mode": mode}));
        self.scope.change_and_show(Setting::Mode, change, self.force, &approvals).await
    }
}
