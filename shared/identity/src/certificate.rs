//! Derives a principal's name from a TLS client certificate, by rules like Kafka's `ssl.principal.mapping.rules`. The
//! certificate was verified before, in the TLS handshake or by the gateway or load balancer.

use crate::{AuthenticationError, lock};
use regex_lite::{Captures, Regex};
use registrar_access::{AuthMethod, Principal};
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use std::collections::HashMap;
use std::sync::Mutex;
use x509_cert::Certificate;
use x509_cert::der::Decode;
use x509_cert::ext::pkix::SubjectAltName;
use x509_cert::ext::pkix::name::GeneralName;

/// The most client certificates whose principals are cached.
const MAX_REMEMBERED: usize = 1024;

/// The regular expression for one rule of Kafka's `ssl.principal.mapping.rules`, with the comma after it. A backslash
/// keeps a slash from ending the rule's pattern or replacement.
const RULE_SYNTAX: &str = r"^(?:DEFAULT|RULE:((?:\\.|[^\\/])*)/((?:\\.|[^\\/])*)/([LU]?))\s*(?:,\s*|$)";

/// Rules that turn the distinguished name of a client certificate into the name of a principal, in the syntax of
/// Kafka's `ssl.principal.mapping.rules`.
#[derive(Debug)]
pub struct CertificateRules {
    rules: Vec<SubjectRule>,
    remembered: Mutex<HashMap<Box<[u8]>, Principal>>,
}

#[derive(Debug)]
struct SubjectRule {
    pattern: Regex,
    replacement: String,
    change_case: fn(&str) -> String,
}

impl CertificateRules {
    /// Parses mapping rules that are separated by commas. A rule is `DEFAULT`, or `RULE:pattern/replacement/` with an
    /// optional `L` or `U` for lower or upper case.
    pub fn parse(text: &str) -> Result<Self, String> {
        let syntax = compile(RULE_SYNTAX)?;
        let mut rest = text.trim();
        let mut rules = Vec::new();
        while rules.is_empty() || !rest.is_empty() {
            let rule = syntax
                .captures(rest)
                .ok_or_else(|| format!("'{rest}' is not DEFAULT or RULE:pattern/replacement/[LU]"))?;
            rules.push(SubjectRule::new(&rule)?);
            rest = &rest[rule[0].len()..];
        }
        Ok(Self { rules, remembered: Mutex::default() })
    }

    /// Returns the principal of a client certificate, by the first rule that matches its whole distinguished name, as
    /// RFC 4514 writes it. If that gives no valid name, the rules are applied to the URI among the certificate's
    /// alternative names, if it has exactly one.
    pub fn principal(&self, der: &[u8]) -> Result<Principal, AuthenticationError> {
        if let Some(principal) = lock(&self.remembered).get(der) {
            return Ok(principal.clone());
        }
        let certificate =
            Certificate::from_der(der).map_err(|_| AuthenticationError::Invalid("the certificate is malformed"))?;
        let subject = certificate.tbs_certificate().subject().to_string();
        let named = |text: &str| Principal::new(AuthMethod::Cert, &self.name(text)?);
        let principal = named(&subject).or_else(|| named(&only_uri(&certificate)?));
        let principal =
            principal.ok_or(AuthenticationError::Invalid("no rule names the subject of the certificate"))?;
        let mut remembered = lock(&self.remembered);
        if remembered.len() >= MAX_REMEMBERED {
            remembered.clear();
        }
        remembered.insert(der.into(), principal.clone());
        Ok(principal)
    }

    fn name(&self, subject: &str) -> Option<String> {
        self.rules.iter().find_map(|rule| rule.apply(subject))
    }
}

impl SubjectRule {
    fn new(rule: &Captures<'_>) -> Result<Self, String> {
        let part = |index, of_default| rule.get(index).map_or(of_default, |part| part.as_str());
        // Compiled alone first, so that a stray parenthesis cannot escape the anchors.
        let pattern = compile(part(1, ".*"))?;
        let change_case = match part(3, "") {
            "L" => str::to_lowercase,
            "U" => str::to_uppercase,
            _ => str::to_owned,
        };
        let replacement = replacement(part(2, "$0"), pattern.captures_len())?;
        Ok(Self { pattern: compile(&format!("^(?:{pattern})$"))?, replacement, change_case })
    }

