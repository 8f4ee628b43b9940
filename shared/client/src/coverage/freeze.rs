//! Checks whether a registry really enforces a read-only mode, and finds the subjects and contexts that stay writable.
//!
//! Another product stores and repeats a mode for any name, also for a scope that it does not know. Only the mode that a
//! subject inherits tells whether the scope has a meaning there.

use super::SettingCoverage;
use super::reach::list_contexts;
use crate::calls::{self, Setting};
use crate::view::{self, Absence, find_in_force, is_frozen, mode_in};
use crate::{Failure, RegistryClient, Transport, Workers};
use futures_util::{StreamExt, TryStreamExt, stream};
use registrar_model::{ContextName, Subject};
use std::time::Duration;

/// A subject or context name that is assumed to be unused, so that reading its mode shows the inherited one. Nothing is
/// written under this name.
const UNUSED_NAME: &str = "registrar-mode-probe";
/// How long to wait before reading a mode again. A follower of a cluster passes a write on to its leader, and learns of
/// it a little later.
const FOLLOWER_LAG: Duration = Duration::from_millis(500);

/// What a registry does about a read-only mode that it has accepted.
#[derive(Debug, PartialEq, Eq)]
pub enum FreezeOutcome {
    /// The read-only mode has taken effect in the subject or context for which it was set.
    InForce,
    /// The registry does not show which mode is in force, so the read-only mode may or may not have taken effect.
    Unknown,
    /// The registry ignores the read-only mode, so the scope stays writable. For `.__GLOBAL`, the list has the contexts
    /// to make read-only instead. Otherwise it is empty.
    Ignored(Vec<Subject>),
    /// The registry ignores a read-only mode on the global context `.__GLOBAL`, but each existing context that was
    /// checked is read-only anyway. A new context would be writable.
    OnlyPresentContexts,
}

/// The result of checking whether a registry of another vendor applies a read-only mode that it has accepted.
#[derive(Debug)]
pub struct FreezeCheck {
    /// Whether the read-only mode has taken effect.
    pub outcome: FreezeOutcome,
    /// The error, if the registry's contexts could not be listed. The default context was then checked in their place.
    pub listing_error: Option<Failure>,
}

impl FreezeCheck {
    /// Finds out whether the registry follows the read-only mode that it has just accepted for a scope.
    pub async fn read(registry: &RegistryClient, scope: &Subject) -> Result<Self, Failure> {
        let check = Self::read_once(registry, scope).await?;
        if !matches!(check.outcome, FreezeOutcome::Ignored(_)) {
            return Ok(check);
        }

        // A follower of a cluster may not have seen the new mode yet, so ask once more.
        tokio::time::sleep(FOLLOWER_LAG).await;
        Self::read_once(registry, scope).await
    }

    async fn read_once(registry: &RegistryClient, scope: &Subject) -> Result<Self, Failure> {
        if scope.is_context() && scope.context().is_global() {
            return Self::read_global(registry).await;
        }
        let outcome = match is_read_only(registry, scope).await? {
            Some(true) => FreezeOutcome::InForce,
            Some(false) => FreezeOutcome::Ignored(Vec::new()),
            None if is_named_context(scope) && list_contexts(registry).await?.is_none() => {
                FreezeOutcome::Ignored(Vec::new())
            }
            None => FreezeOutcome::Unknown,
        };
        Ok(Self { outcome, listing_error: None })
    }

    /// Finds out whether a read-only mode on `.__GLOBAL` really freezes the registry. It does if a context without a
    /// mode of its own inherits it. Otherwise each existing context is asked whether it is still writable.
    async fn read_global(registry: &RegistryClient) -> Result<Self, Failure> {
        // Ask an unused context, because the default context may have a mode of its own.
        let unused_context = Subject::parse(&format!(":.{UNUSED_NAME}:"));
        let is_inherited = is_read_only(registry, &unused_context).await?;
        if is_inherited == Some(true) {
            return Ok(Self { outcome: FreezeOutcome::InForce, listing_error: None });
        }

        let (contexts, listing_error) = match list_contexts(registry).await {
            Ok(contexts) => (contexts, None),
            Err(why) => (None, Some(why)),
        };
        let mut is_ignored = is_inherited == Some(false);
        let mut unfrozen_contexts = Vec::new();
        for context in contexts.unwrap_or_else(|| vec![Subject::parse("")]) {
            let is_context_frozen = is_read_only(registry, &context).await?;
            is_ignored |= is_context_frozen == Some(false);
            if is_context_frozen != Some(true) {
                unfrozen_contexts.push(context);
            }
        }

        // If any context is known to ignore the global mode, a context that shows no mode counts as writable.
        let outcome = match (is_ignored, unfrozen_contexts.is_empty()) {
            (true, false) => FreezeOutcome::Ignored(unfrozen_contexts),
            (true, true) => FreezeOutcome::OnlyPresentContexts,
            (false, false) => FreezeOutcome::Unknown,
            (false, true) => FreezeOutcome::InForce,
        };
        Ok(Self { outcome, listing_error })
    }
}

fn is_named_context(scope: &Subject) -> bool {
    scope.is_context() && !scope.context().is_default()
}

/// Returns whether the mode in force for a scope is read-only, or `None` if the registry does not say. A named context
/// is asked through a subject in it.
async fn is_read_only(registry: &RegistryClient, scope: &Subject) -> Result<Option<bool>, Failure> {
    let asked =
        if is_named_context(scope) { Subject::new(scope.context().clone(), UNUSED_NAME) } else { scope.clone() };
    let response = find_in_force(registry, Setting::Mode, &asked).await?.unwrap_or_default();
    Ok(response["mode"].is_string().then(|| is_frozen(&response)))
}

/// Returns the subjects and contexts of a registrar that still accept schemas although the context `frozen` is
/// read-only, contexts first. They are those that override its mode according to `coverage`. If `frozen` is the default
/// or the global context, the first `max_contexts` contexts are checked too, as far as the caller may read them.
pub async fn find_writable_scopes<T: Transport>(
    registry: &T,
    frozen: &ContextName,
    coverage: &SettingCoverage,
    max_contexts: usize,
) -> Result<Vec<Subject>, T::Error> {
    let mut writable = coverage.missed(&["mode"]);

    // One might expect the other contexts to be frozen with the default one.
    if frozen.is_default() || frozen.is_global() {
        let mut reads = Vec::new();
        let names = registry.call(calls::contexts().with("limit", max_contexts)).await?;
        for name in names {
            if let Some(context) = ContextName::parse_lenient(&name).filter(|context| !context.is_global()) {
                reads.push(scope_if_writable(registry, Subject::new(context, "")));
            }
        }
        let contexts: Vec<_> = stream::iter(reads).buffered(Workers::USUAL.get().into()).try_collect().await?;
        writable.extend(contexts.into_iter().flatten());
    }

    writable.sort_by_key(|scope| (!scope.is_context(), scope.clone()));
    writable.dedup();
    Ok(writable)
}

async fn scope_if_writable<T: Transport>(registry: &T, scope: Subject) -> Result<Option<Subject>, T::Error> {
    let call = view::in_force(Setting::Mode, &scope);
    let response = registry.respond(&call).await?;
    if Absence::of_response(&response) == Some(Absence::Denied) {
        return Ok(None);
    }
    let mode = mode_in(&registry.read(&call, &response)?);
    Ok(mode.is_some_and(|mode| !mode.is_read_only()).then_some(scope))
}
