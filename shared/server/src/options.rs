//! The settings of `serve`, checked against each other.

use crate::configuration::Configuration;
use crate::confluent::ConfluentSettings;
use crate::place::DataLocation;
use crate::tls::TlsFiles;
use registrar_http::ServerSettings;
use registrar_settings::{Origin, Values, declared};
use std::path::PathBuf;

/// The validated settings with which [`serve`](crate::serve) runs the server.
#[derive(Debug)]
pub struct ServeOptions {
    /// The host and port on which the server listens.
    pub listen: String,
    /// Where the registry keeps its data: in a folder, in memory or in a DynamoDB table.
    pub place: DataLocation,
    /// The file with the keys that encrypt and decrypt the sensitive metadata of schemas (`--key-file`).
    pub key_file: Option<PathBuf>,
    /// The absolute path of the file that gets a copy of the audit events.
    pub(crate) audit_file: Option<PathBuf>,
    /// The certificate and key files for TLS; `None` for plain HTTP.
    pub(crate) tls: Option<TlsFiles>,
    /// The settings of the registry and of its HTTP service.
    pub settings: ServerSettings,
    /// Lines for the log about settings that are ignored.
    pub(crate) warnings: Vec<String>,
    /// Whether any setting was given under its name in Confluent Schema Registry.
    pub(crate) replaces_confluent: bool,
}

impl ServeOptions {
    /// Builds and validates the options of `serve`. Settings under Confluent's names apply where ours are not given.
    /// An error includes the configuration's warnings, because a mistyped name may be its cause.
    pub fn read(Configuration { values, warnings, near_miss }: Configuration) -> Result<Self, String> {
        if let Some(error) = near_miss {
            return Err(error);
        }

        match Self::check(values) {
            Ok(mut options) => {
                options.warnings.extend(warnings);
                Ok(options)
            }
            Err(error) => Err([vec![error], warnings].concat().join("\nwarning: ")),
        }
    }

    /// Returns the URL at which a command on this machine reaches the server. Returns `None` if neither
    /// `REGISTRAR_LISTEN` nor any of Confluent's settings is given.
    pub fn local_url(&self) -> Option<String> {
        if !self.replaces_confluent && self.settings.http.values.origin(&declared::REGISTRAR_LISTEN).is_none() {
            return None;
        }

        let scheme = if self.tls.is_some() { "https" } else { "http" };
        let (host, port) = self.listen.rsplit_once(':')?;
        let host = match host {
            "0.0.0.0" => "127.0.0.1",
            "[::]" => "[::1]",
            named => named,
        };
        Some(format!("{scheme}://{host}:{port}{}", self.settings.http.base_path))
    }

    /// Builds the options of `serve`, and checks the settings against each other. A setting under Confluent's name
    /// applies only where ours is not given.
    fn check(mut values: Values) -> Result<Self, String> {
        let confluent = ConfluentSettings::read(values.get(&declared::REGISTRAR_PROPERTIES).as_deref())?;
        values.fill_from(confluent.values.clone());

        let tls = tls_files(&values)?;
        let certificate_rules = &declared::REGISTRAR_CERTIFICATE_RULES;
        let verifies_clients = tls.as_ref().is_some_and(|tls| tls.client_ca.is_some());
        if verifies_clients && values.origin(certificate_rules).is_none() {
            values.set(certificate_rules, "DEFAULT", Origin::Variable).map_err(|error| error.to_string())?;
        }

        let mut settings = ServerSettings::read(&values).map_err(|error| error.to_string())?;
        settings.registry.may_replace_another = confluent.has_kafkastore;
        crate::access::check_settings(&settings.http.auth)?;

        let audit_file = values.get(&declared::REGISTRAR_AUDIT_FILE).map(std::path::absolute).transpose();
        let listen = values.get(&declared::REGISTRAR_LISTEN);
        let is_listen_given = values.origin(&declared::REGISTRAR_LISTEN).is_some();
        let explicit_listen = is_listen_given.then(|| listen.clone());

        let mut warnings = Vec::new();
        let ignored_names = confluent.ignored.join(", ");
        if !ignored_names.is_empty() {
            warnings.push(format!("these settings do not apply to registrar and are ignored: {ignored_names}"));
        }

        Ok(Self {
            listen: confluent.listen(explicit_listen, tls.is_some())?.unwrap_or(listen),
            replaces_confluent: confluent.are_given,
            place: DataLocation::read(&values)?,
            key_file: values.get(&declared::REGISTRAR_KEY_FILE).map(PathBuf::from),
            audit_file: audit_file.map_err(|error| format!("--audit-file: {error}"))?,
            tls,
            settings,
            warnings,
        })
    }
}

/// Returns the certificate and key files for TLS that the settings name; `None` for plain HTTP.
fn tls_files(values: &Values) -> Result<Option<TlsFiles>, &'static str> {
    let files = [&declared::REGISTRAR_TLS_CERT, &declared::REGISTRAR_TLS_KEY, &declared::REGISTRAR_TLS_CLIENT_CA];
    let client_auth = &declared::REGISTRAR_TLS_CLIENT_AUTH;
    match (files.map(|file| values.get(file)), values.origin(client_auth)) {
        ([None, None, None], None) => Ok(None),
        ([None, ..] | [_, None, _], _) => Err("TLS needs both --tls-cert and --tls-key"),
        // An error about a missing file would print the key as its name.
        ([_, Some(key), _], _) if key.contains("PRIVATE KEY") => Err("--tls-key takes the name of a file, not the key"),
        ([.., None], Some(_)) => Err("--tls-client-auth needs --tls-client-ca"),
        ([Some(certificate), Some(key), client_ca], _) => Ok(Some(TlsFiles {
            certificate: certificate.into(),
            key: key.into(),
            client_ca: client_ca.map(Into::into),
            is_client_certificate_optional: values.get(client_auth) == "optional",
        })),
    }
}
