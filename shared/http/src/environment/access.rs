//! The settings of authentication and authorization (`docs/security/authorization.md`,
//! `docs/security/authentication.md`).

use crate::AuthOptions;
use crate::auth::policy::parse_grants;
use ipnet::IpNet;
use registrar_identity::{CertificateRules, Htpasswd, Issuers};
use registrar_settings::{InvalidReason, SettingError, Values, declared};
use std::net::IpAddr;
use std::sync::Arc;

pub(super) fn read(values: &Values) -> Result<AuthOptions, SettingError> {
    let htpasswd = values.parse(&declared::REGISTRAR_HTPASSWD_FILE, |path| Ok(Htpasswd::open(path.as_ref())?))?;
    let rules = values.parse(&declared::REGISTRAR_CERTIFICATE_RULES, |text| Ok(CertificateRules::parse(text)?))?;
    let grants = values.parse(&declared::REGISTRAR_GRANTS, |json| Ok(parse_grants(json)?))?;
    let further_grants = values.parse(&declared::REGISTRAR_GRANTS_FILE, |path| Ok(parse_grants(&file(path)?)?))?;
    Ok(AuthOptions {
        mode: values.parse(&declared::REGISTRAR_ACCESS, |word| word.parse().map_err(|_| None))?,
        issuers: issuers(values)?.map(Arc::new),
        htpasswd: htpasswd.map(Arc::new),
        certificate_rules: rules.map(Arc::new),
        proxies: values.parse(&declared::REGISTRAR_PROXIES, ranges)?.unwrap_or_default(),
        forwarders: values.parse(&declared::REGISTRAR_FORWARDERS, ranges)?.unwrap_or_default(),
        grants: grants.into_iter().chain(further_grants).collect(),
        policy_text: values.parse(&declared::REGISTRAR_POLICY_FILE, file)?.unwrap_or_default(),
        ..AuthOptions::new(values)
    })
}

fn issuers(values: &Values) -> Result<Option<Issuers>, SettingError> {
    let inline = values.parse(&declared::REGISTRAR_ISSUERS, |json| Ok(Issuers::parse(json)?))?;
    let of_file = values.parse(&declared::REGISTRAR_ISSUERS_FILE, |path| {
        let issuers = Issuers::parse(&file(path)?)?;
        if inline.is_some() { Err(Some("another variable has set this already".to_owned())) } else { Ok(issuers) }
    })?;
    Ok(inline.or(of_file))
}

fn file(path: &str) -> Result<String, InvalidReason> {
    // Of these files only a policy has comments.
    registrar_text::read(path.as_ref(), registrar_text::MAX_BYTES).map_err(|error| Some(error.to_string()))
}

fn ranges(text: &str) -> Result<Vec<IpNet>, InvalidReason> {
    let range = |text: &str| text.parse().ok().or_else(|| text.parse::<IpAddr>().ok().map(IpNet::from)).ok_or(None);
    text.split(',').map(str::trim).map(range).collect()
}
