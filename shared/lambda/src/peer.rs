//! Reads what API Gateway or the load balancer says about a request's caller: its address, client certificate and
//! principal. Each fact is read only from the place where the event's sender puts it.

use crate::EventConfig;
use crate::credential_headers::CLIENT_CERTIFICATE;
use crate::event::{Event, EventSource};
use http::HeaderMap;
use percent_encoding::percent_decode;
use registrar_access::{AuthMethod, Grant, Principal, Role};
use registrar_http::{AccessMode, Peer};
use registrar_identity::certificate_from_pem;
use serde_json::Value;
use std::sync::Arc;

/// The roles that the scopes of a Cognito token give. Cognito writes a scope as `RESOURCE-SERVER/NAME`.
const SCOPES: [(&str, Role); 2] = [("registry/read", Role::Viewer), ("registry/write", Role::Developer)];

/// Returns what the gateway or load balancer says about an event's caller: its address, its client certificate, and the
/// principal that it has authenticated.
pub(crate) fn of(event: &Event, config: &EventConfig) -> Peer {
    let context = &event.context;
    let headers = &event.headers;
    let (address, certificate, principal) = match event.source {
        EventSource::Rest => {
            let identity = &context["identity"];
            let certificate = identity.get("clientCert").map(|shown| der(shown["clientCertPem"].as_str()));
            (identity["sourceIp"].as_str(), certificate, by_gateway(context, config.mode))
        }
        EventSource::Alb if config.load_balancer_mtls => (last_hop(headers), leaf(headers), None),
        EventSource::Alb => (last_hop(headers), None, None),
        EventSource::FunctionUrl | EventSource::HttpApi => (context["http"]["sourceIp"].as_str(), None, None),
    };
    Peer { address: address.and_then(Peer::parse_address), certificate, principal }
}

/// Returns the address that the load balancer has appended to `X-Forwarded-For`. The client wrote those before it.
fn last_hop(headers: &HeaderMap) -> Option<&str> {
    let last = headers.get_all("x-forwarded-for").iter().next_back()?;
    str::from_utf8(last.as_bytes().rsplit(|&byte| byte == b',').next()?).ok()
}

fn leaf(headers: &HeaderMap) -> Option<Arc<[u8]>> {
    let mut values = headers.get_all(CLIENT_CERTIFICATE).iter();
    let pem = percent_decode(values.next()?.as_bytes()).decode_utf8_lossy();
    Some(der(values.next().is_none().then_some(&pem)))
}

/// Converts a PEM certificate to DER. Anything but exactly one certificate gives empty bytes, which the service
/// refuses, whereas a missing certificate would count as anonymous.
fn der(pem: Option<&str>) -> Arc<[u8]> {
    pem.filter(|pem| pem.matches("-----BEGIN").count() == 1).and_then(certificate_from_pem).unwrap_or_default().into()
}

fn by_gateway(context: &Value, mode: AccessMode) -> Option<Principal> {
    let authorizer = &context["authorizer"];
    match mode {
        AccessMode::Iam => Principal::new(AuthMethod::Iam, context["identity"]["userArn"].as_str()?),
        // The context of an own authorizer cannot hold an object.
        AccessMode::Authorizer if authorizer["claims"].is_object() => by_user_pool(&authorizer["claims"]),
        AccessMode::Authorizer => by_own_authorizer(authorizer),
        AccessMode::Keys | AccessMode::ReportOnly | AccessMode::Anonymous => None,
    }
}

fn by_user_pool(claims: &Value) -> Option<Principal> {
    let mut principal = Principal::new(AuthMethod::Authorizer, claims["sub"].as_str()?)?;
    let given = SCOPES.iter().filter(|(scope, _)| list(&claims["scope"], ' ').any(|given| given == *scope));
    principal.grants = given.map(|&(_, role)| Grant::everywhere(role)).collect();
    Some(principal.in_groups(list(&claims["cognito:groups"], ',')))
}

