//! `rules add --dry-run`: lists the subjects whose next version a content rule would refuse.

use super::patterns::list_subjects;
use super::rights;
use crate::failure::Failure;
use crate::output::{Output, note};
use futures_util::{StreamExt, TryStreamExt, stream};
use registrar_access::Action;
use registrar_api::{ContentRule, RuleTrial};
use registrar_browse::naming_subjects;
use registrar_client::coverage::{PatternPlace, count_subjects, rule_covers};
use registrar_client::{Call, RegistryClient};
use registrar_model::{ContentRuleType, Severity};
use registrar_text::name_some;

/// The most subjects that the registry tries in one request.
const SUBJECTS_PER_REQUEST: usize = 100;
const SIDE_BY_SIDE: usize = 4;

/// Sends the request `add` as a dry run, and prints the subjects whose latest version breaks its rule.
pub(crate) async fn print(
    client: &RegistryClient,
    add: Call<ContentRule<'static>>,
    output: Output,
) -> Result<(), Failure> {
    let call = add.flag("dryRun", true);
    let rule = client.extension(call.clone()).await?;
    let mut subjects = list_subjects(client, PatternPlace::Rule).await?;
    subjects.retain(|subject| rule_covers(&rule, subject));

    let calls = naming_subjects(&call, &subjects.iter().collect::<Vec<_>>(), SUBJECTS_PER_REQUEST);
    let responses = stream::iter(calls).map(|call| client.extension(call)).buffered(SIDE_BY_SIDE);
    let trials: Vec<RuleTrial> = responses.map_ok(|tried| tried.trials.unwrap_or_default()).try_concat().await?;
    let (unjudged, judged): (Vec<_>, Vec<_>) = trials.iter().partition(|trial| trial.unjudged);
    let breaking: Vec<_> = judged.iter().filter(|trial| trial.message.is_some()).collect();
    output.rows(&breaking, [("SUBJECT", "subject"), ("VIOLATION", "message")])?;

    let verb = if rule.level == Severity::Warn.name() { "warn of" } else { "refuse" };
    note(&format!(
        "nothing is added; the rule would {verb} the next version of {} of {}, if that is like the latest",
        breaking.len(),
        count_subjects(judged.len())
    ));
    if !unjudged.is_empty() {
        let names: Vec<_> = unjudged.iter().map(|trial| &trial.subject).collect();
        note(&format!("warning: not judged, because a version or an import cannot be read: {}", name_some(&names)));
    }
    if rule.rule_type == ContentRuleType::Lint.name() {
        note("warning: a Lint rule judges how a version differs from the earlier ones, which no dry run can know");
    } else if rule.name == "owned" && !breaking.is_empty() {
        note("the preset owned-new-subjects spares the existing subjects");
    }
    rights::note_if_limited(client, Action::ReadSubject).await;
    Ok(())
}
