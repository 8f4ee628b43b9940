//! `Call`, the input of a route's handler, and the types of the handler's result.

use super::response_cache::ResponseCache;
use super::route::Route;
use super::router::Router;
use super::usage::FetchNotes;
use crate::HttpOptions;
use crate::auth::{Authorizer, Caller, sealing};
use crate::protocol::context_prefix::ContextPrefix;
use crate::protocol::cursor;
use crate::protocol::error_response::ErrorResponse;
use crate::protocol::in_flight::InFlight;
use crate::protocol::pagination::{Limits, Page};
use crate::protocol::parameters::SUBJECT;
use crate::protocol::path::Params;
use crate::protocol::query::Query;
use crate::protocol::read::{Body, BodyError, parse};
use crate::protocol::request_error::RequestError;
use crate::protocol::response_limit::ResponseRoom;
use crate::protocol::state_headers::StateHeaders;
use bytes::Bytes;
use futures_util::lock::Mutex;
use registrar_api::to_json;
use registrar_formats::json_extent;
use registrar_formats::json_text::Value;
use registrar_model::{DatedState, SchemaId, Subject, Version, VersionSpec};
use registrar_registry::{ClientRules, SchemaRequest};
use registrar_registry::{PageRequest, Paged, Registry, RegistryError, SettingStamp};
use registrar_store::{Fetch, FetchKind, FetchedSchema};
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::sync::Arc;

/// The cached result of `/ready`: when the table was last probed, in milliseconds, and whether it responded. With it,
/// unauthenticated clients cause at most one read a second.
pub(crate) type Readiness = Mutex<Option<(u64, bool)>>;

/// The router and the functions that the module `endpoints` hands to the service, so that the service need not import
/// that module.
pub(crate) struct Endpoints {
    pub(crate) router: Router,
    /// Converts a failure into its error response. The other arguments are the request's route, if one was found, and
    /// [`HttpOptions::legacy_conflict_code`].
    pub(crate) refusal: fn(RequestError, Option<&Route>, bool) -> ErrorResponse,
    /// Returns a registry that refuses a write before its commit if the response would be too long.
    pub(crate) limit_response_size: fn(ResponseRoom, Registry) -> Registry,
}

/// The parts that all requests of a service share.
pub(crate) struct ServiceState {
    pub(crate) registry: Registry,
    pub(crate) options: HttpOptions,
    pub(crate) endpoints: &'static Endpoints,
    /// Counts and limits the memory that request bodies and long responses take in `serve`, for all requests together.
    pub(crate) in_flight: InFlight,
    /// Authenticates and authorizes requests. It is `None` if the registry runs without authentication.
    pub(crate) authorizer: Option<Authorizer>,
    /// The cache of responses, or `None` if caching is off.
    pub(crate) response_cache: Option<ResponseCache>,
    pub(crate) readiness: Readiness,
    pub(crate) failure_log: super::failure_log::FailureLog,
    /// The record of which principals have fetched which schemas, or `None` if usage is not recorded.
    pub(crate) fetches: Option<FetchNotes>,
    pub(crate) refusals: crate::refusal_log::RefusalLog,
}

/// The input of a route's handler: the request's parameters, body and caller, and the registry to work on.
pub(crate) struct Call {
    pub(crate) shared: Arc<ServiceState>,
    /// The registry on which the handler works, with this request's deadline and its caller's permissions.
    pub(crate) registry: Registry,
    /// The size limit of the response, which `registry` checks before a commit. It is `None` unless the route writes
    /// and the transport limits responses.
    pub(crate) room: Option<ResponseRoom>,
    /// Who has sent the request. It is `None` if the registry runs without authentication, or the route is public.
    pub(crate) caller: Option<Caller>,
    pub(crate) client_rules: ClientRules,
    pub(crate) params: Params,
    pub(crate) query: Query,
    pub(crate) body: Bytes,
}

impl Call {
    pub(crate) fn registry(&self) -> &Registry {
        &self.registry
    }

