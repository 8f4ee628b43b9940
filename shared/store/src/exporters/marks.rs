//! Stores checksums (marks) of the versions and configurations that an exporter has copied to another registry. The
//! exporter changes or deletes nothing else in that registry.

use super::key::{marks_pk, marks_prefix};
use crate::codec::{Reader, Writer};
use crate::protocol::parse_key::{Partition, unexpected_key};
use crate::subjects::key::subject_hash;
use crate::table::attributes::{Attributes, binary, text};
use crate::table::{Change, Item, Range, TransactionOutcome};
use crate::versions::row::BODY;
use crate::{Key, Plan, PlanName, Store, StoreError};
use registrar_model::Subject;
use std::collections::{BTreeMap, BTreeSet};

const PLACE: &str = "at";
const SUBJECT: &str = "sj";
/// How many version numbers share one item of the checksums that an exporter stores for its copies. Such an item has
/// about 5 KB.
const PER_ITEM: u32 = 64;
/// The most items that one transaction removes when it cleans up the checksums of a deleted exporter.
const REMOVED: usize = 45;

/// The checksums of what an exporter may have written to its destination for one subject, by version number. The number
/// 0 stands for the subject's configuration.
pub type ExportMarks = BTreeMap<u32, BTreeSet<String>>;

fn encode(marks: &ExportMarks, part: u32) -> Option<Vec<u8>> {
    let within: Vec<_> = marks.range(part * PER_ITEM..).take_while(|(number, _)| **number / PER_ITEM == part).collect();
    let mut writer = Writer::new();
    writer.list(within.iter(), |writer, (number, checksums)| {
        writer.number((**number).into());
        writer.list(checksums.iter(), |writer, checksum| writer.text(checksum));
    });
    (!within.is_empty()).then(|| writer.finish())
}

fn decode(item: &Item) -> Result<ExportMarks, StoreError> {
    Reader::new(Attributes::of(item).binary(BODY)?)?.list(|reader| {
        let number =
            u32::try_from(reader.number()?).map_err(|_| StoreError::Broken("the version of a mark".to_owned()))?;
        Ok((number, reader.list(Reader::text)?))
    })
}

impl Store {
    /// Reads the checksums of what an exporter has written for a subject. Those for another destination than `place`
    /// are ignored.
    pub async fn export_marks(&self, instance: u64, place: &str, subject: &Subject) -> Result<ExportMarks, StoreError> {
        let mut marks = ExportMarks::new();
        for item in self.query(Range::all(marks_pk(instance), marks_prefix(subject_hash(subject)))).await? {
            if Attributes::of(&item).text(PLACE)? == place {
                marks.append(&mut decode(&item)?);
            }
        }
        Ok(marks)
    }

    /// Stores the `new` checksums of what an exporter has written for a subject to the destination `place`. Only the
    /// items that differ from the `old` checksums are written or removed.
    pub async fn save_export_marks(
        &self,
        instance: u64,
        place: &str,
        subject: &Subject,
        old: &ExportMarks,
        new: &ExportMarks,
    ) -> Result<(), StoreError> {
        for part in old.keys().chain(new.keys()).map(|number| number / PER_ITEM).collect::<BTreeSet<_>>() {
            let body = encode(new, part);
            if body != encode(old, part) {
                let key = Key::ExportMarks(instance, subject_hash(subject), part);
                if let Some(body) = body {
                    let item = vec![
                        (PLACE, text(place.to_owned())),
                        (BODY, binary(body)),
                        (SUBJECT, text(subject.to_string())),
                    ];
                    self.update(key, Change::Put(item), None).await?;
                } else {
                    self.remove_all([key]).await?;
                }
            }
        }
        Ok(())
    }

    /// Returns a page of the subjects for which an exporter has stored checksums of its copies, and the position of
    /// the next page if there may be one.
    pub async fn exported_subjects(
        &self,
        instance: u64,
        after: &str,
        limit: usize,
    ) -> Result<(BTreeSet<Subject>, Option<String>), StoreError> {
        let after = (!after.is_empty()).then(|| after.to_owned());
        let items = self.query(Range { after, limit: Some(limit), ..Range::all(marks_pk(instance), "") }).await?;
        let subjects = items.iter().map(|item| Attributes::of(item).text(SUBJECT).map(Subject::parse));

        let is_full_page = items.len() >= limit;
        let next = if is_full_page { items.last().map(|item| item.sort_key().to_owned()) } else { None };
        Ok((subjects.collect::<Result<_, _>>()?, next))
    }

    /// Removes one batch of the checksums that a deleted exporter has left in the table. If none are left, it removes
    /// the exporter's progress instead, and returns `true`.
    pub async fn sweep_exporter(&self, instance: u64) -> Result<bool, StoreError> {
        let items = self.query(Range { limit: Some(REMOVED), ..Range::all(marks_pk(instance), "") }).await?;
        if items.is_empty() {
            return self.remove_all([Key::ExporterProgress(instance)]).await.map(|()| true);
        }
        let key = |item: &Item| {
            Partition::ExportMarks(instance)
                .key(item.sort_key())
                .ok_or_else(|| unexpected_key("export marks", item.sort_key()))
        };
        self.remove_all(items.iter().map(key).collect::<Result<Vec<_>, StoreError>>()?).await.map(|()| false)
    }

    /// Deletes items in one transaction, since `Table::update` cannot delete. It tries again after a conflict.
    async fn remove_all(&self, keys: impl IntoIterator<Item = Key>) -> Result<(), StoreError> {
        let mut plan = Plan::new(PlanName::Clear);
        keys.into_iter().for_each(|key| plan.push(key, Change::Delete, Vec::new()));
        let mut budget = self.retry_budget();
        while self.commit(plan.clone()).await? == TransactionOutcome::Conflict {
            budget.conflict("remove the marks of an exporter").await?;
        }
        Ok(())
    }
}
