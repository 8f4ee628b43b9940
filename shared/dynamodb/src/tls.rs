//! HTTPS to AWS: which certificates are trusted.

use crate::ConnectionPool;
use crate::connect::CONNECT_TIMEOUT;
use crate::late_roots::LateRoots;
use aws_smithy_http_client::tls::rustls_provider::CryptoMode;
use aws_smithy_http_client::tls::{Provider, TlsContext, TrustStore};
use aws_smithy_http_client::{Builder, Connector};
use aws_smithy_runtime_api::client::http::{HttpConnectorSettings, SharedHttpClient, SharedHttpConnector};
use registrar_net::{AMAZON_ROOTS, aws_bundle};
use registrar_store::Runtime;
use std::error::Error;
use std::sync::Arc;

const PROVIDER: Provider = Provider::Rustls(CryptoMode::Ring);

/// The certificate authorities that are trusted. The default is those of the system.
#[derive(Clone, Debug, Default)]
pub struct CaCertificates(Option<TlsContext>);

impl CaCertificates {
    /// Reads the PEM file that `AWS_CA_BUNDLE` names. It replaces the authorities of the system, as in the AWS command line.
    ///
    /// # Errors
    /// One line, if the file cannot be read, has no certificate, or has a broken one.
    pub fn from_environment(lookup: impl Fn(&str) -> Option<String>) -> Result<Self, String> {
        // The client of the SDK panics on a broken certificate, which `aws_bundle` refuses.
        let context = aws_bundle(lookup)?.map(|(pem, _)| trusting(&pem)).transpose();
        context.map(Self).map_err(|error| error.to_string())
    }

    /// Returns a client for the SDK's sources of credentials.
    pub fn client(&self) -> SharedHttpClient {
        Builder::new().tls_provider(PROVIDER).tls_context(self.0.clone().unwrap_or_default()).build_https()
    }

    /// Returns the connections of a server or a command.
    pub fn pool(self) -> ConnectionPool {
        let context = self.0.unwrap_or_default();
        ConnectionPool::new(move || SharedHttpConnector::new(connector(context.clone())))
    }

    /// Returns the connections of a function. Without a bundle it trusts the roots of Amazon, and those of the system only after a
    /// certificate that these do not certify.
    pub fn pool_for_function(self) -> ConnectionPool {
        if self.0.is_some() {
            return self.pool();
        }
        ConnectionPool::new(|| {
            SharedHttpConnector::new(LateRoots {
                first: connector(trusting(AMAZON_ROOTS).unwrap_or_default()),
                second: Arc::default(),
                make_second: || connector(TlsContext::default()),
            })
        })
    }
}

fn trusting(pem: &[u8]) -> Result<TlsContext, Box<dyn Error>> {
    Ok(TlsContext::builder().with_trust_store(TrustStore::empty().with_pem_certificate(pem)).build()?)
}

fn connector(context: TlsContext) -> Connector {
    let settings = HttpConnectorSettings::builder().connect_timeout(CONNECT_TIMEOUT).build();
    let builder = Connector::builder().connector_settings(settings).sleep_impl(Runtime::system().sleep);
    builder.tls_provider(PROVIDER).tls_context(context).build()
}
