//! The types that hold the registry's numbers of subjects, versions and schemas, either as totals or as the change that
//! one transaction makes.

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
    /// The number of subjects with a live version.
    Subjects,
    /// The number of subjects whose versions are all soft-deleted.
    DeletedSubjects,
    /// The number of versions that are not soft-deleted.
    Versions,
    /// The number of soft-deleted versions.
    DeletedVersions,
    /// The number of schema ids that stand for an Avro schema.
    AvroSchemas,
    /// The number of schema ids that stand for a JSON Schema.
    JsonSchemas,
    /// The number of schema ids that stand for a Protobuf schema.
    ProtobufSchemas,
    /// A correction that is lowered by one when an id is removed whose schema type is not recorded. If it is below 0,
    /// the count of Avro, JSON or Protobuf schemas is too high.
    UntypedSchemas,
    /// The number of permanently deleted subjects whose versions have not all been removed from the table yet. The ids
    /// of those versions are still counted as schemas.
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

/// The numbers of subjects, versions and schemas, one for each `Gauge`. They are totals, or changes of totals.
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

    /// Adds one subject to the counts, with its `live` and `total` versions. With a `sign` of -1, it subtracts the
    /// subject.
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
