//! Turns a request's credentials into a caller with permissions, from the API keys and access policy in the table or in
//! this process's cache.

use super::AuthOptions;
use super::credentials::PresentedCredentials;
use super::policy::CompiledPolicy;
use crate::protocol::cursor::CursorKey;
use crate::protocol::request_error::RequestError;
use registrar_access::{AuthMethod, EffectivePermissions, Principal};
use registrar_store::{AccessItems, ByteCache, Epoch, KeyId, KeyItem, PolicyItem, ProtocolStep, Store};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// The size of the cache of callers, which is enough for a few thousand API keys.
const CACHE_BYTES: usize = 8 << 20;

/// The sender of a request, once its credentials are accepted: its permissions, and the access policy and table items
/// from which they were derived.
#[derive(Clone)]
pub(crate) struct Caller {
    pub(crate) permissions: Arc<EffectivePermissions>,
    pub(crate) policy: Arc<CompiledPolicy>,
    pub(crate) items: Arc<AccessItems>,
    /// When the read of the caller's API key and policy from the table began, in milliseconds. It is 0 if preloaded.
    read_at: u64,
}

impl Caller {
    /// Reuses this cached caller for a request's credentials. Returns `None` if the credentials are wrong or no longer
    /// valid, or if the process has seen the API key or the access policy change.
    fn accept(self, proof: &PresentedCredentials, options: &AuthOptions, now: u64) -> Option<Self> {
        if self.items.is_outdated() {
            return None;
        }
        match proof {
            PresentedCredentials::Key(_) | PresentedCredentials::ShownKey(_) => {
                proof.check_key(self.items.key.as_ref(), now).ok().map(|()| self)
            }
            PresentedCredentials::Principal(principal) | PresentedCredentials::Member(principal, _) => {
                let principal = proof.add_groups(principal.clone(), &self.policy).ok()?;
                Some(Self { permissions: Arc::new(self.policy.permissions(principal, options)), ..self })
            }
        }
    }
}

/// The cache of the callers and of the access policy, as this process last read them from the table.
pub(super) struct CallerCache {
    /// The cached callers by the id of their API key. All principals without a key share the entry `None`, and their
    /// permissions are computed anew for each request.
    known: ByteCache<Option<KeyId>, Caller>,
    policy: Mutex<Option<Arc<CompiledPolicy>>>,
    newest_policy: Mutex<Option<NewestPolicy>>,
}

/// The newest access policy that this process has read, by which callers are authorized while the table is down.
/// `items` are the table items read with it, which tell whether the process has since seen the policy change.
#[derive(Clone)]
struct NewestPolicy {
    policy: Arc<CompiledPolicy>,
    items: Arc<AccessItems>,
}

impl PresentedCredentials {
    fn key_id(&self) -> Option<KeyId> {
        match self {
            Self::Key(key) => Some(key.id),
            Self::ShownKey(key) => Some(key.id()),
            Self::Principal(_) | Self::Member(..) => None,
        }
    }

    fn check_key(&self, stored: Option<&KeyItem>, now: u64) -> Result<(), RequestError> {
        match self {
            Self::Key(key) => key.check(stored, now).map(drop),
            Self::ShownKey(key) => key.check(stored, now),
            Self::Principal(_) | Self::Member(..) => Ok(()),
        }
    }

    fn add_groups(&self, principal: Principal, policy: &CompiledPolicy) -> Result<Principal, RequestError> {
        let Self::Member(_, memberships) = self else { return Ok(principal) };
        match policy.used_groups.groups(memberships) {
            Some(groups) => Ok(principal.in_groups(groups)),
            None => Err(RequestError::Unauthenticated("the groups of the policy have changed since the sign-in")),
        }
    }
}

impl CallerCache {
    pub(super) fn new() -> Self {
        Self { known: ByteCache::new(CACHE_BYTES), policy: Mutex::default(), newest_policy: Mutex::default() }
    }

    /// Fills the cache with the stored access policy and API keys at startup. Returns whether a policy is stored.
    pub(super) async fn preload(&self, options: &AuthOptions, store: &Store) -> Result<bool, RequestError> {
        let (stored, guesses) = store.access_items_at_start().await?;
        let policy = self.compiled(&stored, options)?;
        for items in guesses {
            let principal = items.key.as_ref().map_or_else(|| Ok(Principal::anonymous()), principal_of);
            let permissions = Arc::new(policy.permissions(principal.map_err(RequestError::Internal)?, options));
            // As old as can be, so that `cache_seconds` never spares it the first read.
            self.keep(Caller { permissions, policy: Arc::clone(&policy), items: Arc::new(items), read_at: 0 });
        }
        Ok(stored.epoch.number > 0)
    }

    fn newest_policy(&self) -> MutexGuard<'_, Option<NewestPolicy>> {
        self.newest_policy.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn keep_policy(&self, read: NewestPolicy) {
        let mut newest = self.newest_policy();
        // Reads may end in any order.
        if !read.items.is_policy_outdated() {
            *newest = Some(read);
        }
    }

    /// Whether this process knows that the access policy has changed since it was last read, for example because the
    /// process has changed the policy itself.
    pub(super) fn is_policy_outdated(&self) -> bool {
        self.newest_policy().as_ref().is_some_and(|newest| newest.items.is_policy_outdated())
    }

    pub(super) async fn reload_policy(&self, options: &AuthOptions, store: &Store) -> Result<(), RequestError> {
        let items = Arc::new(store.access_items(None).await?);
        let policy = self.policy(&items.epoch, options, store).await?;
        self.keep_policy(NewestPolicy { policy, items });
        Ok(())
    }

