//! Loads the certificate and key with which `serve` speaks TLS 1.2 and 1.3, and loads them again when their files
//! change.

use registrar_identity::{FileStamp, read_secret_file};
use registrar_net::{read_certificates, read_roots};
use rustls::ServerConfig;
use rustls::crypto::ring::default_provider;
use rustls::pki_types::PrivateKeyDer;
use rustls::pki_types::pem::PemObject;
use rustls::server::danger::ClientCertVerifier;
use rustls::server::{NoServerSessionStorage, WebPkiClientVerifier};
use rustls::version::{TLS12, TLS13};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, PoisonError};
use tokio_rustls::TlsAcceptor;

/// The paths of the PEM files with which the server speaks TLS, and whether a client may omit its certificate.
#[derive(Debug)]
pub(crate) struct TlsFiles {
    pub(crate) certificate: PathBuf,
    pub(crate) key: PathBuf,
    pub(crate) client_ca: Option<PathBuf>,
    pub(crate) is_client_certificate_optional: bool,
}

type Stamps = [Option<FileStamp>; 3];

pub(crate) struct Tls {
    files: TlsFiles,
    last_good: Mutex<LoadedFiles>,
}

struct LoadedFiles {
    stamps: Stamps,
    acceptor: TlsAcceptor,
    /// The last error from reloading the TLS files since these were loaded. It is kept so that it is logged only once.
    failure: Option<String>,
}

impl Tls {
    pub(crate) fn open(files: TlsFiles) -> Result<Self, String> {
        Ok(Self { last_good: Mutex::new(files.load()?), files })
    }

    /// Returns the TLS acceptor for a new connection, after reloading the certificate and key files if they have
    /// changed. Files that are broken, or only half replaced, leave the last good ones in use.
    pub(crate) fn acceptor(&self) -> TlsAcceptor {
        let mut last_good = self.last_good.lock().unwrap_or_else(PoisonError::into_inner);
        if self.files.stamps() != last_good.stamps {
            match self.files.load() {
                Ok(loaded) => {
                    tracing::info!("the changed TLS files are in use");
                    *last_good = loaded;
                }
                Err(error) if last_good.failure.as_ref() == Some(&error) => {}
                Err(error) => {
                    tracing::warn!(error, "the earlier TLS files stay in use");
                    last_good.failure = Some(error);
                }
            }
        }
        last_good.acceptor.clone()
    }
}

impl TlsFiles {
    fn stamps(&self) -> Stamps {
        [Some(&self.certificate), Some(&self.key), self.client_ca.as_ref()].map(|path| FileStamp::of(path?))
    }

    fn load(&self) -> Result<LoadedFiles, String> {
        let stamps = self.stamps();
        // The error of the parser may quote the key.
        let key = PrivateKeyDer::from_pem_slice(&read_secret_file(&self.key)?)
            .map_err(|_| format!("{} is not a PEM file of a private key without a password", self.key.display()))?;
        let mut config = ServerConfig::builder_with_provider(default_provider().into())
            .with_protocol_versions(&[&TLS13, &TLS12])
            .map_err(|error| error.to_string())?
            .with_client_cert_verifier(self.client_verifier()?)
            .with_single_cert(read_certificates(&self.certificate)?, key)
            .map_err(|error| {
                format!("cannot use {} with {}: {error}", self.key.display(), self.certificate.display())
            })?;
        config.alpn_protocols = vec![b"http/1.1".into(), b"http/1.0".into()];
        if self.client_ca.is_some() {
            // A resumed session skips the check of the certificate, which may have expired.
            config.session_storage = Arc::new(NoServerSessionStorage {});
        }
        Ok(LoadedFiles { stamps, acceptor: Arc::new(config).into(), failure: None })
    }

    fn client_verifier(&self) -> Result<Arc<dyn ClientCertVerifier>, String> {
        let Some(path) = &self.client_ca else { return Ok(WebPkiClientVerifier::no_client_auth()) };
        let builder = WebPkiClientVerifier::builder_with_provider(read_roots(path)?.into(), default_provider().into());
        let builder = if self.is_client_certificate_optional { builder.allow_unauthenticated() } else { builder };
        builder.build().map_err(|error| format!("{}: {error}", path.display()))
    }
}
