//! `Submission`: one file for a given subject, as `register`, `lookup` and `check --subject` send it with its imports.

mod checking;
mod preparing;
mod registering;

pub use registering::JudgedSubmission;

use super::Push;
use super::status::{FileLookup, FileStatus};
use super::step::{Action, Step};
use crate::files::text::LinkedSchema;
use crate::project::config::settings::Settings;
use crate::project::graph::GraphFault;
use crate::review::registered::{self, cause_first};
use crate::review::{ReferringText, SchemaReport, StoredSubject, SubjectCheck};
use registrar_api::{RegisterSchemaResponse, SchemaReference};
use registrar_client::{DryRun, ErrorKind, Failure, Pending, Transport, calls};
use registrar_explain::judge::Problem;
use registrar_explain::missing::FailedLookup;
use registrar_model::{SchemaType, Subject};
use serde_json::{Value, json};
use std::rc::Rc;

/// One schema that a command such as `register` or `lookup` sends to a subject. Its references are those that the user
/// gives, and local files for all other imports.
pub struct Submission<'a> {
    subject: String,
    schema: LinkedSchema,
    given: Vec<SchemaReference<'static>>,
    /// The names of the local imports, each with the index of its file in the import graph.
    local: Vec<(String, usize)>,
    imports: Push<'a>,
    settings: Settings,
    /// The form in which the schema keeps the references of the latest version, if it has their types inside.
    referring: Option<ReferringText>,
    /// Whether a registration has the project's metadata and rules, because a field would be plain text without them.
    sends_contract: bool,
    /// Whether `registrar.toml` gives the file this subject.
    is_declared: bool,
    /// The push that is planned, but never written, to check a numbered version file together with the earlier files
    /// of its series. It is `None` for other files.
    series: Option<Push<'a>>,
}

fn can_normalize_protobuf(schema: &LinkedSchema) -> bool {
    schema.own.schema_type == SchemaType::Protobuf && schema.parsed().is_ok_and(|one| one.normalized().is_ok())
}