    fn keep(&self, caller: Caller) {
        self.keep_policy(NewestPolicy { policy: Arc::clone(&caller.policy), items: Arc::clone(&caller.items) });
        let key = caller.items.key.as_ref();
        let bytes = 2_048 + 4 * key.map_or(0, KeyItem::stored_size);
        self.known.insert(key.map(|key| key.id), caller, bytes);
    }

    /// Returns the cached caller for these credentials, unless they are wrong, or the entry is known to be outdated or
    /// is older than `cache_seconds`. If that setting is 0, the age does not matter, and the request has to confirm the
    /// entry with the table.
    pub(super) fn remembered(&self, proof: &PresentedCredentials, options: &AuthOptions, now: u64) -> Option<Caller> {
        let known = self.known.get(&proof.key_id())?;
        let is_recent = now.checked_sub(known.read_at).is_some_and(|age| age < options.cache_seconds * 1_000);
        if options.cache_seconds == 0 || is_recent { known.accept(proof, options, now) } else { None }
    }

    /// Returns the cached caller for these credentials while the table is down. It uses the API key as it was last
    /// read, however long ago, and the newest access policy that this process has read.
    pub(super) fn last_known(&self, proof: &PresentedCredentials, options: &AuthOptions, now: u64) -> Option<Caller> {
        let mut known = self.known.get(&proof.key_id())?;
        if known.items.is_policy_outdated() {
            let newest = self.newest_policy().clone()?;
            if let Some(key) = &known.items.key {
                known.permissions = Arc::new(newest.policy.permissions(principal_of(key).ok()?, options));
            }
            known.items = Arc::new(known.items.with_policy_of(&newest.items));
            known.policy = newest.policy;
        }
        known.accept(proof, options, now)
    }

    /// Reads the access policy's revision from the table, and the API key if the credentials name one. It then checks
    /// the credentials, and caches and returns the caller.
    pub(super) async fn read(
        &self,
        proof: &PresentedCredentials,
        options: &AuthOptions,
        store: &Store,
    ) -> Result<Caller, RequestError> {
        let id = proof.key_id();
        let read_at = store.runtime().now_millis();
        let items = Arc::new(store.access_items(id).await?);
        // A wrong secret alone removes nothing, so that a stranger cannot cause reads for the owner of the key.
        if self.known.get(&id).is_some_and(|known| known.items.key != items.key) {
            self.known.remove(&id);
        }
        let principal = match proof {
            PresentedCredentials::Key(_) | PresentedCredentials::ShownKey(_) => {
                proof.check_key(items.key.as_ref(), read_at)?;
                items
                    .key
                    .as_ref()
                    .map_or(Err(RequestError::NoCredentials), |key| principal_of(key).map_err(RequestError::Internal))?
            }
            PresentedCredentials::Principal(principal) | PresentedCredentials::Member(principal, _) => {
                principal.clone()
            }
        };
        let policy = self.policy(&items.epoch, options, store).await?;
        let principal = proof.add_groups(principal, &policy)?;
        let caller = Caller { permissions: Arc::new(policy.permissions(principal, options)), policy, items, read_at };
        self.keep(caller.clone());
        Ok(caller)
    }

    /// Returns the compiled access policy of the revision that `epoch` names, or of a later one. It comes from the
    /// cache, or else from the table.
    async fn policy(
        &self,
        epoch: &Epoch,
        options: &AuthOptions,
        store: &Store,
    ) -> Result<Arc<CompiledPolicy>, RequestError> {
        let cached = || self.policy.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(cached) =
            cached().clone().filter(|cached| store.confirms(ProtocolStep::PolicyByEpoch, cached.epoch == *epoch))
        {
            return Ok(cached);
        }
        let mut stored = store.policy().await?;
        let mut budget = store.retry_budget();
        // Single reads may see a part of a transaction.
        while stored.epoch.number < epoch.number {
            budget.conflict("read the policy").await?;
            stored = store.policy().await?;
        }
        self.compiled(&stored, options)
    }

    fn compiled(&self, stored: &PolicyItem, options: &AuthOptions) -> Result<Arc<CompiledPolicy>, RequestError> {
        // Under the lock, so that requests at the same time compile it once.
        let mut cached = self.policy.lock().unwrap_or_else(PoisonError::into_inner);
        let same = cached.take().filter(|cached| cached.epoch == stored.epoch);
        Ok(Arc::clone(cached.insert(same.map_or_else(|| CompiledPolicy::new(stored, options).map(Arc::new), Ok)?)))
    }
}

/// Builds the principal of a stored API key, with its groups, roles and attributes. Fails if the principal's name or a
/// role is invalid.
pub(crate) fn principal_of(key: &KeyItem) -> Result<Principal, String> {
    let principal = Principal::new(AuthMethod::Key, &key.principal);
    let mut principal =
        principal.ok_or("a principal has 1 to 512 bytes and no control character")?.in_groups(&key.groups);
    principal.grants = key.roles.iter().map(|role| role.parse()).collect::<Result<_, _>>()?;
    principal.attributes.clone_from(&key.attributes);
    Ok(principal)
}

/// Returns the key that encrypts the page cursors of a caller's lists. There is one only if custom policies exist,
/// because then a cursor may name a subject that is hidden from the caller.
pub(crate) fn sealing(caller: Option<&Caller>) -> CursorKey<'_> {
    scan_cursor_key(caller.filter(|caller| caller.policy.has_custom_policies()))
}

/// Returns the key that encrypts the page cursor of a table scan, which may name any item of the table. It is `None`
/// only without a caller, as in a registry without authentication.
pub(crate) fn scan_cursor_key(caller: Option<&Caller>) -> CursorKey<'_> {
    caller.map(|caller| (&caller.policy.seal, caller.permissions.principal.name()))
}
