//! Tests of the route table: path matching, which routes write, and the `Allow` header.

use super::*;
use crate::RouteSet;
use crate::endpoints::ENDPOINTS;
use crate::protocol::path::segments;
use http::Method;

fn pattern(path: &str) -> Option<(&'static str, Vec<(&'static str, String)>)> {
    let found = ENDPOINTS.router.find(&segments(path).unwrap())?;
    Some((found.routes[0].pattern, found.params))
}

#[test]
fn paths_match_decoded_segments() {
    let s = |value: &str| vec![("subject", value.to_owned())];
    for (path, expected) in [
        ("/", Some(("/", vec![]))),
        ("", Some(("/", vec![]))),
        ("/subjects/", Some(("/subjects", vec![]))),
        ("/subjects/a%2Fb", Some(("/subjects/{subject}", s("a/b")))),
        ("/subjects/..", Some(("/subjects/{subject}", s("..")))),
        ("/subjects/metadata", Some(("/subjects/{subject}", s("metadata")))),
        ("/subjects/a/metadata", Some(("/subjects/{subject}/metadata", s("a")))),
        ("/config/", Some(("/config", vec![]))),
        ("/compatibility/subjects/a/versions/", Some(("/compatibility/subjects/{subject}/versions", s("a")))),
        ("/schemas/types", Some(("/schemas/types", vec![]))),
        ("/subjects//versions", None),
        ("/subjects/a/b/versions", None),
        ("/subjects/a/versions/1/x", None),
        ("/Subjects", None),
        ("/contexts", Some(("/contexts", vec![]))),
        (
            "/associations/resources/-/t",
            Some((
                "/associations/resources/{resourceNamespace}/{resourceName}",
                vec![("resourceNamespace", "-".to_owned()), ("resourceName", "t".to_owned())],
            )),
        ),
        ("/associations:batchGet", Some(("/associations:batchGet", vec![]))),
        ("/associations%3AbatchGet/", Some(("/associations:batchGet", vec![]))),
        ("/associations:batch", None),
        ("/dek-registry/v1", None),
        ("*", None),
    ] {
        assert_eq!(pattern(path), expected, "{path}");
    }
}

#[test]
fn methods_are_allowed_by_path_and_access() {
    for (path, access, expected) in [
        ("/subjects", RouteSet::All, "GET, HEAD, OPTIONS"),
        ("/subjects/s", RouteSet::All, "DELETE, GET, HEAD, OPTIONS, POST"),
        ("/subjects/s", RouteSet::ReadsOnly, "GET, HEAD, OPTIONS, POST"),
        ("/subjects/s/versions", RouteSet::All, "GET, HEAD, OPTIONS, POST"),
        ("/subjects/s/versions", RouteSet::ReadsOnly, "GET, HEAD, OPTIONS"),
        ("/config", RouteSet::All, "DELETE, GET, HEAD, OPTIONS, PUT"),
        ("/mode/s", RouteSet::ReadsOnly, "GET, HEAD, OPTIONS"),
        ("/compatibility/subjects/s/versions", RouteSet::ReadsOnly, "OPTIONS, POST"),
    ] {
        assert_eq!(
            ENDPOINTS.router.find(&segments(path).unwrap()).unwrap().allow(access),
            expected,
            "{path} {access:?}"
        );
    }
}

#[test]
fn head_is_served_where_get_is() {
    let found = ENDPOINTS.router.find(&segments("/subjects/s/versions").unwrap()).unwrap();
    assert!(found.route(&Method::HEAD, RouteSet::ReadsOnly).is_some());
    assert!(found.route(&Method::POST, RouteSet::ReadsOnly).is_none());
    assert!(found.route(&Method::PATCH, RouteSet::All).is_none());
    let check = ENDPOINTS.router.find(&segments("/compatibility/subjects/s/versions").unwrap()).unwrap();
    assert!(check.route(&Method::HEAD, RouteSet::All).is_none());
}

#[test]
fn writes_are_marked() {
    let writing: Vec<String> =
        ROUTES.iter().filter(|route| route.writes).map(|route| format!("{} {}", route.method, route.pattern)).collect();
    let expected = [
        "POST /associations",
        "PUT /associations/resources/{resourceId}",
        "DELETE /associations/resources/{resourceId}",
        "POST /associations:batchMutate",
        "PUT /config",
        "DELETE /config",
        "PUT /config/{subject}",
        "DELETE /config/{subject}",
        "POST /config/validation/rules",
        "PUT /config/validation/rules/{ruleName}",
        "DELETE /config/validation/rules/{ruleName}",
        "POST /contexts",
        "DELETE /contexts/{context}",
        "POST /dek-registry/v1/keks",
        "PUT /dek-registry/v1/keks/{name}",
        "DELETE /dek-registry/v1/keks/{name}",
        "POST /dek-registry/v1/keks/{name}/deks",
        "POST /dek-registry/v1/keks/{name}/deks/{subject}",
        "DELETE /dek-registry/v1/keks/{name}/deks/{subject}",
        "POST /dek-registry/v1/keks/{name}/deks/{subject}/undelete",
        "DELETE /dek-registry/v1/keks/{name}/deks/{subject}/versions/{version}",
        "POST /dek-registry/v1/keks/{name}/deks/{subject}/versions/{version}/undelete",
        "POST /dek-registry/v1/keks/{name}/test",
        "POST /dek-registry/v1/keks/{name}/undelete",
        "POST /exporters",
        "PUT /exporters/{exporter}",
        "DELETE /exporters/{exporter}",
        "PUT /exporters/{exporter}/config",
        "PUT /exporters/{exporter}/pause",
        "PUT /exporters/{exporter}/reset",
        "PUT /exporters/{exporter}/resume",
        "PUT /mode",
        "DELETE /mode",
        "PUT /mode/{subject}",
        "DELETE /mode/{subject}",
        "DELETE /subjects/{subject}",
        "POST /subjects/{subject}/drafts",
        "DELETE /subjects/{subject}/drafts/{draft}",
        "POST /subjects/{subject}/drafts/{draft}/approve",
        "POST /subjects/{subject}/versions",
        "DELETE /subjects/{subject}/versions/{version}",
        "POST /subjects/{subject}/versions/{version}/tags",
        "PUT /subjects/{subject}/versions/{version}/state",
        "POST /subjects/{subject}/versions/{version}/deprecate",
        "POST /subjects/{subject}/versions/{version}/disable",
        "POST /subjects/{subject}/versions/{version}/enable",
        "POST /subjects/{subject}/versions/{version}/undelete",
        "PUT /x/changes",
        "POST /x/backup",
        "POST /x/restore",
        "POST /x/keys",
        "DELETE /x/keys/{keyId}",
        "POST /x/keys/{keyId}/rotate",
        "PUT /x/policy",
        "DELETE /x/webhooks/{webhook}",
        "POST /x/webhooks/{webhook}/resend",
    ];
    assert_eq!(writing, expected);
}

#[test]
fn every_route_can_be_reached() {
    for route in ROUTES {
        let found = ENDPOINTS.router.find(&segments(route.pattern).unwrap()).unwrap();
        let reached = found.route(&route.method, RouteSet::All).unwrap();
        assert!(std::ptr::eq(reached, *route), "{} {} is hidden by {}", route.method, route.pattern, reached.pattern);
    }
}
