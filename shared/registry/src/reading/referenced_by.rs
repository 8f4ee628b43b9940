//! The list of the schemas that refer to a version (rest-api.md §4.2).

use crate::access::PolicyFilter;
use crate::protocol::MOST_PINS;
use crate::registry::SIDE_BY_SIDE;
use crate::window::PageCollector;
use crate::{PageRequest, Paged, Registry, RegistryError};
use registrar_model::{ContextName, SchemaId, Subject, VersionSpec};
use registrar_store::{IntentId, PinKey};

impl Registry {
    /// Ids of schemas that refer to a version, sorted by context and id; without `deleted` only those with a live
    /// version. A subject that names no context is also looked for in the other contexts (rest-api.md §2.3).
    pub async fn referenced_by(
        &self,
        subject: &Subject,
        version: VersionSpec,
        deleted: bool,
        window: &PageRequest,
    ) -> Result<Paged<SchemaId>, RegistryError> {
        let mut policy_filter = PolicyFilter::new(self, window).await;
        let (target, version) = self.referenced_version(subject, version).await?;

        // A pin records one reference, so an id has a pin for each version that uses it. Once an id is listed, the scan
        // continues at this key, which skips the id's other pins.
        let key_after_id = |context: &ContextName, id| PinKey {
            target: target.clone(),
            version,
            context: context.clone(),
            id,
            intent: IntentId::LAST,
        };
        let cursor = window.after.as_ref();
        let mut after = cursor
            .map(|at| key_after_id(at.subject.context(), SchemaId::new(at.number.into()).unwrap_or(SchemaId::MAX)));

        let mut page = PageCollector::new(window);
        let mut limit = page.wanted().min(MOST_PINS);
        let mut last_position = None;
        'pages: while page.wanted() > 0 {
            if limit > MOST_PINS {
                self.admit_browsing().await;
            }

            let mut listed_ids = 0;
            let referrers = self.referrers(&target, Some(version), after.clone(), limit).await?;
            for referrer in &referrers {
                let key = &referrer.pin.key;
                let position = Some((Subject::new(key.context.clone(), ""), key.id.get()));
                // A cursor cannot stand between the pins of one id.
                if policy_filter.is_spent() && position != last_position {
                    page.stop = last_position;
                    break 'pages;
                }
                last_position = position;

                let is_unlisted = after.as_ref() < Some(key);
                if is_unlisted && referrer.counts(deleted) && policy_filter.passes(&referrer.pin.subject) {
                    page.push((key.context.clone(), key.id));
                    listed_ids += 1;
                    after = Some(key_after_id(&key.context, key.id));
                }
            }

            if referrers.len() < limit {
                break;
            }
            let Some(last) = referrers.last() else { break };
            after = after.max(Some(last.pin.key.clone()));

            // The reads grow with the ids that they find, since further pins of a listed id would be read in vain.
            let expected = page.wanted().min(SIDE_BY_SIDE * listed_ids);
            limit = expected.clamp(MOST_PINS.min(2 * limit), SIDE_BY_SIDE * MOST_PINS);
        }

        let page = page.finish(|(context, id)| (Subject::new(context.clone(), ""), id.get()));
        Ok(page.map(|(_, id)| id))
    }
}
