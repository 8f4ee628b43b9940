//! Records the permission checks and the compatibility metric of an operation, so that they can be repeated when its
//! response is served from a cache.

use crate::Registry;
use crate::checking::count_verdict;
use registrar_access::{Action, EffectivePermissions, Resource};
use registrar_model::{ContextName, Level, Subject};
use registrar_store::CacheDependencies;
use std::sync::{Arc, Mutex, PoisonError};

/// The most permission checks that are recorded for a response. One that needs more is cached for its caller alone.
const MAX_CHECKS: usize = 16;

/// The checks of the caller's permissions on which a response depends.
#[derive(Debug, Default)]
pub struct RecordedChecks {
    checks: Vec<PermissionCheck>,
    /// The caller's permissions, if the response may be reused only with exactly these. That is so if it depends on
    /// them as a whole, as a list does, or on too many checks to record.
    only_for: Option<Arc<EffectivePermissions>>,
    verdict: Option<(Level, bool)>,
}

#[derive(Debug, PartialEq, Eq)]
struct PermissionCheck {
    test: PermissionTest,
    action: Action,
    resource: OwnedResource,
    result: bool,
}

/// Whether a permission check asks if an action is allowed, or if a policy explicitly forbids or permits it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PermissionTest {
    Allow,
    Forbid,
    Permit,
}

impl PermissionTest {
    fn of(self, permissions: &EffectivePermissions, action: Action, resource: Resource<'_>) -> bool {
        match self {
            Self::Allow => permissions.allow(action, resource),
            Self::Forbid => permissions.forbid(action, resource),
            Self::Permit => permissions.permit(action, resource),
        }
    }
}

#[derive(Debug, PartialEq, Eq)]
enum OwnedResource {
    Registry,
    Context(ContextName),
    Subject(Subject),
}

impl OwnedResource {
    fn of(resource: Resource<'_>) -> Self {
        match resource {
            Resource::Registry => Self::Registry,
            Resource::Context(context) => Self::Context(context.clone()),
            Resource::Subject(subject) => Self::Subject(subject.clone()),
        }
    }

    const fn borrowed(&self) -> Resource<'_> {
        match self {
            Self::Registry => Resource::Registry,
            Self::Context(context) => Resource::Context(context),
            Self::Subject(subject) => Resource::Subject(subject),
        }
    }

    fn memory(&self) -> usize {
        match self {
            Self::Registry => 0,
            Self::Context(context) => context.as_str().len(),
            Self::Subject(subject) => subject.context().as_str().len() + subject.name().len(),
        }
    }
}

impl RecordedChecks {
    /// Whether the cached response may go to a caller with `permissions`: every recorded check must have the same
    /// result for them, and the response must not be reserved for another caller.
    pub fn admits(&self, permissions: &Arc<EffectivePermissions>) -> bool {
        let is_same = |asked: &PermissionCheck| {
            asked.test.of(permissions, asked.action, asked.resource.borrowed()) == asked.result
        };
        self.only_for.as_ref().is_none_or(|own| Arc::ptr_eq(own, permissions)) && self.checks.iter().all(is_same)
    }

    /// Counts the compatibility verdict of a cached response in the metrics, as if the check had run again.
    pub fn count(&self) {
        if let Some((level, is_compatible)) = self.verdict {
            count_verdict(level, is_compatible);
        }
    }

    /// Returns an estimate of the heap memory of these recorded checks, in bytes.
    pub fn memory(&self) -> usize {
        let names: usize = self.checks.iter().map(|check| check.resource.memory()).sum();
        names + self.checks.capacity() * size_of::<PermissionCheck>() + self.only_for.as_ref().map_or(0, |_| 1_024)
    }
}

impl Registry {
    /// Returns a handle that records a request's reads and permission checks, so that its response can be cached.
    #[must_use]
    pub fn traced(self) -> Self {
        Self { store: self.store.traced(), checks: Some(Arc::new(Mutex::default())), ..self }
    }

    /// Returns the table items and the permission checks on which this request's response depends, for the cache.
    ///
    /// It returns `None` if the request was not traced, or met a denial, which must be logged each time. If only the
    /// items are `None`, no read can show that the response is still current, so it is used only during an outage.
    pub fn dependencies(&self) -> Option<(Option<CacheDependencies>, RecordedChecks)> {
        let mut recorded = self.with_recorded_checks(std::mem::take)?;
        recorded.checks.shrink_to_fit();
        let is_denied = self.permissions().is_some_and(|permissions| permissions.denial.get().is_some());
        (!is_denied).then(|| (self.store.dependencies(), recorded))
    }

    /// Returns whether the caller's permissions allow or forbid an action, as `test` asks. It records the check, so
    /// that a cached response goes only to callers for whom it has the same result.
    pub(crate) fn ask(
        &self,
        permissions: &EffectivePermissions,
        test: PermissionTest,
        action: Action,
        resource: Resource<'_>,
    ) -> bool {
        let result = test.of(permissions, action, resource);
        let is_full = self.with_recorded_checks(|recorded| {
            if recorded.only_for.is_none() {
                let check = PermissionCheck { test, action, resource: OwnedResource::of(resource), result };
                if !recorded.checks.contains(&check) {
                    recorded.checks.push(check);
                }
            }
            recorded.checks.len() > MAX_CHECKS
        });
        if is_full == Some(true) {
            self.cache_for_this_caller_only();
        }
        result
    }

    /// Marks the response as depending on all of the caller's permissions, so that the cache sends it only to callers
    /// with exactly these permissions.
    pub(crate) fn cache_for_this_caller_only(&self) {
        if let Some(permissions) = self.permissions() {
            self.with_recorded_checks(|recorded| {
                (recorded.checks, recorded.only_for) = (Vec::new(), Some(Arc::clone(&permissions.effective)));
            });
        }
    }

    /// Counts the verdict of a compatibility check in the metrics, and records it so that a cached response counts too.
    pub(crate) fn count_check(&self, level: Level, is_compatible: bool) {
        count_verdict(level, is_compatible);
        self.with_recorded_checks(|recorded| recorded.verdict = Some((level, is_compatible)));
    }

    fn with_recorded_checks<T>(&self, work: impl FnOnce(&mut RecordedChecks) -> T) -> Option<T> {
        Some(work(&mut self.checks.as_ref()?.lock().unwrap_or_else(PoisonError::into_inner)))
    }
}
