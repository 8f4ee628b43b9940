//! Predicts what a change of a configuration exposes: in later subjects and versions by its rules, and at once by its
//! alias.

use super::keks::find_replaced_deks;
use super::key_ids::find_moved_keys;
use super::latest::LatestChange;
use crate::registry::{RegistryAccess, RuledVersion, scope as qualified, visible};
use registrar_client::calls::{self, Setting};
use registrar_client::scopes_above;
use registrar_client::view::{self, ConfigChange, EncryptionChange, NOT_INHERITED, ScopeConfig};
use registrar_contracts::{ConfigRules, Hazard, HazardKind, Rules};
use registrar_model::Subject;
use serde_json::{Map, Value};

/// Returns the exposures of setting the options in `change` for a subject or context. `None` stands for a reset.
pub async fn by_configuration<R: RegistryAccess>(
    registry: &R,
    scope: &Subject,
    change: Option<&Map<String, Value>>,
) -> Result<Vec<Hazard>, R::Error> {
    let matters = |option: &String| {
        ["alias", "aliasForDeks", NOT_INHERITED].contains(&option.as_str())
            || ConfigRules::OPTIONS.contains(&option.as_str())
    };
    if change.is_some_and(|change| !change.keys().any(matters)) {
        return Ok(Vec::new());
    }

    let call = view::in_force(Setting::Config, scope);
    if registry.respond(&call).await?.status().as_u16() == 403 {
        let message =
            format!("You may not read the configuration of {}, so this change is not judged.", name_of(scope));
        return Ok(vec![Hazard::of_name(HazardKind::EncryptionUnchecked, name_of(scope), message)]);
    }
    let before = visible(registry, call).await?.unwrap_or_default();
    let after = predict(registry, scope, &before, change).await?;
    let moved_keys = Box::pin(find_moved_keys(registry, scope, [&before, &after])).await?;
    let [before, after] = [&before, &after].map(ScopeConfig::of);

    let mut exposures = Box::pin(by_alias(registry, scope, &before, &after)).await?;
    exposures.extend(Box::pin(by_dek_alias(registry, scope, &before, &after)).await?);
    let change = ConfigChange::new(&before, after).map_err(|why| registry.unusable(&why.message))?;
    exposures.extend(by_narrower_rules(scope, &change));
    exposures.extend(moved_keys);
    Ok(exposures)
}

/// Returns the configuration that is in force after `change`. An option that it removes is inherited again.
async fn predict<R: RegistryAccess>(
    registry: &R,
    scope: &Subject,
    before: &Value,
    change: Option<&Map<String, Value>>,
) -> Result<Value, R::Error> {
    let read_above = async || {
        let Some(above) = scopes_above(scope).into_iter().nth(1) else { return Ok(Value::Null) };
        Ok(visible(registry, view::in_force(Setting::Config, above)).await?.unwrap_or_default())
    };
    let Some(change) = change else { return read_above().await };

    let mut after = before.as_object().cloned().unwrap_or_default();
    after.extend(change.clone());
    let is_cleared = |option: &&str| change.get(*option).is_some_and(Value::is_null);
    if ConfigRules::OPTIONS.iter().any(is_cleared) {
        let above = read_above().await?;
        after.extend(
            ConfigRules::OPTIONS.into_iter().filter(is_cleared).map(|name| (name.to_owned(), above[name].clone())),
        );
    }
    if let Some(opt_outs) = change.get(NOT_INHERITED).and_then(Value::as_array) {
        let stored =
            visible(registry, calls::setting(Setting::Config, scope).flag("stored", true)).await?.unwrap_or_default();
        let is_set = |name: &str| !change.get(name).unwrap_or(&stored[name]).is_null();
        after.retain(|name, _| is_set(name) || !opt_outs.iter().any(|opt_out| opt_out == name));
    }
    after.retain(|_, value| !value.is_null() && value != "");
    Ok(after.into())
}

/// Returns an exposure for each encryption rule that a scope no longer gives to new subjects, or no longer as a whole.
pub fn by_narrower_rules(scope: &Subject, change: &ConfigChange) -> Vec<Hazard> {
    if change.keeps_encryption() {
        return Vec::new();
    }
    let place = name_of(scope);
    let idle_rules = change.new_idle_rules();
    let because = idle_rules.first().map(|(_, obstacle)| format!(", because {obstacle}")).unwrap_or_default();
    let describe = |lost: String| {
        let message = format!(
            "The configuration of {place} no longer applies {lost}{because}, so producers can write plain text with later subjects; \
             to keep it, set the rules and tags again as a whole."
        );
        Hazard::of_name(HazardKind::RuleEnds, format!("{lost} in {place}"), message)
    };
    losses_in(&change.for_new_subjects()).map(describe).collect()
}

