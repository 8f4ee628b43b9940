//! Tells from the records of a `_schemas` topic whether Karapace has written them.
//!
//! Karapace writes `schemaType` last, and sorts the keys of schemas. The first sign alone proves nothing, because the
//! order of members in Confluent's records can differ between its processes.

use registrar_formats::json_text::{Json, JsonSyntax};
use serde_json::Value;

#[derive(Default)]
pub(super) struct KarapaceSigns {
    /// Whether the records of the `_schemas` topic order their JSON members as Karapace does; `None` if no record
    /// tells. The last record that tells decides, because one product may have taken the topic over from another.
    has_its_member_order: Option<bool>,
    has_sorted_text: bool,
    has_unsorted_text: bool,
    /// Whether the topic has a live Avro schema with unsorted keys among records that look like Karapace's. Karapace
    /// sorts keys, so that speaks against it as the writer.
    is_contradicted: bool,
}

impl KarapaceSigns {
    pub(super) fn add(&mut self, has_its_member_order: Option<bool>, value: &Value) {
        self.has_its_member_order = has_its_member_order.or(self.has_its_member_order);

        match value["schema"].as_str().and_then(has_sorted_keys) {
            Some(true) => self.has_sorted_text = true,
            Some(false) => {
                let is_avro = value["schemaType"].is_null() || value["schemaType"] == "AVRO";
                self.has_unsorted_text = true;
                self.is_contradicted |= is_avro && value["deleted"] != true && self.has_its_member_order == Some(true);
            }
            None => {}
        }
    }

    /// Returns whether Karapace has written the topic, or `None` if its records do not tell.
    pub(super) fn is_karapace(&self) -> Option<bool> {
        let never_sorts = self.has_unsorted_text && !self.has_sorted_text;
        match self.has_its_member_order {
            Some(true) if self.is_contradicted || never_sorts => None,
            verdict => verdict,
        }
    }
}

/// Returns whether all objects of a JSON text have sorted keys. Returns `None` if the text is not JSON, or has no
/// object with several keys.
fn has_sorted_keys(text: &str) -> Option<bool> {
    let json = Json::parse(text, JsonSyntax { comments: false, non_finite: true }).ok()?;
    let mut verdict = None;

    let mut open = vec![json.root()];
    while let Some(value) = open.pop() {
        let keys: Vec<_> = value.members().map(|(key, _)| key).collect();
        if !keys.is_sorted() {
            return Some(false);
        }
        if keys.len() > 1 {
            verdict = Some(true);
        }
        open.extend(value.items().chain(value.members().map(|(_, member)| member)));
    }
    verdict
}
