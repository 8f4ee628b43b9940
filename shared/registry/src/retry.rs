//! Starting an operation again after another writer was faster.

use crate::{Denied, InvalidSchema, Limit, Registry, RegistryError};
use futures_util::FutureExt;
use registrar_formats::Exceeded;
use registrar_store::table::Outcome;
use registrar_store::{Plan, PlanError, StoreError};

/// Why an attempt at an operation ended without its answer.
#[derive(Debug)]
pub(crate) enum Stop {
    /// Another writer changed what was read. The next attempt begins with the first read.
    Overtaken,
    /// The operation ends with this error.
    Failed(RegistryError),
}

impl From<RegistryError> for Stop {
    fn from(error: RegistryError) -> Self {
        Self::Failed(error)
    }
}

impl From<StoreError> for Stop {
    fn from(error: StoreError) -> Self {
        Self::Failed(error.into())
    }
}

impl From<PlanError> for Stop {
    fn from(error: PlanError) -> Self {
        match error {
            PlanError::Inconsistent => Self::Overtaken,
            PlanError::Store(error) => error.into(),
        }
    }
}

impl From<Denied> for Stop {
    fn from(denied: Denied) -> Self {
        Self::Failed(denied.into())
    }
}

impl From<InvalidSchema> for Stop {
    fn from(error: InvalidSchema) -> Self {
        Self::Failed(error.into())
    }
}

impl From<Limit> for Stop {
    fn from(limit: Limit) -> Self {
        Self::Failed(limit.into())
    }
}

impl From<Exceeded> for Stop {
    fn from(exceeded: Exceeded) -> Self {
        Self::Failed(exceeded.into())
    }
}

/// Returns `Overtaken` unless the items that were read are unchanged.
pub(crate) fn confirm(unchanged: bool) -> Result<(), Stop> {
    if unchanged { Ok(()) } else { Err(Stop::Overtaken) }
}

impl Registry {
    /// Makes attempts until one is not overtaken, or the retry budget is spent. `doing` is for the message.
    pub(crate) async fn retry<T, F>(&self, doing: &str, mut attempt: impl FnMut() -> F) -> Result<T, RegistryError>
    where
        F: Future<Output = Result<T, Stop>>,
    {
        self.retry_with(doing, (), |()| attempt().map(|outcome| (outcome, ()))).await
    }

    /// As [`Registry::retry`], for attempts that leave something behind for the next one.
    pub(crate) async fn retry_with<S, T, F>(
        &self,
        doing: &str,
        mut state: S,
        mut attempt: impl FnMut(S) -> F,
    ) -> Result<T, RegistryError>
    where
        F: Future<Output = (Result<T, Stop>, S)>,
    {
        let mut budget = self.store.retry_budget();
        loop {
            let (outcome, left) = Box::pin(attempt(state)).await;
            match outcome {
                Ok(answer) => return Ok(answer),
                Err(Stop::Failed(error)) => return Err(error),
                Err(Stop::Overtaken) => budget.conflict(doing).await?,
            }
            state = left;
        }
    }

    /// Commits a plan. A condition that does not hold means that the operation was overtaken.
    pub(crate) async fn commit(&self, plan: Plan) -> Result<(), Stop> {
        match self.store.commit(plan).await? {
            Outcome::Committed => Ok(()),
            Outcome::Overtaken => Err(Stop::Overtaken),
        }
    }
}
