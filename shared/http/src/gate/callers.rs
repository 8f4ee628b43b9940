//! From a proof to permissions: by a read of key and epoch, or by what the process has read before.

use super::GateOptions;
use super::credentials::Proof;
use super::policy::CompiledPolicy;
use crate::protocol::cursor::Sealing;
use crate::protocol::failure::Failure;
use registrar_access::{AuthMethod, EffectivePermissions, Principal};
use registrar_store::{AccessItems, ByteCache, Epoch, KeyId, KeyItem, PolicyItem, ProtocolStep, Store};
use std::sync::{Arc, Mutex, PoisonError};

/// For some thousand keys.
const CACHE_BYTES: usize = 8 << 20;

/// The sender of a request, with all that it was judged by.
#[derive(Clone)]
pub(crate) struct Caller {
    pub(crate) permissions: Arc<EffectivePermissions>,
    pub(crate) policy: Arc<CompiledPolicy>,
    pub(crate) items: Arc<AccessItems>,
    /// When the read of the items began, in milliseconds.
    read_at: u64,
}

/// What the process has read last.
pub(super) struct Callers {
    /// By key. The entry without a key is for all other principals, each of which replaces its permissions.
    known: ByteCache<Option<KeyId>, Caller>,
    policy: Mutex<Option<Arc<CompiledPolicy>>>,
}

impl Proof {
    fn key_id(&self) -> Option<KeyId> {
        match self {
            Self::Key(key) => Some(key.id),
            Self::ShownKey(key) => Some(key.id()),
            Self::Principal(_) => None,
        }
    }

    fn check_key(&self, stored: Option<&KeyItem>, now: u64) -> Result<(), Failure> {
        match self {
            Self::Key(key) => key.check(stored, now).map(drop),
            Self::ShownKey(key) => key.check(stored, now),
            Self::Principal(_) => Ok(()),
        }
    }
}

impl Callers {
    pub(super) fn new() -> Self {
        Self { known: ByteCache::new(CACHE_BYTES), policy: Mutex::default() }
    }

    /// Notes the policy and the keys that the table has at the start. Returns whether it has a policy.
    pub(super) async fn preload(&self, options: &GateOptions, store: &Store) -> Result<bool, Failure> {
        let (stored, guesses) = store.access_items_at_start().await?;
        let policy = self.compiled(&stored, options)?;
        for items in guesses {
            let principal = items.key.as_ref().map_or_else(|| Ok(Principal::anonymous()), principal_of);
            let permissions = Arc::new(policy.permissions(principal.map_err(Failure::Internal)?, options));
            // As old as can be, so that `cache_seconds` never spares it the first read.
            self.keep(Caller { permissions, policy: Arc::clone(&policy), items: Arc::new(items), read_at: 0 });
        }
        Ok(stored.epoch.number > 0)
    }

    fn keep(&self, caller: Caller) {
        let key = caller.items.key.as_ref();
        let bytes = 2_048 + 4 * key.map_or(0, KeyItem::stored_size);
        self.known.insert(key.map(|key| key.id), caller, bytes);
    }

    /// The caller by an earlier read, if that accepts the proof. Without `cache_seconds` it has to be confirmed.
    pub(super) fn remembered(&self, proof: &Proof, options: &GateOptions, now: u64) -> Option<Caller> {
        let is_recent =
            |known: &Caller| now.checked_sub(known.read_at).is_some_and(|age| age < options.cache_seconds * 1_000);
        self.last_known(proof, options, now).filter(|known| options.cache_seconds == 0 || is_recent(known))
    }

    /// The same, however long ago the read was.
    pub(super) fn last_known(&self, proof: &Proof, options: &GateOptions, now: u64) -> Option<Caller> {
        let known = self.known.get(&proof.key_id()).filter(|known| !known.items.is_outdated())?;
        match proof {
            Proof::Key(_) | Proof::ShownKey(_) => proof.check_key(known.items.key.as_ref(), now).ok().map(|()| known),
            Proof::Principal(principal) => {
                Some(Caller { permissions: Arc::new(known.policy.permissions(principal.clone(), options)), ..known })
            }
        }
    }

    /// The caller by a read that begins now.
    pub(super) async fn read(&self, proof: &Proof, options: &GateOptions, store: &Store) -> Result<Caller, Failure> {
        let (id, read_at) = (proof.key_id(), store.runtime().now_millis());
        let items = Arc::new(store.access_items(id).await?);
        // A wrong secret alone removes nothing, so that a stranger cannot cause reads for the owner of the key.
        if self.known.get(&id).is_some_and(|known| known.items.key != items.key) {
            self.known.remove(&id);
        }
        let principal = match proof {
            Proof::Key(_) | Proof::ShownKey(_) => {
                proof.check_key(items.key.as_ref(), read_at)?;
                items
                    .key
                    .as_ref()
                    .map_or(Err(Failure::NoCredentials), |key| principal_of(key).map_err(Failure::Internal))?
            }
            Proof::Principal(principal) => principal.clone(),
        };
        let policy = self.policy(&items.epoch, options, store).await?;
        let caller = Caller { permissions: Arc::new(policy.permissions(principal, options)), policy, items, read_at };
        self.keep(caller.clone());
        Ok(caller)
    }

    /// The policy of this epoch, or of a later one.
    async fn policy(
        &self,
        epoch: &Epoch,
        options: &GateOptions,
        store: &Store,
    ) -> Result<Arc<CompiledPolicy>, Failure> {
        let cached = || self.policy.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(cached) =
            cached().clone().filter(|cached| store.confirms(ProtocolStep::PolicyByEpoch, cached.epoch == *epoch))
        {
            return Ok(cached);
        }
        let (mut stored, mut budget) = (store.policy().await?, store.retry_budget());
        // Single reads may see a part of a transaction.
        while stored.epoch.number < epoch.number {
            budget.conflict("read the policy").await?;
            stored = store.policy().await?;
        }
        self.compiled(&stored, options)
    }

    fn compiled(&self, stored: &PolicyItem, options: &GateOptions) -> Result<Arc<CompiledPolicy>, Failure> {
        // Under the lock, so that requests at the same time compile it once.
        let mut cached = self.policy.lock().unwrap_or_else(PoisonError::into_inner);
        let same = cached.take().filter(|cached| cached.epoch == stored.epoch);
        Ok(Arc::clone(cached.insert(same.map_or_else(|| CompiledPolicy::new(stored, options).map(Arc::new), Ok)?)))
    }
}

/// The principal of a key. The error names the invalid member.
pub(crate) fn principal_of(key: &KeyItem) -> Result<Principal, String> {
    let principal = Principal::new(AuthMethod::Key, &key.principal);
    let mut principal =
        principal.ok_or("a principal has 1 to 512 bytes and no control character")?.in_groups(&key.groups);
    principal.grants = key.roles.iter().map(|role| role.parse()).collect::<Result<_, _>>()?;
    principal.attributes.clone_from(&key.attributes);
    Ok(principal)
}

/// The cursor of a list is encrypted under custom policies, with which it may name a hidden subject.
pub(crate) fn sealing(caller: Option<&Caller>) -> Sealing<'_> {
    scan_sealing(caller.filter(|caller| caller.policy.has_custom_policies()))
}

/// The cursor of a scan is encrypted for every caller, since it is the key of any item of the table.
pub(crate) fn scan_sealing(caller: Option<&Caller>) -> Sealing<'_> {
    caller.map(|caller| (&caller.policy.seal, caller.permissions.principal.name()))
}
