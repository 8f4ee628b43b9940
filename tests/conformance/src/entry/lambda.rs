//! The two Lambda functions over one table.

use super::events::{self, EventSource};
use super::service::runtime;
use super::{EntryPoint, Session, settings};
use crate::Result;
use crate::case::Environment;
use crate::exchange::{Reply, Request};
use registrar_harness::TestTable;
use registrar_http::{AccessMode, HttpOptions, HttpService, RouteSet, service};
use registrar_lambda::{EventConfig, handle};
use registrar_registry::Registry;
use registrar_store::{DataKey, Keyring, Runtime};
use serde_json::Value;

/// Both functions behind one kind of source.
#[derive(Debug)]
pub struct Lambda(pub EventSource);

impl EntryPoint for Lambda {
    fn key(&self) -> &'static str {
        match self.0 {
            EventSource::RestApi => "lambda_rest_api",
            EventSource::FunctionUrl => "lambda_function_url",
            EventSource::LoadBalancer => "lambda_load_balancer",
        }
    }

    fn name(&self) -> String {
        match self.0 {
            EventSource::RestApi => "Lambda functions behind a REST API",
            EventSource::FunctionUrl => "Lambda functions behind function URLs",
            EventSource::LoadBalancer => "Lambda functions behind a load balancer",
        }
        .to_owned()
    }

    fn open(&self, environment: &Environment) -> Result<Box<dyn Session>> {
        let source = self.0;
        Functions::open(environment, Split::AsInTemplate, move |request| events::event(source, request))
    }
}

/// The function that reads, given everything.
#[derive(Debug)]
pub struct ReadFunction;

impl EntryPoint for ReadFunction {
    fn key(&self) -> &'static str {
        "lambda_read"
    }

    fn name(&self) -> String {
        "the function that reads".to_owned()
    }

    fn open(&self, environment: &Environment) -> Result<Box<dyn Session>> {
        Functions::open(environment, Split::AllToRead, |request| events::event(EventSource::RestApi, request))
    }
}

/// The function that writes, behind an HTTP API.
#[derive(Debug)]
pub struct HttpApi;

impl EntryPoint for HttpApi {
    fn key(&self) -> &'static str {
        "lambda_http_api"
    }

    fn name(&self) -> String {
        "the function that writes, behind an HTTP API".to_owned()
    }

    fn open(&self, environment: &Environment) -> Result<Box<dyn Session>> {
        Functions::open(environment, Split::AllToWrite, events::http_api)
    }
}

/// Which function receives a request.
#[derive(Clone, Copy, Debug)]
pub(super) enum Split {
    AsInTemplate,
    AllToRead,
    AllToWrite,
}

pub(super) struct Functions<E> {
    split: Split,
    event: E,
    read: HttpService,
    write: HttpService,
    config: EventConfig,
    runtime: tokio::runtime::Runtime,
}

impl<E: Fn(&Request) -> Value + 'static> Functions<E> {
    pub(super) fn open(environment: &Environment, split: Split, event: E) -> Result<Box<dyn Session>> {
        let runtime = runtime()?;
        let table = runtime.block_on(TestTable::DynamoDb.registry(Runtime::system()));
        let settings = settings(environment)?;
        // Uses a key for sensitive metadata, unlike the service in the process. The answers must be equal.
        let store = table.store.with_keys(data_key()?);
        let function = |access| {
            let registry = Registry::new(store.clone(), settings.registry.clone());
            service(registry, HttpOptions { access, ..settings.http.clone() })
        };
        let (read, write) = (function(RouteSet::ReadsOnly), function(RouteSet::All));
        // The size limits of Lambda are tested in `shared/lambda`. Here every answer must be that of the service.
        let config = EventConfig {
            max_answer_bytes: usize::MAX,
            max_alb_answer_bytes: usize::MAX,
            mode: settings.http.auth.mode.unwrap_or(AccessMode::Anonymous),
            ..EventConfig::default()
        };
        Ok(Box::new(Self { split, event, read, write, config, runtime }))
    }

    fn call(&self, function: &HttpService, event: Value) -> Result<Reply> {
        let answer = self.runtime.block_on(handle(function, &self.config, event));
        let answer = answer.map_err(|error| format!("the function failed: {error}"))?;
        events::reply(&serde_json::to_value(answer).map_err(|error| error.to_string())?)
    }
}

impl<E: Fn(&Request) -> Value + 'static> Session for Functions<E> {
    fn send(&mut self, request: &Request) -> Result<Reply> {
        let function = match self.split {
            Split::AsInTemplate if is_read(request) => &self.read,
            Split::AllToRead => &self.read,
            Split::AsInTemplate | Split::AllToWrite => &self.write,
        };
        self.call(function, (self.event)(request))
    }

    fn look(&mut self, request: &Request) -> Result<Reply> {
        self.call(&self.read, events::event(EventSource::RestApi, request))
    }
}

fn data_key() -> Result<Keyring> {
    let key = DataKey::new("conformance", &[7; 32]).map_err(|error| error.to_string())?;
    Keyring::new([key]).map_err(|error| error.to_string())
}

/// The split of `template.yaml`: GET, HEAD, lookup and compatibility are reads.
pub fn is_read(request: &Request) -> bool {
    let (path, _) = request.path_and_query();
    let segments: Vec<_> = path.trim_matches('/').split('/').collect();
    let segments = if let ["contexts", _, rest @ ..] = &*segments { rest } else { &*segments };
    matches!(
        (&*request.method, segments),
        ("GET" | "HEAD", _)
            | (
                "POST",
                ["subjects", _] | ["subjects", _, "validate"] | ["compatibility", ..] | ["associations:batchGet"]
            )
    )
}
