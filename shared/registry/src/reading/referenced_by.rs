//! The list of the schemas that refer to a version (rest-api.md §4.2).

use crate::access::PolicyFilter;
use crate::protocol::MOST_PINS;
use crate::registry::SIDE_BY_SIDE;
use crate::window::PageCollector;
use crate::{PageRequest, Paged, Registry, RegistryError};
use registrar_model::{ContextName, SchemaId, Subject, VersionSpec};
use registrar_store::{IntentId, PinKey};

impl Registry {
    /// Lists one page of the ids of the schemas that refer to a version, sorted by context and id. Without `deleted`,
    /// only ids with a live version are listed. A subject that names no context is also looked for in the other
    /// contexts (rest-api.md §2.3).
    ///
    /// Each referring version has a *pin* beside its target. This scans those pins in batches until the page is full.
    pub async fn referenced_by(
        &self,
        subject: &Subject,
        version: VersionSpec,
        deleted: bool,
        window: &PageRequest,
    ) -> Result<Paged<SchemaId>, RegistryError> {
        let mut policy_filter = PolicyFilter::new(self, window).await;
        let (target, version) = self.referenced_version(subject, version).await?;

        // Several versions can have one id. This key follows all pins of an id, so a scan from it skips them.
        let key_after_id = |context: &ContextName, id| PinKey {
            target: target.clone(),
            version,
            context: context.clone(),
            id,
            intent: IntentId::LAST,
        };
        let mut scan_after = window.after.as_ref().map(|cursor| {
            let last_id = SchemaId::new(cursor.number.into()).unwrap_or(SchemaId::MAX);
            key_after_id(cursor.subject.context(), last_id)
        });

        let mut page = PageCollector::new(window);
        let mut batch_size = page.wanted().min(MOST_PINS);
        let mut last_position = None;
        'batches: while page.wanted() > 0 {
            if batch_size > MOST_PINS {
                self.admit_browsing().await;
            }

            let mut listed_ids = 0;
            let referrers = self.referrers(&target, Some(version), scan_after.clone(), batch_size).await?;
            for referrer in &referrers {
                let key = &referrer.pin.key;
                let position = Some(cursor_position(&key.context, key.id));
                // Custom policies judge only so many pins for a page. It then ends before the next id, because a cursor
                // cannot stand between the pins of one id.
                if policy_filter.is_spent() && position != last_position {
                    page.stop = last_position;
                    break 'batches;
                }
                last_position = position;

                let is_unlisted = scan_after.as_ref() < Some(key);
                if is_unlisted && referrer.counts(deleted) && policy_filter.passes(&referrer.pin.subject) {
                    page.push((key.context.clone(), key.id));
                    listed_ids += 1;
                    scan_after = Some(key_after_id(&key.context, key.id));
                }
            }

            if referrers.len() < batch_size {
                break;
            }
            let Some(last) = referrers.last() else { break };
            scan_after = scan_after.max(Some(last.pin.key.clone()));
            batch_size = next_batch_size(batch_size, listed_ids, page.wanted());
        }

        let page = page.finish(|(context, id)| cursor_position(context, *id));
        Ok(page.map(|(_, id)| id))
    }
}

/// Returns the place of an id as a cursor stores it. The subject with the empty name stands for the context.
fn cursor_position(context: &ContextName, id: SchemaId) -> (Subject, u32) {
    (Subject::new(context.clone(), ""), id.get())
}

/// Returns how many pins to read next. Batches grow with the number of ids that the last one has listed, since further
/// pins of a listed id would be read in vain.
fn next_batch_size(last_size: usize, listed_ids: usize, missing_ids: usize) -> usize {
    let expected_ids = missing_ids.min(SIDE_BY_SIDE * listed_ids);
    expected_ids.clamp(MOST_PINS.min(2 * last_size), SIDE_BY_SIDE * MOST_PINS)
}
