//! Counts subjects, versions and schemas item by item during a scan of the table.

use super::{Counts, Gauge};
use crate::schemas::fingerprint::Fingerprint;
use crate::subjects::head::{LIVE, PURGE_REVISION, TOTAL};
use crate::table::attributes::Attributes;
use crate::table::{Item, PrimaryKey};
use crate::{Key, StoreError};
use registrar_model::{ContextName, SchemaId};

/// The numbers of subjects, versions and schemas that a scan of the table has found so far.
#[derive(Debug, Default)]
pub(crate) struct RunningCounts {
    pub(crate) counts: Counts,
    /// The schema ids that are not counted yet, since their items do not name the schema type.
    pub(crate) untyped: Vec<UntypedId>,
}

/// A schema id whose item does not name the schema type, because it was written under layout 1.
#[derive(Debug)]
pub(crate) struct UntypedId {
    pub(super) address: PrimaryKey,
    pub(super) context: ContextName,
    pub(super) id: SchemaId,
}

impl RunningCounts {
    /// Adds one scanned item to the counts. A head item counts as a subject with its versions, and a `Fingerprint` or
    /// `OtherId` item as one schema id.
    pub(crate) fn note(&mut self, pk: &str, item: &Item) -> Result<(), StoreError> {
        match Key::parse(pk, item.sort_key()) {
            Some(Key::Head(_)) => {
                let head = Attributes::of(item);
                self.counts.add_subject(1, head.count(LIVE)?, head.count(TOTAL)?);
                self.counts[Gauge::UnsweptSubjects] += i64::from(head.get(PURGE_REVISION).is_some());
            }
            Some(Key::Fingerprint(context, _) | Key::OtherId(context, ..)) => {
                let Fingerprint { id, schema_type, .. } = Fingerprint::decode(item)?;
                if let Some(schema_type) = schema_type {
                    self.counts[Gauge::of(schema_type)] += 1;
                } else {
                    let address = PrimaryKey { pk: pk.to_owned(), sk: item.sort_key().to_owned() };
                    self.untyped.push(UntypedId { address, context, id });
                }
            }
            _ => {}
        }
        Ok(())
    }
}
