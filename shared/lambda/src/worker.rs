//! Initializes a Lambda function that does background work and serves no HTTP requests, and lets it call Secrets
//! Manager and EventBridge.

use crate::aws_identity::function_identity;
use crate::function::Function;
use crate::run::{InitError, init, start_logging, variable};
use crate::secrets;
use registrar_aws::{AwsClient, AwsService};
use registrar_http::{CodecOptions, HttpService, RouteSet};
use registrar_settings::{SettingInfo, Values, declared};
use registrar_store::Store;
use serde_json::Value;
use std::time::Duration;
use tokio::time::timeout;

const EVENTS: AwsService =
    AwsService { name: "events", target: "AWSEvents", endpoint_variable: declared::REGISTRAR_EVENTS_ENDPOINT.name() };
const TIMEOUT: Duration = Duration::from_secs(10);

/// An initialized Lambda function that does background work, and serves no HTTP requests.
pub struct Worker {
    /// The registry's HTTP service, with only the routes that read.
    pub service: HttpService,
    /// The store over the registry's table, with the keys that decrypt sensitive values.
    pub store: Store,
    /// The values of the function's settings, read from its environment variables.
    pub values: Values,
    function: Function,
}

impl Worker {
    /// Starts the log and opens the table, as [`run`](crate::run) does.
    pub async fn start() -> Result<Self, InitError> {
        start_logging();
        let values = Values::from_variables(SettingInfo::is_for_functions, variable);
        let values = values.map_err(|error| InitError(error.to_string()))?;
        let function = init(RouteSet::ReadsOnly, CodecOptions::default(), None, variable).await?;
        Ok(Self { service: function.service.clone(), store: function.store.clone(), values, function })
    }

    /// Writes metrics and traces. Call it at the end of each invocation.
    pub async fn finish(&self) {
        self.function.after_invocation.run(&self.store, &self.service).await;
    }

    /// Reads the current value of a secret of Secrets Manager, in one attempt.
    pub async fn secret(&self, arn: &str) -> Result<Vec<u8>, String> {
        secrets::value(&client_of(secrets::SERVICE).await?, arn).await
    }
}

/// Calls an operation of EventBridge, in one attempt.
pub async fn call_event_bridge(operation: &str, request: &Value) -> Result<Value, String> {
    let response = timeout(TIMEOUT, client_of(EVENTS).await?.call(operation, request)).await;
    response.map_err(|_| "EventBridge did not respond in time")?.map_err(|error| error.to_string())
}

async fn client_of(service: AwsService) -> Result<AwsClient, String> {
    AwsClient::new(service, &function_identity().await?, &variable)
}
