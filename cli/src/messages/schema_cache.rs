//! The cache of the schemas that `decode` needs, so that each is fetched and compiled once.

use super::glue::IdTable;
use super::schemas::Lookup;
use super::schemas::{FetchedSchema, SchemaFlags};
use super::topic::fetch_for_topic;
use super::unfit;
use crate::client::ServerFlags;
use crate::failure::{Exit, Failure};
use crate::output::note;
use crate::review::hints::or_noted;
use registrar_client::RegistryClient;
use registrar_codecs::{Codec, Guid, SchemaKey, SchemaType};
use registrar_explain::missing::IdOrigin;
use registrar_model::ContextName;
use registrar_text::MAX_BYTES;
use std::collections::HashMap;
use std::path::Path;
use std::rc::Rc;
use tokio::runtime::Handle;

/// Identifies the schema that `decode` must fetch for a record's key or value.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) enum SchemaSelector {
    /// The id or guid of the schema of a record's value, or `None` to use a version of `--subject`.
    Value(Option<SchemaKey>),
    /// The id or guid of the schema of a record's key. Flags that override the schema of values do not apply to keys.
    Key(SchemaKey),
    Glue(Guid),
}

type Topic = Option<Rc<str>>;

pub(crate) struct SchemaCache<'a> {
    pub(crate) flags: SchemaFlags,
    server: &'a ServerFlags,
    runtime: &'a Handle,
    /// The registry's client. It is opened only at its first use, since an Avro container file needs no registry.
    client: Option<Rc<RegistryClient>>,
    id_table: Option<IdTable>,
    /// The topic of the current record, unless the input has none or `--subject` overrides it.
    topic: Topic,
    known: HashMap<(Topic, SchemaSelector), Result<Rc<FetchedSchema>, Failure>>,
    reader: Option<Rc<FetchedSchema>>,
}

/// Warns if an id that was looked up without a subject or topic means another schema in other contexts.
async fn warn_of_namesakes(client: &RegistryClient, id: u32) {
    let origin = IdOrigin::read(client, &ContextName::default_context(), id).await.map(Some);
    if let Some(origin) = or_noted("the other contexts that have the id", origin)
        && let Some(ambiguity) = origin.ambiguity()
    {
        note(&format!("warning: {} {ambiguity} Use --subject.", origin.sentence()));
    }
}

impl<'a> SchemaCache<'a> {
    /// Creates an empty cache. With `--subject` or `--env`, it opens the registry at once, to resolve their context.
    pub(crate) fn open(
        flags: SchemaFlags,
        server: &'a ServerFlags,
        runtime: &'a Handle,
        id_table: Option<IdTable>,
    ) -> Result<Self, Failure> {
        let mut cache =
            Self { flags, server, runtime, client: None, id_table, topic: None, known: HashMap::new(), reader: None };
        if cache.flags.needs_resolving() {
            let client = cache.client()?;
            runtime.block_on(cache.flags.resolve(&client, Lookup::AsConsumer))?;
        }
        Ok(cache)
    }

    fn client(&mut self) -> Result<Rc<RegistryClient>, Failure> {
        let client = match self.client.take() {
            Some(client) => client,
            None => self.runtime.block_on(self.server.open_as_application())?.into(),
        };
        Ok(Rc::clone(self.client.insert(client)))
    }

    /// Sets the topic of the records that follow, whose subject is used to resolve their schema ids. It does nothing if
    /// the flags name a subject.
    pub(crate) fn set_topic(&mut self, topic: Option<&str>) {
        if !self.flags.has_subject() && self.topic.as_deref() != topic {
            self.topic = topic.map(Rc::from);
        }
    }

    pub(crate) fn get(&mut self, named: SchemaSelector) -> Result<Rc<FetchedSchema>, Failure> {
        let key = (self.topic.clone(), named);
        if let Some(known) = self.known.get(&key) {
            return known.clone();
        }
        let fetched = self.fetch(named).map(Rc::new);
        self.known.insert(key, fetched.clone());
        fetched
    }

    fn fetch(&mut self, named: SchemaSelector) -> Result<FetchedSchema, Failure> {
        let written_id = match named {
            SchemaSelector::Key(SchemaKey::Id(id)) => Some(("key", id)),
            SchemaSelector::Value(Some(SchemaKey::Id(id))) if !self.flags.is_chosen() => Some(("value", id)),
            _ => None,
        };
        if let (Some(topic), Some((part, id))) = (self.topic.clone(), written_id) {
            let client = self.client()?;
            return self.runtime.block_on(fetch_for_topic(&client, &topic, part, id));
        }
        let (flags, key) = match named {
            SchemaSelector::Value(key) => (self.flags.clone(), key),
            SchemaSelector::Key(key) => (self.flags.clone(), Some(key)),
            SchemaSelector::Glue(uuid) => {
                let no_table = "the message is a frame of AWS Glue; give the id table of its import with --id-table";
                let unknown = || Exit::NotFound.because(format!("the id table has no version {uuid} of AWS Glue"));
                let (id, subject) =
                    self.id_table.as_ref().ok_or_else(|| unfit(no_table))?.get(&uuid).ok_or_else(unknown)?;
                (SchemaFlags::in_subject(subject, None), Some(SchemaKey::Id(*id)))
            }
        };
        let client = self.client()?;
        let schema = self.runtime.block_on(flags.fetch(&client, key))?;
        if let Some((_, id)) = written_id.filter(|_| !self.flags.needs_resolving()) {
            self.runtime.block_on(warn_of_namesakes(&client, id.get()));
        }
        Ok(schema)
    }

    /// Returns the reader schema that `--reader` names, and loads it at the first call. A file is parsed as `language`,
    /// the schema type of the first message.
    pub(crate) fn reader(&mut self, source: &str, language: SchemaType) -> Result<Rc<FetchedSchema>, Failure> {
        if let Some(reader) = &self.reader {
            return Ok(Rc::clone(reader));
        }
        // No record can be read without it, so --keep-going must not go on.
        let fatal = |failure: Failure| {
            let exit =
                if matches!(failure.exit(), Exit::Denied | Exit::Unavailable) { failure.exit() } else { Exit::Usage };
            exit.because(format!("--reader {source}: {failure}"))
        };
        let reader = self.read(source, language).map_err(fatal)?;
        Ok(Rc::clone(self.reader.insert(reader.into())))
    }

    fn read(&mut self, source: &str, language: SchemaType) -> Result<FetchedSchema, Failure> {
        let (flags, key) = match source.split_once(':') {
            Some(("subject", rest)) => {
                let (subject, version) = rest.rsplit_once('@').unwrap_or((rest, "latest"));
                (SchemaFlags::in_subject(subject, Some(version)), None)
            }
            Some(("id", id)) => (self.flags.clone(), Some(SchemaKey::Id(super::schemas::id(id)?))),
            _ => {
                let text = registrar_text::read(Path::new(source), MAX_BYTES).map_err(|error| error.to_string())?;
                return Ok(FetchedSchema::unregistered(Codec::new(language, &text, &[]).map_err(unfit)?, language));
            }
        };
        let client = self.client()?;
        self.runtime.block_on(flags.fetch(&client, key))
    }
}
