//! `Authorizer`, which authenticates a request, applies rate limits and finds the caller's permissions.

use super::api_key::ApiKey;
use super::callers::CallerCache;
use super::credentials::PresentedCredentials;
use super::limits::RateLimiter;
use super::{AuthOptions, Caller, NamedPerson, ShownKey};
use crate::protocol::reply::{Delay, Reply};
use crate::protocol::request_error::RequestError;
use crate::protocol::{path, request_id};
use futures_util::future::join;
use http::request::Parts;
use registrar_access::{AuthMethod, Principal};
use registrar_registry::{Forbidden, Permissions, Registry, RegistryError};
use registrar_store::{AccessItems, ByteCache, Deadline, KeyId, ProtocolStep, Store, TimeLimit};
use std::borrow::Cow;
use std::pin::pin;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

/// One day in milliseconds. The last use of an API key or of a schema is recorded only to the day.
pub const DAY_MILLIS: u64 = 86_400_000;
/// The log target under which a process that may not write to the table reports the use of API keys, fetched schemas
/// and refused requests.
pub const KEY_USE: &str = "registrar::key_use";
const ACCESS: &str = "registrar::access";
const SECOND: Duration = Duration::from_secs(1);

/// Authenticates requests, limits their rate and finds their permissions. A registry without authentication has no
/// `Authorizer`.
pub(crate) struct Authorizer {
    options: AuthOptions,
    may_write: bool,
    callers: CallerCache,
    requests: RateLimiter,
    guesses: RateLimiter,
    denials: RateLimiter,
    /// For each API key, the time from which a request updates the key's date of last use again, in milliseconds.
    key_use_due_at: ByteCache<KeyId, u64>,
}

impl Authorizer {
    pub(crate) fn new(options: &AuthOptions, may_write: bool) -> Self {
        Self {
            options: options.clone(),
            may_write,
            callers: CallerCache::new(),
            requests: RateLimiter::new(options.requests_per_second, options.requests_per_second),
            guesses: RateLimiter::new(1, 10),
            denials: RateLimiter::new(1, 20),
            key_use_due_at: ByteCache::new(1 << 20),
        }
    }

    /// Reads the access policy and up to 200 API keys into the cache, so that a first request need not wait for them.
    /// Returns whether the table has a policy.
    pub(crate) async fn preload(&self, store: &Store) -> Result<bool, RequestError> {
        self.callers.preload(&self.options, store).await
    }

    /// Authenticates a request, and runs `response` with a registry that has the caller's permissions. `response` may
    /// run a second time, but only if its first run has written nothing.
    pub(crate) async fn authorize<F>(
        &self,
        parts: &Parts,
        registry: &Registry,
        response: impl Fn(Registry, Caller) -> F,
    ) -> Result<Reply, RequestError>
    where
        F: Future<Output = Result<Reply, RequestError>>,
    {
        let now = registry.store().runtime().clock.now();
        let judged =
            async { self.authorize_attempt(&self.options.proof(parts, now).await?, parts, registry, &response).await }
                .await;
        self.keep_policy_current(registry.store()).await;
        let refusal = match judged {
            Ok(judged) => return self.finish(judged, None, parts, registry.store()),
            Err(refusal) => refusal,
        };
        if let Some(why) = refusal.about_credentials()
            && self.options.only_reports()
        {
            let judged = Box::pin(self.authorize_attempt(
                &PresentedCredentials::Principal(Principal::anonymous()),
                parts,
                registry,
                &response,
            ))
            .await?;
            return self.finish(judged, Some(why), parts, registry.store());
        }
        Err(self.reject(refusal, parts, registry.store()))
    }

    /// Reloads the access policy if this process knows that it has changed, because an outdated policy authorizes
    /// nobody during an outage. It does nothing for an embedded table, or while the table is down.
    async fn keep_policy_current(&self, store: &Store) {
        if !store.has_outage_watch() || !self.callers.is_policy_outdated() || store.is_down() {
            return;
        }
        let store = store.for_request(&Deadline::new(TimeLimit::Within(SECOND)));
        if let Err(failure) = Box::pin(self.callers.reload_policy(&self.options, &store)).await {
            tracing::debug!(?failure, "the changed policy is left for the next request to read");
        }
    }

    /// Authorizes a request by its cached API key, without reading the table, if `accepts` agrees. Unless the settings
    /// trust the cache, `accepts` gets the cached key and policy items, and must confirm that they are current. With
    /// `None`, the request is not refused, but left to [`Authorizer::authorize`].
    pub(crate) fn authorize_without_read(
        &self,
        parts: &Parts,
        now: u64,
        accepts: impl FnOnce(&Caller, Option<&AccessItems>) -> bool,
    ) -> Option<Caller> {
        let caller = self.callers.remembered(&self.options.key_at_once(parts)?, &self.options, now)?;
        let is_use_noted = self.key_use_due_at.get(&caller.items.key.as_ref()?.id).is_some_and(|next| now < next);
        let unconfirmed = (self.options.cache_seconds == 0).then_some(&*caller.items);
        (is_use_noted && accepts(&caller, unconfirmed) && self.check_rate_limit(&caller, parts, now).is_ok())
            .then_some(caller)
    }

