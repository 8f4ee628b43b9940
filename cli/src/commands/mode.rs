//! `registrar mode`: shows or changes the mode, such as READONLY, of a subject, a context or the registry.

use crate::failure::Failure;
use crate::flags::ScopeFlags;
use crate::help::online;
use clap::Args;
use registrar_client::calls::Setting;
use registrar_explain::judge::Approvals;
use serde_json::json;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar mode orders-value --set READONLY", "registrar mode orders-value --reset"]))]
pub(crate) struct Mode {
    /// Set the mode
    #[arg(long, alias = "mode", value_name = "MODE", ignore_case = true, conflicts_with = "reset")]
    #[arg(value_parser = ["READWRITE", "READONLY", "READONLY_OVERRIDE", "IMPORT"])]
    set: Option<String>,
    /// Set IMPORT although there are schemas
    #[arg(long, requires = "set")]
    force: bool,
    #[command(flatten)]
    scope: ScopeFlags,
}

impl Mode {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let change = self.set.map(|mode| json!({"mode": mode.to_uppercase()}));
        self.scope.change_and_show(Setting::Mode, change, self.force, &Approvals::default()).await
    }
}
