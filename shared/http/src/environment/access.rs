//! The variables of access and audit (`docs/security/authorization.md`, `docs/security/authentication.md`, `docs/security/audit.md`).

use super::{BOOLEAN, COUNT_OR_NONE, ServerSettings, Variable, Why, boolean, set};
use crate::gate::policy::parse_grants;
use ipnet::IpNet;
use registrar_identity::{CertificateRules, Htpasswd, Issuers};
use registrar_model::NamePattern;
use registrar_registry::{KeyProvider, LocalKeyProvider};
use std::net::IpAddr;
use std::sync::Arc;

pub(super) const ISSUERS: &str = "REGISTRAR_ISSUERS";

pub(super) static VARIABLES: &[Variable] = &[
    Variable {
        name: "REGISTRAR_ACCESS",
        values: "keys, iam, authorizer, report-only or anonymous",
        meaning: "who is let in; default keys, but serve on loopback is open until it has keys or rights",
        set: |settings, value| set(&mut settings.http.gate.mode, value.parse().ok().map(Some)),
    },
    Variable {
        name: "REGISTRAR_ANONYMOUS_READ",
        values: BOOLEAN,
        meaning: "whether a request without credentials may read; default false",
        set: |settings, value| set(&mut settings.http.gate.anonymous_read, boolean(value)),
    },
    Variable {
        name: ISSUERS,
        values: "a JSON list of issuers",
        meaning: "the issuers of JWTs, with their audiences and keys; default none",
        set: |settings, value| source(&mut settings.http.gate.issuers, Issuers::parse(value)),
    },
    Variable {
        name: "REGISTRAR_ISSUERS_FILE",
        values: "a file with a JSON list of issuers",
        meaning: "the same from a file",
        set: |settings, value| source(&mut settings.http.gate.issuers, Issuers::parse(&file(value)?)),
    },
    Variable {
        name: "REGISTRAR_HTPASSWD_FILE",
        values: "an htpasswd file with bcrypt hashes",
        meaning: "users of HTTP Basic; default none; only serve",
        set: |settings, value| source(&mut settings.http.gate.htpasswd, Htpasswd::open(value.as_ref())),
    },
    Variable {
        name: "REGISTRAR_CERTIFICATE_RULES",
        values: "a list of RULE:PATTERN/REPLACEMENT/ and DEFAULT",
        meaning: "how the subject of a client certificate becomes a principal [ssl.principal.mapping.rules]",
        set: |settings, value| source(&mut settings.http.gate.certificate_rules, CertificateRules::parse(value)),
    },
    Variable {
        name: "REGISTRAR_PROXIES",
        values: "addresses or ranges such as 10.0.0.0/24, with commas between",
        meaning: "proxies that name the principal in X-Forwarded-User; default none; only serve",
        set: |settings, value| set(&mut settings.http.gate.proxies, value.split(',').map(range).collect()),
    },
    Variable {
        name: "REGISTRAR_FORWARDERS",
        values: "addresses or ranges such as 10.0.0.0/24, with commas between",
        meaning: "proxies that name only the client's address, in X-Forwarded-For; default none; only serve",
        set: |settings, value| set(&mut settings.http.gate.forwarders, value.split(',').map(range).collect()),
    },
    Variable {
        name: "REGISTRAR_GRANTS",
        values: "a JSON object of roles by principal or group",
        meaning: "roles besides those of keys, tokens and PUT /x/policy; default none",
        set: add_grants,
    },
    Variable {
        name: "REGISTRAR_GRANTS_FILE",
        values: "a file with a JSON object of roles by principal or group",
        meaning: "the same from a file",
        set: |settings, value| add_grants(settings, &file(value)?),
    },
    Variable {
        name: "REGISTRAR_POLICY_FILE",
        values: "a file with Cedar policies",
        meaning: "own policies besides those of PUT /x/policy; default none",
        set: |settings, value| set(&mut settings.http.gate.policy_text, Some(file(value)?)),
    },
    Variable {
        name: "REGISTRAR_IDS_BY",
        values: "context or subject",
        meaning: "on which resource reading by id and guid needs a right; default context",
        set: |settings, value| {
            set(
                &mut settings.registry.ids_by_subject,
                matches!(value, "context" | "subject").then(|| value == "subject"),
            )
        },
    },
    Variable {
        name: "REGISTRAR_SEARCHED_CONTEXTS",
        values: "contexts such as .prod or .linked-*, with commas between",
        meaning: "where a subject that names no context is looked for, . for nowhere else; default *",
        set: |settings, value| set(&mut settings.registry.searched_contexts, value.split(',').map(contexts).collect()),
    },
    Variable {
        name: "REGISTRAR_ACCESS_CACHE_SECONDS",
        values: "a whole number from 0 to 3600",
        meaning: "how late a revocation or a change of the policy may count, to save two read units; default 0",
        set: |settings, value| set(&mut settings.http.gate.cache_seconds, at_most(3_600, value)),
    },
    Variable {
        name: "REGISTRAR_REQUESTS_PER_SECOND",
        values: COUNT_OR_NONE,
        meaning: "maximum requests of one principal, 0 for no limit; default 10000; only serve",
        set: |settings, value| set(&mut settings.http.gate.requests_per_second, value.parse().ok()),
    },
    Variable {
        name: "REGISTRAR_LOCAL_KMS_SECRET",
        values: "a text",
        meaning: "for development and tests: the secret with which the server wraps the DEKs of shared KEKs of the type \
                  local-kms; default none; only serve",
        set: |settings, value| {
            let provider: Arc<dyn KeyProvider> = Arc::new(LocalKeyProvider::new(value).ok_or(None)?);
            set(&mut settings.registry.key_providers, Some(vec![provider]))
        },
    },
    Variable {
        name: "REGISTRAR_AUDIT_DAYS",
        values: "a whole number from 0 to 36500",
        meaning: "how long new audit events are kept, 0 for no audit; default 400",
        set: |settings, value| set(&mut settings.http.audit.days, at_most(36_500, value)),
    },
    Variable {
        name: "REGISTRAR_AUDIT_COPY_DELAY_SECONDS",
        values: "a whole number from 0 to 3600",
        meaning: "age of an event before a second sink gets it; keep it above the time of a request; default 60",
        set: |settings, value| set(&mut settings.http.audit.copy_delay_seconds, at_most(3_600, value)),
    },
];

fn source<T>(place: &mut Option<Arc<T>>, read: Result<T, String>) -> Result<(), Why> {
    place.replace(Arc::new(read?)).map_or(Ok(()), |_| Err(Some("another variable has set this already".to_owned())))
}

fn add_grants(settings: &mut ServerSettings, json: &str) -> Result<(), Why> {
    settings.http.gate.grants.push(parse_grants(json)?);
    Ok(())
}

fn file(path: &str) -> Result<String, String> {
    std::fs::read_to_string(path).map_err(|error| error.to_string())
}

fn range(text: &str) -> Option<IpNet> {
    text.trim().parse().ok().or_else(|| text.trim().parse::<IpAddr>().ok().map(IpNet::from))
}

fn contexts(text: &str) -> Option<NamePattern> {
    NamePattern::parse(text.trim()).filter(|_| text.trim().starts_with(['.', '*']))
}

fn at_most(most: u64, value: &str) -> Option<u64> {
    value.parse().ok().filter(|&number| number <= most)
}
