//! Calls side by side, with a progress bar on a terminal.

use futures_util::{StreamExt, stream};
use indicatif::{ProgressBar, ProgressStyle};
use registrar_client::Failure;
use std::cell::OnceCell;
use std::num::NonZeroU16;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

static HIDES_PROGRESS: AtomicBool = AtomicBool::new(false);
const BAR: &str = "{msg:13} {wide_bar} {pos}/{len}, {per_sec:0}, {eta} left";

/// How many calls run at one time.
#[derive(Clone, Copy, Debug)]
pub struct Workers(pub NonZeroU16);

impl Workers {
    /// Turns the progress bars of this process off. The terminal of a server has its log.
    pub fn hide_progress() {
        HIDES_PROGRESS.store(true, Relaxed);
    }

    /// Returns the results in any order.
    pub(crate) async fn each<T, R>(
        self,
        label: &'static str,
        items: impl IntoIterator<Item = T>,
        work: impl AsyncFn(T) -> Result<R, Failure>,
    ) -> Result<Vec<R>, Failure> {
        self.in_waves(label, vec![items.into_iter().collect()], work).await
    }

    /// Ends each wave before the next. After a failure nothing new begins, and the running calls end: a cancelled write could
    /// arrive after the call that undoes it.
    pub(crate) async fn in_waves<T, R>(
        self,
        label: &'static str,
        waves: Vec<Vec<T>>,
        work: impl AsyncFn(T) -> Result<R, Failure>,
    ) -> Result<Vec<R>, Failure> {
        let style = ProgressStyle::with_template(BAR).map_err(|error| error.to_string())?;
        let bar = ProgressBar::new(waves.iter().flatten().count() as u64).with_style(style).with_message(label);
        if HIDES_PROGRESS.load(Relaxed) {
            bar.set_draw_target(indicatif::ProgressDrawTarget::hidden());
        }
        let (failure, mut results) = (OnceCell::new(), Vec::new());
        for wave in waves {
            let calls = wave.into_iter().take_while(|_| failure.get().is_none()).map(|item| work(item));
            let mut ended = stream::iter(calls).buffer_unordered(self.0.get().into());
            while let Some(result) = ended.next().await {
                match result {
                    Ok(result) => results.push(result),
                    Err(error) => _ = failure.get_or_init(|| error),
                }
                bar.inc(1);
            }
        }
        bar.finish_and_clear();
        failure.into_inner().map_or(Ok(results), Err)
    }
}
