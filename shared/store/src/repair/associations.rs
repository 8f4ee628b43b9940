//! Repairs the associations between topics and subjects in a damaged table. The topic's own item decides, and its
//! copies and each subject's count of associations are rebuilt from it.

use super::table_repair::TableRepair;
use crate::associations::codec::encode_resource;
use crate::associations::item::BODY;
use crate::subjects::directory;
use crate::subjects::head::{ASSOCIATIONS, STRONG};
use crate::table::attributes::binary;
use crate::{Key, ResourceItem, StoreError};
use registrar_model::{Association, Lifecycle, Subject};
use std::collections::{BTreeMap, BTreeSet};

impl TableRepair {
    /// Rebuilds the copies of all associations, and the counts in the subjects' heads, from the items of the resources.
    /// An association whose subject has no live version is removed.
    pub(super) fn derive_associations(&mut self) -> Result<(), StoreError> {
        let mut live_subjects = BTreeSet::new();
        for (subject, row) in self.rows()? {
            if row.is_live(&self.head(&subject)?) {
                live_subjects.insert(subject);
            }
        }

        let subjects = self.subjects().into_iter();
        let mut lifecycles_by_subject: BTreeMap<Subject, Vec<Lifecycle>> =
            subjects.map(|subject| (subject, Vec::new())).collect();
        for (_, item) in self.select(|key| if let Key::Resource(id) = key { Some(id) } else { None }) {
            let mut item = ResourceItem::decode(&item)?;
            for removed in item.associations.extract_if(.., |association| !live_subjects.contains(&association.subject))
            {
                self.note(format!(
                    "the association of {} with {} is removed: the subject has no version",
                    item.resource.name, removed.subject
                ));
            }
            for association in &item.associations {
                lifecycles_by_subject.entry(association.subject.clone()).or_default().push(association.lifecycle);
            }
            self.put_resource(&item);
        }

        for (subject, lifecycles) in lifecycles_by_subject {
            let head_key = Key::Head(subject.clone());
            self.set_count(&head_key, ASSOCIATIONS, lifecycles.len() as u64);
            let strong_count = lifecycles.iter().filter(|&&lifecycle| lifecycle == Lifecycle::Strong).count();
            self.set_count(&head_key, STRONG, strong_count as u64);
            if !lifecycles.is_empty() {
                self.apply(&Key::Associated(subject), directory::put_live())?;
            }
        }
        Ok(())
    }

    fn put_resource(&mut self, ResourceItem { resource, associations }: &ResourceItem) {
        let by_id = Key::Resource(resource.id.clone());
        if associations.is_empty() {
            return self.remove(&by_id);
        }
        let item = |associations: &[Association]| [(BODY, binary(encode_resource(resource, associations)))];
        for key in [by_id, Key::ResourceByName(resource.clone()), Key::ResourceByNamespace(resource.clone())] {
            self.put(&key, item(associations));
        }
        self.need(&Key::Namespace(resource.namespace.clone()));
        for association in associations {
            let key = Key::Association(association.subject.clone(), resource.id.clone(), association.association_type);
            self.put(&key, item(std::slice::from_ref(association)));
        }
    }
}
