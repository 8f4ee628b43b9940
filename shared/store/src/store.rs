//! The handle on the table.

use crate::blob::Bodies;
use crate::deadline::Deadline;
use crate::protocol_guard::ProtocolGuard;
use crate::table::Table;
use crate::{Keyring, Runtime, TimeLimit};
use registrar_model::IdRange;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

/// The time of a handle that is for no request: for the whole start of a process. A new table takes some seconds.
const TIME_WITHOUT_REQUEST: TimeLimit = TimeLimit::Within(Duration::from_secs(30));

/// The table. Cheap to clone; holds nothing that a write could make untrue.
#[derive(Clone, Debug)]
pub struct Store {
    pub(crate) shared: Arc<Shared>,
    /// The deadline of the request that this handle is for, or of the start of the process.
    pub(crate) deadline: Deadline,
}

/// What the handles of all requests have in common.
#[derive(Clone, Debug)]
pub(crate) struct Shared {
    pub(crate) table: Arc<dyn Table>,
    runtime: Runtime,
    keys: Keyring,
    pub(crate) ids: IdRange,
    pub(crate) bodies: Arc<Bodies>,
    pub(crate) dropped: BTreeSet<ProtocolGuard>,
}

impl Store {
    /// A handle on the table for the start of a process. Its calls wait 30 seconds altogether, and as long again after each
    /// commit. Each request needs a handle of its own: [`Store::for_request`].
    pub fn new(table: Arc<dyn Table>, runtime: Runtime) -> Self {
        let deadline = Deadline::new(TIME_WITHOUT_REQUEST);
        deadline.resume(runtime.now());
        let (keys, bodies, dropped) = Default::default();
        Self { shared: Arc::new(Shared { table, runtime, keys, ids: IdRange::ALL, bodies, dropped }), deadline }
    }

    /// The same table with keys for sensitive values.
    #[must_use]
    pub fn with_keys(mut self, keys: Keyring) -> Self {
        Arc::make_mut(&mut self.shared).keys = keys;
        self
    }

    /// The same table with another range of new ids.
    #[must_use]
    pub fn with_ids(mut self, ids: IdRange) -> Self {
        Arc::make_mut(&mut self.shared).ids = ids;
        self
    }

    /// The same table with up to this many bytes of memory for expanded bodies.
    #[must_use]
    pub fn with_body_cache(mut self, bytes: usize) -> Self {
        Arc::make_mut(&mut self.shared).bodies = Arc::new(Bodies::new(bytes));
        self
    }

    /// The keys for sensitive values, which plans that write any take.
    pub fn keys(&self) -> &Keyring {
        &self.shared.keys
    }

    /// Clock, sleep and randomness of this process.
    pub fn runtime(&self) -> &Runtime {
        &self.shared.runtime
    }
}
