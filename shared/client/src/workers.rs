//! Runs many requests concurrently, with a limit on their number, and reports their progress.

use crate::{Failure, Reporter};
use futures_util::{StreamExt, stream};
use std::cell::OnceCell;
use std::num::NonZeroU16;

/// Runs many requests with limited concurrency, and reports their progress.
#[derive(Clone, Copy)]
pub struct Workers {
    /// The most requests that run at one time.
    pub count: NonZeroU16,
    /// Shows the user how many of the calls are done.
    pub reporter: &'static dyn Reporter,
}

impl Workers {
    /// The usual number of parallel calls, which is 8. A hosted registry limits its callers, and each call of a Lambda
    /// function counts against the account's concurrency.
    pub const USUAL: NonZeroU16 = NonZeroU16::MIN.saturating_add(7);

    /// Runs `work` on the items, a few at a time, and returns the results in any order. After a failure nothing new
    /// begins, and the first error is returned.
    pub async fn each<T, R>(
        self,
        label: &'static str,
        items: impl IntoIterator<Item = T>,
        work: impl AsyncFn(T) -> Result<R, Failure>,
    ) -> Result<Vec<R>, Failure> {
        self.in_waves(label, vec![items.into_iter().collect()], work).await
    }

    /// Runs `work` on groups of items, and finishes each group before the next. After a failure nothing new begins, but
    /// running calls are awaited, since a cancelled write could arrive after the call that undoes it.
    pub async fn in_waves<T, R>(
        self,
        label: &'static str,
        waves: Vec<Vec<T>>,
        work: impl AsyncFn(T) -> Result<R, Failure>,
    ) -> Result<Vec<R>, Failure> {
        let advance = self.reporter.progress(label, waves.iter().flatten().count());
        let failure = OnceCell::new();
        let mut results = Vec::new();
        for wave in waves {
            let calls = wave.into_iter().take_while(|_| failure.get().is_none()).map(|item| work(item));
            let mut ended = stream::iter(calls).buffer_unordered(self.count.get().into());
            while let Some(result) = ended.next().await {
                match result {
                    Ok(result) => results.push(result),
                    Err(error) => _ = failure.get_or_init(|| error),
                }
                advance();
            }
        }
        failure.into_inner().map_or(Ok(results), Err)
    }
}
