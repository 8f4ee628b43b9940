//! Compiles the access policy, which consists of the role grants and custom policies in the table and in the settings,
//! once for each revision.

use super::AuthOptions;
use super::used_groups::UsedGroups;
use crate::protocol::cursor::CursorCipher;
use crate::protocol::request_error::RequestError;
use registrar_access::{AuthMethod, CustomPolicies, EffectivePermissions, Grant, Grants, Principal, Role};
use registrar_cedar::{InvalidPolicies, Policies};
use registrar_model::NamePattern;
use registrar_store::{Epoch, PolicyItem};
use std::collections::BTreeMap;
use std::sync::Arc;

/// The unparsed grants of a JSON document: for each principal or group, the roles that it is given.
pub(crate) type GrantTexts = BTreeMap<String, Vec<String>>;

/// Parses a JSON object that maps principals and groups to their roles, without checking the roles. An empty text gives
/// no grants.
pub(crate) fn grant_texts(json: &str) -> Result<GrantTexts, String> {
    if json.is_empty() { Ok(GrantTexts::new()) } else { serde_json::from_str(json).map_err(|error| error.to_string()) }
}

pub(crate) fn parse_grants(json: &str) -> Result<Grants, String> {
    Grants::parse(&grant_texts(json)?)
}

/// The parsed access policy: the grants and custom policies of one revision in the table, together with those of the
/// settings.
pub(crate) struct CompiledPolicy {
    pub(super) epoch: Epoch,
    grants: Vec<Grants>,
    own: Option<Result<Arc<Policies>, String>>,
    pub(super) used_groups: UsedGroups,
    pub(super) seal: CursorCipher,
}

impl CompiledPolicy {
    /// Compiles the stored policy together with the grants and custom policies of the settings. A text that this
    /// release cannot parse is logged and permits nothing. A caller with an administrator's API key can still replace
    /// the stored policy.
    pub(super) fn new(stored: &PolicyItem, options: &AuthOptions) -> Result<Self, RequestError> {
        let log = |why: &String| tracing::error!(why, "the policy is invalid");
        let grants: Vec<_> =
            options.grants.iter().cloned().chain(parse_grants(&stored.grants).inspect_err(log)).collect();
        let sources = [("file", options.policy_text.trim()), ("table", stored.cedar.trim())];
        let own = sources.iter().any(|(_, text)| !text.is_empty()).then(|| Policies::parse(&sources).inspect_err(log));
        for warning in own.iter().flatten().flat_map(|policies| policies.warnings()) {
            tracing::warn!(warning, "a custom policy may have no effect");
        }

        let of_grants = grants.iter().flat_map(Grants::groups).cloned();
        let of_policies =
            own.iter().flatten().flat_map(|policies| policies.groups()).cloned().map(NamePattern::Exactly);
        let used_groups = UsedGroups::new(of_grants.chain(of_policies));
        Ok(Self { epoch: stored.epoch, grants, own, used_groups, seal: CursorCipher::new(&stored.epoch)? })
    }

    pub(super) fn has_custom_policies(&self) -> bool {
        self.own.is_some()
    }

    pub(crate) fn permissions(&self, mut principal: Principal, options: &AuthOptions) -> EffectivePermissions {
        let granted: Vec<Grant> = self.grants.iter().flat_map(|grants| grants.of(&principal)).cloned().collect();
        principal.grants.extend(granted);
        if options.anonymous_read && principal.method() == AuthMethod::Anonymous {
            principal.grants.push(Grant::everywhere(Role::Viewer));
        }
        let own = self.own.as_ref().map(|own| match own {
            Ok(policies) => policies.for_principal(&principal),
            Err(why) => Box::new(InvalidPolicies(why.clone())) as Box<dyn CustomPolicies>,
        });
        EffectivePermissions { principal, own }
    }
}
