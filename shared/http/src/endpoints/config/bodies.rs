//! Reads the JSON body of a configuration update (rest-api.md §3.9, §4.5).

use crate::protocol::request_error::RequestError;
use registrar_bodies::config::{self, ConfigError};
use registrar_formats::json_text::Value;
use registrar_model::ConfigUpdate;
use registrar_registry::RegistryError;

/// Reads the body of a configuration update, and gives a fault the error code that it has in Confluent's server.
pub(crate) fn read(value: Value<'_>) -> Result<ConfigUpdate, RequestError> {
    config::read(value).map_err(|error| match error {
        ConfigError::Body(error) => error.into(),
        ConfigError::UnknownLevel => RegistryError::InvalidLevel.into(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::read::{Body, parse};
    use registrar_api as api;
    use registrar_model::{Config, Level, Metadata, Policy, RuleSet, Update};

    fn update(body: &str) -> Result<ConfigUpdate, RequestError> {
        match parse(body.as_bytes()).unwrap() {
            Body::Present(json) => read(json.root()),
            Body::Missing => panic!("no body"),
        }
    }

    #[test]
    fn members_have_three_states() {
        let read = update(
            "{\"compatibility\":\"full_transitive\",\"compatibilityPolicy\":\"lenient\",\"normalize\":\"true\",\
             \"validateFields\":null,\"alias\":\"\",\"compatibilityLevel\":\"rubbish\",\"overrideMetadata\":{}}",
        )
        .unwrap();
        let expected = ConfigUpdate {
            level: Update::Set(Level::FullTransitive),
            policy: Update::Set(Policy::Lenient),
            normalize: Update::Set(true),
            validate_fields: Update::Clear,
            alias: Update::Set(String::new()),
            override_metadata: Update::Set(Metadata::default()),
            ..ConfigUpdate::default()
        };
        assert_eq!(read, expected);
        assert_eq!(update("{}").unwrap(), ConfigUpdate::default());
        let cleared = update("{\"compatibility\":null,\"compatibilityPolicy\":\"no such\"}").unwrap();
        assert_eq!((cleared.level, cleared.policy), (Update::Clear, Update::Clear));
    }

    #[test]
    fn unknown_levels_are_refused() {
        for body in ["{\"compatibility\":\"BACKWARDS\"}", "{\"compatibility\":\"\"}", "{\"compatibility\":1}"] {
            let failure = update(body).unwrap_err();
            assert!(matches!(failure, RequestError::Registry(RegistryError::InvalidLevel)), "{body}: {failure:?}");
        }
        assert!(matches!(update("{\"compatibility\":[]}"), Err(RequestError::BadRequest(_))));
        assert!(matches!(update("[]"), Err(RequestError::BadRequest(_))));
    }

    #[test]
    fn answers_to_get_and_put_differ() {
        let config = Config {
            alias: Some(String::new()),
            normalize: Some(false),
            level: Some(Level::Full),
            policy: Some(Policy::Strict),
            compatibility_group: Some("g".into()),
            default_metadata: Some(Metadata::default()),
            override_rule_set: Some(RuleSet::default()),
            ..Config::default()
        };
        assert_eq!(
            serde_json::to_string(&api::Config::from(&config)).unwrap(),
            "{\"normalize\":false,\"compatibilityLevel\":\"FULL\",\"compatibilityPolicy\":\"STRICT\",\
             \"compatibilityGroup\":\"g\",\"defaultMetadata\":{},\"overrideRuleSet\":{}}"
        );
        assert_eq!(
            serde_json::to_string(&api::ConfigUpdateRequest::from(&config)).unwrap(),
            "{\"alias\":\"\",\"normalize\":false,\"compatibility\":\"FULL\",\"compatibilityPolicy\":\"STRICT\",\
             \"compatibilityGroup\":\"g\",\"defaultMetadata\":{},\"overrideRuleSet\":{}}"
        );
        assert_eq!(serde_json::to_string(&api::ConfigUpdateRequest::from(&Config::default())).unwrap(), "{}");
    }
}
