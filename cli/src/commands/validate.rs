//! `registrar validate`: asks the registry whether it would accept a schema, without registering it.

use crate::client::ServerFlags;
use crate::failure::{Exit, Failure};
use crate::flags::SchemaFile;
use crate::help::online;
use crate::output::{Output, lines};
use crate::review::hints;
use crate::review::report::style_within;
use crate::subjects::{Intent, ProjectFlags, SubjectArgument, no_effect};
use crate::views::to_json;
use clap::Args;
use registrar_api::Validation;
use registrar_client::calls::rules;
use registrar_explain::violations::refusing;
use registrar_schema_files::registered::cause_first;
use registrar_schema_files::review::{Finding, SchemaReport};

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar validate orders-value order.avsc"]))]
pub(crate) struct Validate {
    /// Name of the subject
    subject: SubjectArgument,
    #[command(flatten)]
    schema: SchemaFile,
    /// Use the normalized form of the schema
    #[arg(long)]
    normalize: bool,
    #[command(flatten)]
    project: ProjectFlags,
    #[command(flatten)]
    server: ServerFlags,
}

impl Validate {
    /// Asks the registry whether it would accept a schema, and fails if not. It adds the causes of a refusal, or the
    /// risks of a new version, to the result.
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let client = self.server.open().await?.uncounted();
        let (subject, body, mut schema) =
            self.schema.request(&client, &self.project, &self.subject, Intent::PredictWrite).await?;
        let result = client.extension(rules::validate(&subject, body).flag("normalize", self.normalize)).await?;

        let breaks_lint_rule = refusing(&result).any(|violation| violation.check.is_some());
        let refusal_report = if result.is_compatible == Some(false) || breaks_lint_rule {
            hints::or_noted("the causes", Box::pin(schema.refusal(self.normalize)).await)
        } else {
            None
        };

        let makes_version = result.is_valid && result.is_new != Some(false);
        let risks = if makes_version { hints::accepted_warnings(schema.warnings().await) } else { Vec::new() };

        let text = describe_result(&result, refusal_report.as_ref(), &risks, self.server.output);
        let mut json = to_json(&result)?;
        if let Some(refusal_report) = &refusal_report {
            json["explanation"] = to_json(refusal_report)?;
        }
        if !risks.is_empty() {
            json["risks"] = to_json(&risks)?;
        }
        self.server.output.show(&json, &text)?;

        if let (Some(false), Some(version)) = (result.is_new, result.version) {
            no_effect::note_if_older(&client, &subject, version).await;
        }
        if result.is_valid { Ok(()) } else { Err(Exit::Finding.because("the registry would refuse the schema")) }
    }
}

/// Returns the errors, warnings and verdict as text. A `refusal_report` replaces the registry's errors.
fn describe_result(
    result: &Validation,
    refusal_report: Option<&SchemaReport>,
    risks: &[Finding],
    output: Output,
) -> String {
    let mut text_lines = Vec::new();
    if let Some(report) = refusal_report {
        text_lines.extend(report.lines(style_within(output)));
    } else {
        // A refusal for the mode or the name has only a message.
        let errors = if result.errors.is_empty() { result.message.as_slice() } else { result.errors.as_slice() };
        for error in errors {
            if !registrar_client::quotes_old_schema(error) {
                text_lines.push(format!("error: {}", cause_first(error.clone()).message));
            }
        }
    }

    let risk_report = SchemaReport { warnings: risks.to_vec(), ..SchemaReport::default() };
    let printed_report = refusal_report.unwrap_or(&risk_report);
    for warning in &result.warnings {
        if !printed_report.is_repeated_by(warning) {
            text_lines.push(format!("warning: {warning}"));
        }
    }
    text_lines.extend(hints::warning_lines(risks));

    if result.is_valid {
        text_lines.push("the registry would accept the schema".to_owned());
    }
    lines(text_lines)
}
