//! `registrar register`: registers a schema under a subject.

use crate::failure::Failure;
use crate::flags::Submission;
use crate::help::online;
use crate::output::note;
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
            let refusal = if self.force { Box::pin(schema.refusal(normalize)).await } else { Ok(None) };
            let registered = schema.register(normalize, self.force).await?;

            let mut report = hints::or_noted("what --force has passed", refusal).unwrap_or_default();
            for finding in report.findings.iter().filter(|finding| !finding.is_repeat) {
                note(&format!("warning: forced past: {}", finding.summary()));
            }
            let mut warnings = hints::accepted_warnings(warnings);
            // A report has the losses already.
            warnings.retain(|warning| report.findings.is_empty() || warning.hazard.is_some());
            report.warnings.retain(|warning| !warning.is_repeat);
            report.warnings.extend(warnings);
            hints::note_warnings(&report.warnings);
            Ok((registered, report))
        });
        sent.await
    }
}
