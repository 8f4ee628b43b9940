//! The syntax of a URI reference (RFC 3986 §4.1), which CloudEvents demands of the `source` of an event.

use std::net::Ipv6Addr;

pub(crate) fn is_reference(text: &str) -> bool {
    let (text, fragment) = text.split_once('#').unwrap_or((text, ""));
    let scheme = text.split_once(':').filter(|(scheme, _)| !scheme.contains(['/', '?']));
    let rest = scheme.map_or(text, |(_, rest)| rest);
    let (authority, path_and_query) =
        rest.strip_prefix("//").map_or(("", rest), |rest| rest.split_at(rest.find(['/', '?']).unwrap_or(rest.len())));
    scheme.is_none_or(|(scheme, _)| is_scheme(scheme))
        && is_authority(authority)
        && is_component(path_and_query, ":@/?")
        && is_component(fragment, ":@/?")
}

fn is_scheme(text: &str) -> bool {
    text.starts_with(|first: char| first.is_ascii_alphabetic())
        && text.chars().all(|c| c.is_ascii_alphanumeric() || "+-.".contains(c))
}

fn is_authority(text: &str) -> bool {
    let (user, address) = text.split_once('@').unwrap_or(("", text));
    let (host, port) = match address.rsplit_once(':') {
        Some(host_and_port) if !address.ends_with(']') => host_and_port,
        _ => (address, ""),
    };
    let ipv6 = host.strip_prefix('[').and_then(|host| host.strip_suffix(']'));
    is_component(user, ":")
        && ipv6.map_or_else(|| is_component(host, ""), |ipv6| ipv6.parse::<Ipv6Addr>().is_ok())
        && port.bytes().all(|byte| byte.is_ascii_digit())
}

/// Whether a part of a URI has only valid percent escapes, the characters that RFC 3986 calls unreserved or sub-delims,
/// and the characters in `more`.
fn is_component(text: &str, more: &str) -> bool {
    let is_escape = |rest: &str| rest.bytes().take(2).filter(u8::is_ascii_hexdigit).count() == 2;
    text.split('%').skip(1).all(is_escape)
        && text.chars().all(|c| c.is_ascii_alphanumeric() || "%-._~!$&'()*+,;=".contains(c) || more.contains(c))
}
