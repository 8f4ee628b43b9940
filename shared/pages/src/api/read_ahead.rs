//! Reads the versions of a subject in a known order, several in one round trip.

use super::answers::StoredVersion;
use super::{Api, SIDE_BY_SIDE};
use crate::error::PageError;
use futures_util::future::join_all;
use registrar_model::Subject;
use std::collections::HashMap;

/// Roughly the most bytes of schema text to read ahead, assuming that each version is as long as the last one read.
const AHEAD_BYTES: usize = 2_000_000;

pub(crate) struct ReadAhead<'a> {
    api: Api<'a>,
    subject: &'a Subject,
    /// The numbers of the versions that may be asked for, in the order in which that will happen.
    order: Vec<u32>,
    /// The versions that were read ahead, by number. A failed read is reported only when its version is asked for.
    ready: HashMap<u32, Result<StoredVersion, PageError>>,
    /// How many versions the next batch of requests reads. It starts at 1, since the first version is often the only
    /// one that is needed.
    width: usize,
}

impl<'a> ReadAhead<'a> {
    pub(crate) fn new(api: Api<'a>, subject: &'a Subject, order: Vec<u32>) -> Self {
        Self { api, subject, order, ready: HashMap::new(), width: 1 }
    }

    /// Returns a version as [`Api::version`] does, and may read the next ones in the same round trip.
    pub(crate) async fn take(&mut self, version: u32) -> Result<StoredVersion, PageError> {
        if self.width > 1 && self.ready.is_empty() {
            Box::pin(self.read_from(version)).await?;
        }
        let stored = match self.ready.remove(&version) {
            Some(read) => read?,
            None => self.api.version(self.subject, version).await?,
        };
        self.width = SIDE_BY_SIDE.min(AHEAD_BYTES / stored.content.schema.len().max(1));
        Ok(stored)
    }

    async fn read_from(&mut self, first: u32) -> Result<(), PageError> {
        let numbers: Vec<u32> =
            self.order.iter().copied().skip_while(|&number| number != first).take(self.width).collect();
        let reads: Vec<_> = numbers.iter().map(|&number| self.api.version(self.subject, number)).collect();
        let versions = join_all(reads).await;
        let references: Vec<_> =
            versions.iter().flatten().flat_map(|stored| &stored.content.references).cloned().collect();
        self.ready.extend(numbers.into_iter().zip(versions));
        self.api.prefetch_references(self.subject.context(), &references).await
    }
}
