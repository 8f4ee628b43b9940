//! Builds a server's settings from the values that `registrar-settings` has read. This module handles those that need a
//! parser or a file.

mod access;
mod pages;

pub use pages::is_loopback;

use crate::{AllowedOrigins, HttpOptions, ResponseCacheOptions, ResponseHeaders, Telemetry};
use registrar_registry::{Destinations, LocalKeyProvider, Settings};
use registrar_settings::{SettingError, SettingInfo, Values, declared};
use std::sync::Arc;

/// The settings of a server's registry and HTTP layer. They do not say where the data is stored.
#[derive(Clone, Debug, Default)]
pub struct ServerSettings {
    /// The settings of the registry's operations.
    pub registry: Settings,
    /// The settings of the HTTP layer.
    pub http: HttpOptions,
}

impl ServerSettings {
    /// Reads the settings from the environment variables that `lookup` returns. A missing or empty variable leaves its
    /// setting at the default.
    pub fn from_environment(lookup: impl Fn(&str) -> Option<String>) -> Result<Self, SettingError> {
        Self::read(&Values::from_variables(SettingInfo::is_for_serve, lookup)?)
    }

    /// Builds the server's settings from `values`, and reads the files that they name.
    pub fn read(values: &Values) -> Result<Self, SettingError> {
        Ok(Self { registry: registry(values)?, http: http(values)? })
    }
}

fn registry(values: &Values) -> Result<Settings, SettingError> {
    let mut settings = Settings::new(values);
    let provider = |secret: &str| LocalKeyProvider::new(secret).ok_or(None);
    if let Some(provider) = values.parse(&declared::REGISTRAR_LOCAL_KMS_SECRET, provider)? {
        settings.key_providers.push(Arc::new(provider));
    }
    let destinations =
        values.parse(&declared::REGISTRAR_EXPORTER_DESTINATIONS, |text| Ok(Destinations::parse(text)?))?;
    settings.exporter_destinations = destinations.unwrap_or_default();
    Ok(settings)
}

fn http(values: &Values) -> Result<HttpOptions, SettingError> {
    let headers = values.parse(&declared::REGISTRAR_RESPONSE_HEADERS, |text| Ok(ResponseHeaders::parse(text)?))?;
    let origins = values.parse(&declared::REGISTRAR_ALLOWED_ORIGINS, |text| Ok(AllowedOrigins::parse(text)?))?;
    Ok(HttpOptions {
        auth: access::read(values)?,
        response_cache: ResponseCacheOptions::read(values),
        pages: pages::read(values)?,
        telemetry: Telemetry::read(values),
        response_headers: headers.unwrap_or_default(),
        allowed_origins: origins.unwrap_or_default(),
        ..HttpOptions::new(values)
    })
}

#[cfg(test)]
mod tests;
