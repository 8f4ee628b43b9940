//! Declares the settings for authentication, authorization and the audit trail (`docs/security/`).

use crate::kinds::{Boolean, Choice, CommaEscape, Number, Text, TomlForm};
use crate::setting::Readers::Serve;
use crate::setting::settings;

const ADDRESSES: Text = Text::list("addresses or ranges such as 10.0.0.0/24, with commas between");

settings! {
    title: "Access and audit", readers: Servers;

    /// This is the authentication mode: `keys`, `report-only` or `anonymous`, and in a function also `iam` or `authorizer`. The default is
    /// `keys`, but `serve` on loopback is `anonymous` until an API key has been created or a setting configures permissions.
    REGISTRAR_ACCESS: Text = Text::of("keys, iam, authorizer, report-only or anonymous"), flag("MODE");

    /// A request without credentials may read.
    REGISTRAR_ANONYMOUS_READ: Boolean = Boolean { default: false };

    /// The server accepts JWTs of these issuers, each with its audiences and keys.
    REGISTRAR_ISSUERS: Text = Text::new(TomlForm::Json, "a JSON list of issuers"), secret();

    /// This file holds the issuers, in place of `REGISTRAR_ISSUERS`.
    REGISTRAR_ISSUERS_FILE: Text = Text::new(TomlForm::Path, "a file with a JSON list of issuers");

    /// The users in this file can authenticate with HTTP Basic.
    REGISTRAR_HTPASSWD_FILE: Text = Text::new(TomlForm::Path, "an htpasswd file with bcrypt hashes"), read_by(Serve);

    /// These rules turn the subject of a client certificate into a principal. With `--tls-client-ca` and no rules, the principal is
    /// the whole subject.
    REGISTRAR_CERTIFICATE_RULES: Text = Text::new(TomlForm::List(CommaEscape::Plain), "a list of RULE:PATTERN/REPLACEMENT/ and DEFAULT"),
        confluent("ssl.principal.mapping.rules");

    /// Proxies at these addresses may name the principal in `X-Forwarded-User`.
    REGISTRAR_PROXIES: Text = ADDRESSES, read_by(Serve);

    /// Proxies at these addresses are trusted for the client address in `X-Forwarded-For`, but may not name a principal.
    REGISTRAR_FORWARDERS: Text = ADDRESSES, read_by(Serve);

    /// Principals and groups have these roles, besides those from keys, tokens and `PUT /x/policy`.
    REGISTRAR_GRANTS: Text = Text::new(TomlForm::Json, "a JSON object of roles by principal or group");

    /// This file holds further grants, in the form of `REGISTRAR_GRANTS`.
    REGISTRAR_GRANTS_FILE: Text = Text::new(TomlForm::Path, "a file with a JSON object of roles by principal or group");

    /// The custom policies in this file apply besides those of `PUT /x/policy`.
    REGISTRAR_POLICY_FILE: Text = Text::new(TomlForm::Path, "a file with Cedar policies");

    /// Reading a schema by its id or guid needs a permission on this resource: the context, or a subject that uses the schema.
    REGISTRAR_IDS_BY: Choice = Choice { default: "subject", words: &["context", "subject"] };

    /// Keys and policies are cached for this many seconds, which saves two read units for each request. A revocation takes effect
    /// that much later.
    REGISTRAR_ACCESS_CACHE_SECONDS: Number<u64> = Number { default: 0, least: 0, most: Some(3_600) };

    /// One principal may send this many requests in a second. 0 means no limit.
    REGISTRAR_REQUESTS_PER_SECOND: Number<u32> = Number { default: 10_000, least: 0, most: None }, read_by(Serve);

    /// New audit events are kept for this many days. 0 turns the audit off.
    REGISTRAR_AUDIT_DAYS: Number<u64> = Number { default: 400, least: 0, most: Some(36_500) };

    /// This file gets a copy of every audit event, as a line of JSON.
    REGISTRAR_AUDIT_FILE: Text = Text::FILE, flag("FILE"), read_by(Serve);

    /// An audit event is copied to the file or the log group once it is this many seconds old. Keep it above the duration of the longest
    /// request.
    REGISTRAR_AUDIT_COPY_DELAY_SECONDS: Number<u64> = Number { default: 60, least: 0, most: Some(3_600) };
}
