//! Reads the JSON body of a request that sets a mode, such as READONLY (rest-api.md §3.10, §4.6).

use crate::protocol::read::{BodyError, Members, string};
use registrar_api as api;
use registrar_formats::json_text::{JsonKind, Value};
use registrar_model::Update;

/// Reads the body of a mode update. It may be a bare JSON string, which older versions of franz-go send. The mode's
/// name is checked later, by the registry.
pub(crate) fn read(value: Value<'_>) -> Result<Update<String>, BodyError> {
    if value.kind() == JsonKind::String {
        return Ok(string(value)?.map_or(Update::Clear, Update::Set));
    }
    Members::like::<api::ModeUpdateRequest<'_>>(value)?.update("mode", string)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::read::{Body, parse};
    use registrar_model::Mode;

    #[test]
    fn a_mode_is_a_member_or_a_bare_text() {
        let set = |name: &str| Ok(Update::Set(name.to_owned()));
        for (body, expected) in [
            ("{\"mode\":\"READONLY\"}", set("READONLY")),
            ("\"READONLY\"", set("READONLY")),
            ("\"\"", set("")),
            ("{\"mode\":null}", Ok(Update::Clear)),
            ("{}", Ok(Update::Keep)),
        ] {
            let Body::Present(json) = parse(body.as_bytes()).unwrap() else { panic!("no body") };
            assert_eq!(read(json.root()), expected, "{body}");
        }
        let Body::Present(json) = parse(b"1").unwrap() else { panic!("no body") };
        assert!(read(json.root()).is_err());
    }

    #[test]
    fn modes_and_echoes() {
        for (body, expected) in [
            (serde_json::to_string(&api::Mode::from(Some(Mode::ReadOnly))), "{\"mode\":\"READONLY\"}"),
            (serde_json::to_string(&api::Mode::from(None)), "{}"),
            (
                serde_json::to_string(&api::ModeUpdateRequest::from(&Update::Set("import".into()))),
                "{\"mode\":\"import\"}",
            ),
            (serde_json::to_string(&api::ModeUpdateRequest::from(&Update::Clear)), "{\"mode\":null}"),
            (serde_json::to_string(&api::ModeUpdateRequest::from(&Update::Keep)), "{}"),
        ] {
            assert_eq!(body.unwrap(), expected);
        }
    }
}
