//! Converts each item from the table's first storage format (layout 1) to layout 2. Of the writes for one item, the
//! last is the one that marks it as converted.
//!
//! Both layouts have the same partition keys. [`Key`] cannot represent the sort keys that only layout 1 has, so this
//! file parses them.

use crate::protocol::key::{Key, NAME_END, fnv1a, unescape};
use crate::protocol::parse_key::Partition;
use crate::references::intent::{INTENT, Intent, IntentId};
use crate::references::key::PIN_PREFIX;
use crate::references::pin::Pin;
use crate::schemas::item::CHUNKS;
use crate::schemas::key::USAGE_PREFIX;
use crate::settings::item::GLOBAL_CONFIG;
use crate::settings::key::CONFIG_SK;
use crate::settings::large::ConfigPlacement;
use crate::subjects::directory;
use crate::subjects::directory::ALIAS;
use crate::subjects::head::{ASSOCIATIONS, CONFIG, INCOMING_REFERENCES_REVISION, REVISION, TOTAL};
use crate::subjects::key::HEAD;
use crate::table::attributes::{Attributes, binary, number, text};
use crate::table::{Change, Edit, Item, PrimaryKey, Write};
use crate::versions::key::VERSION_PREFIX;
use crate::versions::row::{BODY, ID, VersionRow, WRITTEN};
use crate::{Store, StoreError};
use registrar_model::{ContextName, SchemaId, Subject, Version};

/// The attributes in which table layout 1 counts the references to a version and to a subject. An upgrade removes them.
const REFERENCE_COUNTS: [&str; 2] = ["rf", "ir"];
const CHUNK_PREFIX: &str = "C#";

/// An item of table layout 1, with the writes collected so far that upgrade it to layout 2.
struct LegacyItem<'a> {
    address: &'a PrimaryKey,
    item: &'a Item,
    others: Vec<Write>,
    edits: Vec<Edit>,
    is_obsolete: bool,
}

impl Store {
    /// Returns the writes that upgrade one item from table layout 1 to layout 2. If the item has been upgraded already,
    /// the writes change nothing.
    pub(super) async fn upgrade_writes(&self, address: &PrimaryKey, item: &Item) -> Result<Vec<Write>, StoreError> {
        let mut old = LegacyItem { address, item, others: Vec::new(), edits: Vec::new(), is_obsolete: false };
        match Partition::parse(&address.pk) {
            Some(Partition::Subject(subject)) => self.upgrade_subject_item(&mut old, &subject).await?,
            Some(Partition::Schema(context, id)) => self.upgrade_id_item(&mut old, &context, id).await?,
            Some(Partition::Fingerprint(context, _)) => old.name_chunks(&context, old.attributes().number(ID)?),
            Some(Partition::Settings(scope, _)) if address.sk != CONFIG_SK => {
                old.move_configs(&Key::ScopeConfig(scope))?;
            }
            _ => {}
        }
        Ok(old.writes())
    }

    /// Collects in `old` the writes that upgrade one item of a subject from table layout 1 to layout 2. Each reference
    /// of a version gets an item (a pin) that records it. The subject is added to the lists that are new in layout 2,
    /// and a large configuration moves to an item of its own.
    async fn upgrade_subject_item(&self, old: &mut LegacyItem<'_>, subject: &Subject) -> Result<(), StoreError> {
        let sort_key = &old.address.sk;
        old.edits.extend(REFERENCE_COUNTS.into_iter().filter(|name| old.item.get(name).is_some()).map(Edit::Remove));

        // The first layout's hint of a referrer is deleted. The upgrade of the referrer's row writes a pin instead.
        old.is_obsolete = sort_key.starts_with(PIN_PREFIX) && !sort_key.contains(NAME_END);
        if sort_key.starts_with(VERSION_PREFIX) {
            return old.pin_targets(subject);
        }
        if sort_key != HEAD {
            return Ok(());
        }

        if old.attributes().count(ASSOCIATIONS)? > 0 {
            old.write(&Key::Associated(subject.clone()), directory::put_live());
        }
        if old.attributes().count(TOTAL)? > 0 && !subject.context().is_default() {
            old.write(&Key::Namesake(subject.clone()), Change::Put(Vec::new()));
        }

        // The alias stays in the head when the configuration moves. It is copied from the directory, because decoding
        // the configuration could need the key for sealed values.
        if old.move_configs(&Key::SubjectConfig(subject.clone()))?
            && let Some(entry) = self.get(&Key::Directory(subject.clone())).await?
            && let Some(alias) = Attributes::of(&entry).optional_text(ALIAS)?
        {
            old.edits.push(Edit::Set(ALIAS, text(alias.to_owned())));
        }
        Ok(())
    }

