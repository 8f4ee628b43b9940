//! The smallest Avro message that reaches a cause, as another schema reads it.

use super::AvroCodec;
use super::example::Definitions;
use super::plan::{CompiledSchema, TypeKind};
use crate::counterexample::{Counterexample, printed};
use crate::limits::schema_json;
use crate::text::Json;
use crate::{AvroJson, Frame, JsonOptions, example};
use registrar_formats::Budget;
use registrar_formats::review::{Cause, Step};

impl AvroCodec {
    pub(crate) fn counterexample(&self, reader: &Self, cause: &Cause, budget: &mut Budget) -> Option<Counterexample> {
        budget.spend(self.resolved.len() + reader.resolved.len()).ok()?;
        let json = schema_json(&self.resolved).ok()?;
        let is_loss = cause.difference.is_none();

        let value = Definitions::of(&json).reaching(&cause.probe, &mut example::Budget::smallest()).ok()?;
        let options = JsonOptions { avro_json: Some(AvroJson::Plain), iso_times: is_loss, ..JsonOptions::default() };
        let payload = self.encode(&Json::of(&value), options).ok()?;
        let frame = Frame::bare(&payload, None);
        let message = printed(|out| self.decode(frame, None, options, out)).ok()?;

        let writer = Self { plan: without_logical_types(CompiledSchema::new(&json).ok()?), resolved: String::new() };
        let read = |reader: &Self| printed(|out| writer.decode(frame, Some(reader), options, out));
        let mut reading = read(reader);
        if reading.is_err() {
            // Another cause may fail first, so the error is taken from a reader that has only the fields on this
            // cause's path.
            let field_path = cause.field.as_deref().unwrap_or_default();
            let error = read(&reader.narrowed(field_path)?).err()?;
            // If a field is read through an alias, the error has the writer's name for it.
            let mut written = cause
                .probe
                .route
                .iter()
                .filter_map(|step| if let Step::Member(name) = step { Some(name.as_str()) } else { None });
            if !error.lies_within(field_path.split_terminator('.').map(|name| written.next().unwrap_or(name))) {
                return None;
            }
            reading = Err(error);
        }

        let shows_cause = reading.as_ref().ok().is_none_or(|read| is_loss && *read != message);
        shows_cause.then_some(Counterexample { message, payload: Some(payload), message_type: None, reading })
    }

    fn narrowed(&self, dotted_name: &str) -> Option<Self> {
        let mut plan = CompiledSchema::new(&schema_json(&self.resolved).ok()?).ok()?;
        for one in &mut plan.types {
            if let TypeKind::Record(record) = &mut one.shape {
                record.fields.retain(|field| dotted_name.split('.').any(|name| name == field.name));
                record.positions = record.fields.iter().map(|field| field.name.clone()).zip(0..).collect();
            }
        }
        Some(Self { plan, resolved: String::new() })
    }
}

/// Our resolver refuses another scale or unit. Other libraries read the bytes with the reader's, and an example shows
/// what they do.
fn without_logical_types(mut plan: CompiledSchema) -> CompiledSchema {
    for one in &mut plan.types {
        match &mut one.shape {
            TypeKind::Int(time) | TypeKind::Long(time) => *time = None,
            TypeKind::Bytes(_, decimal) => *decimal = None,
            _ => {}
        }
    }
    plan
}
