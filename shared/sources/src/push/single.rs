//! One file for a given subject, as `register`, `lookup` and `check --subject` send it, with the files that it uses.

use super::graph::{Graph, references_of};
use super::step::{Action, Step};
use super::{Push, PushOptions};
use registrar_formats::review::Likeness;

use crate::registered::{self, cause_first};
use crate::review::Finding;
use crate::review::{Review, SchemaReport, Style, SubjectCheck, Verdict};
use crate::search::{Listing, Search, outermost};
use crate::settings::{Settings, normal_text};
use crate::text::{Import, LinkedSchema, SchemaText};
use crate::tree::FileTree;
use registrar_api::{ErrorCode, RegisterSchemaResponse, SchemaReference, Validation};
use registrar_client::{Call, Error, ErrorKind, RegistryClient, Reporter, Transport, Workers, calls};
use registrar_explain::missing::Lookup;
use registrar_model::{Reference, SchemaType, Subject};
use serde_json::{Value, json};
use std::cell::RefCell;
use std::path::Path;
use std::rc::Rc;

/// A registered schema that the user names as a reference.
#[derive(Clone, Debug)]
pub struct GivenReference {
    /// The name in the text.
    pub name: String,
    /// The subject.
    pub subject: String,
    /// `None` for the latest.
    pub version: Option<i32>,
}

/// A schema with its references: those that the user gives, and the local files for all other names.
pub struct Submission<'a> {
    subject: String,
    schema: LinkedSchema,
    given: Vec<SchemaReference<'static>>,
    /// The names of the local imports, with the places of their units.
    local: Vec<(String, usize)>,
    imports: Push<'a>,
    settings: Settings,
}

fn only_schema(listing: &Listing<'_>) -> Result<Rc<SchemaText>, Error> {
    if listing.rest.is_folder {
        return Err(ErrorKind::Usage.because("give one schema, not a folder; `registrar push` registers a folder"));
    }
    Ok(Rc::clone(&listing.schemas[outermost(&listing.schemas)?]))
}

fn can_normalize_protobuf(schema: &LinkedSchema) -> bool {
    schema.own.schema_type == SchemaType::Protobuf && schema.parsed().is_ok_and(|one| one.normalized().is_ok())
}

async fn numbered(
    client: &RegistryClient,
    user: &str,
    given: &[GivenReference],
) -> Result<Vec<SchemaReference<'static>>, Error> {
    let mut all = Vec::new();
    for GivenReference { name, subject, version } in given.iter().cloned() {
        let mut one = Reference { name, subject, version: version.unwrap_or(-1) };
        // Not every registry takes -1 for the latest.
        if version.is_none() {
            let target = one.target(Subject::parse(user).context()).to_string();
            let missing = || {
                ErrorKind::NotFound.because(format!("the reference {} needs {target}, which has no version", one.name))
            };
            one.version = registered::latest(client, &target).await?.ok_or_else(missing)?.version.cast_signed();
        }
        all.push(SchemaReference { name: one.name.into(), subject: one.subject.into(), version: one.version });
    }
    Ok(all)
}

impl GivenReference {
    /// Returns a schema with these references. Its local imports stay only if it needs them too.
    pub async fn link(
        client: &RegistryClient,
        subject: &str,
        given: &[Self],
        schema: LinkedSchema,
    ) -> Result<LinkedSchema, Error> {
        if given.is_empty() {
            return Ok(schema);
        }
        let registered = numbered(client, subject, given).await?;
        let references = client.referenced_texts(Some(subject), registered.clone()).await?;
        let linked = LinkedSchema::with_registered(Rc::clone(&schema.own), registered, references);
        Ok(if linked.validated().is_ok() { linked } else { linked.and_imports(&schema.imports) })
    }
}

impl<'a> Submission<'a> {
    /// Reads a file, or stdin for `-`.
    pub async fn new(
        client: &'a RegistryClient,
        search: &Search,
        (subject, path): (&str, &Path),
        given: &[GivenReference],
        reporter: &'static dyn Reporter,
    ) -> Result<Self, Error> {
        let listing = search.list(&FileTree::Disk, "", path)?;
        let (own, mut reader) = (only_schema(&listing)?, listing.reader);
        let given = numbered(client, subject, given).await?;
        let mut schema = LinkedSchema::new(Rc::clone(&own), Vec::new());
        let is_given = |name: &String| given.iter().any(|one| one.name == name.as_str());
        let mut is_complete = own.links.needed.iter().all(is_given);
        if !is_complete && !given.is_empty() {
            schema = LinkedSchema::with_registered(
                Rc::clone(&own),
                given.clone(),
                client.referenced_texts(Some(subject), given.clone()).await?,
            );
            is_complete = schema.validated().is_ok();
        }
        let mut imports: Vec<Import> = if is_complete { Vec::new() } else { references_of(&mut reader, &own)? };
        imports.retain(|one| !is_given(&one.name));
        let tops = imports.iter().map(|one| (0, Rc::clone(&one.schema))).collect();
        let mut graph = Graph::new(&mut [reader], tops, &search.project, Subject::parse(subject).context().clone())?;
        let place_of =
            |one: &Import| graph.units.iter().position(|unit| unit.schema.own.identity() == one.schema.identity());
        let local: Vec<_> = imports.iter().filter_map(|one| Some((one.name.clone(), place_of(one)?))).collect();
        let known = if local.is_empty() { None } else { registered::latest(client, subject).await? };
        for (name, place) in &local {
            // An import stays in the subject from which the latest version takes it.
            let before = known.iter().flat_map(|latest| &latest.references).find(|one| one.name == name.as_str());
            let before =
                before.map(|one| Reference::from(one.clone()).target(Subject::parse(subject).context()).to_string());
            graph.use_as_import(*place, name, before);
        }
        graph.refuse_shared_subjects();
        graph.mark_copies(search, local.iter().map(|(_, to)| (own.path().to_owned(), *to)).collect())?;
        let schema = schema.and_imports(&graph.texts_behind(&local));
        let options = PushOptions { parallel: Workers::USUAL, allows_older: true, is_dry_run: false, reporter };
        let imports = Push { client, graph, versions: RefCell::default(), options, review: Review::new(reporter) };
        Ok(Self {
            subject: subject.to_owned(),
            schema,
            given,
            local,
            imports,
            settings: search.project.settings_of(&own),
        })
    }

