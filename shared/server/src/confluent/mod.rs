//! Translates the settings of Confluent Schema Registry, from `SCHEMA_REGISTRY_*` variables and `--properties`, into
//! settings of `serve` (`docs/guides/migrate.md`).
//!
//! Each one is applied, reported as ignored, or refused. Only the values of applied settings are printed, since others
//! may be secret.

mod properties;
mod protection;

use registrar_settings::{Origin, Values, declared};
use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

/// What Confluent's server prints when it is ready. Test suites wait for these words in the log of its container.
pub(crate) const READY_LINE: &str = "Server started, listening for requests...";
const PREFIX: &str = "SCHEMA_REGISTRY_";
/// How the environment variables of Confluent's clients begin after `SCHEMA_REGISTRY_`. They are skipped, since a
/// client may be run from the same shell as `serve`.
const OF_CLIENTS: &[&str] = &["URL", "BASIC_AUTH_", "BEARER_AUTH_"];
const BODY_BYTES: &str = "size.limit.filter.max.request.body.size";
/// Confluent's default limit for a request body (rest-api.md appendix C).
const DEFAULT_BODY_BYTES: &str = "1048576";

#[derive(Debug)]
struct GivenValue {
    /// The name as the operator wrote it.
    origin: String,
    value: String,
}

/// The given Confluent settings that are not yet translated, ignored or refused, by property name, such as `listeners`.
type Pending = BTreeMap<String, GivenValue>;

/// The settings that were given under the names of Confluent Schema Registry, translated for `registrar serve`.
#[derive(Debug, Default)]
pub(crate) struct ConfluentSettings {
    /// Those of Confluent's settings that have an equivalent here, translated into our own settings.
    pub(crate) values: Values,
    listeners: Option<GivenValue>,
    /// The names of the given Confluent settings that are ignored, because they do not apply or another one wins.
    pub(crate) ignored: Vec<String>,
    /// Whether any setting of Confluent's server is given, even one that is ignored.
    pub(crate) are_given: bool,
    /// Whether a `kafkastore` setting is given, so that a Confluent server has probably had this place before.
    pub(crate) has_kafkastore: bool,
}

impl ConfluentSettings {
    /// Reads Confluent's settings from the `SCHEMA_REGISTRY_*` variables and from the properties `file`. The file wins,
    /// because the container image sets a variable for its listener, which the file must be able to override.
    pub(crate) fn read(file: Option<&str>) -> Result<Self, String> {
        let mut pending = Pending::new();
        for (name, value) in std::env::vars_os() {
            let name = name.to_string_lossy();
            let is_of_server = |rest: &&str| !OF_CLIENTS.iter().any(|start| rest.starts_with(start));
            if let Some(rest) = name.strip_prefix(PREFIX).filter(is_of_server) {
                add(&mut pending, rest, &name, &value.to_string_lossy());
            }
        }
        let of_others = take_those_of_other_programs(&mut pending);
        for (name, value) in file.map(read_file).transpose()?.unwrap_or_default() {
            add(&mut pending, name.strip_prefix(PREFIX).unwrap_or(&name), &name, &value);
        }
        let mut settings = Self::translate(pending)?;
        settings.ignored.extend(of_others);
        Ok(settings)
    }

    /// Translates Confluent's properties into our settings. A property without an equivalent is listed as ignored. But
    /// one that switches on a protection of the registry, such as authentication, is an error.
    fn translate(mut properties: Pending) -> Result<Self, String> {
        let are_given = !properties.is_empty();
        let has_kafkastore = properties.keys().any(|name| name.starts_with("kafkastore."));
        let mut settings =
            Self { listeners: properties.remove("listeners"), are_given, has_kafkastore, ..Self::default() };
        check_methods(&mut properties)?;
        settings.ignored.extend(settle_body_limit(&mut properties));

        // Other registries call the setting `compatibility.level`. Confluent's name wins if both are given.
        if let Some(alias) = properties.remove("compatibility.level") {
            match properties.entry("schema.compatibility.level".to_owned()) {
                Entry::Occupied(_) => settings.ignored.push(alias.origin),
                Entry::Vacant(entry) => _ = entry.insert(alias),
            }
        }

        // Confluent's server prefers the older name, too.
        if let Some(older) = properties.remove("avro.compatibility.level") {
            let newer = properties.insert("schema.compatibility.level".to_owned(), older);
            settings.ignored.extend(newer.map(|given| given.origin));
        }

        let mut refusals = Vec::new();
        for (property, GivenValue { origin, value }) in properties {
            if let Some(setting) = declared::all().find(|setting| setting.about().confluent == Some(&property)) {
                settings
                    .values
                    .set(setting, &value, Origin::Confluent { name: origin })
                    .map_err(|error| error.to_string())?;
            } else if let Some(advice) = protection::replacement(&property, &value) {
                refusals.push(format!("\n  {origin}: {advice}"));
            } else {
                settings.ignored.push(origin);
            }
        }

        if refusals.is_empty() {
            return Ok(settings);
        }
        Err(format!("serve does not support these security settings; replace them:{}", refusals.concat()))
    }