    /// Checks a request's credentials before its body is read, so that an unauthenticated client cannot fill the
    /// memory. It checks no permission, and in the mode `report-only` nothing at all.
    pub(crate) async fn check_credentials(&self, parts: &Parts, store: &Store) -> Result<(), RequestError> {
        let check = async {
            let proof = self.options.proof(parts, store.runtime().clock.now()).await?;
            if self.callers.remembered(&proof, &self.options, store.runtime().now_millis()).is_none() {
                self.read_caller(&proof, store).await?;
            }
            Ok(())
        };
        if self.options.only_reports() {
            return Ok(());
        }
        let checked = check.await;
        self.keep_policy_current(store).await;
        checked.map_err(|refusal| self.reject(refusal, parts, store))
    }

    /// Verifies the API key with which somebody signs in to the web UI, even in the mode `report-only`. `secret` may be
    /// the whole key, and then `id` is ignored.
    pub(crate) async fn sign_in(
        &self,
        id: &str,
        secret: &str,
        parts: &Parts,
        store: &Store,
    ) -> Result<ShownKey, RequestError> {
        let check = async {
            let key = ApiKey::parse(secret).or_else(|| ApiKey::of_basic(id, secret));
            let key = key.ok_or(RequestError::Unauthenticated("the form has no id and secret of a key"))?;
            let stored = store.access_items(Some(key.id)).await?.key;
            let secret = key.check(stored.as_ref(), store.runtime().now_millis())?;
            Ok(ShownKey { id: key.id.0, salt: u128::from_be_bytes(secret.salt) })
        };
        let checked = check.await;
        self.keep_policy_current(store).await;
        checked.map_err(|refusal| self.reject(refusal, parts, store))
    }

    /// Reduces the groups of a signed-in web UI user to those that the current access policy refers to, so that they
    /// fit into a session cookie.
    pub(crate) async fn with_used_groups(
        &self,
        person: NamedPerson,
        store: &Store,
    ) -> Result<NamedPerson, RequestError> {
        let proof = person.credentials(self.options.issuers.as_deref())?;
        let caller = self.callers.read(&proof, &self.options, store).await?;
        Ok(person.with_only(&caller.policy.used_groups))
    }

    /// Finds the caller that the credentials belong to, and runs `handler` with that caller's permissions.
    ///
    /// A cached caller saves a read before the handler. Unless the settings trust the cache, the store confirms the
    /// caller's key and policy during the request. If they have changed, nothing was written, and the handler runs
    /// again with a caller that is read afresh.
    async fn authorize_attempt<F>(
        &self,
        credentials: &PresentedCredentials,
        parts: &Parts,
        registry: &Registry,
        handler: &impl Fn(Registry, Caller) -> F,
    ) -> Result<AuthorizedRequest, RequestError>
    where
        F: Future<Output = Result<Reply, RequestError>>,
    {
        let store = registry.store();
        let now = registry.store().runtime().now_millis();
        let mut cached_caller = self.callers.remembered(credentials, &self.options, now);
        loop {
            let (caller, store) = match cached_caller.take() {
                Some(caller) if self.options.cache_seconds > 0 => (caller, store.clone()),
                Some(caller) => (caller.clone(), store.clone().authorized_by(caller.items)),
                None => Box::pin(self.read_caller(credentials, store)).await?,
            };
            self.check_rate_limit(&caller, parts, now)?;

            let are_waived = self.options.only_reports();
            let permissions = Arc::new(Permissions {
                effective: Arc::clone(&caller.permissions),
                are_waived,
                denial: OnceLock::new(),
                hidden_id: OnceLock::new(),
            });
            let key_id = caller.items.key.as_ref().map(|key| key.id);
            let registry = registry.clone().with_store(|_| store.clone()).with_permissions(Arc::clone(&permissions));

            // The secret matches the key that the process has cached. Recording its use does no harm if the key turns
            // out to be revoked.
            let record_use = async {
                if let Some(key_id) = key_id
                    && self.key_use_due_at.get(&key_id).is_none_or(|due_at| now >= due_at)
                {
                    Box::pin(self.record_key_use(key_id, now, &store)).await;
                }
            };
            let (outcome, ()) = join(pin!(handler(registry, caller)), record_use).await;

            // Only a cached caller can turn out to be outdated. The next round reads the caller, so there are two
            // rounds at most.
            if !store.enabled(ProtocolStep::AccessBeforeAnswer) || store.authorization_holds().await? {
                return Ok(AuthorizedRequest { permissions, outcome });
            }
        }
    }

    /// Reads the caller's key and policy from the table, and returns the caller with the store for its request. During
    /// an outage it returns the last known caller unconfirmed, which is enough only for a cached response.
    async fn read_caller(&self, proof: &PresentedCredentials, store: &Store) -> Result<(Caller, Store), RequestError> {
        match self.callers.read(proof, &self.options, store).await {
            Err(failure) if failure.is_table_unavailable() => {
                let caller =
                    self.callers.last_known(proof, &self.options, store.runtime().now_millis()).ok_or(failure)?;
                Ok((caller.clone(), store.clone().authorized_by(caller.items)))
            }
            read => Ok((read?, store.clone())),
        }
    }

