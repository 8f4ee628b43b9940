//! Warnings about Protobuf producers that will not find their schemas after an import from Karapace.
//!
//! Python's serializer sends a binary descriptor, of which Karapace stores only a part. Here the same descriptor is
//! another schema. What was dropped cannot be put back, because a producer may as well have sent the stored text.

use crate::inventory::Inventory;
use registrar_text::shell_word;
use std::collections::BTreeSet;

const UNSEEN: &str = "warning: Karapace stores only a part of a binary Protobuf descriptor, which Python's serializer sends; \
    a producer whose file has a service or a field option such as `deprecated` gets a new version and id, or 404 with \
    auto.register.schemas=false until it has registered once; the stored texts do not show which subjects these are";

pub(super) fn note_failing_producers(source: &mut Inventory) {
    let mut notes = BTreeSet::new();
    let live = source.versions.iter().filter(|(_, one)| !one.deleted && one.content.schema_type == "PROTOBUF");
    for (key, version) in live {
        let subject = &key.subject;
        let lines: Vec<_> = version.content.schema.lines().map(str::trim).filter(|line| !line.is_empty()).collect();

        notes.insert(UNSEEN.to_owned());
        if lines.array_windows().any(is_unmarked_map_entry) {
            notes.insert(format!(
                "warning: {subject} has a map that Karapace stored as a plain message, so its producers will get 409, or 404 \
                 with auto.register.schemas=false; after the import, run `registrar config {} --level NONE`, let one producer \
                 register, and set the level back",
                shell_word(&subject.to_string())
            ));
        } else if lines.iter().any(|line| line.starts_with("reserved ") && line.contains(',')) {
            notes.insert(format!(
                "warning: {subject} has several reserved entries, so a producer that sends a binary descriptor will get a new \
                 version and id, or 404 with auto.register.schemas=false; after the import, let one producer register"
            ));
        }
    }
    source.notes.extend(notes);
}

/// Returns whether four lines of Protobuf text are the `…Entry` message that protoc generates for a map field, but
/// without the option `map_entry`. Karapace stores maps in that form.
fn is_unmarked_map_entry([head, key, value, end]: &[&str; 4]) -> bool {
    head.starts_with("message ")
        && head.ends_with("Entry {")
        && key.ends_with(" key = 1;")
        && value.ends_with(" value = 2;")
        && *end == "}"
}