impl Submission<'_> {
    /// Returns the schema with the texts of all its references.
    pub async fn linked(&self) -> Result<LinkedSchema, Failure> {
        if self.schema.imports.is_empty() {
            let texts = self.imports.client.referenced_texts(Some(&self.subject), self.given.clone()).await?;
            return Ok(LinkedSchema::with_registered(Rc::clone(&self.schema.own), self.references(), texts));
        }
        let mut schema = self.schema.clone();
        schema.registered = self.references();
        Ok(schema)
    }

    /// Returns whether `registrar.toml` gives the file this subject, which therefore need not exist yet.
    pub fn is_declared(&self) -> bool {
        self.is_declared
    }

    /// Returns the request body that registers the schema, or `None` while the registry lacks one of its imports.
    fn body(&self) -> Option<Value> {
        self.imports.are_registered(&self.local).then(|| self.pending_body())
    }

    fn references(&self) -> Vec<SchemaReference<'static>> {
        [self.given.clone(), self.imports.references(&self.subject, &self.local)].concat()
    }

    fn pending_body(&self) -> Value {
        if let Some(referring) = &self.referring {
            return referring.text.request(&referring.references);
        }
        let inlined = if self.is_inline() { self.schema.inlined() } else { None };
        inlined.as_ref().unwrap_or(&self.schema).own.request(&self.references())
    }

    /// Returns whether the schema is sent with its imported types inlined. It never is if the user gives references on
    /// the command line.
    fn is_inline(&self) -> bool {
        self.settings.inline == Some(true) && self.given.is_empty()
    }

    /// Returns the fields that a project's own file drops from the subject, although its branch never had them.
    async fn unseen_fields(&self, state: &StoredSubject) -> Result<Vec<Problem>, Failure> {
        let settings = &self.settings;
        if settings.name.is_none() || settings.version.is_some() || !settings.is_own() {
            return Ok(Vec::new());
        }
        Box::pin(self.imports.unseen_fields_of(&self.schema, state)).await
    }

    fn is_normalized_by_push(&self) -> bool {
        self.settings.normalize.unwrap_or_else(|| can_normalize_protobuf(&self.schema))
    }

    fn lookup<'s>(&'s self, file: &'s LinkedSchema, settings: &'s Settings) -> FileLookup<'s> {
        FileLookup {
            client: self.imports.client,
            subject: &self.subject,
            file,
            settings,
            body: self.body().map(|body| settings.complete(body)),
            normalize: self.is_normalized_by_push(),
        }
    }

    async fn status_with(&self, settings: &Settings) -> Result<FileStatus, Failure> {
        let call = calls::version(&self.subject, "latest");
        let Some(latest) = registered::find_whole(self.imports.client, &self.subject, call).await? else {
            return Ok(FileStatus::Changed);
        };
        let mut settings = settings.clone();
        settings.adapt_to_latest(&latest.json);
        Box::pin(self.lookup(&self.linked().await?, &settings).status(&latest.typed)).await
    }

    /// Returns how this file relates to the subject's versions, as a push would see it. It also returns the imported
    /// files that would add a version to an existing subject.
    pub async fn status(mut self) -> Result<(FileStatus, Vec<String>), Failure> {
        self.imports.is_push_command = true;
        let steps = self.imports.compare().await?.into_steps();
        let edited_imports = steps.filter(|step| step.action == Action::Update).map(|step| step.file);
        let edited_imports = edited_imports.collect();
        Ok((self.status_with(&self.settings).await?, edited_imports))
    }

    /// Returns whether the project gives the file a level, a policy, metadata or rules that only `push` sends.
    pub fn has_unsent_settings(&self) -> bool {
        let Settings { level, policy, metadata, rules, .. } = &self.settings;
        level.is_some() || policy.is_some() || (!self.sends_contract && (metadata.is_some() || rules.is_some()))
    }

    /// Returns the file's settings without those that `register` does not send.
    fn settings_of_registration(&self) -> Settings {
        let settings = Settings { level: None, policy: None, owner: None, ..self.settings.clone() };
        if self.sends_contract { settings } else { Settings { metadata: None, rules: None, ..settings } }
    }

    /// Returns the body of the registration that was judged last, or `None` while the registry lacks an import.
    pub fn judged_body(&self) -> Option<Value> {
        self.body().map(|body| self.settings_of_registration().complete(body))
    }

    /// Adapts what is sent to the subject's latest version, as a push does.
    async fn adapt_to(&mut self, state: &StoredSubject) -> Result<(), Failure> {
        if let Ok(Some(latest)) = &state.latest_response {
            self.settings.adapt_to_latest(&latest.json);
        }
        if self.given.is_empty() {
            self.referring = ReferringText::find(self.imports.client, state, &self.schema, &self.settings).await?;
        }
        Ok(())
    }

    /// Returns the dry run of the registration that `check` judges.
    fn trial(&self, check: &SubjectCheck<'_>, normalize: bool) -> DryRun {
        let pending = Pending { schemas: self.imports.pending_schemas(&self.subject, &self.local), ..check.pending() };
        DryRun::new(&self.subject, check.settings.complete(self.pending_body()), pending).normalizing(normalize)
    }

    /// Returns the refusal of a schema that imports a Protobuf file which neither a reference nor a local file supplies.
    /// If the subject has the schema already, it only warns of that, as a push does.
    fn refusal_of_missing_imports(&self, is_registered: bool) -> Option<SchemaReport> {
        let own = &self.schema.own;
        let of_imports = self.schema.imports.iter().map(|import| import.name.as_str());
        let fault = GraphFault::of_missing_imports(own, of_imports.chain(self.given.iter().map(|given| &*given.name)))?;
        if is_registered {
            self.imports.options.reporter.warn(&format!("{}: {fault}", own.label));
            return None;
        }
        Some(SchemaReport::of_fault(&fault, own))
    }

    /// Returns whether the subject has this Protobuf file only in its normalized form, as after `push`.
    async fn exists_only_normalized(&self, body: &Value) -> bool {
        let find = async |normalize| {
            let call = calls::look_up(&self.subject, body.clone()).flag("normalize", normalize);
            registered::find(self.imports.client, &self.subject, call).await
        };
        self.schema.own.schema_type == SchemaType::Protobuf
            && matches!(find(true).await, Ok(Some(_)))
            && matches!(find(false).await, Ok(None))
    }

    /// Returns the request body for a lookup or a compatibility check, or `None` if the registry lacks an import or the
    /// file gives no usable schema.
    async fn body_for_reading(&mut self) -> Result<Option<Value>, Failure> {
        if !self.has_local_avro_imports() {
            self.imports.compare().await?;
        }
        Ok(self.body_of_planned())
    }

    /// Returns what [`Self::body_for_reading`] does, once the imports are planned. The local imports of Avro need not
    /// be registered, since they are sent inline.
    fn body_of_planned(&self) -> Option<Value> {
        if self.has_local_avro_imports() {
            return self.schema.parsed().ok().map(|whole| json!({"schema": whole.formatted("resolved")}));
        }
        if self.schema.own.fault.is_none() { self.body() } else { None }
    }

    fn has_local_avro_imports(&self) -> bool {
        !self.local.is_empty() && self.schema.own.schema_type == SchemaType::Avro
    }

    /// Returns the body of a request that registers this schema, for a command that does not register imports itself.
    /// Fails if the registry lacks an imported file.
    pub async fn request(&mut self) -> Result<Value, Failure> {
        // An invalid schema is a finding here, as it is for `register`.
        self.check_converted().map_err(|why| ErrorKind::Conflict.because(why.message))?;
        let plan: Vec<_> = self.imports.compare().await?.into_steps().collect();
        self.body().ok_or_else(|| {
            let name = |step: &Step| match step.action {
                Action::Update => format!("the edited {}", step.file),
                _ => step.file.clone(),
            };
            let missing: Vec<_> = plan.iter().filter(|step| step.version().is_none()).map(name).collect();
            ErrorKind::NotFound.because(format!(
                "{} uses files that the registry does not have: {}; push them first, or give --reference",
                self.schema.own.label,
                missing.join(", ")
            ))
        })
    }

    /// Looks this schema up in the subject, and returns the registry's response. Fails if no version has it.
    pub async fn look_up(&mut self, normalize: bool) -> Result<Value, Failure> {
        self.check_converted()?;
        let Some(body) = self.body_for_reading().await? else {
            self.schema.parsed()?;
            return Err(
                ErrorKind::NotFound.because(format!("a file that {} uses is not registered", self.schema.own.label))
            );
        };
        let normalize = normalize || self.exists_only_normalized(&body).await;
        let call = calls::look_up(&self.subject, body).flag("normalize", normalize);
        Ok(self
            .imports
            .client
            .call(call.read_as::<RegisterSchemaResponse<'_>>().whole())
            .await
            .map_err(cause_first)?
            .json)
    }

    /// Describes this schema as a failed lookup, so that the failure can be explained. Returns `None` if no lookup can
    /// be sent, as when the registry lacks an import.
    pub async fn as_lookup(&mut self, normalize: bool) -> Result<Option<FailedLookup>, Failure> {
        let schema = self
            .body_for_reading()
            .await?
            .map(serde_json::from_value)
            .transpose()
            .map_err(|error| error.to_string())?;
        Ok(schema.map(|schema| FailedLookup {
            subject: Subject::parse(&self.subject),
            schema,
            normalize,
            had_contract: false,
        }))
    }

    fn check_converted(&self) -> Result<(), Failure> {
        self.schema.own.fault.as_ref().map_or(Ok(()), |why| Err(self.schema.invalid(why)))
    }
}