    fn apply(&self, subject: &str) -> Option<String> {
        let mut name = String::new();
        self.pattern.captures(subject)?.expand(&self.replacement, &mut name);
        Some((self.change_case)(&name))
    }
}

/// Returns the URI among a certificate's alternative names if it has exactly one, as a SPIFFE certificate does. A URI
/// with `=` or without `://` gives `None`, because it could pass for a distinguished name.
fn only_uri(certificate: &Certificate) -> Option<String> {
    let (_, SubjectAltName(names)) = certificate.tbs_certificate().get_extension().ok()??;
    let mut uris = names.iter().filter_map(|name| match name {
        GeneralName::UniformResourceIdentifier(uri) => Some(uri.to_string()),
        _ => None,
    });
    let first = uris.next()?;
    // Otherwise it could pass for a subject.
    let is_uri = first.contains("://") && !first.contains('=');
    (is_uri && uris.next().is_none()).then_some(first)
}

/// Converts a replacement text from Java's syntax to that of the regex crate, such as `$1_a` to `${1}_a`. The crate
/// would read `$1_a` as an empty group named `1_a`, and so give many certificates the same principal.
fn replacement(java: &str, groups: usize) -> Result<String, String> {
    let mut chars = java.chars();
    let mut text = String::new();
    while let Some(next) = chars.next() {
        match next {
            '$' => {
                let group =
                    chars.next().filter(|digit| digit.to_digit(10).is_some_and(|group| (group as usize) < groups));
                text.extend([
                    '$',
                    '{',
                    group.ok_or_else(|| format!("a $ in '{java}' names no group of the pattern"))?,
                    '}',
                ]);
            }
            '\\' => match chars.next() {
                Some('$') => text.push_str("$$"),
                escaped => text.extend(escaped),
            },
            other => text.push(other),
        }
    }
    Ok(text)
}

fn compile(pattern: &str) -> Result<Regex, String> {
    Regex::new(pattern).map_err(|error| format!("'{pattern}' is not a regular expression: {error}"))
}

/// Returns the first certificate of a PEM text as DER.
pub fn certificate_from_pem(pem: &str) -> Option<Vec<u8>> {
    CertificateDer::from_pem_slice(pem.as_bytes()).ok().map(|der| der.to_vec())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_rule_that_matches_the_whole_subject_names_it() {
        for (rules, expected) in [
            ("DEFAULT", Some("CN=Ann,O=a/b")),
            (r"RULE:CN=(\w+),O=a\/b/$1_x/L, DEFAULT", Some("ann_x")),
            (r"RULE:CN=Bob.*/bob/,RULE:^CN=(.*?),O=(.*)$/$2\/\$$1/U", Some("A/B/$ANN")),
            ("RULE:CN=Ann/ann/", None),
            ("RULE:CN=Ann|b/ann/", None),
        ] {
            assert_eq!(CertificateRules::parse(rules).unwrap().name("CN=Ann,O=a/b").as_deref(), expected, "{rules}");
        }
    }

    #[test]
    fn malformed_rules_and_certificates_are_refused() {
        for rules in
            ["", "default", "DEFAULT x", "RULE:a/b", "RULE:a/b/X", "RULE:a)|(b/c/", "RULE:(a)/$2/", "RULE:a/$/"]
        {
            assert!(CertificateRules::parse(rules).is_err(), "{rules}");
        }
        let der = certificate_from_pem("-----BEGIN CERTIFICATE-----\nMAA=\n-----END CERTIFICATE-----").unwrap();
        assert_eq!(
            CertificateRules::parse("DEFAULT").unwrap().principal(&der),
            Err(AuthenticationError::Invalid("the certificate is malformed"))
        );
    }
}
