//! What `why` says about a schema that `Lint` rules have refused. A connector or an engine generates it, so nobody has a file.

use super::hints;
use crate::terminal::Terminal;
use registrar_access::Action;
use registrar_api::RefusedRequest;
use registrar_client::{Error, RegistryClient, Reporter, calls};
use registrar_explain::{Advice, REGISTRY_FLAGS};
use registrar_sources::review::{Review, SchemaReport, Style, SubjectCheck};
use registrar_text::{Command, shell_word};
use serde_json::json;

/// Returns all findings of the schema as it is judged now, followed by the commands that let it through.
pub(crate) async fn explain(
    client: &RegistryClient,
    subject: &str,
    refused: &RefusedRequest,
    review: &Review,
    style: Style,
) -> Result<(Vec<String>, Option<SchemaReport>), Error> {
    let dry_run = async |force: bool| {
        let RefusedRequest { schema, schema_type, references, normalize, .. } = refused;
        let pending = json!({"force": force, "permittedWriter": true});
        let body = json!({"schema": schema, "schemaType": schema_type, "references": references, "pending": pending});
        client.extension(calls::rules::validate(subject, body).flag("normalize", *normalize)).await
    };
    let verdict = dry_run(false).await?;
    if verdict.is_valid {
        return Ok((vec![refused.message.clone(), "The registry accepts this schema now.".to_owned()], None));
    }

    let sent = refused.schema().ok_or("its schema is not kept")?;
    let schema = hints::linked(client, subject, sent, "its schema, judged now".to_owned()).await?;
    let mut report = SubjectCheck::new(client, subject, review).explain_dry_run(&schema, &verdict).await;
    let mut steps = Vec::new();
    if dry_run(true).await?.is_valid {
        let way = "If all of this is intended, force this one schema, which also skips the compatibility check.";
        report.advice.way_past_rules = Some(way.to_owned());
        steps = forcing_steps(client, subject, refused).await;
    }

    let lines = report.lines(style).into_iter().chain(steps.iter().map(|step| format!("  {step}"))).collect();
    Ok((lines, Some(report)))
}

async fn forcing_steps(client: &RegistryClient, subject: &str, refused: &RefusedRequest) -> Vec<String> {
    // With a schema's extension, the file would become a part of the project around it.
    let file = format!("refused-{}.txt", refused.id);
    let language = refused.schema_type.as_deref().unwrap_or_default();
    let project_flags = Terminal::Normal.given_flags(&["--config", "--env"]);
    let save = Command::new("why", &[subject]).flag("--schema", &refused.id).flags(&project_flags);
    let save = save.flags(Terminal::Normal.given_flags(&REGISTRY_FLAGS));

    let mut register =
        Command::new("register", &[subject, &file]).flag("--type", language).flags(["--force"]).flags(&project_flags);
    for reference in &refused.references {
        register =
            register.flag("--reference", &format!("{}={}@{}", reference.name, reference.subject, reference.version));
    }
    let register = register.flags(refused.normalize.then_some("--normalize"));
    let register = Advice::run("Then register it", register, Action::RegisterUnchecked, subject);

    let mut lines = vec![format!("First save it; run: {save} > {}", shell_word(&file))];
    lines.extend(hints::advice_lines(client, "the command", Ok(vec![register])).await);
    lines.push(
        "The producer then works unchanged; restart it if it has stopped. If Git has this subject, update its file."
            .to_owned(),
    );
    if refused.had_metadata {
        lines.push("Its metadata and rules are not kept, so it will register them as one more version.".to_owned());
    }
    lines
}
