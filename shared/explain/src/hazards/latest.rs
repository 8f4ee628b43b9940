//! Predicts which fields stop or start being encrypted when another stored version becomes a subject's latest, as after
//! a delete.

use super::{Contract, HazardKind, Rules, encryption_note, find_hazards, find_newly_encrypted};
use crate::fix::list_names;
use crate::registry::{Registry, visible};
use registrar_api::SchemaString;
use registrar_client::calls;
use registrar_formats::review::ProducerAdvice;
use registrar_model::Subject;
use serde::Deserialize;
use serde_json::Value;

/// A stored version with its metadata and rules.
#[derive(Deserialize)]
#[serde(try_from = "Value")]
pub struct RuledVersion {
    pub(super) number: u32,
    pub(super) text: SchemaString<'static>,
    pub(super) rules: Rules,
}

impl TryFrom<Value> for RuledVersion {
    type Error = serde_json::Error;

    fn try_from(json: Value) -> Result<Self, Self::Error> {
        let number = u32::deserialize(&json["version"])?;
        let rules = Rules::from_json(&json)?;
        Ok(Self { number, rules, text: serde_json::from_value(json)? })
    }
}

impl RuledVersion {
    /// Reads the latest version of a subject with its metadata and rules. Returns `None` if the caller can read no such
    /// version.
    pub async fn latest<R: Registry>(registry: &R, subject: &Subject) -> Result<Option<Self>, R::Error> {
        Self::read(registry, subject, "latest").await
    }

    /// Reads a version with its rules. Returns `None` if it is missing, hidden from the caller, or disabled.
    pub async fn read<R: Registry>(registry: &R, subject: &Subject, version: &str) -> Result<Option<Self>, R::Error> {
        visible(registry, calls::version(subject, version).read_as()).await
    }

    async fn predecessor<R: Registry>(&self, registry: &R, subject: &Subject) -> Result<Option<Self>, R::Error> {
        let mut numbers = visible(registry, calls::versions(subject)).await?.unwrap_or_default();
        numbers.retain(|&number| number < self.number);
        numbers.sort_unstable();
        while let Some(number) = numbers.pop() {
            if let Some(found) = Self::read(registry, subject, &number.to_string()).await? {
                return Ok(Some(found));
            }
        }
        Ok(None)
    }
}

/// What the user is told about encryption when another version of a subject becomes the latest.
#[derive(Default)]
pub struct LatestChange {
    /// A warning that producers will or may write fields as plain text which are meant to be encrypted.
    pub warning: Option<String>,
    /// A note that names the fields whose encryption begins with the new latest version, and says what producers need
    /// to encrypt them.
    pub note: Option<String>,
}

impl LatestChange {
    /// Predicts what happens to field encryption if `version` of the subject is deleted or disabled. With `None`, all
    /// its versions are removed.
    pub async fn by_removal<R: Registry>(
        registry: &R,
        subject: &Subject,
        version: Option<u32>,
    ) -> Result<Self, R::Error> {
        let Some(latest) = RuledVersion::latest(registry, subject).await? else { return Ok(Self::default()) };
        if !latest.rules.has_encryption() || version.is_some_and(|number| number != latest.number) {
            return Ok(Self::default());
        }
        if version.is_some()
            && let Some(next) = latest.predecessor(registry, subject).await?
        {
            return Self::between(registry, subject, Some(&latest), &next).await;
        }

        let fields = encrypted_by(registry, subject, &latest).await?;
        let warning = fields.map(|fields| {
            format!("No version is left that encrypts {fields}, so producers that register their own schema can write plain text.")
        });
        Ok(Self { warning, note: None })
    }

    /// Says what happens to field encryption when `new` takes the place of `old` as the latest version. The result
    /// warns of the fields that are no longer encrypted, and notes those whose encryption begins.
    pub async fn between<R: Registry>(
        registry: &R,
        subject: &Subject,
        old: Option<&RuledVersion>,
        new: &RuledVersion,
    ) -> Result<Self, R::Error> {
        if !new.rules.has_encryption() && !old.is_some_and(|old| old.rules.has_encryption()) {
            return Ok(Self::default());
        }

        let old = match old {
            Some(old) => Some((registry.parse(subject, old.text.clone()).await?, &old.rules)),
            None => None,
        };
        let schema = registry.parse(subject, new.text.clone()).await?;
        let old_contract = old.as_ref().map(|(schema, rules)| Contract::new(schema, &[]).with_rules(rules));
        let new_contract = Contract::new(&schema, &[]).with_rules(&new.rules);

        let mut encryption_hazards = find_hazards(None, old_contract, new_contract);
        encryption_hazards.retain(|hazard| {
            matches!(
                hazard.kind,
                HazardKind::EncryptionEnds | HazardKind::EncryptionUnchecked | HazardKind::EncryptionAtRisk
            )
        });
        let warning = encryption_hazards.first().map(|first| {
            let number = new.number;
            if first.kind == HazardKind::EncryptionUnchecked {
                return format!("Version {number} is then the latest, and may encrypt less. {}", first.message);
            }
            let fields = list_names(encryption_hazards.iter().map(|hazard| hazard.name.as_str()));
            format!(
                "Version {number} is then the latest and does not encrypt {fields}, so producers will write plain text; to keep \
                 the encryption, register a version with the tags and the rule."
            )
        });
        Ok(Self { warning, note: encryption_note(&find_newly_encrypted(old_contract, new_contract)) })
    }
}

/// Returns a reminder of what producers need, if the subject's latest version encrypts fields. Without it, advice on a
/// failed lookup could lead a producer to find its schema, and then to write plain text.
pub async fn encryption_reminder<R: Registry>(registry: &R, subject: &Subject) -> Result<Option<String>, R::Error> {
    let Some(latest) = RuledVersion::latest(registry, subject).await? else { return Ok(None) };
    let fields = encrypted_by(registry, subject, &latest).await?;
    Ok(fields.map(|fields| {
        format!(
            "Version {} encrypts {fields}, so register no schema that lacks its tags. Also, {}.",
            latest.number,
            ProducerAdvice::Encrypt
        )
    }))
}

/// Returns the fields that the latest version of a subject encrypts, as a phrase such as "a, b and c". Returns `None`
/// if it encrypts none, or if the caller cannot read it.
pub(crate) async fn encrypted_in<R: Registry>(registry: &R, subject: &Subject) -> Result<Option<String>, R::Error> {
    let Some(latest) = RuledVersion::latest(registry, subject).await? else { return Ok(None) };
    encrypted_by(registry, subject, &latest).await
}

/// Returns the fields that clients encrypt in `version`, as a phrase such as "a, b and c", or `None` if there are none.
async fn encrypted_by<R: Registry>(
    registry: &R,
    subject: &Subject,
    version: &RuledVersion,
) -> Result<Option<String>, R::Error> {
    if !version.rules.has_encryption() {
        return Ok(None);
    }
    let schema = registry.parse(subject, version.text.clone()).await?;
    let fields = find_newly_encrypted(None, Contract::new(&schema, &[]).with_rules(&version.rules));
    Ok((!fields.is_empty()).then(|| list_names(fields.iter().map(String::as_str))))
}
