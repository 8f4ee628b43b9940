//! `registrar register`: registers a schema under a subject.

use crate::failure::{Exit, Failure};
use crate::flags::{AcceptFlag, Route, Submission};
use crate::help::online;
use crate::review::hints::or_noted;
use crate::review::writing::{cleared_or_refused, note_passed};
use crate::terminal::Terminal;
use clap::Args;
use registrar_client::Reporter;
use registrar_schema_files::review::Style;
use serde_json::Value;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar register orders-value order.avsc", "registrar register orders-value order.proto --include proto", "registrar register orders-value order.proto --reference money.proto=money@1"]))]
pub(crate) struct Register {
    #[command(flatten)]
    submission: Submission,
    #[command(flatten)]
    accept: AcceptFlag,
    /// Approve all breaks and losses unseen, and the content rules that allow it; a break needs the permission registerUnchecked
    #[arg(long)]
    force: bool,
}

impl Register {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let approvals = self.accept.approvals_with(self.force);
        let sent = self.submission.send(Route::Register, async |schema, normalize, output| {
            let mut judged = Box::pin(schema.judge(normalize, &approvals)).await?;
            let refused_imports = judged.refused_imports(Style::of(&Terminal::Normal));
            if !refused_imports.is_empty() {
                Terminal::Normal.report(&refused_imports);
                let hint = if self.force { ", and --force does not cover imports" } else { "" };
                return Err(Exit::Finding.because(format!("an import is refused{hint}; nothing is written")));
            }

            or_noted("the registry's own refusal", schema.record_refusal(&judged, normalize).await);
            let cleared = cleared_or_refused(&judged.outcome, output)?;
            let registered = Box::pin(schema.register(&mut judged, cleared, normalize)).await?;
            let warnings = registered["warnings"].as_array().into_iter().flatten().filter_map(Value::as_str);
            note_passed(&judged.outcome.report, warnings);
            Ok(registered)
        });
        sent.await
    }
}
