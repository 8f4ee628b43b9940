//! Reads the settings of a Lambda function from its environment variables: those that it shares with `serve`, and those
//! about the senders of its events. Authentication is required by default.

use crate::{EventConfig, event_sources, kek_keys};
use registrar_http::{AccessMode, RouteSet, ServerSettings};
use registrar_settings::{Readers, SettingError, SettingInfo, Values, declared};

/// The authentication settings that a Lambda function refuses. Each instance would compute the bcrypt hashes of an
/// htpasswd file again, and a function has no connection whose address could identify a proxy.
const ONLY_FOR_SERVE: [&str; 3] = [
    declared::REGISTRAR_HTPASSWD_FILE.name(),
    declared::REGISTRAR_PROXIES.name(),
    declared::REGISTRAR_FORWARDERS.name(),
];
const LOCAL_KMS: &str = declared::REGISTRAR_LOCAL_KMS_SECRET.name();

/// Reads a Lambda function's settings from its variables: those that every server has, and those for its events. An
/// error names the variable.
pub(crate) fn read(
    access: RouteSet,
    lookup: &impl Fn(&str) -> Option<String>,
) -> Result<(ServerSettings, EventConfig), String> {
    if let Some(name) = ONLY_FOR_SERVE.into_iter().find(|name| lookup(name).is_some()) {
        return Err(format!("{name} is only for serve; use keys or tokens"));
    }
    if lookup(LOCAL_KMS).is_some_and(|secret| !secret.trim().is_empty()) {
        return Err(format!("{LOCAL_KMS} is only for serve; use {}", kek_keys::VARIABLE));
    }

    let values = Values::from_variables(SettingInfo::is_for_functions, lookup).map_err(|error| message(&error))?;
    let mut settings = ServerSettings::read(&values).map_err(|error| message(&error))?;
    let http = &mut settings.http;
    http.access = access;
    http.telemetry.log_warning();

    // Instances share no counter, so they cannot limit the rate of requests.
    http.auth.requests_per_second = 0;
    let megabytes = lookup("AWS_LAMBDA_FUNCTION_MEMORY_SIZE").and_then(|text| text.parse::<u32>().ok());
    http.response_cache.bytes = values.response_cache_bytes(megabytes.map(|size| u64::from(size) * 1_000_000));

    let mode = *http.auth.mode.get_or_insert(AccessMode::Keys);
    let may_write = access == RouteSet::All && !http.replica;
    let config = EventConfig {
        base_path: std::mem::take(&mut http.base_path),
        fronts: event_sources::parse(&values.get(&declared::REGISTRAR_FRONTS), mode, may_write)?,
        mode,
        load_balancer_mtls: values.get(&declared::REGISTRAR_LOAD_BALANCER_MTLS),
        is_sam_local: lookup("AWS_SAM_LOCAL").is_some_and(|value| value == "true"),
        ..EventConfig::default()
    };
    Ok((settings, config))
}

/// Returns the message for an invalid setting. For one that only functions have, it reads `NAME: 'VALUE' is not ...`,
/// like the message for an invalid event source.
fn message(error: &SettingError) -> String {
    match declared::by_name(error.name).map(|setting| setting.about().readers) {
        Some(Readers::Functions) => format!("{}: '{}' is not {}", error.name, error.value, error.values),
        _ => error.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::AcceptedSource;

    #[test]
    fn without_settings_a_function_needs_keys_and_a_rest_api() {
        let (settings, config) = read(RouteSet::All, &|_| None).unwrap();
        assert_eq!((settings.http.auth.mode, settings.http.auth.requests_per_second), (Some(AccessMode::Keys), 0));
        assert_eq!((config.fronts, config.load_balancer_mtls), (vec![AcceptedSource::RestApi], false));
    }

    #[test]
    fn the_response_cache_gets_an_eighth_of_the_memory_unless_its_size_is_set() {
        for (megabytes, set, bytes) in [
            ("128", None, 16_000_000),
            ("512", None, 64_000_000),
            ("10240", None, 256_000_000),
            ("128", Some("40000000"), 40_000_000),
        ] {
            let lookup = |name: &str| match name {
                "AWS_LAMBDA_FUNCTION_MEMORY_SIZE" => Some(megabytes.to_owned()),
                "REGISTRAR_RESPONSE_CACHE_BYTES" => set.map(str::to_owned),
                _ => None,
            };
            assert_eq!(read(RouteSet::All, &lookup).unwrap().0.http.response_cache.bytes, bytes);
        }
    }

    #[test]
    fn settings_that_a_function_cannot_keep_stop_it() {
        for (access, variables, expected) in [
            (RouteSet::All, "HTPASSWD_FILE=users", "REGISTRAR_HTPASSWD_FILE is only for serve"),
            (RouteSet::All, "PROXIES=10.0.0.1", "REGISTRAR_PROXIES is only for serve"),
            (RouteSet::All, "LOCAL_KMS_SECRET=s", "REGISTRAR_LOCAL_KMS_SECRET is only for serve"),
            (RouteSet::All, "LOAD_BALANCER_MTLS=on", "'on' is not true or false"),
            (RouteSet::All, "FRONTS=http-api", "'http-api' is not one of rest-api, function-url, "),
            (RouteSet::All, "FRONTS=rest-api,function-url ACCESS=iam", "function-url needs REGISTRAR_ACCESS=keys"),
            (RouteSet::All, "FRONTS=load-balancer ACCESS=authorizer", "load-balancer needs REGISTRAR_ACCESS=keys"),
            (RouteSet::All, "FRONTS=audit-schedule REPLICA=true", "not for a replica"),
            (RouteSet::ReadsOnly, "FRONTS=key-use-log", "only for the write function"),
        ] {
            let lookup = |name: &str| {
                let name = name.strip_prefix("REGISTRAR_")?;
                variables.split(' ').find_map(|pair| pair.strip_prefix(name)?.strip_prefix('=')).map(str::to_owned)
            };
            let error = read(access, &lookup).map(drop).unwrap_err();
            assert!(error.contains(expected), "{error}");
        }
    }
}
