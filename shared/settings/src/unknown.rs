//! Warnings and errors about names that no setting has. They never show a value, which may be a secret under a mistyped name.

use crate::setting::{PREFIX, SettingInfo};
use crate::{AnySetting, Values, declared};
use std::ffi::OsString;

/// The prefix that makes a client's variable apply to the source registry of an import.
const OF_SOURCE: &str = "SOURCE_";

/// Returns warnings about the environment variables that begin with `REGISTRAR_` or `SOURCE_REGISTRAR_` but name no
/// setting. Each suggests the most similar setting. Variables that Kubernetes seems to have set get no warning.
pub fn unknown_variables(environment: impl IntoIterator<Item = (OsString, OsString)>) -> Vec<String> {
    let warning = |(name, value): (OsString, OsString)| {
        let whole = name.to_string_lossy();
        let (prefix, name) = whole.strip_prefix(OF_SOURCE).map_or(("", &*whole), |rest| (OF_SOURCE, rest));
        let rest = name.strip_prefix(PREFIX)?;
        if declared::by_name(name).is_some() || is_of_kubernetes(rest, &value.to_string_lossy()) {
            return None;
        }
        let known = nearest(rest, |_| true)?.name;
        Some(format!("{} is not a setting and is ignored; the nearest one is {prefix}{known}", whole.escape_debug()))
    };
    let mut warnings: Vec<_> = environment.into_iter().filter_map(warning).collect();
    warnings.sort();
    warnings
}

/// The fewest letters of a setting's name for which one edit proves a typing error.
const MIN_LETTERS: usize = 5;

/// Fails if an environment variable is a near miss, as [`check_near_miss`] defines it.
pub fn check_variables(
    environment: impl IntoIterator<Item = (OsString, OsString)>,
    values: &Values,
) -> Result<(), String> {
    for (name, value) in environment {
        let name = name.to_string_lossy();
        let Some(rest) = name.strip_prefix(PREFIX) else { continue };
        if declared::by_name(&name).is_none() && !value.is_empty() && !is_of_kubernetes(rest, &value.to_string_lossy())
        {
            check_near_miss(&name, values)?;
        }
    }
    Ok(())
}

/// Fails if the unknown `name` is at most one edit from a setting for storage or access that `values` lacks. A server
/// that ignored it would use other data, or let other callers in, than was meant.
pub fn check_near_miss(name: &str, values: &Values) -> Result<(), String> {
    let is_meant = |setting: &&dyn AnySetting| {
        let known = plain(setting.about().name);
        known.len() >= MIN_LETTERS
            && values.origin(*setting).is_none()
            && strsim::osa_distance(&plain(name), &known) <= 1
    };
    let Some(meant) = declared::of_storage_and_access().find(is_meant) else { return Ok(()) };

    let meant = if name.starts_with(PREFIX) { meant.about().name.to_owned() } else { meant.about().key() };
    Err(format!("{} is not a setting; write {meant}, or remove it", name.escape_debug()))
}

/// Whether a variable looks like one that Kubernetes sets in every pod for each service of its namespace. Those begin
/// like ours if a service is called `registrar` or `registrar-ui`.
fn is_of_kubernetes(name: &str, value: &str) -> bool {
    let words: Vec<_> = name.split('_').collect();
    let is_port =
        |three: &[&str]| matches!(three, ["PORT", port, "TCP" | "UDP" | "SCTP"] if port.parse::<u16>().is_ok());
    name.starts_with("SERVICE_")
        || words.windows(2).any(|two| matches!(two, ["SERVICE", "HOST" | "PORT"]))
        || words.windows(3).any(is_port)
        || (words.last() == Some(&"PORT") && value.contains("://"))
}

/// Returns the `wanted` setting whose name, or name in Confluent's server, is most like `name`, to suggest it for a
/// mistyped name. Settings that the help leaves out are not suggested.
pub fn nearest(name: &str, wanted: impl Fn(&SettingInfo) -> bool) -> Option<&'static SettingInfo> {
    let name = plain(name);
    let likeness = |about: &SettingInfo| {
        let of = |known: &str| strsim::normalized_damerau_levenshtein(&name, &plain(known));
        of(about.name).max(about.confluent.map_or(0.0, of))
    };
    let candidates = declared::all().map(AnySetting::about).filter(|about| !about.is_hidden && wanted(about));
    candidates.map(|about| (likeness(about), about)).max_by(|a, b| a.0.total_cmp(&b.0)).map(|(_, about)| about)
}

/// Brings a setting's name into one spelling for comparison: `max-values` and `REGISTRAR_MAX_VALUES` give `MAX_VALUES`.
fn plain(name: &str) -> String {
    let name = name.to_ascii_uppercase().replace(['-', '.'], "_");
    [PREFIX, "SCHEMA_REGISTRY_"].iter().find_map(|prefix| name.strip_prefix(prefix)).unwrap_or(&name).to_owned()
}
