//! Retries an operation that has conflicted with a concurrent writer.

use crate::{DeniedOperation, InvalidSchema, Limit, Registry, RegistryError};
use futures_util::FutureExt;
use registrar_formats::Exceeded;
use registrar_store::table::TransactionOutcome;
use registrar_store::{Plan, PlanError, StoreError};

/// Why an attempt at an operation ended without its response.
#[derive(Debug)]
pub(crate) enum Abort {
    /// Another writer has changed what the attempt has read, so the operation must start again from its first read.
    Conflict,
    /// The operation ends with this error.
    Failed(RegistryError),
}

impl From<RegistryError> for Abort {
    fn from(error: RegistryError) -> Self {
        Self::Failed(error)
    }
}

impl From<StoreError> for Abort {
    fn from(error: StoreError) -> Self {
        Self::Failed(error.into())
    }
}

impl From<PlanError> for Abort {
    fn from(error: PlanError) -> Self {
        match error {
            PlanError::Inconsistent => Self::Conflict,
            PlanError::Store(error) => error.into(),
        }
    }
}

impl From<DeniedOperation> for Abort {
    fn from(denied: DeniedOperation) -> Self {
        Self::Failed(denied.into())
    }
}

impl From<InvalidSchema> for Abort {
    fn from(error: InvalidSchema) -> Self {
        Self::Failed(error.into())
    }
}

impl From<Limit> for Abort {
    fn from(limit: Limit) -> Self {
        Self::Failed(limit.into())
    }
}

impl From<Exceeded> for Abort {
    fn from(exceeded: Exceeded) -> Self {
        Self::Failed(exceeded.into())
    }
}

/// Returns `Abort::Conflict`, which restarts the operation, if `unchanged` is false.
pub(crate) fn restart_unless(unchanged: bool) -> Result<(), Abort> {
    if unchanged { Ok(()) } else { Err(Abort::Conflict) }
}

impl Registry {
    /// Repeats `attempt` while it conflicts with other writers, until the retry budget is spent. `doing` names the
    /// operation in the error message.
    pub(crate) async fn retry<T, F>(&self, doing: &str, mut attempt: impl FnMut() -> F) -> Result<T, RegistryError>
    where
        F: Future<Output = Result<T, Abort>>,
    {
        self.retry_with(doing, (), |()| attempt().map(|outcome| (outcome, ()))).await
    }

    /// Repeats `attempt` while it conflicts with other writers, as [`Registry::retry`] does, and passes a state from
    /// each attempt on to the next one.
    pub(crate) async fn retry_with<S, T, F>(
        &self,
        doing: &str,
        mut state: S,
        mut attempt: impl FnMut(S) -> F,
    ) -> Result<T, RegistryError>
    where
        F: Future<Output = (Result<T, Abort>, S)>,
    {
        let mut budget = self.store.retry_budget();
        loop {
            let (outcome, next_state) = Box::pin(attempt(state)).await;
            match outcome {
                Ok(response) => return Ok(response),
                Err(Abort::Failed(error)) => return Err(error),
                Err(Abort::Conflict) => budget.conflict(doing).await?,
            }
            state = next_state;
        }
    }

    /// Commits a transaction. Returns `Abort::Conflict` if a condition fails because another writer was faster.
    pub(crate) async fn commit(&self, plan: Plan) -> Result<(), Abort> {
        match self.store.commit(plan).await? {
            TransactionOutcome::Committed => Ok(()),
            TransactionOutcome::Conflict => Err(Abort::Conflict),
        }
    }
}
