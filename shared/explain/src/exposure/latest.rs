//! Predicts which fields stop or start being encrypted when another stored version becomes a subject's latest, as after
//! a delete.

use crate::fix::list_names;
use crate::hazards::{Contract, Hazard, HazardKind, encryption_note, find_hazards, find_newly_encrypted};
use crate::registry::{RegistryAccess, RuledVersion, visible};
use registrar_client::{Call, calls, deleted_with_subject};
use registrar_formats::advice::ProducerAdvice;
use registrar_model::{Subject, VersionState};

/// What happens to encryption when another version of a subject becomes the latest.
#[derive(Default)]
pub struct LatestChange {
    /// The fields whose encryption ends. They refuse the write until they are approved.
    pub exposures: Vec<Hazard>,
    /// A warning that producers may write fields as plain text which are meant to be encrypted.
    pub warning: Option<String>,
    /// A note that names the fields whose encryption begins with the new latest version, and says what producers need
    /// to encrypt them.
    pub note: Option<String>,
}

impl LatestChange {
    /// Returns `call` as it is sent once the exposures are approved. A registrar refuses them otherwise.
    pub fn permit<T>(&self, call: Call<T>) -> Call<T> {
        call.allowing_plain_text(!self.exposures.is_empty())
    }

    /// Predicts what happens if `version` of the subject is deleted or disabled. With `None`, all its versions are
    /// removed, which exposes nothing.
    pub async fn by_removal<R: RegistryAccess>(
        registry: &R,
        subject: &Subject,
        version: Option<u32>,
    ) -> Result<Self, R::Error> {
        let Some(latest) = RuledVersion::latest(registry, subject).await? else {
            return if version.is_some() { Self::without_latest(registry, subject).await } else { Ok(Self::default()) };
        };
        if !latest.rules.has_encryption() || version.is_some_and(|number| number != latest.number) {
            return Ok(Self::default());
        }
        if version.is_some()
            && let Some(next) = latest.predecessor(registry, subject).await?
        {
            return Self::within(registry, subject, &latest, &next).await;
        }

        let fields = encrypted_by(registry, subject, &latest).await?;
        let warning = fields.map(|fields| {
            format!("No version is left that encrypts {fields}, so after a permanent delete, producers that register their own schema can write plain text.")
        });
        Ok(Self { warning, ..Self::default() })
    }

    /// Predicts what happens if `version` of the subject gets a `state`, such as `DISABLED`.
    pub async fn by_state<R: RegistryAccess>(
        registry: &R,
        subject: &Subject,
        version: u32,
        state: &str,
    ) -> Result<Self, R::Error> {
        if state.eq_ignore_ascii_case(VersionState::Disabled.name()) {
            Box::pin(Self::by_removal(registry, subject, Some(version))).await
        } else {
            Box::pin(Self::by_return(registry, subject, version)).await
        }
    }

    /// Predicts what happens if soft-deleted `versions` are undeleted. One that is also disabled does not become the
    /// latest.
    pub async fn by_undelete<R: RegistryAccess>(
        registry: &R,
        subject: &Subject,
        versions: &[u32],
    ) -> Result<Self, R::Error> {
        let mut numbers = versions.to_vec();
        numbers.sort_unstable();
        while let Some(newest) = numbers.pop() {
            let returning = RuledVersion::read_even_withdrawn(registry, subject, &newest.to_string()).await?;
            if !returning.is_some_and(|version| version.is_disabled) {
                return Box::pin(Self::by_return(registry, subject, newest)).await;
            }
        }
        Ok(Self::default())
    }

    /// Predicts what happens if `version` of the subject is undeleted or enabled.
    async fn by_return<R: RegistryAccess>(registry: &R, subject: &Subject, version: u32) -> Result<Self, R::Error> {
        let returning = RuledVersion::read_even_withdrawn(registry, subject, &version.to_string()).await?;
        let latest = RuledVersion::latest(registry, subject).await?;
        match (latest, returning) {
            (Some(latest), Some(returning)) if returning.number > latest.number => {
                Self::within(registry, subject, &latest, &returning).await
            }
            (None, Some(returning)) => {
                let note = encryption_note(&encrypted_names(registry, subject, &returning).await?);
                let change = Box::pin(Self::after_withdrawn(registry, subject, &returning)).await?;
                Ok(Self { note, ..change })
            }
            (None, None) => Self::without_latest(registry, subject).await,
            _ => Ok(Self::default()),
        }
    }

    /// Compares a `returning` version with the one that producers got last, in a subject that has no latest one.
    async fn after_withdrawn<R: RegistryAccess>(
        registry: &R,
        subject: &Subject,
        returning: &RuledVersion,
    ) -> Result<Self, R::Error> {
        let summary = visible(registry, deleted_with_subject(&subject.to_string())).await?;
        let Some(summary) = summary else { return Ok(Self::default()) };
        // Another writer may have given the subject a latest version in the meantime.
        let number = summary.latest_version.or(summary.last_latest_version);
        let number = number.ok_or_else(|| registry.outdated("lastLatestVersion"))?;
        if number == returning.number {
            return Ok(Self::default());
        }

        match RuledVersion::read_even_withdrawn(registry, subject, &number.to_string()).await? {
            Some(former) => Self::within(registry, subject, &former, returning).await,
            None => Ok(Self::default()),
        }
    }

