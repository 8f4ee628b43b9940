//! The temporary context and API key of `doctor --write`, and their removal.

use super::probe::{DoctorClient, Permissions};
use super::report::{CheckOutcome, Problem};
use super::sample::{SampleFormat, has_doc};
use registrar_access::Action;
use registrar_api::{ErrorCode, RegisterSchemaResponse};
use registrar_client::{ErrorKind, calls};
use registrar_model::ContextName;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Mutex, PoisonError};

/// The prefix of the test subjects whose schemas have a reference. The clean-up deletes those subjects first, because a
/// schema cannot be deleted while another refers to it.
pub(super) const REFERRER: &str = "referrer";
/// The name of the temporary subject that the checks share if they need just any schema, and also the `doc` of its only
/// version. They share it because each new version causes an event in the change feed.
pub(super) const COMMON: &str = "common";
/// The name of the temporary subject with two versions, which the checks of read-your-writes and of lookups share.
pub(super) const TWO_VERSIONS: &str = "reads";
pub(super) const TWO_DOCS: [&str; 2] = ["first", "second"];
/// The lifetime of the temporary API key, so that it expires by itself if this process is killed.
const KEY_SECONDS: u32 = 900;
const FRONT_KEEPS: &str = "the gateway: it caches lists, or does not pass a DELETE or its query on";
const ROLE: &str =
    "the role: --write needs the role operator on the whole registry, so that it can remove what it writes";

pub(super) struct ScratchContext<'a> {
    pub(super) probe: &'a DoctorClient<'a>,
    /// The schema type that most checks register.
    pub(super) sample: SampleFormat,
    /// The schema types that the registry lists as accepted. It is empty if the registry has no such list.
    pub(super) samples: Vec<SampleFormat>,
    /// The name of the temporary context in which `doctor --write` registers its schemas, with its leading dot.
    pub(super) context: String,
    /// The registry's answer to whether the caller may manage API keys, which also names the caller's principal.
    pub(super) caller: Permissions,
    /// The temporary subjects for which `doctor` has sent a registration, so that the clean-up can delete them.
    subjects: Mutex<BTreeSet<String>>,
    /// Whether a temporary API key may exist. It is set before the key is requested, since the response may be lost.
    may_have_key: AtomicBool,
}

/// The temporary API key of `doctor --write`, which has the role developer in its temporary context, or the reason why
/// there is no such key.
pub(super) enum ScratchKey {
    Created(String),
    NotNeeded,
    Unavailable(&'static str),
}

impl<'a> ScratchContext<'a> {
    pub(super) async fn prepare(probe: &'a DoctorClient<'a>) -> Result<Self, Problem> {
        let samples = SampleFormat::among(&probe.optional(calls::schema_types()).await?.unwrap_or_default());
        let scratch = Self {
            probe,
            // If the registry names no language, its refusal of Avro says why.
            sample: samples.first().copied().unwrap_or(SampleFormat::Avro),
            samples,
            context: ContextName::of_doctor(fastrand::u64(..)).as_str().to_owned(),
            caller: probe.permissions(Action::ManageKeys, "").await?,
            subjects: Mutex::default(),
            may_have_key: AtomicBool::new(false),
        };
        scratch.check_permissions().await?;
        Ok(scratch)
    }

    /// Fails if the registry says that the caller may not register and delete in the temporary context. That keeps
    /// `doctor --write` from creating what it cannot remove.
    async fn check_permissions(&self) -> Result<(), Problem> {
        let subject = self.named("any");
        let context = self.named("");
        for (action, resource) in [
            (Action::RegisterSchema, &subject),
            (Action::DeleteSubject, &subject),
            (Action::DeletePermanently, &subject),
            (Action::ChangeContext, &context),
        ] {
            if self.probe.is_denied(action, resource).await? {
                let seen = format!("nothing is written, because the principal lacks {}", action.name());
                return Err(Problem { kind: ErrorKind::Denied, ..Problem::wrong(seen, ROLE) });
            }
        }
        Ok(())
    }

    pub(super) fn is_registrar(&self) -> bool {
        !matches!(self.caller, Permissions::Unknown)
    }

    fn key_principal(&self) -> &str {
        self.context.trim_start_matches('.')
    }

    pub(super) async fn create_key(&self) -> Result<ScratchKey, Problem> {
        const DENIED: ScratchKey =
            ScratchKey::Unavailable("it needs a temporary API key, which only an administrator may create");
        match &self.caller {
            Permissions::Judged(verdict) if verdict.allowed => {}
            Permissions::Judged(_) => return Ok(DENIED),
            Permissions::Unchecked | Permissions::Unknown => return Ok(ScratchKey::NotNeeded),
        }
        let body = json!({
            "principal": self.key_principal(),
            "roles": [format!("developer={}", self.named("*"))],
            "description": "Temporary key of registrar doctor",
            "expiresInSeconds": KEY_SECONDS,
        });
        self.may_have_key.store(true, Relaxed);
        match self.probe.call(calls::create_key(body)).await {
            Err(problem) if problem.body.is_some() && problem.error().is_denied() => {
                self.may_have_key.store(false, Relaxed);
                Ok(DENIED)
            }
            created => match created?.key.as_deref() {
                Some(key) => Ok(ScratchKey::Created(key.to_owned())),
                None => Err(Problem::wrong("the response has no key", "the gateway: it changes bodies")),
            },
        }
    }

    pub(super) async fn revoke_key(&self) -> Result<(), Problem> {
        if !self.may_have_key.load(Relaxed) {
            return Ok(());
        }
        for key in self.probe.call(calls::keys()).await? {
            if key.principal.trim_start_matches("key:") == self.key_principal() {
                self.probe.call(calls::revoke_key(&key.id)).await?;
            }
        }
        self.may_have_key.store(false, Relaxed);
        Ok(())
    }