    async fn upgrade_id_item(
        &self,
        old: &mut LegacyItem<'_>,
        context: &ContextName,
        id: SchemaId,
    ) -> Result<(), StoreError> {
        let sk = &old.address.sk;
        old.name_chunks(context, id.get());
        if let Some(usage) = sk.strip_prefix(USAGE_PREFIX).filter(|usage| !usage.contains(NAME_END)) {
            let (name, version) = usage.rsplit_once('#').ok_or_else(|| old.unknown())?;
            let version = version.parse().ok().and_then(Version::new).ok_or_else(|| old.unknown())?;
            let put = Change::Put(vec![(WRITTEN, number(old.attributes().count(WRITTEN)?))]);
            old.write(&Key::Usage(Subject::new(context.clone(), unescape(name)), id, version), put);
            old.is_obsolete = true;
        }
        if let Some(chunk) = sk.strip_prefix(CHUNK_PREFIX) {
            let hash = self.fetch([Key::Schema(context.clone(), id)]).await?.schema_hash(context, id)?;
            let (hash, chunk) = hash.zip(chunk.parse().ok()).ok_or_else(|| old.unknown())?;
            let put = Change::Put(vec![(BODY, binary(old.attributes().binary(BODY)?))]);
            old.write(&Key::Chunk(hash, intent_for(context.as_str(), id.get()), chunk), put);
            old.is_obsolete = true;
        }
        Ok(())
    }
}

impl<'a> LegacyItem<'a> {
    fn attributes(&self) -> Attributes<'a> {
        Attributes::of(self.item)
    }

    fn unknown(&self) -> StoreError {
        StoreError::Broken(format!("{:?} is not an item of layout 1", self.address))
    }

    fn write(&mut self, key: &Key, change: Change) {
        self.others.push(Write { address: key.address(), change, conditions: Vec::new() });
    }

    fn writes(mut self) -> Vec<Write> {
        if self.is_obsolete || !self.edits.is_empty() {
            let change = if self.is_obsolete { Change::Delete } else { Change::Update(self.edits) };
            self.others.push(Write { address: self.address.clone(), change, conditions: Vec::new() });
        }
        self.others
    }

    fn name_chunks(&mut self, context: &ContextName, id: u32) {
        if self.item.get(CHUNKS).is_some() && self.item.get(INTENT).is_none() {
            self.edits.push(Edit::Set(INTENT, intent_for(context.as_str(), id).value()));
        }
    }

    fn pin_targets(&mut self, subject: &Subject) -> Result<(), StoreError> {
        let mut row = VersionRow::decode(self.item)?;
        if row.targets.is_empty() || row.intent.is_some() {
            return Ok(());
        }
        let intent = *row.intent.insert(intent_for(&subject.to_string(), row.version.get()));
        for pin in Intent::of_row(subject, &row).iter().flat_map(Intent::pins) {
            self.write(&pin, Pin::put(subject, row.version));
        }
        // Layout 1 did not tell a head of references within its subject.
        if row.targets.iter().any(|target| target.subject == *subject) {
            self.write(
                &Key::Head(subject.clone()),
                Change::Update(vec![Edit::Set(INCOMING_REFERENCES_REVISION, number(1))]),
            );
        }
        self.edits.push(Edit::Set(INTENT, intent.value()));
        Ok(())
    }

    /// Moves this item's configurations to the separate item `to` if they are large, and returns whether they were.
    fn move_configs(&mut self, to: &Key) -> Result<bool, StoreError> {
        let mut configs = Vec::new();
        for name in [CONFIG, GLOBAL_CONFIG] {
            configs.extend(self.attributes().optional_binary(name)?.map(|bytes| (name, bytes.to_vec())));
        }
        let ConfigPlacement { inline, apart } = ConfigPlacement::of(configs, self.attributes().count(REVISION)?);
        let Some(apart) = apart else { return Ok(false) };
        self.write(to, apart);
        self.edits.extend([CONFIG, GLOBAL_CONFIG].map(Edit::Remove));
        self.edits.extend(inline.into_iter().map(|(name, value)| Edit::Set(name, value)));
        Ok(true)
    }
}

/// Derives the id that table layout 2 needs in the keys of the items that record references or hold parts of a large
/// schema. It is the same in every run of the upgrade, and sorts before the ids that registrations make.
fn intent_for(name: &str, number: u32) -> IntentId {
    IntentId(u128::from(fnv1a(name.as_bytes())) << u32::BITS | u128::from(number))
}
