//! The settings of a function: those of every server, closed by default, and those of its fronts.

use crate::{EventConfig, fronts, kek_keys};
use registrar_http::{Access, AccessMode, ServerSettings, Telemetry};

/// A bcrypt hash would be computed again by each instance, and a function has no connection whose address names a proxy.
const ONLY_FOR_SERVE: [&str; 3] = ["REGISTRAR_HTPASSWD_FILE", "REGISTRAR_PROXIES", "REGISTRAR_FORWARDERS"];
const MTLS: &str = "REGISTRAR_LOAD_BALANCER_MTLS";

/// Reads the environment. An error names the variable.
pub(crate) fn read(
    access: Access,
    lookup: &impl Fn(&str) -> Option<String>,
) -> Result<(ServerSettings, EventConfig), String> {
    if let Some(name) = ONLY_FOR_SERVE.into_iter().find(|name| lookup(name).is_some()) {
        return Err(format!("{name} is only for serve; use keys or tokens"));
    }
    let mut settings = ServerSettings::from_environment(lookup).map_err(|error| error.to_string())?;
    if !settings.registry.key_providers.is_empty() {
        return Err(format!("REGISTRAR_LOCAL_KMS_SECRET is only for serve; use {}", kek_keys::VARIABLE));
    }
    let http = &mut settings.http;
    http.access = access;
    http.telemetry = Telemetry::from_environment(lookup)?;
    http.telemetry.log_warning();
    // Instances share no counter.
    http.gate.requests_per_second = 0;
    let mode = *http.gate.mode.get_or_insert(AccessMode::Keys);
    let is_true = |value: String| value.parse().map_err(|_| format!("{MTLS}: '{value}' is not true or false"));
    let config = EventConfig {
        base_path: std::mem::take(&mut http.base_path),
        fronts: fronts::parse(lookup(fronts::VARIABLE).as_deref(), mode, access == Access::All && !http.replica)?,
        mode,
        load_balancer_mtls: lookup(MTLS).map_or(Ok(false), is_true)?,
        ..EventConfig::default()
    };
    Ok((settings, config))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Front;

    #[test]
    fn without_settings_a_function_needs_keys_and_a_rest_api() {
        let (settings, config) = read(Access::All, &|_| None).unwrap();
        assert_eq!((settings.http.gate.mode, settings.http.gate.requests_per_second), (Some(AccessMode::Keys), 0));
        assert_eq!((config.fronts, config.load_balancer_mtls), (vec![Front::RestApi], false));
    }

    #[test]
    fn settings_that_a_function_cannot_keep_stop_it() {
        for (access, variables, expected) in [
            (Access::All, "HTPASSWD_FILE=users", "REGISTRAR_HTPASSWD_FILE is only for serve"),
            (Access::All, "PROXIES=10.0.0.1", "REGISTRAR_PROXIES is only for serve"),
            (Access::All, "LOCAL_KMS_SECRET=s", "REGISTRAR_LOCAL_KMS_SECRET is only for serve"),
            (Access::All, "LOAD_BALANCER_MTLS=on", "'on' is not true or false"),
            (Access::All, "FRONTS=http-api", "'http-api' is not one of rest-api, function-url, "),
            (Access::All, "FRONTS=rest-api,function-url ACCESS=iam", "function-url needs REGISTRAR_ACCESS=keys"),
            (Access::All, "FRONTS=load-balancer ACCESS=authorizer", "load-balancer needs REGISTRAR_ACCESS=keys"),
            (Access::All, "FRONTS=audit-schedule REPLICA=true", "not for a replica"),
            (Access::ReadsOnly, "FRONTS=key-use-log", "only for the write function"),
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
