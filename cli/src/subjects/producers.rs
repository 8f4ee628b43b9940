//! What a command that registers no file does to the running producers of a subject.

use crate::output::note;
use crate::review::hints::or_noted;
use registrar_client::calls::{self, Setting};
use registrar_client::{Error, RegistryClient, Transport};
use registrar_explain::hazards::{InheritedRules, LatestChange, RuledVersion, Rules, encryption_note, find_unfindable};
use registrar_model::Subject;
use registrar_sources::name_some;
use registrar_sources::registered::is_denied_or_missing;
use serde_json::Value;

const ENCRYPTION: &str = "what happens to encrypted fields";
const LOOKUPS: &str = "whether producers still find their versions";
const EXISTING_VERSIONS: &str = "existing versions do not get the rule, and `push` skips an unchanged file, so first give \
                                 each subject a new version with `registrar register SUBJECT FILE`";
/// Each subject costs several requests, and a context may have thousands.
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

/// Speaks before a version, or each one, is deleted.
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

    /// Takes the version that was the latest when its subject was deleted, once it is back.
    pub(crate) async fn read_version(client: &RegistryClient, subject: &str, version: &str) -> Self {
        let subject = Subject::parse(subject);
        Self { version: RuledVersion::read(&client.typed(), &subject, version).await, subject }
    }

    /// Compares it with the version that is the latest now.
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

/// What lookups inherit in a scope, before its configuration gets other metadata or rules.
pub(crate) struct EarlierContracts {
    /// The subjects whose latest version has metadata or rules, with those.
    subjects: Vec<(Subject, Rules, InheritedRules)>,
    /// The names of further such subjects.
    unchecked: Vec<String>,
    begins_encryption: bool,
}

impl EarlierContracts {
    /// Returns `None` if the change has no metadata or rules.
    pub(crate) async fn read(client: &RegistryClient, scope: &Subject, change: &Value) -> Option<Self> {
        if CONTRACT_OPTIONS.iter().all(|option| change[option].is_null()) {
            return None;
        }
        match Self::read_subjects(client, scope, change).await {
            Err(why) if is_denied_or_missing(&why) => None,
            found => or_noted(LOOKUPS, found.map(Some)),
        }
    }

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
            if rules == Rules::default() || !(scope.is_context() || subject.name() == scope.name()) {
                continue;
            }
            if subjects.len() == MAX_CHECKED_SUBJECTS {
                unchecked.push(subject.to_string());
            } else {
                let inherited = inherited(client, &subject, &rules).await?;
                subjects.push((subject, rules, inherited));
            }
        }

        // The registry refuses rules that cannot be read.
        let encrypts =
            |config: &Value| Rules::default().effective(None, config).is_ok_and(|rules| rules.has_encryption());
        Ok(Self {
            subjects,
            unchecked,
            begins_encryption: encrypts(change) && !encrypts(&config(client, scope).await?),
        })
    }

    /// Speaks once the configuration has changed.
    pub(crate) async fn report(self, client: &RegistryClient) {
        let warning = or_noted(LOOKUPS, Box::pin(self.unfindable(client)).await);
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

    async fn unfindable(&self, client: &RegistryClient) -> Result<Option<String>, Error> {
        let mut first = None;
        let mut others = Vec::new();
        for (subject, rules, before) in &self.subjects {
            let after = inherited(client, subject, rules).await?;
            match find_unfindable(&client.typed(), subject, before, &after, None).await? {
                Some(hazard) if first.is_none() => first = Some(format!("{subject}: {}", hazard.message)),
                Some(_) => others.push(subject.to_string()),
                None => {}
            }
        }
        let others =
            if others.is_empty() { String::new() } else { format!(" This also affects {}.", name_some(&others)) };
        Ok(first.map(|first| first + &others))
    }
}

/// The rules that encrypt in a scope, before its configuration is reset or gets other rules.
pub(crate) struct EarlierEncryption {
    rule_names: Vec<String>,
}

impl EarlierEncryption {
    /// A reset has no `change`. Returns `None` if no such rule is known to be at stake.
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

    /// Warns of those that are out of force once the configuration has changed.
    pub(crate) async fn report(self, client: &RegistryClient, scope: &Subject) {
        let Some(kept) = or_noted(ENCRYPTION, encrypting_rules(client, scope).await.map(Some)) else { return };
        let mut ended = self.rule_names;
        ended.retain(|name| !kept.contains(name));
        if !ended.is_empty() {
            note(&format!(
                "warning: the configuration no longer applies the ENCRYPT rule {}, so producers can write plain text \
                 with new versions; to keep the rule, set the rule set again with all its rules",
                name_some(&ended)
            ));
        }
    }
}

async fn encrypting_rules(client: &RegistryClient, scope: &Subject) -> Result<Vec<String>, Error> {
    let in_force = config(client, scope).await?;
    Ok(registrar_transfer::encrypting_rule_names(&in_force).into_iter().map(str::to_owned).collect())
}

async fn config(client: &RegistryClient, scope: &Subject) -> Result<Value, Error> {
    client.typed().call(calls::setting(Setting::Config, scope).flag("defaultToGlobal", true)).await
}

async fn inherited(client: &RegistryClient, subject: &Subject, latest: &Rules) -> Result<InheritedRules, Error> {
    Ok(InheritedRules::new(latest, &config(client, subject).await?).map_err(|error| error.to_string())?)
}
