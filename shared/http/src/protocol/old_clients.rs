//! Responses for Confluent's Java client before 6.0.3 and 6.1.2, which throws on each member that it does not know.

use bytes::Bytes;
use http::header::USER_AGENT;
use http::{HeaderMap, HeaderValue};
use registrar_api::Entries;
use serde_json::value::RawValue;

const ACCEPTS_UNKNOWN: &str = "confluent-accept-unknown-properties";
pub(super) const VARIES_BY: HeaderValue = HeaderValue::from_static("user-agent, confluent-accept-unknown-properties");
/// The JSON members with metadata and rules, which stay even in a response that is reduced for an old Java client. Some
/// later clients cannot be told from old ones, and would stop encrypting without these members.
const CONTRACT: [&str; 6] =
    ["metadata", "ruleSet", "defaultMetadata", "overrideMetadata", "defaultRuleSet", "overrideRuleSet"];
/// The JSON members that stay in a response for an old Java client, because a response has them only for a query
/// parameter that no old client sends.
const ON_REQUEST: [&str; 3] = ["schemaTags", "aliases", "associations"];

type Object<'a> = Entries<'a, Box<RawValue>>;

/// A response type that has members which Confluent's old Java clients do not know.
#[derive(Clone, Copy, Debug)]
pub(crate) enum OldForm {
    Registered,
    Version,
    ById,
    Config,
}

/// Whether a request may come from an old Java client. That client sends no version of its own, so this is true of any
/// request through Java's `HttpURLConnection` that lacks the header `Confluent-Accept-Unknown-Properties`.
pub(super) fn may_be_old(request: &HeaderMap) -> bool {
    let agent = request.get(USER_AGENT).and_then(|agent| agent.to_str().ok()).unwrap_or_default();
    !request.contains_key(ACCEPTS_UNKNOWN) && agent.split(' ').any(|product| product.starts_with("Java/"))
}

impl OldForm {
    /// Returns how a response of the `registrar-api` type with this name is reduced for Confluent's old Java clients,
    /// or `None` if that type is sent unchanged.
    pub(crate) fn of(name: &str) -> Option<Self> {
        match name {
            registrar_api::RegisterSchemaResponse::NAME => Some(Self::Registered),
            registrar_api::Schema::NAME | registrar_api::ExtendedSchema::NAME => Some(Self::Version),
            registrar_api::SchemaString::NAME => Some(Self::ById),
            registrar_api::Config::NAME => Some(Self::Config),
            _ => None,
        }
    }

    /// Removes the members that Confluent's old Java clients do not know from a JSON object, or a list of objects.
    /// Metadata, rules and members that were asked for stay. Returns `None` for any other body.
    pub(super) fn reduce(self, body: &[u8]) -> Option<Bytes> {
        let reduced = if body.starts_with(b"[") {
            let objects: Vec<Object<'_>> = serde_json::from_slice(body).ok()?;
            serde_json::to_vec(&objects.into_iter().map(|object| self.known(object)).collect::<Vec<_>>())
        } else {
            serde_json::to_vec(&self.known(serde_json::from_slice(body).ok()?))
        };
        reduced.ok().map(Bytes::from)
    }

    fn known(self, mut object: Object<'_>) -> Object<'_> {
        let has_contract = CONTRACT.iter().any(|name| object.get(name).is_some());
        let known: &[&str] = match self {
            // A serializer takes the rules from the response of a registration only together with the schema.
            Self::Registered if !has_contract => &["id"],
            Self::Registered | Self::Version => &["subject", "version", "id", "schemaType", "references", "schema"],
            Self::ById => &["schemaType", "schema", "references", "maxId"],
            Self::Config => &["compatibilityLevel"],
        };
        object.0.retain(|(name, _)| known.iter().chain(&CONTRACT).chain(&ON_REQUEST).any(|known| name == known));
        // Clients before 5.5 know only Avro, and all later ones assume it.
        object.0.retain(|(name, value)| name != "schemaType" || value.get() != "\"AVRO\"");
        object
    }
}
