//! HTTPS to AWS: which certificates are trusted.

use crate::ConnectionPool;
use crate::connect::{ATTEMPT_TIMEOUT, CONNECT_TIMEOUT};
use crate::late_roots::LateRoots;
use crate::proxy_fallback::ProxyFallback;
use aws_smithy_http_client::Connector;
use aws_smithy_http_client::tls::rustls_provider::CryptoMode;
use aws_smithy_http_client::tls::{Provider, TlsContext, TrustStore};
use aws_smithy_runtime_api::client::http::{HttpConnectorSettings, SharedHttpConnector};
use registrar_net::{AMAZON_ROOTS, ClientOptions, Trust, aws_bundle};
use registrar_store::Runtime;
use std::error::Error;
use std::sync::Arc;

const PROVIDER: Provider = Provider::Rustls(CryptoMode::Ring);

/// The certificate authorities that are trusted. The default is those of the system.
#[derive(Clone, Debug, Default)]
pub struct CaCertificates {
    /// Those of a bundle, for the SDK's client.
    context: Option<TlsContext>,
    /// The same, for our own client.
    trust: Trust,
}

impl CaCertificates {
    /// Reads the PEM file that `AWS_CA_BUNDLE` names. It replaces the authorities of the system, as in the AWS command
    /// line.
    ///
    /// # Errors
    /// One line, if the file cannot be read, has no certificate, or has a broken one.
    pub fn from_environment(lookup: impl Fn(&str) -> Option<String>) -> Result<Self, String> {
        // The client of the SDK panics on a broken certificate, which `aws_bundle` refuses.
        let Some((pem, roots)) = aws_bundle(lookup)? else { return Ok(Self::default()) };
        let context = trusting(&pem).map_err(|error| error.to_string())?;
        Ok(Self { context: Some(context), trust: Some(roots).into() })
    }

    /// Returns the same authorities for other requests to AWS.
    pub fn trust(&self) -> Trust {
        self.trust.clone()
    }

    /// Returns the connections of a server or a command, which use the environment's proxy if the table is not reached
    /// directly.
    pub fn pool_with_proxy(self) -> ConnectionPool {
        // Both routes fit into one attempt, so that its error names the causes of both.
        let options = ClientOptions::new(self.trust, ATTEMPT_TIMEOUT);
        let fallback = ProxyFallback::new(ClientOptions { connect_timeout: CONNECT_TIMEOUT, ..options });
        let context = self.context.unwrap_or_default();
        ConnectionPool::new(move || fallback.behind(SharedHttpConnector::new(connector(context.clone()))))
    }

    pub(crate) fn pool(self) -> ConnectionPool {
        let context = self.context.unwrap_or_default();
        ConnectionPool::new(move || SharedHttpConnector::new(connector(context.clone())))
    }

    /// Returns the connections of a function. Without a bundle it trusts the roots of Amazon, and those of the system
    /// only after a certificate that these do not certify.
    pub fn pool_for_function(self) -> ConnectionPool {
        if self.context.is_some() {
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