    pub(super) fn named(&self, name: &str) -> String {
        format!(":{}:{name}", self.context)
    }

    pub(super) async fn register(&self, name: &str, doc: &str) -> Result<u32, Problem> {
        self.register_request(name, self.sample.request(doc)).await
    }

    pub(super) async fn register_request(&self, name: &str, request: Value) -> Result<u32, Problem> {
        self.subjects.lock().unwrap_or_else(PoisonError::into_inner).insert(self.named(name));
        let call = calls::register(self.named(name), request);
        let registered = self.probe.call(call.read_as::<RegisterSchemaResponse<'_>>().whole()).await?;
        Ok(registered.typed.id)
    }

    /// Reads the latest version of the temporary subject `name`, and the schema with the id `id`. It fails with the
    /// likely `cause` unless both are the test schema that was registered for `doc`.
    pub(super) async fn read_back(&self, name: &str, id: u32, doc: &str, cause: &'static str) -> Result<(), Problem> {
        let subject = self.named(name);
        let latest = self.probe.call(calls::version(&subject, "latest").whole()).await?.json;
        let by_id = self.probe.call(calls::schema_by_id(id).with("subject", &subject).whole()).await?.json;
        if latest["subject"] != subject.as_str()
            || latest["id"] != id
            || !has_doc(&latest, doc)
            || !has_doc(&by_id, doc)
        {
            return Err(Problem::wrong(
                format!("what is read from {subject} is not what was registered with id {id}"),
                cause,
            ));
        }
        Ok(())
    }

    /// Turns the problem of an outdated response into a warning if the server's `REGISTRAR_MAX_STALENESS_SECONDS`
    /// allows such responses. Otherwise the problem is returned as the check's failure.
    pub(super) async fn judge_outdated(&self, problem: Problem) -> Result<CheckOutcome, Problem> {
        if problem.kind != ErrorKind::Conflict || !self.is_registrar() {
            return Err(problem);
        }

        let deployment = self.probe.call(calls::deployment()).await?;
        let Some(seconds) = deployment.max_staleness_seconds else { return Err(problem) };
        Ok(CheckOutcome::Warning(format!(
            "{}; REGISTRAR_MAX_STALENESS_SECONDS (on AWS, MaxStalenessSeconds) allows that for {seconds} s",
            problem.seen
        )))
    }

    /// Lists the subjects of the temporary context, including soft-deleted ones. A registry that ignores
    /// `subjectPrefix` lists other subjects too.
    async fn list_subjects(&self) -> Result<Vec<String>, Problem> {
        self.probe.call(calls::subjects().with("subjectPrefix", self.named("")).flag("deleted", true)).await
    }

    /// Revokes the temporary API key, and removes the scratch context. It tries both, even if one fails.
    pub(super) async fn remove(&self) -> Result<CheckOutcome, Problem> {
        let revoked = self.revoke_key().await;
        let left =
            |what: &str, problem: Problem| Problem { seen: format!("{what} is left: {}", problem.seen), ..problem };
        let outcome = self.remove_context().await.map_err(|problem| left(&self.context, problem))?;
        revoked.map_err(|problem| left(&format!("the API key of {}", self.key_principal()), problem))?;
        Ok(outcome)
    }

    /// Permanently deletes the subjects of the scratch context, checks that they are gone, and deletes the context.
    async fn remove_context(&self) -> Result<CheckOutcome, Problem> {
        let mut subjects = self.subjects.lock().unwrap_or_else(PoisonError::into_inner).clone();
        // If a gateway rewrites names, the registry has other subjects than those that were sent. So its list is
        // preferred, unless it has ignored the prefix and lists real subjects too.
        let listed_subjects = self.list_subjects().await?;
        let is_scratch = |subject: &String| subject.starts_with(&self.named(""));
        if listed_subjects.iter().all(is_scratch) {
            subjects = listed_subjects.into_iter().collect();
        }

        // Referrers come first, because a schema cannot be deleted while another refers to it.
        let mut subjects = Vec::from_iter(subjects);
        subjects.sort_by_key(|subject| !subject.starts_with(&self.named(REFERRER)));
        for subject in subjects {
            self.delete_permanently(&subject).await?;
        }

        if let Some(subject) = self.list_subjects().await?.into_iter().find(is_scratch) {
            return Err(Problem::wrong(format!("{subject} is still listed after its delete"), FRONT_KEEPS));
        }

        let contexts = self.probe.optional(calls::contexts()).await?.unwrap_or_default();
        if contexts.contains(&self.context)
            && self.probe.optional(calls::delete_context(&self.context)).await?.is_none()
        {
            return Ok(CheckOutcome::Warning(format!(
                "{} is empty, but this registry cannot delete a context",
                self.context
            )));
        }
        Ok(CheckOutcome::Passed(format!(
            "{} is removed; audit events, refusals and changes in a feed remain",
            self.context
        )))
    }

    /// Deletes a subject permanently, with a soft delete first. A subject that is already deleted is no error.
    async fn delete_permanently(&self, subject: &str) -> Result<(), Problem> {
        for permanent in [false, true] {
            let call = calls::delete_subject(subject).flag("permanent", permanent);
            if let Err(problem) = self.probe.call(call).await
                && !matches!(problem.code(), Some(ErrorCode::SubjectNotFound | ErrorCode::SubjectSoftDeleted))
            {
                return Err(problem);
            }
        }
        Ok(())
    }
}