fn by_own_authorizer(response: &Value) -> Option<Principal> {
    let mut principal = Principal::new(AuthMethod::Authorizer, response["principalId"].as_str()?)?;
    let grants: Result<_, String> = list(&response["roles"], ',').map(str::parse).collect();
    principal.grants = grants.inspect_err(|why| tracing::warn!(%why, "the authorizer names a wrong role")).ok()?;
    Some(principal.in_groups(list(&response["groups"], ',')))
}

fn list(text: &Value, separator: char) -> impl Iterator<Item = &str> {
    text.as_str().unwrap_or_default().split(separator).map(str::trim).filter(|item| !item.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    const PEM: &str = "-----BEGIN%20CERTIFICATE-----%0A+/8=%0A-----END%20CERTIFICATE-----%0A";

    fn peer(context: &Value, headers: &Value) -> Peer {
        let event = json!({"httpMethod": "GET", "path": "/", "requestContext": context, "multiValueHeaders": headers});
        let config = EventConfig { mode: AccessMode::Authorizer, load_balancer_mtls: true, ..EventConfig::default() };
        of(&Event::read(event).unwrap(), &config)
    }

    #[test]
    fn an_authorizer_gives_only_the_roles_of_its_kind() {
        for (answer, expected) in [
            (json!({"claims": {"sub": "a", "scope": "openid registry/write"}}), Some(vec![Role::Developer])),
            (json!({"claims": {"sub": "a", "scope": "other/registry/read", "roles": "administrator"}}), Some(vec![])),
            (json!({"claims": {"scope": "registry/read"}}), None),
            (json!({"principalId": "a", "roles": "viewer", "scope": "registry/write"}), Some(vec![Role::Viewer])),
            (json!({"principalId": "a", "roles": "viewer,root"}), None),
            (json!({"principalId": ""}), None),
        ] {
            let principal = peer(&json!({"authorizer": answer}), &json!({})).principal;
            let roles = principal.map(|principal| principal.grants.iter().map(|grant| grant.role).collect());
            assert_eq!(roles, expected, "{answer}");
            assert_eq!(peer(&json!({"elb": {}, "authorizer": answer}), &json!({})).principal, None);
        }
    }

    #[test]
    fn only_a_single_certificate_of_a_load_balancer_is_read() {
        for (values, expected) in [
            (json!([PEM]), [0xfb, 0xff].as_slice()),
            (json!([PEM, PEM]), &[]),
            (json!([format!("{PEM},{PEM}")]), &[]),
            (json!(["\n"]), &[]),
        ] {
            let headers = json!({"X-Amzn-Mtls-Clientcert-Leaf": values});
            assert_eq!(peer(&json!({"elb": {}}), &headers).certificate.as_deref(), Some(expected), "{values}");
            assert_eq!(peer(&json!({}), &headers).certificate, None);
        }
    }

    #[test]
    fn a_forwarded_address_may_have_a_port() {
        for (entry, expected) in
            [("192.0.2.1:4711", "192.0.2.1"), ("[2001:db8::1]:80", "2001:db8::1"), ("2001:db8::1:80", "2001:db8::1:80")]
        {
            let headers = json!({"x-forwarded-for": [format!("10.0.0.1, {entry}")]});
            assert_eq!(peer(&json!({"elb": {}}), &headers).address, Some(expected.parse().unwrap()));
        }
    }

    #[test]
    fn a_client_cannot_choose_its_address() {
        let headers = json!({"x-forwarded-for": ["10.0.0.1", "é, 10.0.0.2, 192.0.2.1"]});
        for (context, expected) in
            [(json!({"elb": {}}), "192.0.2.1"), (json!({"identity": {"sourceIp": "192.0.2.2"}}), "192.0.2.2")]
        {
            assert_eq!(peer(&context, &headers).address, Some(expected.parse().unwrap()));
        }
    }
}