    /// Returns the schema with the texts of all its references.
    pub async fn linked(&self) -> Result<LinkedSchema, Error> {
        if self.schema.imports.is_empty() {
            let texts = self.imports.client.referenced_texts(Some(&self.subject), self.given.clone()).await?;
            return Ok(LinkedSchema::with_registered(Rc::clone(&self.schema.own), self.references(), texts));
        }
        let mut schema = self.schema.clone();
        schema.registered = self.references();
        Ok(schema)
    }

    /// Returns `None` while the registry lacks an import.
    fn body(&self) -> Option<Value> {
        self.imports.are_registered(&self.local).then(|| self.pending_body())
    }

    fn references(&self) -> Vec<SchemaReference<'static>> {
        [self.given.clone(), self.imports.references(&self.subject, &self.local)].concat()
    }

    fn pending_body(&self) -> Value {
        self.schema.own.request(&self.references())
    }

    /// Judges the schema as a push would. With a level or policy of its own, `check` judges compatibility alone.
    pub async fn check(mut self, review: &Review) -> Result<SchemaReport, Error> {
        let schema = self.linked().await?;
        let settings = self.settings.clone();
        let subject = self.subject.clone();
        let mut check =
            SubjectCheck { settings: settings.clone(), ..SubjectCheck::new(self.imports.client, &subject, review) };
        if self.schema.own.fault.is_none() && self.imports.graph.units.iter().all(|unit| unit.fault.is_none()) {
            self.imports.plan().await?;
            check.dry_run = Some(self.validation(&check));
        }
        let verdict = match &check.dry_run {
            Some(call) if review.level.is_none() && review.policy.is_none() => self.dry_run(call).await?,
            _ => None,
        };
        let old = self.imports.predecessor(&self.subject, &settings, &schema).await?;
        let known = verdict.as_ref().filter(|one| one.is_new == Some(false)).and_then(|one| one.version);
        if let Some(version) = known
            && old.as_ref().is_some_and(|old| {
                normal_text(old) != normal_text(&schema) && old.likeness_to(&schema) == Likeness::Different
            })
            && settings.acceptance(old.as_ref(), &schema).is_none()
        {
            let origin = self.imports.origin_of_latest(&self.subject).await?;
            let why = format!(
                "the file equals version {version}, which is not the latest, so push would refuse it; {origin}"
            );
            let finding =
                Finding { remedy: settings.how_to_accept(old.as_ref(), &schema), ..Finding::new("OLDER_VERSION", why) };
            return Ok(SchemaReport::failed(&schema.own.label, Verdict::Older, finding));
        }
        // The dry run of a known version compares nothing.
        let report = match verdict {
            Some(verdict) if known.is_none() => check.explain_dry_run(&schema, verdict).await,
            _ => check.judge(&schema, self.body_for_reading().await?).await?,
        };
        Ok(settings.excuse(report, old.as_ref(), &schema, review.reporter))
    }

    fn validation(&self, check: &SubjectCheck<'_>) -> Call<Validation> {
        let mut body = check.settings.complete(self.pending_body());
        body["pending"] = check.pending();
        body["pending"]["schemas"] = self.imports.pending_schemas(&self.subject, &self.local);
        let normalize = self.settings.normalize.unwrap_or_else(|| can_normalize_protobuf(&self.schema));
        calls::rules::validate(&self.subject, body).flag("normalize", normalize)
    }

    /// Returns `None` if the registry has no dry run, or if that says nothing about compatibility, as in a read-only copy.
    async fn dry_run(&self, call: &Call<Validation>) -> Result<Option<Validation>, Error> {
        let client = self.imports.client.typed();
        let verdict = client.read(call, &client.respond(call).await?).ok();
        let by_mode = Some(ErrorCode::Denied.number());
        Ok(verdict.filter(|one| one.used_pending.is_some() && one.error_code != by_mode))
    }

    /// Returns whether the subject has this Protobuf file only in its normalized form, as after `push`.
    async fn is_pushed(&self, body: &Value) -> bool {
        let find = async |normalize| {
            let call = calls::look_up(&self.subject, body.clone()).flag("normalize", normalize);
            registered::find(self.imports.client, &self.subject, call).await
        };
        self.schema.own.schema_type == SchemaType::Protobuf
            && matches!(find(true).await, Ok(Some(_)))
            && matches!(find(false).await, Ok(None))
    }

    /// Returns the body of a request that only reads, or `None` if the registry lacks an import. Avro needs none, since a schema
    /// equals the one that has its imports inside.
    async fn body_for_reading(&mut self) -> Result<Option<Value>, Error> {
        if !self.local.is_empty() && self.schema.own.schema_type == SchemaType::Avro {
            return Ok(self.schema.parsed().ok().map(|whole| json!({"schema": whole.formatted("resolved")})));
        }
        self.imports.plan().await?;
        Ok(if self.schema.own.fault.is_none() { self.body() } else { None })
    }

    /// Returns the body of a registration, for a command that does not register imports.
    pub async fn request(&mut self) -> Result<Value, Error> {
        self.check_converted()?;
        let plan = self.imports.plan().await?;
        self.body().ok_or_else(|| {
            let missing: Vec<_> = plan.iter().filter(|step| step.version.is_none()).map(|step| &*step.file).collect();
            ErrorKind::NotFound.because(format!(
                "{} uses files that the registry does not have: {}; push them first, or give --reference",
                self.schema.own.label,
                missing.join(", ")
            ))
        })
    }

    /// Returns the registry's answer about the version that has this schema.
    pub async fn look_up(&mut self, normalize: bool) -> Result<Value, Error> {
        self.check_converted()?;
        let Some(body) = self.body_for_reading().await? else {
            self.schema.parsed()?;
            return Err(
                ErrorKind::NotFound.because(format!("a file that {} uses is not registered", self.schema.own.label))
            );
        };
        let normalize = normalize || self.is_pushed(&body).await;
        let call = calls::look_up(&self.subject, body).flag("normalize", normalize);
        Ok(self
            .imports
            .client
            .typed()
            .call(call.read_as::<RegisterSchemaResponse<'_>>().whole())
            .await
            .map_err(cause_first)?
            .json)
    }

    /// Returns the lookup of this schema, unless the registry lacks an import.
    pub async fn as_lookup(&mut self, normalize: bool) -> Result<Option<Lookup>, Error> {
        let schema = self
            .body_for_reading()
            .await?
            .map(serde_json::from_value)
            .transpose()
            .map_err(|error| error.to_string())?;
        Ok(schema.map(|schema| Lookup {
            subject: Subject::parse(&self.subject),
            schema,
            normalize,
            had_contract: false,
        }))
    }

    /// Registers the imports that are missing and then the schema, and returns the registry's answer.
    pub async fn register(&mut self, normalize: bool) -> Result<Value, Error> {
        self.check_converted()?;
        let (client, reporter) = (self.imports.client, self.imports.options.reporter);
        let mut plan = self.imports.plan().await?;
        self.imports.dry_run(&mut plan).await?;
        if plan.iter().any(Step::is_change) || plan.iter().any(|step| step.action == Action::Refused) {
            self.check_before_imports(&plan).await?;
            let written = self.imports.write(&mut plan).await;
            plan.iter().filter_map(Step::written).for_each(|line| reporter.note(&line));
            written?;
        }
        let body = self.body().ok_or("an import is not found after its registration")?;
        let normalize = normalize || self.is_pushed(&body).await;
        let call = calls::register(&self.subject, body).flag("normalize", normalize);
        let response = client.typed().respond(&call).await?;
        let headers = response.headers().get_all(http::header::WARNING).iter().filter_map(|value| value.to_str().ok());
        // Each warning has its text in quotes.
        headers.flat_map(|header| header.split('"').skip(1).step_by(2)).for_each(|text| reporter.warn(text));
        Ok(client.typed().read(&call.whole(), &response).map_err(cause_first)?.json)
    }

    fn check_converted(&self) -> Result<(), Error> {
        self.schema.own.fault.as_ref().map_or(Ok(()), |why| Err(self.schema.invalid(why)))
    }

    /// Keeps imports from being registered for a schema that is then refused.
    async fn check_before_imports(&self, plan: &[Step]) -> Result<(), Error> {
        let reporter = self.imports.options.reporter;
        let style = Style::of(reporter);
        let mut lines: Vec<_> =
            plan.iter().filter(|step| step.action == Action::Refused).flat_map(|step| step.planned(style)).collect();
        if lines.is_empty() {
            self.schema.validated().map_err(|why| self.schema.invalid(&why))?;
            let mut check = SubjectCheck::new(self.imports.client, &self.subject, &self.imports.review);
            check.dry_run = Some(self.validation(&check));
            let report = check.judge(&self.schema, None).await?;
            if report.findings.is_empty() {
                return Ok(());
            }
            lines = report.lines(style);
        }
        reporter.report(&lines);
        Err(ErrorKind::Conflict.because("nothing is written"))
    }
}
