//! Writes and reads a bundle, the export of a registry as one JSON Lines file. `docs/operate/backup-restore.md` has the format.

use super::dump_lines::quoted;
use super::signature::{self, SigningKey};
use crate::entries::{self, EntryKey, EntryKind};
use crate::files::checksum;
use crate::inventory::{Inventory, SettingKind, scope_of, shown};
use crate::version::NamedVersion;
use registrar_client::view::NOT_INHERITED;
use registrar_model::{ConfigOption, Subject};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::path::Path;

const HEADER: &str = r#"{"format":"registrar-bundle","version":1}"#;
/// The first line of a bundle of format version 2, which adds the records of the type `entry`. A bundle without them
/// has version 1, which every release reads.
const HEADER_WITH_ENTRIES: &str = r#"{"format":"registrar-bundle","version":2}"#;
/// The first line of a bundle of format version 3, in which a configuration may have the member `notInherited` or one
/// of registrar's own options, and a version may have a note. Earlier releases would misread or drop those.
const HEADER_WITH_EXTENSIONS: &str = r#"{"format":"registrar-bundle","version":3}"#;
const BEFORE_CHECKSUM: &str = r#"{"sha256":""#;
const BEFORE_RECORD: &str = r#"","record":"#;

#[derive(Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "camelCase")]
enum Record {
    Version(Box<NamedVersion>),
    Setting {
        kind: SettingKind,
        scope: String,
        value: Value,
    },
    HighestId {
        scope: String,
        id: u32,
        /// The lowest id that a new schema may get, if a restore has set one. Releases before 0.5.0 ignore it.
        #[serde(rename = "firstId", skip_serializing_if = "Option::is_none")]
        first_id: Option<u32>,
    },
    Entry {
        kind: EntryKind,
        scope: String,
        name: String,
        value: Value,
    },
}

#[derive(Serialize, Deserialize)]
struct Trailer {
    records: usize,
    sha256: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    ed25519: Option<String>,
}

/// Returns the text of a bundle: a header, one line for each record with its checksum, and a trailer with the checksum
/// and signature of all earlier lines. Equal inventories give equal bytes.
pub(crate) fn write(inventory: &Inventory, signing_key: Option<&SigningKey>) -> String {
    let versions = inventory.versions.iter().map(|(key, stored)| {
        Record::Version(
            NamedVersion { subject: shown(&key.subject), version: key.number, stored: stored.clone() }.into(),
        )
    });
    let settings = inventory.settings.iter().map(|((kind, scope), value)| Record::Setting {
        kind: *kind,
        scope: shown(scope),
        value: value.clone(),
    });
    let ids = inventory.highest_ids.iter().map(|(context, &id)| Record::HighestId {
        scope: shown(&scope_of(context)),
        id,
        first_id: inventory.first_id,
    });
    let entries = inventory.entries.iter().map(|(key, value)| Record::Entry {
        kind: key.kind,
        scope: shown(&key.scope),
        name: key.name.clone(),
        value: value.clone(),
    });

    let mut text = format!("{}\n", header(inventory));
    let mut records = 0;
    for record in versions.chain(settings).chain(ids).chain(entries) {
        let record = json!(record).to_string();
        text.extend([BEFORE_CHECKSUM, &checksum(&record), BEFORE_RECORD, &record, "}\n"]);
        records += 1;
    }

    let trailer = Trailer { records, sha256: checksum(&text), ed25519: signing_key.map(|key| key.sign(&text)) };
    text + &json!(trailer).to_string() + "\n"
}

/// Returns the header of the lowest format version that can hold an inventory.
fn header(inventory: &Inventory) -> &'static str {
    let has_note = inventory.versions.values().any(|version| version.note.is_some());
    if has_note || inventory.settings_of(SettingKind::Config).any(|(_, config)| has_extension(config)) {
        HEADER_WITH_EXTENSIONS
    } else if inventory.entries.is_empty() {
        HEADER
    } else {
        HEADER_WITH_ENTRIES
    }
}

/// Returns whether a configuration has a member that the releases up to 0.13.0 do not know.
fn has_extension(config: &Value) -> bool {
    let options = ConfigOption::ALL.iter().filter(|option| option.is_extension()).map(|option| option.name());
    options.chain([NOT_INHERITED]).any(|name| !config[name].is_null())
}

/// Parses a bundle, the single file that `export` writes, and verifies its checksums. With `public_key`, it must also
/// be signed by that key.
pub(crate) fn read(text: &str, public_key: Option<&Path>) -> Result<Inventory, String> {
    if text.is_empty() {
        return Err("the bundle is empty".to_owned());
    }
    if !matches!(text.lines().next(), Some(HEADER | HEADER_WITH_ENTRIES | HEADER_WITH_EXTENSIONS)) {
        return Err(format!("line 1 is neither {HEADER} nor the same with the version 2 or 3{}", foreign(text)));
    }
    let (body, last) = text.split_at(text.trim_end().rfind('\n').map_or(0, |end| end + 1));
    let trailer: Trailer = serde_json::from_str(last)
        .map_err(|_| format!("the bundle is cut off: its last line is missing{}", foreign(last)))?;
    let mut inventory = Inventory::default();
    for (line, number) in body.lines().zip(1..).skip(1) {
        add(&mut inventory, line).map_err(|why| format!("line {number}: {why}"))?;
    }
    if trailer.sha256 != checksum(body) || trailer.records != body.lines().skip(1).count() {
        return Err("the last line does not match the others: lines were added, removed or moved".to_owned());
    }
    match (public_key, trailer.ed25519) {
        (Some(key), Some(signed)) => signature::verify(key, body, &signed)?,
        (Some(_), None) => return Err("the bundle is not signed".to_owned()),
        (None, Some(_)) => inventory.notes.extend(["the signature is not checked without --public-key".to_owned()]),
        (None, None) => {}
    }
    Ok(inventory)
}

/// Returns `; found …` with the first line of `text`, to append to an error about a bundle. That shows stray output,
/// such as stderr that was captured with the bundle. The result is empty for a line that may be JSON, since a record
/// may be sensitive.
fn foreign(text: &str) -> String {
    let line = text.lines().next().filter(|line| !line.is_empty() && !line.contains('{'));
    line.map(|line| format!("; found {}", quoted(line))).unwrap_or_default()
}

fn add(inventory: &mut Inventory, line: &str) -> Result<(), String> {
    let parts = line.strip_prefix(BEFORE_CHECKSUM).and_then(|rest| rest.strip_suffix('}')?.split_once(BEFORE_RECORD));
    let (_, record) = parts.filter(|(sum, record)| *sum == checksum(record)).ok_or("the checksum is wrong")?;
    match serde_json::from_str(record).map_err(|error| error.to_string())? {
        Record::Version(named) => {
            if inventory.insert(named.key(), named.stored).is_some() {
                return Err("an earlier line has this version".to_owned());
            }
        }
        Record::Setting { kind, scope, value } => inventory.set(kind, Subject::parse(&scope), value)?,
        Record::HighestId { scope, id, first_id } => {
            inventory.raise(Subject::parse(&scope).context(), id);
            inventory.first_id = inventory.first_id.max(first_id);
        }
        Record::Entry { kind, scope, name, value } => {
            let key = EntryKey::new(kind, &Subject::parse(&scope), name);
            inventory.entries.insert(key.clone(), entries::checked(&key, value)?);
        }
    }
    Ok(())
}
