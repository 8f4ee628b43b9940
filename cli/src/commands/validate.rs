//! `registrar validate`: the dry run of a registration.

use crate::client::ServerFlags;
use crate::failure::{Exit, Failure};
use crate::flags::SchemaFile;
use crate::help::online;
use crate::output::lines;
use crate::review::hints;
use crate::review::report::style_within;
use crate::subjects::{Intent, ProjectFlags, SubjectArgument, no_effect};
use crate::views::to_json;
use clap::Args;
use registrar_client::calls::rules;
use registrar_explain::violations::{check_in, refusing};
use registrar_sources::registered::cause_first;
use registrar_sources::review::SchemaReport;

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
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let client = self.server.open().await?.uncounted();
        let (subject, body, mut schema) =
            self.schema.request(&client, &self.project, &self.subject, Intent::PredictWrite).await?;
        let result = client.extension(rules::validate(&subject, body).flag("normalize", self.normalize)).await?;

        let is_about_change = result.is_compatible == Some(false)
            || refusing(&result).any(|violation| check_in(&violation.message).is_some());
        let report = if is_about_change {
            hints::or_noted("the causes", Box::pin(schema.refusal(self.normalize)).await)
        } else {
            None
        };

        let makes_version = result.is_valid && result.is_new != Some(false);
        let risks = if makes_version { hints::accepted_warnings(schema.warnings().await) } else { Vec::new() };

        // A refusal for the mode or the name has only a message.
        let message = if result.errors.is_empty() { result.message.as_ref() } else { None };
        let errors = result.errors.iter().chain(message);
        let errors = errors.filter(|error| report.is_none() && !registrar_client::quotes_old_schema(error));
        let errors = errors.map(|error| cause_first(error.clone()).message);

        let risk_report = SchemaReport { warnings: risks.clone(), ..SchemaReport::default() };
        let warnings =
            result.warnings.iter().filter(|warning| !report.as_ref().unwrap_or(&risk_report).is_repeated_by(warning));
        let warnings = warnings.map(|warning| format!("warning: {warning}"));
        let warnings = warnings.chain(hints::warning_lines(&risks));

        let verdict = result.is_valid.then(|| "the registry would accept the schema".to_owned());
        let causes = report.iter().flat_map(|report| report.lines(style_within(self.server.output)));
        let text = lines(errors.map(|error| format!("error: {error}")).chain(causes).chain(warnings).chain(verdict));

        let mut json = to_json(&result)?;
        if let Some(report) = &report {
            json["explanation"] = to_json(report)?;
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
