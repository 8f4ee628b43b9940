//! How a subject that clients ask for comes to exist. A client that only reads leaves no refusal to explain.

use super::no_effect::{self, Search};
use crate::review::hints::or_noted;
use crate::terminal::Terminal;
use registrar_api::RefusedRequest;
use registrar_client::{RegistryClient, Reporter};
use registrar_model::Subject;
use registrar_sources::{FileSearch, PROJECT_FILE, Project, SubjectSource};
use serde_json::json;

/// Returns no lines for a subject that exists.
pub(crate) async fn steps(
    client: &RegistryClient,
    project: Project,
    subject: &str,
    refusals: &[RefusedRequest],
) -> Vec<String> {
    if no_effect::has_versions(client, subject).await != Some(false) {
        return Vec::new();
    }
    let parsed = Subject::parse(subject);
    let search = FileSearch { project, ..FileSearch::default() };
    let source = or_noted("the file of the subject", SubjectSource::find(&search, &parsed));
    let push = no_effect::command("push", &[]).flags(Terminal::Normal.given_flags(&["--env"]));

    let hint = no_effect::suggestion(client, subject, Search::TypingErrors).await;
    let hint = hint.map(|hint| format!("; {hint}")).unwrap_or_default();
    let mut lines = vec![format!("{subject} does not exist, so a client that asks for it gets error 40401{hint}")];
    match source {
        Some(SubjectSource::File(file)) => {
            let context = search.project.context();
            if !context.is_default() && context != *parsed.context() {
                lines.push(format!("end the client's registry URL with /contexts/{}", context.as_str()));
            }
            lines.push(format!("{file} has that subject in this project; run: {push}"));
        }
        // A refusal has the client's schema, so its own advice is better.
        _ if !refusals.is_empty() => lines.clear(),
        Some(SubjectSource::NoFile { likeliest, naming_keys }) => {
            let files = json!(likeliest.as_deref().unwrap_or("FILE"));
            lines.push(format!("add it to the rule of its file in {PROJECT_FILE}, or give that file a rule such as:"));
            lines.extend(["  [[subjects]]".to_owned(), format!("  files = {files}")]);
            lines.extend(naming_keys.iter().map(|line| format!("  {line}")));
            lines.push(format!("then run: {push}"));
        }
        None => lines.push(format!("to create it, run: {}", no_effect::command("register", &[subject, "FILE"]))),
    }
    lines
}