fn losses_in(change: &EncryptionChange) -> impl Iterator<Item = String> {
    let rules = change.ended_rules.iter().map(|name| format!("the ENCRYPT rule {name}"));
    rules.chain(change.lost_selections.iter().map(|part| format!("the encryption of {part}")))
}

/// Returns the exposures of an alias that leads the producers of `subject` to another subject than before.
async fn by_alias<R: RegistryAccess>(
    registry: &R,
    subject: &Subject,
    before: &ScopeConfig,
    after: &ScopeConfig,
) -> Result<Vec<Hazard>, R::Error> {
    let target_in = |config: &ScopeConfig| config.alias_target(&subject.to_string()).unwrap_or_else(|| subject.clone());
    let (old_target, new_target) = (target_in(before), target_in(after));
    if subject.is_context() || old_target == new_target {
        return Ok(Vec::new());
    }

    let old_latest = RuledVersion::latest(registry, &old_target).await?;
    let old = Served::read(registry, subject, &old_target, before, old_latest).await?;
    if !old.rules.has_encryption() {
        return Ok(Vec::new());
    }

    let (new_latest, lead, remedy) = if new_target == *subject {
        // While the alias stands, every registration goes to its target.
        let remedy = "give it that rule as its defaultRuleSet in the same change";
        (RuledVersion::behind_alias(registry, subject).await?, format!("{subject} is then no alias"), remedy)
    } else {
        let remedy = "first register a version with the rule and its tags there";
        (RuledVersion::latest(registry, &new_target).await?, format!("{subject} then leads to {new_target}"), remedy)
    };
    let new = Served::read(registry, subject, &new_target, after, new_latest).await?;
    if let (Some(old), Some(new)) = (&old.latest, &new.latest) {
        return Ok(LatestChange::between(registry, (&old_target, old), (&new_target, new), &lead).await?.exposures);
    }

    if EncryptionChange::keeps_everything(&old.rules, &new.rules) {
        return Ok(Vec::new());
    }
    let describe = |lost: String| {
        let message = format!("{lead} and lacks {lost}, so its producers can write plain text; {remedy}.");
        Hazard::of_name(HazardKind::RuleEnds, format!("{lost} in {subject}"), message)
    };
    Ok(losses_in(&EncryptionChange::between(&old.rules, &new.rules)).map(describe).collect())
}

/// Returns the hazards of an alias that gives the clients of `subject` the data encryption keys of another subject.
async fn by_dek_alias<R: RegistryAccess>(
    registry: &R,
    subject: &Subject,
    before: &ScopeConfig,
    after: &ScopeConfig,
) -> Result<Vec<Hazard>, R::Error> {
    let owner_in =
        |config: &ScopeConfig| config.dek_alias_target(&subject.to_string()).unwrap_or_else(|| subject.clone());
    let (old_owner, new_owner) = (owner_in(before), owner_in(after));
    // While the alias stands, the registry does not show the subject's own keys.
    if subject.is_context() || old_owner == new_owner || new_owner == *subject {
        return Ok(Vec::new());
    }
    let Some(latest) = RuledVersion::latest(registry, subject).await? else { return Ok(Vec::new()) };
    find_replaced_deks(registry, &latest.rules, [&old_owner, &new_owner]).await
}

/// What producers get from a subject.
struct Served {
    latest: Option<RuledVersion>,
    /// The rules of the latest version, or else those that a first version would inherit.
    rules: Rules,
}

impl Served {
    /// Reads what the producers of `subject`, which has `config`, get from `target`. `latest` is what the API has shown as
    /// that one's latest version.
    async fn read<R: RegistryAccess>(
        registry: &R,
        subject: &Subject,
        target: &Subject,
        config: &ScopeConfig,
        latest: Option<RuledVersion>,
    ) -> Result<Self, R::Error> {
        // While a subject is an alias, the API may answer for it with its target's version.
        if let Some(latest) = latest.filter(|found| found.is_of(target)) {
            return Ok(Self { rules: latest.rules.clone(), latest: Some(latest) });
        }

        let of_target = if target == subject { None } else { visible(registry, view::config_in_force(target)).await? };
        let rules = of_target.as_ref().unwrap_or(config).parse_rules();
        let rules = rules.map_err(|why| registry.unusable(&why.to_string()))?;
        Ok(Self { latest: None, rules: rules.inherited_after(None) })
    }
}

fn name_of(scope: &Subject) -> String {
    if scope.is_context() { qualified(scope.context()) } else { scope.to_string() }
}
