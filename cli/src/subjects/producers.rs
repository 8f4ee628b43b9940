//! What a command that registers no file does to the running producers of a subject.

use crate::output::note;
use crate::review::hints::or_noted;
use registrar_client::calls::{self, Setting};
use registrar_client::{Error, RegistryClient, Transport};
use registrar_explain::hazards::{InheritedRules, LatestChange, RuledVersion, Rules, encryption_note, find_unfindable};
use registrar_model::Subject;
use registrar_sources::registered::is_denied_or_missing;
use registrar_text::name_some;
use serde_json::Value;

const ENCRYPTION: &str = "what happens to encrypted fields";
const LOOKUPS: &str = "whether producers still find their versions";
const EXISTING_VERSIONS: &str = "existing versions do not get the rule, and `push` skips an unchanged file, so first give \
                                 each subject a new version with `registrar register SUBJECT FILE`";
/// The most subjects whose producers are checked after a change of the configuration. Each subject takes several
/// requests, and a context may have thousands.
const MAX_CHECKED_SUBJECTS: usize = 25;
const CONTRACT_OPTIONS: [&str; 4] = ["defaultMetadata", "overrideMetadata", "defaultRuleSet", "overrideRuleSet"];

pub(crate) fn report(change: &LatestChange) {
    if let Some(warning) = &change.warning {
        note(&format!("warning: {warning}"));
    }
    if let Some(line) = &change.note {
        note(line);
    }
}

/// Says what the delete of a version will do to encrypted fields. `None` stands for all versions.
pub(crate) async fn report_removal(client: &RegistryClient, subject: &str, version: Option<u32>) {
    let change = Box::pin(LatestChange::by_removal(&client.typed(), &Subject::parse(subject), version)).await;
    report(&or_noted(ENCRYPTION, change));
}

/// The latest version before a command that may make another one the latest.
pub(crate) struct EarlierLatest {
    subject: Subject,
    version: Result<Option<RuledVersion>, Error>,
}

impl EarlierLatest {
    pub(crate) async fn read(client: &RegistryClient, subject: &str) -> Self {
        Self::read_version(client, subject, "latest").await
    }

    /// Treats the given version as the earlier latest one. `undelete` passes the newest version that it has restored.
    pub(crate) async fn read_version(client: &RegistryClient, subject: &str, version: &str) -> Self {
        let subject = Subject::parse(subject);
        Self { version: RuledVersion::read(&client.typed(), &subject, version).await, subject }
    }

    /// Compares the earlier latest version with the version that is the latest now.
    pub(crate) async fn compare(self, client: &RegistryClient) -> LatestChange {
        let client = client.typed();
        let change = async {
            match RuledVersion::latest(&client, &self.subject).await? {
                Some(new) => LatestChange::between(&client, &self.subject, self.version?.as_ref(), &new).await,
                None => Ok(LatestChange::default()),
            }
        };
        or_noted(ENCRYPTION, Box::pin(change).await)
    }
}

/// A subject whose latest version has metadata or rules.
struct SubjectContract {
    subject: Subject,
    latest_rules: Rules,
    /// The metadata and rules that a lookup inherits before the configuration changes.
    inherited_rules: InheritedRules,
}

/// The state of a scope before its configuration gets other metadata or rules. A producer's lookup inherits those, so
/// after the change it may no longer find its version.
pub(crate) struct EarlierContracts {
    subjects: Vec<SubjectContract>,
    /// The names of the subjects beyond [`MAX_CHECKED_SUBJECTS`].
    unchecked: Vec<String>,
    /// Whether the change adds an encryption rule to a configuration that had none.
    begins_encryption: bool,
}

impl EarlierContracts {
    /// Reads the metadata and rules of a scope's subjects before `change` is written to its configuration. Returns
    /// `None` if the change has no metadata or rules, or if the subjects cannot be read.
    pub(crate) async fn read(client: &RegistryClient, scope: &Subject, change: &Value) -> Option<Self> {
        if CONTRACT_OPTIONS.iter().all(|option| change[option].is_null()) {
            return None;
        }
        match Self::read_subjects(client, scope, change).await {
            Err(why) if is_denied_or_missing(&why) => None,
            found => or_noted(LOOKUPS, found.map(Some)),
        }
    }

