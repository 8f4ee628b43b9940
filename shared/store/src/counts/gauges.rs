//! Numbers of subjects, versions and schemas, or changes of them.

use crate::Head;
use crate::subjects::head::{LIVE, PURGE_REVISION, TOTAL};
use crate::table::{Edit, Value};
use registrar_model::SchemaType;
use std::ops::{AddAssign, Index, IndexMut, SubAssign};
use strum::{IntoStaticStr, VariantArray};

/// Something that the store keeps a count of, such as live subjects or Avro schemas.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "camelCase")]
pub enum Gauge {
    /// Subjects with a live version.
    Subjects,
    /// Subjects with only soft-deleted versions.
    DeletedSubjects,
    /// Live versions.
    Versions,
    /// Soft-deleted versions.
    DeletedVersions,
    /// Ids of Avro schemas.
    AvroSchemas,
    /// Ids of JSON schemas.
    JsonSchemas,
    /// Ids of Protobuf schemas.
    ProtobufSchemas,
    /// Falls below 0 when an id is removed whose schema type is not recorded. The count of Avro, JSON or Protobuf
    /// schemas is then too high.
    UntypedSchemas,
    /// Permanently deleted subjects whose rows have not all been removed yet. Their ids are still counted.
    UnsweptSubjects,
}

impl Gauge {
    /// All gauges.
    pub const ALL: &'static [Self] = Self::VARIANTS;

    /// Returns the gauge that counts the schemas of this type.
    pub fn of(schema_type: SchemaType) -> Self {
        match schema_type {
            SchemaType::Avro => Self::AvroSchemas,
            SchemaType::Json => Self::JsonSchemas,
            SchemaType::Protobuf => Self::ProtobufSchemas,
        }
    }

    /// Returns the name of the table attribute that stores this count.
    pub fn name(self) -> &'static str {
        self.into()
    }
}

/// A number for each gauge.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Counts([i64; Gauge::ALL.len()]);

impl Counts {
    /// Adjusts the counts of subjects and versions for a change of one subject. `head` is the subject's state before
    /// the change, and `edits` are the changes of that state.
    pub(crate) fn change_head(&mut self, head: &Head, edits: &[Edit]) {
        let set = |attribute| {
            edits.iter().find_map(|edit| match *edit {
                Edit::Set(name, Value::Number(number)) if name == attribute => u64::try_from(number).ok(),
                _ => None,
            })
        };
        self[Gauge::UnsweptSubjects] += i64::from(head.purge_revision.is_none() && set(PURGE_REVISION).is_some());
        self.add_subject(-1, head.live, head.total);
        self.add_subject(1, set(LIVE).unwrap_or(head.live), set(TOTAL).unwrap_or(head.total));
    }

    /// Adds a subject with these numbers of versions, or removes it if `sign` is -1.
    pub(crate) fn add_subject(&mut self, sign: i64, live: u64, total: u64) {
        for (gauge, number) in [
            (Gauge::Subjects, (live > 0).into()),
            (Gauge::DeletedSubjects, (live == 0 && total > 0).into()),
            (Gauge::Versions, live),
            (Gauge::DeletedVersions, total.saturating_sub(live)),
        ] {
            self[gauge] = self[gauge].saturating_add(sign.saturating_mul(number.cast_signed()));
        }
    }
}

impl Index<Gauge> for Counts {
    type Output = i64;

    fn index(&self, gauge: Gauge) -> &i64 {
        &self.0[gauge as usize]
    }
}

impl IndexMut<Gauge> for Counts {
    fn index_mut(&mut self, gauge: Gauge) -> &mut i64 {
        &mut self.0[gauge as usize]
    }
}

impl AddAssign for Counts {
    fn add_assign(&mut self, other: Self) {
        self.0.iter_mut().zip(other.0).for_each(|(count, more)| *count = count.saturating_add(more));
    }
}

impl SubAssign for Counts {
    fn sub_assign(&mut self, other: Self) {
        self.0.iter_mut().zip(other.0).for_each(|(count, less)| *count = count.saturating_sub(less));
    }
}