    /// Returns the address to listen on: `own`, from our setting, or else the one in Confluent's `listeners`, or `None`
    /// without both. It fails if `listeners` asks for HTTPS and TLS is not configured, even if `own` is given.
    pub(crate) fn listen(&self, own: Option<String>, has_tls: bool) -> Result<Option<String>, String> {
        let Some(GivenValue { origin, value }) = &self.listeners else { return Ok(own) };
        let value = value.to_ascii_lowercase();
        if value.contains("https:") && !has_tls {
            return Err(format!("{origin} asks for HTTPS; name PEM files in REGISTRAR_TLS_CERT and REGISTRAR_TLS_KEY"));
        }
        let refusal = || format!("{origin}={value} is not one listener such as http://0.0.0.0:8081");
        own.or_else(|| address_of(&value)).map(Some).ok_or_else(refusal)
    }
}

/// Removes the variables that look like security settings but would not secure Confluent's server, and returns their
/// names. They are meant for other programs: clients and Kubernetes use the prefix `SCHEMA_REGISTRY_` too.
fn take_those_of_other_programs(variables: &mut Pending) -> Vec<String> {
    let has_https = variables.get("listeners").is_some_and(|given| given.value.to_ascii_lowercase().contains("https:"));
    let is_of_another = |property: &String, given: &mut GivenValue| {
        protection::replacement(property, &given.value).is_some() && !protection::is_of_server(property, has_https)
    };
    variables.extract_if(.., is_of_another).map(|(_, given)| given.origin).collect()
}

fn read_file(file: &str) -> Result<Vec<(String, String)>, String> {
    let text = registrar_text::read_latin1(file.as_ref(), registrar_text::MAX_BYTES).map_err(|error| error.to_string());
    text.and_then(|text| properties::parse(&text)).map_err(|error| format!("--properties {file}: {error}"))
}

fn add(pending: &mut Pending, name: &str, origin: &str, value: &str) {
    let given = GivenValue { origin: origin.to_owned(), value: value.trim().to_owned() };
    if !given.value.is_empty() {
        pending.insert(name.to_ascii_lowercase().replace('_', "."), given);
    }
}

fn address_of(listener: &str) -> Option<String> {
    let address = listener.strip_prefix("http://").or_else(|| listener.strip_prefix("https://"))?;
    let (host, port) = address.trim_end_matches('/').rsplit_once(':')?;
    let port: u16 = port.parse().ok()?;
    (!host.is_empty() && !host.contains([',', '/'])).then(|| format!("{host}:{port}"))
}

/// Fails if Confluent's CORS settings allow an origin only some of GET, POST, PUT and DELETE. This server cannot
/// enforce that, because an allowed origin may use every method.
fn check_methods(pending: &mut Pending) -> Result<(), String> {
    let Some(origin) = pending.get("access.control.allow.origin").map(|given| given.origin.clone()) else {
        return Ok(());
    };
    let methods = pending.remove("access.control.allow.methods").map(|given| given.value).unwrap_or_default();
    if ["GET", "POST", "PUT", "DELETE"].iter().all(|method| methods.contains(method)) {
        return Ok(());
    }
    Err(format!(
        "the web pages of {origin} could use GET, POST, PUT and DELETE here, which is more than \
         access.control.allow.methods allows; to accept that, rename the setting to REGISTRAR_ALLOWED_ORIGINS"
    ))
}

/// Applies Confluent's `size.limit.filter.enabled`. If it is on, the size limit for request bodies stays, or gets
/// Confluent's default. If it is off, a given limit is removed, and its name is returned to be listed as ignored.
fn settle_body_limit(pending: &mut Pending) -> Option<String> {
    let filter = pending.remove("size.limit.filter.enabled").filter(|given| !given.value.eq_ignore_ascii_case("false"));
    let Some(filter) = filter else { return pending.remove(BODY_BYTES).map(|given| given.origin) };
    pending.entry(BODY_BYTES.to_owned()).or_insert(GivenValue { value: DEFAULT_BODY_BYTES.to_owned(), ..filter });
    None
}
