//! Prints how a command such as `config`, `delete` or `undelete` affects the running producers of a subject, for
//! example by ending encryption.

use super::reach::qualified_name;
use crate::output::note;
use crate::review::hints::or_noted;
use registrar_client::view::{ConfigRules, ScopeConfig};
use registrar_client::{Failure, RegistryClient, calls};
use registrar_explain::exposure::LatestChange;
use registrar_explain::hazards::{InheritedRules, Rules, find_unfindable};
use registrar_model::Subject;
use registrar_schema_files::registered::is_denied_or_missing;
use registrar_text::name_some;
use serde_json::Value;

pub(crate) const ENCRYPTION: &str = "what happens to encrypted fields";
const LOOKUPS: &str = "whether producers still find their versions";
/// The most subjects whose producers are checked after a change of the configuration. Each subject takes several
/// requests, and a context may have thousands.
const MAX_CHECKED_SUBJECTS: usize = 25;

/// The subjects whose latest version has metadata or rules, each with those metadata and rules.
pub(crate) type LatestRules = Vec<(Subject, Rules)>;

/// Returns whether a change of a configuration sets metadata or rules.
pub(super) fn changes_rules(change: &Value) -> bool {
    ConfigRules::OPTIONS.iter().any(|option| !change[option].is_null())
}

pub(crate) fn report(change: &LatestChange) {
    if let Some(warning) = &change.warning {
        note(&format!("warning: {warning}"));
    }
    if let Some(line) = &change.note {
        note(line);
    }
}

/// A subject whose latest version has metadata or rules.
struct SubjectContract {
    subject: Subject,
    latest_rules: Rules,
    /// The metadata and rules that the registry adds to a producer's lookup in this subject, as they were before the
    /// configuration changed.
    inherited_rules: InheritedRules,
}

/// The metadata and rules of a scope's subjects, as read before the scope's configuration gets other metadata or rules.
/// The registry adds those of the configuration to a producer's lookup, so after the change the producer may no longer
/// find its version.
pub(crate) struct EarlierContracts {
    subjects: Vec<SubjectContract>,
    /// The names of the subjects whose producers are not checked, because they come after the first
    /// [`MAX_CHECKED_SUBJECTS`].
    unchecked: Vec<String>,
    /// The subjects of the scope whose latest version has metadata or rules, each with those. The report on encryption
    /// uses this list too.
    pub(crate) listed: LatestRules,
}

impl EarlierContracts {
    /// Reads the metadata and rules of a scope's subjects before `change` is written to its configuration. Returns
    /// `None` if the change has no metadata or rules, or if the subjects cannot be read.
    pub(crate) async fn read(client: &RegistryClient, scope: &Subject, change: &Value) -> Option<Self> {
        if !changes_rules(change) {
            return None;
        }
        match Self::read_subjects(client, scope).await {
            Err(why) if is_denied_or_missing(&why) => None,
            found => or_noted(LOOKUPS, found.map(Some)),
        }
    }

    /// Records which metadata and rules the subjects of a scope inherit. Only subjects whose latest version has
    /// metadata or rules count.
    async fn read_subjects(client: &RegistryClient, scope: &Subject) -> Result<Self, Failure> {
        let listed = list_latest_rules(client, scope).await?;

        let mut subjects = Vec::new();
        for (subject, rules) in listed.iter().take(MAX_CHECKED_SUBJECTS) {
            let inherited_rules = read_inherited_rules(client, subject, rules).await?;
            subjects.push(SubjectContract { subject: subject.clone(), latest_rules: rules.clone(), inherited_rules });
        }
        let unchecked = listed.iter().skip(MAX_CHECKED_SUBJECTS).map(|(subject, _)| subject.to_string()).collect();
        Ok(Self { subjects, unchecked, listed })
    }

    /// Warns of the subjects whose producers no longer find their version by a lookup. Call it after the configuration
    /// has changed.
    pub(crate) async fn report(&self, client: &RegistryClient) {
        let warning = or_noted(LOOKUPS, Box::pin(self.describe_failing_lookups(client)).await);
        report(&LatestChange { warning, ..LatestChange::default() });

        if !self.unchecked.is_empty() {
            note(&format!(
                "only the first {MAX_CHECKED_SUBJECTS} subjects with metadata or rules are checked, so it is unknown {LOOKUPS} in {}",
                name_some(&self.unchecked)
            ));
        }
    }

    /// Returns a warning that explains the first subject whose producers no longer find their version, and names the
    /// others. Returns `None` if there is no such subject.
    async fn describe_failing_lookups(&self, client: &RegistryClient) -> Result<Option<String>, Failure> {
        let mut first_warning = None;
        let mut further_subjects = Vec::new();
        for SubjectContract { subject, latest_rules, inherited_rules } in &self.subjects {
            let new_rules = read_inherited_rules(client, subject, latest_rules).await?;
            match find_unfindable(client, subject, inherited_rules, &new_rules, None).await? {
                Some(hazard) if first_warning.is_none() => {
                    first_warning = Some(format!("{subject}: {}", hazard.message));
                }
                Some(_) => further_subjects.push(subject.to_string()),
                None => {}
            }
        }

        let postscript = if further_subjects.is_empty() {
            String::new()
        } else {
            format!(" This also affects {}.", name_some(&further_subjects))
        };
        Ok(first_warning.map(|warning| warning + &postscript))
    }
}

/// Lists the metadata and rules of the latest version of each subject in a scope, without a request for each subject.
/// Subjects whose latest version has neither are left out.
pub(super) async fn list_latest_rules(client: &RegistryClient, scope: &Subject) -> Result<LatestRules, Failure> {
    let prefix = if scope.context().is_global() { ":*:".to_owned() } else { qualified_name(scope) };
    let call = calls::schemas().with("subjectPrefix", prefix).flag("latestOnly", true);

    let mut listed = Vec::new();
    for version in client.list(call.read_as::<Vec<Value>>()).await? {
        let subject = Subject::parse(version["subject"].as_str().unwrap_or_default());
        let rules = Rules::from_json(&version).map_err(|error| error.to_string())?;
        // The prefix also matches subjects with longer names.
        let is_in_scope = scope.is_context() || subject.name() == scope.name();
        if is_in_scope && rules != Rules::default() {
            listed.push((subject, rules));
        }
    }
    Ok(listed)
}

async fn read_inherited_rules(
    client: &RegistryClient,
    subject: &Subject,
    latest: &Rules,
) -> Result<InheritedRules, Failure> {
    let config = ScopeConfig::read(client, &subject.to_string()).await?;
    Ok(InheritedRules::new(latest, &config).map_err(|error| error.to_string())?)
}