    /// Returns a warning if the latest version encrypts less than the older `version`, as after a producer has
    /// registered its schema without the tags or the rules.
    pub async fn since<R: RegistryAccess>(
        registry: &R,
        subject: &Subject,
        version: u32,
    ) -> Result<Option<String>, R::Error> {
        let old = RuledVersion::read(registry, subject, &version.to_string()).await?;
        let Some(old) = old.filter(|old| old.rules.has_encryption()) else { return Ok(None) };
        let Some(latest) = RuledVersion::latest(registry, subject).await? else { return Ok(None) };

        let change = Self::within(registry, subject, &old, &latest).await?;
        let ended = change.exposures.iter().filter(|hazard| hazard.kind == HazardKind::EncryptionEnds);
        let fields = list_names(ended.map(|hazard| hazard.name.as_str()));
        Ok((!fields.is_empty())
            .then(|| plain_text_warning(&format!("Version {} stays the latest", latest.number), &fields)))
    }

    /// Returns the change for a subject that shows no latest version. That says nothing if the caller may not read it.
    async fn without_latest<R: RegistryAccess>(registry: &R, subject: &Subject) -> Result<Self, R::Error> {
        if registry.respond(&calls::version(subject, "latest")).await?.status().as_u16() != 403 {
            return Ok(Self::default());
        }
        let message = format!("You may not read {subject}, so it is not judged which version is then the latest.");
        let unjudged = Hazard::of_name(HazardKind::EncryptionUnchecked, subject.to_string(), message);
        Ok(Self { exposures: vec![unjudged], ..Self::default() })
    }

    async fn within<R: RegistryAccess>(
        registry: &R,
        subject: &Subject,
        old: &RuledVersion,
        new: &RuledVersion,
    ) -> Result<Self, R::Error> {
        let lead = format!("Version {} is then the latest", new.number);
        Self::between(registry, (subject, old), (subject, new), &lead).await
    }

    /// Says what happens when producers get the version `new` in place of `old`. `lead` begins each message.
    pub(super) async fn between<R: RegistryAccess>(
        registry: &R,
        (old_subject, old): (&Subject, &RuledVersion),
        (new_subject, new): (&Subject, &RuledVersion),
        lead: &str,
    ) -> Result<Self, R::Error> {
        if !new.rules.has_encryption() && !old.rules.has_encryption() {
            return Ok(Self::default());
        }
        let old_schema = registry.parse(old_subject, old.text.clone()).await?;
        let new_schema = registry.parse(new_subject, new.text.clone()).await?;
        let old = Contract::new(&old_schema, &[]).with_rules(&old.rules);
        let new = Contract::new(&new_schema, &[]).with_rules(&new.rules);

        let mut change = Self { note: encryption_note(&find_newly_encrypted(Some(old), new)), ..Self::default() };
        let mut at_risk = Vec::new();
        for Hazard { kind, name, message, .. } in find_hazards(None, Some(old), new) {
            match kind {
                HazardKind::EncryptionEnds => {
                    let message = plain_text_warning(lead, &name);
                    change.exposures.push(Hazard::of_name(kind, name, message));
                }
                HazardKind::EncryptionUnchecked => {
                    change.exposures.push(Hazard::of_name(
                        kind,
                        lead,
                        format!("{lead}, and may encrypt less. {message}"),
                    ));
                }
                HazardKind::EncryptionAtRisk | HazardKind::FieldExposed => at_risk.push(name),
                _ => {}
            }
        }

        if !at_risk.is_empty() {
            change.warning = Some(plain_text_warning(lead, &list_names(at_risk.iter().map(String::as_str))));
        }
        Ok(change)
    }
}

fn plain_text_warning(lead: &str, fields: &str) -> String {
    format!(
        "{lead} and does not encrypt {fields}, so producers will write plain text; to keep the encryption, register a \
         version with the tags and the rule."
    )
}

/// Returns a reminder of what producers need, if the subject's latest version encrypts fields. Without it, advice on a
/// failed lookup could lead a producer to find its schema, and then to write plain text.
pub async fn encryption_reminder<R: RegistryAccess>(
    registry: &R,
    subject: &Subject,
) -> Result<Option<String>, R::Error> {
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
pub(crate) async fn encrypted_in<R: RegistryAccess>(
    registry: &R,
    subject: &Subject,
) -> Result<Option<String>, R::Error> {
    let Some(latest) = RuledVersion::latest(registry, subject).await? else { return Ok(None) };
    encrypted_by(registry, subject, &latest).await
}

/// Returns the fields that clients encrypt in `version`, as a phrase such as "a, b and c", or `None` if there are none.
async fn encrypted_by<R: RegistryAccess>(
    registry: &R,
    subject: &Subject,
    version: &RuledVersion,
) -> Result<Option<String>, R::Error> {
    let fields = encrypted_names(registry, subject, version).await?;
    Ok((!fields.is_empty()).then(|| list_names(fields.iter().map(String::as_str))))
}

async fn encrypted_names<R: RegistryAccess>(
    registry: &R,
    subject: &Subject,
    version: &RuledVersion,
) -> Result<Vec<String>, R::Error> {
    if !version.rules.has_encryption() {
        return Ok(Vec::new());
    }
    let schema = registry.parse(subject, version.text.clone()).await?;
    Ok(find_newly_encrypted(None, Contract::new(&schema, &[]).with_rules(&version.rules)))
}
