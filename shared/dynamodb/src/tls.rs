//! HTTPS to DynamoDB: which certificates are trusted, and the connections that use them.

use crate::ConnectionPool;
use crate::connect::{ATTEMPT_TIMEOUT, CONNECT_TIMEOUT};
use crate::proxy_fallback::ProxyFallback;
use aws_smithy_runtime_api::client::http::SharedHttpConnector;
use registrar_net::aws::SdkConnector;
use registrar_net::{ClientOptions, HttpsClient, LookupLimit, Proxies, Trust};
use std::time::Duration;

/// The CA certificates that the connections to AWS trust. The default is those of the system.
#[derive(Clone, Debug, Default)]
pub struct CaCertificates(Trust);

impl CaCertificates {
    /// Reads the PEM file that `AWS_CA_BUNDLE` names. It replaces the CA certificates of the system, as in the AWS
    /// command line.
    ///
    /// # Errors
    /// One line, if the file cannot be read, has no certificate, or has a broken one.
    pub fn from_environment(lookup: impl Fn(&str) -> Option<String>) -> Result<Self, String> {
        Trust::System.unless_aws_bundle(lookup).map(Self)
    }

    /// Returns these CA certificates in the form that an HTTPS client for other AWS services takes.
    pub fn trust(&self) -> Trust {
        self.0.clone()
    }

    /// Returns the connection pool for a server or a command. It uses the environment's proxy if the table cannot be
    /// reached directly.
    pub fn pool_with_proxy(self) -> ConnectionPool {
        // Both routes fit into one attempt, so that its error names the causes of both.
        let options = ClientOptions::new(self.trust(), ATTEMPT_TIMEOUT);
        let fallback = ProxyFallback::new(ClientOptions { connect_timeout: CONNECT_TIMEOUT, ..options });
        let trial = direct_client(self.trust(), LookupLimit::Connect);
        let direct = direct_client(self.0, LookupLimit::Request);
        ConnectionPool::new(move || fallback.behind(new_connections(&direct), new_connections(&trial)))
    }

    /// Returns a pool of connections to DynamoDB that never use a proxy.
    pub(crate) fn pool(self) -> ConnectionPool {
        let direct = direct_client(self.0, LookupLimit::Request);
        ConnectionPool::new(move || new_connections(&direct))
    }

    /// Returns the connection pool for a Lambda function. Without `AWS_CA_BUNDLE`, it trusts Amazon's root
    /// certificates, and loads the system's only if a server's certificate fails that check.
    pub fn pool_for_function(self) -> ConnectionPool {
        match self.0 {
            Trust::System => Self(Trust::AmazonFirst).pool(),
            _ => self.pool(),
        }
    }
}

/// Returns a client without a proxy. It limits only the time to connect, because the SDK limits each attempt.
fn direct_client(trust: Trust, lookup: LookupLimit) -> HttpsClient {
    let options = ClientOptions::new(trust, Duration::MAX);
    HttpsClient::new(ClientOptions { proxies: Proxies::default(), connect_timeout: CONNECT_TIMEOUT, lookup, ..options })
}

fn new_connections(client: &HttpsClient) -> SharedHttpConnector {
    SharedHttpConnector::new(SdkConnector(client.with_unmanaged_pool()))
}