    fn check_rate_limit(&self, caller: &Caller, parts: &Parts, now: u64) -> Result<(), RequestError> {
        let limit = self.options.requests_per_second;
        let is_free = limit == 0 || self.options.only_reports();
        if is_free || self.requests.take(&self.counted_as(&caller.permissions.principal, parts), now).is_some() {
            return Ok(());
        }
        Err(RequestError::OverRate(limit))
    }

    /// Returns the name under which a request counts for rate limits: the principal's name, or the IP address of an
    /// anonymous client, so that one such client cannot use up the rate of all.
    fn counted_as<'a>(&self, principal: &'a Principal, parts: &Parts) -> Cow<'a, str> {
        let address = (principal.method() == AuthMethod::Anonymous).then(|| self.options.source(parts)).flatten();
        address.map_or(principal.name().into(), |address| address.to_string().into())
    }

    /// Logs a denial, if there was one, and returns the request's outcome. An anonymous caller gets 401 instead of 403.
    /// Where permissions are enforced, a denial that has only left something out of a successful read is not logged.
    /// In the mode `report-only`, permitted requests are logged too, and `unproven` says what was wrong with the
    /// credentials of a request that was let through.
    fn finish(
        &self,
        judged: AuthorizedRequest,
        unproven: Option<&str>,
        parts: &Parts,
        store: &Store,
    ) -> Result<Reply, RequestError> {
        let AuthorizedRequest { permissions, outcome } = judged;
        let principal = &permissions.effective.principal;
        let now = store.runtime().now_millis();
        if let Err(RequestError::Registry(RegistryError::Forbidden(forbidden))) = &outcome {
            self.log_denial(principal, &reason(forbidden), parts, now);
            return if principal.method() == AuthMethod::Anonymous {
                Err(RequestError::NoCredentials)
            } else {
                outcome
            };
        }
        let denial = permissions.denial.get().map(reason);
        if permissions.are_waived {
            let why = unproven.map(str::to_owned).or(denial);
            self.log(if why.is_some() { "would be denied" } else { "permitted" }, principal, why.as_deref(), parts, 0);
        } else if let Some(why) = denial
            && (outcome.is_err() || !parts.method.is_safe())
        {
            // It was answered as missing, or within a batch. A read that succeeds has only left something out.
            self.log_denial(principal, &why, parts, now);
        }
        outcome
    }

    fn reject(&self, refusal: RequestError, parts: &Parts, store: &Store) -> RequestError {
        if let Some(why) = refusal.about_credentials() {
            self.log_denial(&Principal::anonymous(), why, parts, store.runtime().now_millis());
        }
        refusal
    }

    /// Counts a request with wrong credentials, and returns a delay for its response if its address has sent too many.
    pub(crate) fn delay(&self, parts: &Parts, now: u64) -> Option<Delay> {
        self.guesses.take(&self.counted_as(&Principal::anonymous(), parts), now).is_none().then_some(Delay(SECOND))
    }

    fn log_denial(&self, principal: &Principal, why: &str, parts: &Parts, now: u64) {
        if let Some(left_out) = self.denials.take(&self.counted_as(principal, parts), now) {
            self.log("denied", principal, Some(why), parts, left_out);
        }
    }

    fn log(&self, verdict: &str, principal: &Principal, why: Option<&str>, parts: &Parts, left_out: u64) {
        tracing::info!(
            target: ACCESS,
            principal = principal.name(),
            source = self.options.source(parts).map(display),
            method = %parts.method,
            path = path::for_log(parts),
            why,
            request_id = request_id::text(&parts.headers),
            left_out = (left_out > 0).then_some(left_out),
            "{verdict}"
        );
    }

    /// Records that an API key was used today: in the table, or in the log if this process may not write.
    /// A failure does not fail the request, and a request a minute later tries again.
    async fn record_key_use(&self, key: KeyId, now: u64, store: &Store) {
        let day = now / DAY_MILLIS;
        self.key_use_due_at.insert(key, now + 60_000, 0);
        if !self.may_write {
            tracing::info!(target: KEY_USE, key_id = %key, day, "a key was used");
        } else if let Err(error) =
            store.for_request(&Deadline::new(TimeLimit::Within(SECOND))).note_key_use(key, day).await
        {
            if !store.is_down() {
                tracing::warn!(%error, key_id = %key, "the use of a key was not recorded");
            }
            return;
        }
        self.key_use_due_at.insert(key, (day + 1) * DAY_MILLIS, 0);
    }
}

/// The outcome of a request's handler, with the caller's permissions under which the handler ran.
struct AuthorizedRequest {
    permissions: Arc<Permissions>,
    outcome: Result<Reply, RequestError>,
}

fn reason(forbidden: &Forbidden) -> String {
    format!("{} on {}", forbidden.action.name(), forbidden.resource.as_deref().unwrap_or("a hidden subject"))
}
