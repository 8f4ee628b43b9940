//! Several settings in one variable, as in `REGISTRAR_SETTINGS=REGISTRAR_OUTAGE_SECONDS=0;REGISTRAR_GZIP=false`.
//!
//! A template cannot make variables from a parameter, so this is how a stack passes the settings that have no
//! parameter.

use registrar_settings::{SettingInfo, declared, nearest};
use std::collections::BTreeSet;

const VARIABLE: &str = declared::REGISTRAR_SETTINGS.name();
/// The AWS SDK's variables for endpoints and certificates that `REGISTRAR_SETTINGS` may set. The deployment's
/// `template.yaml` has no parameters for them.
const AWS_VARIABLES: [&str; 6] = [
    "AWS_ACCOUNT_ID_ENDPOINT_MODE",
    "AWS_CA_BUNDLE",
    "AWS_ENDPOINT_URL",
    "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS",
    "AWS_USE_DUALSTACK_ENDPOINT",
    "AWS_USE_FIPS_ENDPOINT",
];
const PROXY_VARIABLES: [&str; 4] = ["ALL_PROXY", "HTTPS_PROXY", "HTTP_PROXY", "NO_PROXY"];

fn is_network_variable(name: &str) -> bool {
    AWS_VARIABLES.contains(&name)
        || name.starts_with("AWS_ENDPOINT_URL_")
        || PROXY_VARIABLES.iter().any(|proxy| name == *proxy || name == proxy.to_lowercase())
}

fn entries(text: &str) -> impl Iterator<Item = &str> {
    text.split(';').map(str::trim).filter(|entry| !entry.is_empty())
}

/// Returns the value that `REGISTRAR_SETTINGS` gives a setting, or a variable for proxies, AWS endpoints or
/// certificates. Returns `None` for any other name, and for an empty value.
pub(crate) fn get(name: &str, environment: impl Fn(&str) -> Option<String>) -> Option<String> {
    if declared::by_name(name).is_none() && !is_network_variable(name) {
        return None;
    }

    let text = environment(VARIABLE)?;
    let value = entries(&text).find_map(|entry| entry.strip_prefix(name)?.strip_prefix('='))?;
    (!value.is_empty()).then(|| value.to_owned())
}

/// Checks the `NAME=VALUE` entries of `REGISTRAR_SETTINGS`. It refuses a setting that cannot take effect, and only
/// warns of an unknown name or a repeated network variable. No message shows a value, since that may be a secret.
pub(crate) fn validate(environment: impl Fn(&str) -> Option<String>) -> Result<(), String> {
    let text = environment(VARIABLE).unwrap_or_default();
    let mut names = BTreeSet::new();
    for (index, entry) in entries(&text).enumerate() {
        let Some((name, _)) = entry.split_once('=') else {
            return Err(format!("{VARIABLE}: entry {} is not NAME=VALUE", index + 1));
        };
        let is_first = names.insert(name);
        if is_network_variable(name) {
            if !is_first || environment(name).is_some() {
                tracing::warn!("{VARIABLE}: entry {} is ignored, because {name} is set already", index + 1);
            }
            continue;
        }

        let Some(setting) = declared::by_name(name) else {
            let hint = nearest(name, SettingInfo::is_for_functions)
                .map(|about| format!("; the nearest one is {}", about.name));
            tracing::warn!("{VARIABLE}: {name} is not a setting and is ignored{}", hint.unwrap_or_default());
            continue;
        };
        if !setting.about().is_for_functions() {
            return Err(format!("{VARIABLE}: {name} is not a setting of a function"));
        }
        if environment(name).is_some() {
            return Err(format!("{VARIABLE}: {name} is also set as a variable; use the stack's parameter for it"));
        }
        if !is_first {
            return Err(format!("{VARIABLE}: {name} is set twice"));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use registrar_net::{AwsEndpoint, Proxies, aws_bundle};

    fn given(name: &str) -> Option<String> {
        get(name, |variable| (variable == VARIABLE).then(|| format!("{name}=value")))
    }

    #[test]
    fn each_variable_of_the_route_to_aws_takes_effect() {
        let lookup = |name: &str| {
            assert_eq!(given(name).as_deref(), Some("value"), "{name}");
            None
        };
        AwsEndpoint::from_variables("secretsmanager", lookup).unwrap();
        aws_bundle(lookup).unwrap();
        Proxies::read(lookup);
    }

    #[test]
    fn a_name_that_is_called_ignored_has_no_effect() {
        assert_eq!([given("AWS_SAM_LOCAL"), given("AWS_SESSION_TOKEN")], [None, None]);
    }
}