    /// Returns whether the sender of `request` runs the rules of the version that it gets. One that sends rules is a script,
    /// and writes no records.
    pub(crate) fn rules_of_sender(&self, request: &SchemaRequest) -> ClientRules {
        if request.rule_set.is_some() { ClientRules::Unknown } else { self.client_rules }
    }

    /// Redirects a request for an alias to `subject`, the alias's target. It replaces the subject in the path, or sets
    /// the query parameter `subject` if the path has none. No further alias is followed.
    pub(crate) fn at(mut self, subject: &Subject) -> Self {
        self.registry = self.registry.without_aliases();
        match self.params.iter_mut().find(|(name, _)| *name == "subject") {
            Some((_, name)) => *name = subject.to_string(),
            None => self.query.set(&SUBJECT, subject.to_string()),
        }
        self
    }

    pub(crate) fn options(&self) -> &HttpOptions {
        &self.shared.options
    }

    /// Converts a failure into the error to report inside a successful response, such as that of a batch or a dry run.
    pub(crate) fn refusal(&self, failure: RequestError) -> ErrorResponse {
        (self.shared.endpoints.refusal)(failure, None, self.options().legacy_conflict_code)
    }

    /// Returns the decoded path parameter with this name in the route's pattern, or an empty string if there is none.
    pub(crate) fn param(&self, name: &str) -> &str {
        self.params.iter().find(|(key, _)| *key == name).map_or("", |(_, value)| value)
    }

    pub(crate) fn subject(&self) -> Subject {
        Subject::parse(self.param("subject"))
    }

    /// Returns the subject or context in the path of a config or mode request, or `None` for the top-level path.
    pub(crate) fn scope(&self) -> Option<Subject> {
        self.params.iter().find(|(key, _)| *key == "subject").map(|(_, value)| Subject::parse(value))
    }

    /// Puts the subjects from a request body that name no context into the context of the query parameter `context`,
    /// which a path prefix `/contexts/x` may have set. An empty subject stays empty, and is refused later.
    pub(crate) fn qualify<'a>(&self, subjects: impl IntoIterator<Item = &'a mut String>) -> Result<(), RequestError> {
        if let Some(context) =
            ContextPrefix::of_query(&self.query).map_err(|bad| RequestError::BadRequest(bad.message()))?
        {
            subjects.into_iter().filter(|subject| !subject.is_empty()).for_each(|subject| context.qualify(subject));
        }
        Ok(())
    }

    pub(crate) fn version(&self) -> Result<VersionSpec, RequestError> {
        let text = self.param("version");
        VersionSpec::parse(text).ok_or_else(|| RegistryError::InvalidVersion(text.to_owned()).into())
    }

    /// Parses the path parameter `id` as a 32-bit integer. It may be negative, although no schema has such an id.
    pub(crate) fn id(&self) -> Result<i32, RequestError> {
        self.param("id").parse().map_err(|_| RequestError::NotFound)
    }

    pub(crate) fn page(&self, limits: Limits) -> Result<Page, RequestError> {
        Page::read(&self.query, limits)
    }

    /// Reads which page of a list is requested, from the query parameters `cursor`, `offset` and `limit`.
    pub(crate) fn window(&self, limits: Limits) -> Result<PageRequest, RequestError> {
        let Page { offset, limit } = self.page(limits)?;
        Ok(PageRequest {
            after: cursor::read(&self.query, sealing(self.caller.as_ref()), cursor::parse)?,
            offset,
            limit,
        })
    }

    /// Parses the request body as JSON, and converts it with `read`. `argument` is the name that the error message
    /// gives to a missing body.
    pub(crate) fn read<T, E: Into<RequestError>>(
        &self,
        argument: &'static str,
        read: impl FnOnce(Value<'_>) -> Result<T, E>,
    ) -> Result<T, RequestError> {
        self.check_extent()?;
        match parse(&self.body).map_err(|BodyError(message)| RequestError::BadRequest(message))? {
            Body::Missing => Err(RequestError::MissingBody(argument)),
            Body::Present(json) => read(json.root()).map_err(Into::into),
        }
    }

    /// Deserializes the body with serde, without the lenient conversions that Confluent's Java server makes.
    pub(crate) fn read_own<T: DeserializeOwned>(&self, argument: &'static str) -> Result<T, RequestError> {
        self.read(argument, |_| {
            serde_json::from_slice(&self.body).map_err(|error| RequestError::BadRequest(error.to_string()))
        })
    }

    /// Returns the current time in milliseconds since 1970, by the registry's clock.
    pub(crate) fn now(&self) -> u64 {
        self.registry.store().runtime().now_millis()
    }

    /// Refuses a request body whose JSON is nested too deeply or has too many values. It runs before the body is
    /// parsed, because the parsed tree takes many times the memory of the text.
    fn check_extent(&self) -> Result<(), RequestError> {
        let nesting = self.options().max_nesting;
        let values = self.options().max_values;
        if self.body.len() <= nesting.min(values) {
            return Ok(());
        }
        let extent = json_extent(&self.body);
        if extent.nesting > nesting {
            return Err(RequestError::BodyTooDeep(nesting));
        }
        if extent.values > values { Err(RequestError::BodyTooFull(values)) } else { Ok(()) }
    }
}

