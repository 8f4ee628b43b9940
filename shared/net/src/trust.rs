//! The CA certificates that a client trusts, and its TLS settings.

use hyper_rustls::ConfigBuilderExt;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use rustls::{CertificateError, ClientConfig, RootCertStore};
use std::error::Error;
use std::path::Path;
use std::sync::{Arc, OnceLock};

/// The five public roots of Amazon Trust Services, which certify the endpoints of AWS, as PEM.
pub const AMAZON_ROOTS: &[u8] = include_bytes!("amazon_roots.pem");

/// The variable that replaces the CA certificates for AWS, as in the AWS command line.
const AWS_CA_BUNDLE: &str = "AWS_CA_BUNDLE";

/// The CA certificates that a client trusts. Those of the system are read at the first connection that needs them.
#[derive(Clone, Debug, Default)]
pub enum Trust {
    /// Trusts the CA certificates of the system.
    #[default]
    System,
    /// Trusts only these CA certificates.
    Only(Arc<RootCertStore>),
    /// Trusts Amazon's roots, and falls back to the system's CA certificates once Amazon's have rejected a certificate.
    /// Reading the system's certificates would take most of a Lambda function's start-up time.
    AmazonFirst,
}

impl From<Option<RootCertStore>> for Trust {
    fn from(roots: Option<RootCertStore>) -> Self {
        roots.map_or(Self::System, |roots| Self::Only(roots.into()))
    }
}

impl Trust {
    /// Returns a `Trust` with only the CA certificates in the file that `AWS_CA_BUNDLE` names, or `self` if that
    /// variable is not set.
    pub fn unless_aws_bundle(self, lookup: impl Fn(&str) -> Option<String>) -> Result<Self, String> {
        Ok(aws_bundle(lookup)?.map_or(self, |(_, roots)| Self::Only(roots.into())))
    }
}

/// Reads the file that `AWS_CA_BUNDLE` names, and returns its PEM text and its certificates. Returns `None` if the
/// variable is not set, and fails if the file has no certificate.
pub fn aws_bundle(lookup: impl Fn(&str) -> Option<String>) -> Result<Option<(Vec<u8>, RootCertStore)>, String> {
    let Some(file) = lookup(AWS_CA_BUNDLE).filter(|file| !file.is_empty()) else { return Ok(None) };
    let read = || -> Result<_, Box<dyn Error>> {
        let pem = read_pem(file.as_ref())?;
        let roots = roots_in(&pem)?;
        Ok(Some((pem, roots)))
    };
    read().map_err(|error| format!("{AWS_CA_BUNDLE} {file}: {error}"))
}

/// Returns the message for a certificate of an AWS endpoint that is not accepted.
pub fn bad_aws_certificate(why: &CertificateError) -> String {
    format!(
        "the certificate of the endpoint is not accepted: {why}; {AWS_CA_BUNDLE} may name a file with the CA certificates to trust"
    )
}

/// Reads a PEM file even if it is not UTF-8, because the unused text around its blocks may name a CA in any encoding.
fn read_pem(path: &Path) -> std::io::Result<Vec<u8>> {
    registrar_text::read_latin1(path, registrar_text::MAX_BYTES).map(String::into_bytes)
}

fn roots_in(pem: &[u8]) -> Result<RootCertStore, Box<dyn Error>> {
    let mut roots = RootCertStore::empty();
    for certificate in CertificateDer::pem_slice_iter(pem) {
        roots.add(certificate?).map_err(|_| format!("certificate {} is broken", roots.len() + 1))?;
    }
    if roots.is_empty() { Err("the file has no certificate in PEM form".into()) } else { Ok(roots) }
}

/// Reads the certificates of a PEM file. Fails if it has none.
pub fn read_certificates(path: &Path) -> Result<Vec<CertificateDer<'static>>, String> {
    let pem = read_pem(path).map_err(|error| format!("cannot read {}: {error}", path.display()))?;
    let certificates: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(&pem).collect();
    certificates
        .ok()
        .filter(|all| !all.is_empty())
        .ok_or_else(|| format!("{} is not a PEM file of certificates", path.display()))
}

/// Reads CA certificates from a PEM file.
pub fn read_roots(path: &Path) -> Result<RootCertStore, String> {
    let mut roots = RootCertStore::empty();
    for certificate in read_certificates(path)? {
        roots.add(certificate).map_err(|error| format!("{}: {error}", path.display()))?;
    }
    Ok(roots)
}

/// TLS settings that are made at their first use, so that plain HTTP works on a system without certificates.
#[derive(Debug)]
pub(crate) struct LazyTls {
    trust: Trust,
    client_certificate: Option<Arc<CertifiedKey>>,
    config: OnceLock<Result<Arc<ClientConfig>, String>>,
}

impl LazyTls {
    pub(crate) fn new(trust: Trust, client_certificate: Option<Arc<CertifiedKey>>) -> Self {
        Self { trust, client_certificate, config: OnceLock::new() }
    }

    /// Returns the TLS settings to try if these reject a server's certificate. Only `Trust::AmazonFirst` has such a
    /// fallback, which trusts the CA certificates of the system.
    pub(crate) fn fallback(&self) -> Option<Self> {
        matches!(self.trust, Trust::AmazonFirst).then(|| Self::new(Trust::System, self.client_certificate.clone()))
    }

    /// Whether these TLS settings have been asked for yet, which first builds them.
    pub(crate) fn was_used(&self) -> bool {
        self.config.get().is_some()
    }

    pub(crate) fn config(&self) -> Result<Arc<ClientConfig>, String> {
        self.config.get_or_init(|| self.make().map(Arc::new).map_err(|error| error.to_string())).clone()
    }

    fn make(&self) -> Result<ClientConfig, Box<dyn Error>> {
        let builder = ClientConfig::builder_with_provider(rustls::crypto::ring::default_provider().into());
        let builder = builder.with_safe_default_protocol_versions()?;
        let builder = match &self.trust {
            Trust::System => builder.with_native_roots()?,
            Trust::Only(roots) => builder.with_root_certificates(Arc::clone(roots)),
            Trust::AmazonFirst => builder.with_root_certificates(roots_in(AMAZON_ROOTS)?),
        };
        Ok(match &self.client_certificate {
            Some(pair) => builder.with_client_cert_resolver(Arc::new(SingleCertAndKey::from(Arc::clone(pair)))),
            None => builder.with_no_client_auth(),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_roots_of_amazon_are_five_certificates() {
        assert_eq!(roots_in(AMAZON_ROOTS).unwrap().len(), 5);
    }
}
