//! Asks other writers to pause briefly, so that a change of the settings of the registry or of a context can commit.
//!
//! Such a change writes all 16 copies of the settings at once, and under load one of them is always part of another
//! transaction. So after some conflicts the change asks writers to wait. No response's correctness depends on this
//! pause, or on the clocks.

use super::item::HELD_UNTIL;
use crate::Store;
use crate::protocol::key::{COPIES, Key, Scope};
use crate::table::attributes::number;
use crate::table::{Change, Edit, Write};
use aws_smithy_async::rt::sleep::AsyncSleep;
use futures_util::future::join_all;
use std::sync::Arc;
use std::time::Duration;

/// How long other writers are asked to wait for a change of settings. It exceeds the longest pause between two
/// attempts to commit that change.
const HOLD_MILLIS: u64 = 500;

impl Store {
    /// Asks the writers that depend on the settings of a context or the registry to pause, so that a change of those
    /// settings can commit. The request ends with that change, or after `HOLD_MILLIS`.
    pub(crate) async fn hold(&self, scope: &Scope) {
        let until = self.runtime().now_millis().saturating_add(HOLD_MILLIS);
        let ask = |copy| async move {
            let change = Change::Update(vec![Edit::Set(HELD_UNTIL, number(until))]);
            let write = Arc::new(Write {
                address: Key::Settings(scope.clone(), copy).address(),
                change,
                conditions: Vec::new(),
            });
            self.shared.table.update(&write).await
        };
        // A copy that is busy now is asked after the next conflict. Any other fault also meets the next send, which
        // reports it.
        join_all((0..COPIES).map(ask)).await;
    }

    /// Sleeps until `held_until`, so that a change of settings gets through, but for `HOLD_MILLIS` at most.
    pub(crate) async fn yield_until(&self, held_until: u64) {
        if held_until == 0 {
            return;
        }
        let runtime = self.runtime();
        let held = Duration::from_millis(held_until.saturating_sub(runtime.now_millis()).min(HOLD_MILLIS));
        if !held.is_zero() {
            let _wait = self.deadline.wait(runtime);
            runtime.sleep.sleep(held.min(self.deadline.left(runtime.now()))).await;
        }
    }
}
