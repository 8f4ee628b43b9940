//! Fetches the selected versions with all that they refer to, and makes the text of each one's file.

use super::{Pull, PulledFile, RequestedSchema};
use crate::files::text::{LinkedSchema, SchemaText};
use crate::project::config::contract::ContractTables;
use crate::review::registered;
use registrar_api::{SchemaReference, SchemaString};
use registrar_client::{Failure, ReferencedVersion, Whole, calls};
use registrar_formats::json_text::indented;
use registrar_formats::{Schema, Strictness, parse};
use registrar_model::{Reference, SchemaType, Subject};
use std::rc::Rc;

impl Pull<'_> {
    /// Fetches a version of each subject in `selection`, with all schemas that it refers to. A version is a number or
    /// `latest`. No file is written yet.
    pub async fn fetch(&mut self, selection: &[(String, String)]) -> Result<(), Failure> {
        self.has_numbered_version = selection.iter().any(|(_, version)| version != "latest");

        let fetch = async |(position, (subject, version)): (usize, &(String, String))| {
            Ok((position, self.fetch_requested(&Subject::parse(subject), version).await?))
        };
        let mut fetched = self.workers().each("fetching", selection.iter().enumerate(), fetch).await?;
        fetched.sort_by_key(|(position, _)| *position);
        for (_, (schema, contract)) in fetched {
            self.selection.insert(schema.own.subject.clone());
            self.contracts.insert(schema.own.subject.clone(), contract);
            self.asked.push(schema);
        }
        Ok(())
    }

    async fn fetch_requested(
        &self,
        subject: &Subject,
        version: &str,
    ) -> Result<(RequestedSchema, ContractTables), Failure> {
        let located = |why: Failure| why.kind.because(format!("{subject}@{version}: {why}"));
        let call = calls::version(subject, version).read_as::<SchemaString<'static>>();
        let Whole { typed: response, json } = self.client.schema(call).await.map_err(located)?;
        let language = registered::language_of(&response, &format!("{subject}@{version}"))?;

        let referenced = self.client.referenced_versions(Some(&subject.to_string()), &response).await;
        let mut imports = Vec::new();
        for ReferencedVersion { name, subject, version, schema } in referenced.map_err(located)? {
            let file = self.file_of(&subject, &version.to_string(), schema).await?;
            imports.push(PulledFile { file: name, ..file });
        }

        let own = self.file_of(subject, version, response).await?;
        Ok((RequestedSchema::placed(language, own, imports)?, ContractTables::of_version(&json)))
    }

    /// Returns the file for a fetched version, still without a path. `asked` is the version that was requested.
    async fn file_of(
        &self,
        subject: &Subject,
        asked: &str,
        response: SchemaString<'static>,
    ) -> Result<PulledFile, Failure> {
        let source = format!("{subject}@{}", response.version.map_or(asked.to_owned(), |number| number.to_string()));
        let schema = Rc::new(registered::text_of(&response, source.clone())?);
        let source_of = |reference: &SchemaReference<'_>| {
            format!("{}@{}", Reference::from(reference.clone()).target(subject.context()), reference.version)
        };
        let has_avro_references = schema.schema_type == SchemaType::Avro && !response.references.is_empty();
        let referenced_types = if has_avro_references { schema.links.needed.clone() } else { Vec::new() };

        Ok(PulledFile {
            source,
            subject: subject.to_string(),
            subjects: vec![subject.to_string()],
            version: response.version.unwrap_or_default(),
            imported_sources: response.references.iter().map(source_of).collect(),
            referring_text: has_avro_references.then(|| format!("{}\n", indented(&schema.text).trim_end())),
            embedded_types: Some(referenced_types.clone()),
            referenced_types,
            text: self.file_text(schema, subject, response.references).await?,
            ..PulledFile::default()
        })
    }

    /// Returns the text that is written to the file of a registered version. Avro has no imports, so an Avro file gets
    /// the types of its references inlined.
    async fn file_text(
        &self,
        own: Rc<SchemaText>,
        subject: &Subject,
        references: Vec<SchemaReference<'_>>,
    ) -> Result<String, Failure> {
        let text = match own.schema_type {
            SchemaType::Protobuf => match parse(SchemaType::Protobuf, &own.text, &[], Strictness::Existing) {
                Ok(Schema::Protobuf(file)) if own.text.contains("= -") => {
                    file.text_with_zeros_first().map_err(|error| error.to_string())?
                }
                _ => own.text.clone(),
            },
            SchemaType::Avro if !references.is_empty() => {
                let references = self.client.referenced_texts(Some(&subject.to_string()), references).await?;
                indented(&LinkedSchema::with_registered(own, Vec::new(), references).parsed()?.formatted("resolved"))
            }
            SchemaType::Avro | SchemaType::Json => indented(&own.text),
        };
        Ok(format!("{}\n", text.trim_end()))
    }
}
