//! The consistency check of associations, which link a topic to a subject. All stored copies of an association must
//! agree, and each subject's stored count of associations must be right.

use crate::verify::report::{Invariants, Report, SubjectItems};
use crate::{Key, ResourceItem, StoreError};
use registrar_model::{Lifecycle, Subject};
use std::collections::{BTreeMap, BTreeSet};

impl Invariants<'_> {
    /// Counts each subject's associations, and compares the result with its stored counts. Also checks that an
    /// associated subject has a live version, and that one with a STRONG association has no other association and no
    /// referrer.
    ///
    /// Resources are found through their namespaces, so one that its namespace does not list is reported as left over.
    pub(crate) async fn check_associations(
        &self,
        subjects: &[SubjectItems],
        report: &mut Report,
    ) -> Result<(), StoreError> {
        let mut counts: BTreeMap<Subject, (u64, u64)> = BTreeMap::new();
        for namespace in self.store.namespaces().await? {
            for item in self.store.resources_in(&namespace).await? {
                self.check_resource(&item, report).await?;
                for association in item.associations {
                    let (total, strong) = counts.entry(association.subject).or_default();
                    *total += 1;
                    *strong += u64::from(association.lifecycle == Lifecycle::Strong);
                }
            }
        }

        for SubjectItems { subject, head, .. } in subjects {
            let counted = counts.remove(subject).unwrap_or_default();
            let (total, strong) = counted;
            let in_head = (head.associations, head.strong);
            report.require(in_head == counted, || {
                format!("{subject}: head {in_head:?}, found {counted:?} (associations, strong)")
            });
            report.require(total == 0 || head.live > 0, || format!("{subject}: associated without a live version"));
            report.require(strong == 0 || total == 1, || format!("{subject}: a STRONG association and another"));

            report.require(strong == 0 || !is_referenced_by_others(subject, subjects), || {
                format!("{subject}: belongs to a topic, referred to")
            });
        }

        report.require(counts.is_empty(), || format!("associations with unknown subjects: {counts:?}"));
        Ok(())
    }

    async fn check_resource(&self, item: &ResourceItem, report: &mut Report) -> Result<(), StoreError> {
        let resource = &item.resource;
        report.need(&Key::Resource(resource.id.clone()));
        report.need(&Key::ResourceByName(resource.clone()));
        report.need(&Key::ResourceByNamespace(resource.clone()));
        let by_id = self.store.resource(&resource.id).await?;
        report.require(by_id.as_ref() == Some(item), || format!("{resource:?}: by id {by_id:?}, not {item:?}"));
        let by_name = self.store.resources_named(&resource.name, Some(&resource.namespace)).await?;
        report.require(by_name.contains(item), || format!("{resource:?}: by name {by_name:?}, not {item:?}"));
        let types: BTreeSet<_> = item.associations.iter().map(|it| it.association_type).collect();
        report.require(types.len() == item.associations.len() && !types.is_empty(), || format!("{item:?}: types"));
        let lifecycles: BTreeSet<_> = item.associations.iter().map(|it| it.lifecycle).collect();
        report.require(lifecycles.len() < 2, || format!("{item:?}: STRONG and WEAK"));
        for association in &item.associations {
            let subject = association.subject.clone();
            report.need(&Key::Association(subject.clone(), resource.id.clone(), association.association_type));
            let alone = ResourceItem { resource: resource.clone(), associations: vec![association.clone()] };
            let beside = self.store.associations_with(&subject).await?;
            report.require(beside.contains(&alone), || format!("{subject}: has {beside:?}, not {alone:?}"));
        }
        Ok(())
    }
}

/// Whether a version of another subject refers to `subject`. Permanently deleted subjects whose versions have not been
/// removed yet do not count.
fn is_referenced_by_others(subject: &Subject, subjects: &[SubjectItems]) -> bool {
    let other_subjects = subjects.iter().filter(|items| items.subject != *subject && !items.is_swept);
    let rows = other_subjects.flat_map(|items| &items.rows);
    rows.flat_map(|row| &row.targets).any(|target| target.subject == *subject)
}
