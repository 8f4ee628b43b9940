//! Creates, rotates and revokes API keys, and replaces the access policy. The caller generates and hashes the secrets.

use crate::audit_detail::{detail, policy_changes};
use crate::{Registry, RegistryError};
use registrar_model::{ChangeKind, Subject};
use registrar_store::{Effect, Epoch, KeyId, KeyItem, PolicyItem, SecretHash, remove_key, set_key, set_policy};

/// The rotation of an API key: its new secret, and when the old secret and the key expire.
#[derive(Clone, Copy, Debug)]
pub struct Rotation {
    /// The hash of the API key's new secret.
    pub secret: SecretHash,
    /// Until when the API key's old secret stays valid, in milliseconds since the epoch. The key's previous expiry time
    /// caps this. With `None`, the old secret stops working at once.
    pub grace: Option<u64>,
    /// The API key's new expiry time, in milliseconds since the epoch. `None` keeps the present one.
    pub expires: Option<u64>,
}

/// What has become of an API key from a backup.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RestoredKey {
    /// The registry has the key now.
    Stored,
    /// The registry has another key with this id, as after a rotation.
    Differs,
    /// The registry has revoked the key, which stays revoked.
    Revoked,
}

impl Registry {
    /// Stores a new API key. The caller must have chosen its id at random.
    pub async fn create_key(&self, key: &KeyItem) -> Result<(), RegistryError> {
        self.retry("create a key", || self.commit_change(set_key(key), key_effect(key, ChangeKind::KeyCreated, &[])))
            .await
    }

    /// Stores an API key from a backup, unless this registry has revoked it or has a different key with its id.
    pub async fn restore_key(&self, key: &KeyItem) -> Result<RestoredKey, RegistryError> {
        self.retry("restore a key", || async {
            if let Some(known) = self.store.access_key(key.id).await? {
                let is_same = KeyItem { revision: key.revision, ..known } == *key;
                return Ok(if is_same { RestoredKey::Stored } else { RestoredKey::Differs });
            }
            if self.store.is_key_revoked(key.id).await? {
                return Ok(RestoredKey::Revoked);
            }

            self.commit_change(set_key(key), key_effect(key, ChangeKind::KeyRestored, &[])).await?;
            Ok(RestoredKey::Stored)
        })
        .await
    }

    /// Repeats in restored data the revocations and rotations of the registry that it replaces, which has the keys
    /// `later` and has `revoked` others.
    pub async fn repeat_key_changes(&self, later: &[KeyItem], revoked: &[KeyId]) -> Result<(), RegistryError> {
        for &id in revoked {
            match self.revoke_key(id).await {
                Err(RegistryError::KeyNotFound) => self.store.note_revocation(id).await?,
                outcome => outcome?,
            }
        }

        for key in later {
            let rotation = self.retry("repeat a rotation", || async {
                let Some(own) = self.store.access_key(key.id).await? else { return Ok(()) };
                if own.secret == key.secret {
                    return Ok(());
                }
                let rotated = KeyItem { revision: own.revision + 1, ..key.clone() };
                self.commit_change(set_key(&rotated), key_effect(&rotated, ChangeKind::KeyRotated, &[])).await
            });
            rotation.await?;
        }
        Ok(())
    }

    /// Gives an API key a new secret, and returns the changed key.
    pub async fn rotate_key(&self, id: KeyId, rotation: Rotation) -> Result<KeyItem, RegistryError> {
        self.retry("rotate a key", || async {
            let old = self.store.access_key(id).await?.ok_or(RegistryError::KeyNotFound)?;
            // A later end of the key is not one of the old secret.
            let previous = rotation.grace.map(|until| (old.secret, old.expires.map_or(until, |end| end.min(until))));
            let expires = rotation.expires.or(old.expires);
            let grace = previous.map_or("now".to_owned(), |(_, until)| until.to_string());
            let mut changes = vec![format!("the old secret expires {grace}")];
            if expires != old.expires {
                changes.push(format!("expires {} to {}", expiry(old.expires), expiry(expires)));
            }

            let key = KeyItem { revision: old.revision + 1, secret: rotation.secret, previous, expires, ..old };
            self.commit_change(set_key(&key), key_effect(&key, ChangeKind::KeyRotated, &changes)).await?;
            Ok(key)
        })
        .await
    }

    /// Revokes an API key by removing it from the table.
    pub async fn revoke_key(&self, id: KeyId) -> Result<(), RegistryError> {
        self.retry("revoke a key", || async {
            let key = self.store.access_key(id).await?.ok_or(RegistryError::KeyNotFound)?;
            self.commit_change(remove_key(&key), key_effect(&key, ChangeKind::KeyRevoked, &[])).await
        })
        .await
    }

    /// Replaces the access policy, and returns its new revision number (its epoch). With `replaces`, it fails unless
    /// the stored policy has that number.
    pub async fn set_policy(&self, policy: &PolicyItem, replaces: Option<u64>) -> Result<u64, RegistryError> {
        self.retry("change the policy", || async {
            let old = self.store.policy().await?;
            if replaces.is_some_and(|number| number != old.epoch.number) {
                return Err(RegistryError::PolicyChanged(old.epoch.number).into());
            }
            let number = self.original_number().unwrap_or(0).max(old.epoch.number + 1);
            let effect = Effect::new(&Subject::parse(""), ChangeKind::PolicyChanged)
                .detailed(detail(format!("epoch {number}"), &policy_changes(&old, policy)));
            let effect = Effect { before: Some(old.fingerprint()), after: Some(policy.fingerprint()), ..effect };
            let plan =
                PolicyItem { epoch: Epoch { number, ..policy.epoch }, ..policy.clone() }.replacing(old.epoch.number);
            self.commit_change(plan, vec![effect]).await?;
            Ok(number)
        })
        .await
    }

    /// Stores an empty access policy as the first revision (epoch 1), together with `secret`. It does nothing if the
    /// table has a policy already.
    pub async fn begin_policy(&self, secret: [u8; 32]) -> Result<(), RegistryError> {
        self.retry("begin the policy", || async {
            if self.store.policy().await?.epoch.number > 0 {
                return Ok(());
            }
            self.commit(set_policy(&PolicyItem { epoch: Epoch { number: 1, secret }, ..PolicyItem::default() })).await
        })
        .await
    }
}

fn expiry(millis: Option<u64>) -> String {
    millis.map_or("never".to_owned(), |millis| millis.to_string())
}

fn key_effect(key: &KeyItem, outcome: ChangeKind, changes: &[String]) -> Vec<Effect> {
    let key = format!(
        "{} of key:{}, roles [{}], groups [{}], attributes {:?}, expires {}",
        key.id,
        key.principal,
        key.roles.join(", "),
        key.groups.join(", "),
        key.attributes,
        expiry(key.expires)
    );
    vec![Effect::new(&Subject::parse(""), outcome).detailed(detail(key, changes))]
}
