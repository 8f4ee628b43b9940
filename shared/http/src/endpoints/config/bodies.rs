//! Reads the JSON body of a configuration update (rest-api.md §3.9, §4.5).

use crate::endpoints::common::{metadata, rule_set};
use crate::protocol::read::{Members, boolean, string};
use crate::protocol::request_error::RequestError;
use registrar_api as api;
use registrar_formats::json_text::Value;
use registrar_model::{ConfigUpdate, Level, Policy, Update};
use registrar_registry::RegistryError;

/// Reads the body of a configuration update. An unknown compatibility level is refused. An unknown
/// `compatibilityPolicy` clears that setting, as in Confluent's server.
pub(crate) fn read(value: Value<'_>) -> Result<ConfigUpdate, RequestError> {
    let members = Members::like::<api::ConfigUpdateRequest<'_>>(value)?;
    let level = members.update("compatibility", string)?;
    let policy = members.update("compatibilityPolicy", string)?;
    let update = ConfigUpdate {
        alias: members.update("alias", string)?,
        alias_for_deks: members.update("aliasForDeks", string)?,
        normalize: members.update("normalize", boolean)?,
        validate_fields: members.update("validateFields", boolean)?,
        validate_new_schemas: members.update("validateNewSchemas", boolean)?,
        validate_rules: members.update("validateRules", boolean)?,
        level: Update::Keep,
        policy: parsed(&policy, |name| Policy::parse(name).map_or(Update::Clear, Update::Set)),
        compatibility_group: members.update("compatibilityGroup", string)?,
        default_metadata: members.update("defaultMetadata", metadata::read)?,
        override_metadata: members.update("overrideMetadata", metadata::read)?,
        default_rule_set: members.update("defaultRuleSet", rule_set::read)?,
        override_rule_set: members.update("overrideRuleSet", rule_set::read)?,
    };
    if let Update::Set(name) = &level
        && Level::parse(name).is_none()
    {
        return Err(RegistryError::InvalidLevel.into());
    }
    Ok(ConfigUpdate { level: parsed(&level, |name| Level::parse(name).map_or(Update::Clear, Update::Set)), ..update })
}

fn parsed<T>(update: &Update<String>, parse: impl Fn(&str) -> Update<T>) -> Update<T> {
    match update {
        Update::Keep => Update::Keep,
        Update::Clear => Update::Clear,
        Update::Set(name) => parse(name),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::read::{Body, parse};
    use registrar_model::{Config, Metadata, RuleSet};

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
