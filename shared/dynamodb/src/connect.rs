//! Configures the AWS SDK's client for the DynamoDB table: its endpoint, region, credentials, connections and timeouts.

use crate::headers::FewerHeaders;
use crate::{ConnectionPool, DynamoDb};
use aws_credential_types::provider::SharedCredentialsProvider;
use aws_sdk_dynamodb::Client;
use aws_sdk_dynamodb::config::retry::RetryConfig;
use aws_sdk_dynamodb::config::timeout::TimeoutConfig;
use aws_sdk_dynamodb::config::{BehaviorVersion, Config, IdentityCache, Region, StalledStreamProtectionConfig};
use aws_smithy_runtime_api::client::http::SharedHttpClient;
use registrar_net::AwsEndpoint;
use registrar_store::Runtime;
use std::time::Duration;

/// The time limit of one attempt at a call to DynamoDB, so that a lost packet cannot use up the time of the request.
pub(crate) const ATTEMPT_TIMEOUT: Duration = Duration::from_secs(5);
pub(crate) const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);

/// The settings for reaching a DynamoDB table: its name, endpoint, region, credentials and connections.
#[derive(Clone, Debug, Default)]
pub struct Connection {
    /// The table's name.
    pub table: String,
    /// The settings that choose DynamoDB's endpoint: a variant of the region's own, or another URL.
    pub endpoint: AwsEndpoint,
    /// The AWS region. If it is `None`, a default region is used, and a warning names it.
    pub region: Option<String>,
    /// The provider of AWS credentials, which is asked anew for each call. Without it, calls fail before they are sent.
    pub credentials: Option<SharedCredentialsProvider>,
    /// The pool of HTTP connections to DynamoDB.
    pub pool: ConnectionPool,
    /// An HTTP client that replaces the connection pool, for tests.
    pub http_client: Option<SharedHttpClient>,
}

impl DynamoDb {
    /// Configures the AWS SDK's client for the table. No request is sent yet.
    pub fn connect(connection: Connection, runtime: &Runtime) -> Self {
        let http_client = connection.http_client.unwrap_or_else(|| connection.pool.http_client());
        let timeouts = TimeoutConfig::builder()
            .connect_timeout(CONNECT_TIMEOUT)
            .operation_attempt_timeout(ATTEMPT_TIMEOUT)
            .build();
        let mut config = Config::builder()
            .behavior_version(BehaviorVersion::latest())
            .region(Region::new(connection.region.unwrap_or_else(default_region)))
            .http_client(http_client)
            // The store makes all retries: the SDK knows neither the deadline nor cancelled transactions.
            .retry_config(RetryConfig::disabled())
            // The SDK's cache renews credentials inside a call, so a cancelled call would cancel the renewal.
            .identity_cache(IdentityCache::no_cache())
            .interceptor(FewerHeaders)
            .timeout_config(timeouts)
            .stalled_stream_protection(StalledStreamProtectionConfig::disabled())
            .sleep_impl(runtime.sleep.clone())
            .time_source(runtime.clock.clone());

        let AwsEndpoint { url, use_fips, use_dual_stack, account_id_mode } = connection.endpoint;
        if let Some(url) = url {
            // The SDK refuses every call if it gets an address together with the other settings.
            config = config.endpoint_url(url);
        } else {
            config = config.use_fips(use_fips).use_dual_stack(use_dual_stack);
            config.set_account_id_endpoint_mode(account_id_mode.and_then(|mode| {
                mode.parse().inspect_err(|error| tracing::warn!(%error, "AWS_ACCOUNT_ID_ENDPOINT_MODE is ignored")).ok()
            }));
        }

        if let Some(credentials) = connection.credentials {
            config = config.credentials_provider(credentials);
        }
        Self { client: Client::from_conf(config.build()), table: connection.table, pool: connection.pool }
    }

    /// Returns the AWS SDK's DynamoDB client, for operations that this type does not offer.
    pub const fn client(&self) -> &Client {
        &self.client
    }
}

/// Warns that no region is set, and returns the one that is used instead.
pub fn default_region() -> String {
    let region = AwsEndpoint::DEFAULT_REGION;
    tracing::warn!("no AWS region is set, so {region} is used; set AWS_REGION, a region in the profile, or --region");
    region.to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;
    use aws_credential_types::Credentials;
    use aws_smithy_runtime_api::client::http::{
        HttpConnector, HttpConnectorFuture, SharedHttpConnector, http_client_fn,
    };
    use aws_smithy_runtime_api::client::orchestrator::HttpRequest;
    use aws_smithy_runtime_api::client::result::ConnectorError;
    use std::sync::{Arc, OnceLock};

    /// Checks the headers of a request, notes its address, and sends nothing.
    #[derive(Clone, Debug, Default)]
    struct Addressed(Arc<OnceLock<String>>);

    impl HttpConnector for Addressed {
        fn call(&self, request: HttpRequest) -> HttpConnectorFuture {
            let mut names: Vec<_> = request.headers().iter().map(|(name, _)| name).collect();
            names.sort_unstable();
            assert_eq!(names.join(" "), "authorization content-length content-type user-agent x-amz-date x-amz-target");

            self.0.get_or_init(|| request.uri().to_owned());
            HttpConnectorFuture::ready(Err(ConnectorError::user("not sent".into())))
        }
    }

    async fn address(region: &str, endpoint: AwsEndpoint) -> String {
        let noted = Addressed::default();
        let connector = SharedHttpConnector::new(noted.clone());
        let credentials =
            Credentials::builder().access_key_id("test").secret_access_key("test").account_id("111122223333");
        let connection = Connection {
            table: "schemas".to_owned(),
            endpoint,
            region: Some(region.to_owned()),
            credentials: Some(SharedCredentialsProvider::new(credentials.provider_name("test").build())),
            pool: ConnectionPool::default(),
            http_client: Some(http_client_fn(move |_, _| connector.clone())),
        };
        DynamoDb::connect(connection, &Runtime::system()).client().list_tables().send().await.unwrap_err();
        noted.0.get().unwrap().clone()
    }

    #[tokio::test]
    async fn the_settings_choose_the_endpoint() {
        let plain = || AwsEndpoint { account_id_mode: Some("disabled".to_owned()), ..AwsEndpoint::default() };
        let fips = || AwsEndpoint { use_fips: true, ..plain() };
        for (region, endpoint, expected) in [
            ("eu-west-1", AwsEndpoint::default(), "https://111122223333.ddb.eu-west-1.amazonaws.com/"),
            ("eu-west-1", plain(), "https://dynamodb.eu-west-1.amazonaws.com/"),
            ("us-east-2", fips(), "https://dynamodb-fips.us-east-2.amazonaws.com/"),
            ("eu-west-1", AwsEndpoint { use_dual_stack: true, ..plain() }, "https://dynamodb.eu-west-1.api.aws/"),
            ("eusc-de-east-1", plain(), "https://dynamodb.eusc-de-east-1.amazonaws.eu/"),
            ("us-east-2", fips().unless(Some("http://127.0.0.1:1".to_owned())), "http://127.0.0.1:1/"),
        ] {
            assert_eq!(address(region, endpoint).await, expected);
        }
    }
}