/// The result of a route's handler: its output, or the reason why the request has failed.
pub(crate) type HandlerResult = Result<HandlerOutput, RequestError>;

/// What a handler returns on success: the response body, and the facts from which its headers are made.
pub(crate) struct HandlerOutput {
    pub(crate) body: Bytes,
    /// The position at which the next page of a list begins. It becomes the cursor in the header `Link`.
    pub(crate) next: Option<String>,
    /// The headers that say that the version in the response is deprecated or disabled.
    pub(crate) state: Option<StateHeaders>,
    /// Identifies the stored config or mode that the response is about. It becomes part of the `ETag`.
    pub(crate) stamp: Option<SettingStamp>,
    /// The value of a `Warning` header.
    pub(crate) warning: Option<Box<str>>,
    /// The schema that the response delivers to its client, for the record of which schemas are in use.
    pub(crate) fetch: Option<Fetch>,
}

impl HandlerOutput {
    pub(crate) fn with(body: impl Into<Bytes>) -> Self {
        Self { body: body.into(), next: None, state: None, stamp: None, warning: None, fetch: None }
    }

    /// Marks the response as delivering this schema, so that the client's use of it can be recorded. `subject` is the
    /// one that the request has named.
    pub(crate) fn using(self, schema: FetchedSchema, kind: FetchKind, subject: Option<Subject>) -> Self {
        Self { fetch: Some(Fetch { schema, kind, subject }), ..self }
    }

    /// Marks the response as delivering a schema id that was asked for by subject. Producers ask in that way, so the
    /// usage record counts it as a use of the schema for writing messages.
    pub(crate) fn using_id(self, subject: &Subject, id: SchemaId) -> Self {
        self.using(FetchedSchema::Id(subject.context().clone(), id), FetchKind::Write, Some(subject.clone()))
    }

    /// Makes the response's `ETag` identify the stored setting, so that a write can name it in `If-Match`.
    pub(crate) fn stamped(self, stamp: SettingStamp) -> Self {
        Self { stamp: Some(stamp), ..self }
    }

    /// Adds the headers `Deprecation` and `Warning` if the version in the response is deprecated or disabled.
    pub(crate) fn about(self, version: Version, state: DatedState) -> Self {
        Self { state: StateHeaders::of(version, state), ..self }
    }
}

/// Responds with one page of a list as a JSON array, and with the next page's position. `shown` converts each item.
pub(crate) fn json_page<'a, T, S: Serialize>(page: &'a Paged<T>, shown: impl Fn(&'a T) -> S) -> HandlerResult {
    Ok(HandlerOutput {
        next: page.next.as_ref().map(cursor::position),
        ..json(&page.items.iter().map(shown).collect::<Vec<_>>())?
    })
}

/// Responds with `body` serialized as JSON.
pub(crate) fn json(body: &impl Serialize) -> HandlerResult {
    to_json(body).map(HandlerOutput::with).map_err(|error| RequestError::Internal(error.to_string()))
}