    /// Records which metadata and rules the subjects of a scope inherit, before `change` is written to the scope's
    /// configuration. Only subjects whose latest version has metadata or rules count.
    async fn read_subjects(client: &RegistryClient, scope: &Subject, change: &Value) -> Result<Self, Error> {
        let prefix = if scope.context().is_global() {
            ":*:".to_owned()
        } else {
            format!(":{}:{}", scope.context().as_str(), scope.name())
        };
        let call = calls::schemas().with("subjectPrefix", prefix).flag("latestOnly", true);

        let mut subjects = Vec::new();
        let mut unchecked = Vec::new();
        for version in client.list(call.read_as::<Vec<Value>>()).await? {
            let subject = Subject::parse(version["subject"].as_str().unwrap_or_default());
            let rules = Rules::from_json(&version).map_err(|error| error.to_string())?;
            // The prefix also matches subjects with longer names.
            let is_in_scope = scope.is_context() || subject.name() == scope.name();
            if rules == Rules::default() || !is_in_scope {
                continue;
            }
            if subjects.len() == MAX_CHECKED_SUBJECTS {
                unchecked.push(subject.to_string());
            } else {
                let inherited_rules = read_inherited_rules(client, &subject, &rules).await?;
                subjects.push(SubjectContract { subject, latest_rules: rules, inherited_rules });
            }
        }

        // Unreadable rules count as no encryption, because the registry will refuse them.
        let encrypts =
            |config: &Value| Rules::default().effective(None, config).is_ok_and(|rules| rules.has_encryption());
        let begins_encryption = encrypts(change) && !encrypts(&read_config_in_force(client, scope).await?);
        Ok(Self { subjects, unchecked, begins_encryption })
    }

    /// Warns of lookups that now fail, and says what a new encryption rule needs. Call it after the change.
    pub(crate) async fn report(self, client: &RegistryClient) {
        let warning = or_noted(LOOKUPS, Box::pin(self.describe_failing_lookups(client)).await);
        let fields = Vec::from_iter(self.begins_encryption.then(|| "the tagged fields of new versions".to_owned()));
        let steps = encryption_note(&fields).map(|for_producers| format!("{EXISTING_VERSIONS}; {for_producers}"));
        report(&LatestChange { warning, note: steps });

        if !self.unchecked.is_empty() {
            note(&format!(
                "only the first {MAX_CHECKED_SUBJECTS} subjects with metadata or rules are checked, so it is unknown {LOOKUPS} in {}",
                name_some(&self.unchecked)
            ));
        }
    }

    /// Returns a warning that explains the first subject whose producers no longer find their version, and names the
    /// others. Returns `None` if there is no such subject.
    async fn describe_failing_lookups(&self, client: &RegistryClient) -> Result<Option<String>, Error> {
        let mut first_warning = None;
        let mut further_subjects = Vec::new();
        for SubjectContract { subject, latest_rules, inherited_rules } in &self.subjects {
            let new_rules = read_inherited_rules(client, subject, latest_rules).await?;
            match find_unfindable(&client.typed(), subject, inherited_rules, &new_rules, None).await? {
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

/// The rules that encrypt in a scope, before its configuration is reset or gets other rules.
pub(crate) struct EarlierEncryption {
    rule_names: Vec<String>,
}

impl EarlierEncryption {
    /// Reads the encryption rules in force for a scope before its configuration changes. Returns `None` if the change
    /// leaves the rule sets alone, or if no rule is known to encrypt. A reset has no `change`.
    pub(crate) async fn read(client: &RegistryClient, scope: &Subject, change: Option<&Value>) -> Option<Self> {
        if change.is_some_and(|change| change["defaultRuleSet"].is_null() && change["overrideRuleSet"].is_null()) {
            return None;
        }
        let rule_names = match encrypting_rules(client, scope).await {
            Err(why) if is_denied_or_missing(&why) => return None,
            found => or_noted(ENCRYPTION, found),
        };
        (!rule_names.is_empty()).then_some(Self { rule_names })
    }

    /// Warns of the encryption rules that are no longer in force. Call it after the change.
    pub(crate) async fn report(self, client: &RegistryClient, scope: &Subject) {
        let Some(remaining_rules) = or_noted(ENCRYPTION, encrypting_rules(client, scope).await.map(Some)) else {
            return;
        };
        let mut ended_rules = self.rule_names;
        ended_rules.retain(|name| !remaining_rules.contains(name));
        if !ended_rules.is_empty() {
            note(&format!(
                "warning: the configuration no longer applies the ENCRYPT rule {}, so producers can write plain text \
                 with new versions; to keep the rule, set the rule set again with all its rules",
                name_some(&ended_rules)
            ));
        }
    }
}

async fn encrypting_rules(client: &RegistryClient, scope: &Subject) -> Result<Vec<String>, Error> {
    let in_force = read_config_in_force(client, scope).await?;
    Ok(registrar_transfer::encrypting_rule_names(&in_force).into_iter().map(str::to_owned).collect())
}

async fn read_config_in_force(client: &RegistryClient, scope: &Subject) -> Result<Value, Error> {
    client.typed().call(calls::setting(Setting::Config, scope).flag("defaultToGlobal", true)).await
}

async fn read_inherited_rules(
    client: &RegistryClient,
    subject: &Subject,
    latest: &Rules,
) -> Result<InheritedRules, Error> {
    Ok(InheritedRules::new(latest, &read_config_in_force(client, subject).await?).map_err(|error| error.to_string())?)
}
