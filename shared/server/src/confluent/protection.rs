//! Recognizes the security settings of Confluent Schema Registry, such as those for authentication, and says what to
//! configure instead. `serve` must not start without a protection that its operator asked for.

/// The prefixes of Confluent's settings for Kafka and the JVM. This server uses neither, so even the security settings
/// among them need no replacement.
const OF_ABSENT_PARTS: &[&str] =
    &["kafkastore.", "kafkagroup.", "jmx.", "log4j", "confluent.license", "confluent.metrics.", "confluent.topic."];

/// What to configure instead of each kind of Confluent's security settings. A setting is of a kind if a part of its
/// dotted name begins with one of the listed words, so the settings of plugins are recognized too.
const REPLACEMENTS: &[(&[&str], &str)] = &[
    (
        &["ssl", "tls", "sni", "fips", "hsts", "protocol.map"],
        "use REGISTRAR_TLS_CERT, REGISTRAR_TLS_KEY and REGISTRAR_TLS_CLIENT_CA (docs/security/authentication.md)",
    ),
    (
        &[
            "auth",
            "oauth",
            "sasl",
            "jaas",
            "ldap",
            "acl",
            "security",
            "super.users",
            "public.key",
            "confluent.metadata",
        ],
        "use keys, REGISTRAR_HTPASSWD_FILE or REGISTRAR_ISSUERS, with roles (docs/security/authorization.md)",
    ),
    (
        &["extension.class", "initializor"],
        "no Java plugin runs here; roles and rule sets are built in (docs/security/authorization.md)",
    ),
    (&["encoder.secret", "encoder.old.secret"], "use REGISTRAR_KEY_FILE (docs/security/metadata-encryption.md)"),
    (&["dos.", "rate.limit", "connection.limit"], "use REGISTRAR_REQUESTS_PER_SECOND and REGISTRAR_MAX_CONNECTIONS"),
    (&["csrf", "reject.options"], "only web pages of REGISTRAR_ALLOWED_ORIGINS may write (docs/operate/serve.md)"),
    (&["nosniff"], "use REGISTRAR_RESPONSE_HEADERS (docs/operate/serve.md)"),
    (&["proxy.protocol"], "use REGISTRAR_FORWARDERS (docs/security/authentication.md)"),
];

/// The prefixes of the settings that secure Confluent's server, as opposed to those that configure a client. The
/// settings of security plugins need not be listed, because a plugin is loaded only by one of these.
const OF_SERVER: &[&str] = &[
    "authentication.",
    "confluent.",
    "connector.connection.limit",
    "csrf.",
    "dos.",
    "enable.fips",
    "hsts.",
    "ldap.",
    "listener.",
    "metadata.encoder.",
    "network.traffic.",
    "nosniff.",
    "oauthbearer.",
    "proxy.protocol.",
    "public.key.path",
    "reject.options.",
    "resource.extension.",
    "rest.servlet.",
    "schema.registry.resource.extension.",
    "server.connection.limit",
    "sni.",
    "ssl.client.auth",
    "ssl.principal.",
    "super.users",
    "websocket.servlet.",
];

/// Whether a property would secure Confluent's server, rather than configure a client. Both use the `ssl.*` names, so
/// those count only if a listener uses HTTPS. The trust store does not count, since it needs `ssl.client.auth` too.
pub(super) fn is_of_server(property: &str, has_https: bool) -> bool {
    let is_of_listener = has_https && property.starts_with("ssl.") && !property.starts_with("ssl.truststore.");
    is_of_listener || OF_SERVER.iter().any(|start| property.starts_with(start))
}

/// Returns advice on what to configure instead of one of Confluent's security settings. Returns `None` if `property`
/// is not about security, is switched off, or concerns Kafka or the JVM.
pub(super) fn replacement(property: &str, value: &str) -> Option<&'static str> {
    let is_off = ["false", "none"].iter().any(|off| value.eq_ignore_ascii_case(off));
    if is_off || OF_ABSENT_PARTS.iter().any(|start| property.starts_with(start)) {
        return None;
    }
    let dotted = format!(".{property}");
    let has = |word: &&str| dotted.contains(&format!(".{word}"));
    REPLACEMENTS.iter().find(|(words, _)| words.iter().any(has)).map(|(_, advice)| *advice)
}
