//! Table-driven tests of which subjects and contexts a setting misses, and of whether a read-only mode is enforced, for
//! registries that respond differently.

use super::{
    ContextSetting, CoverageGap, FreezeCheck, FreezeOutcome, MissedScopes, SettingCoverage, find_alias_target,
    find_writable_scopes,
};
use crate::calls::Setting;
use crate::fake_registry_test::{DENIED, NOT_FOUND, fake_registry};
use registrar_model::{ContextName, Subject};
use serde_json::json;

const FROZEN: (u16, &str) = (200, r#"{"mode": "READONLY"}"#);
const WRITABLE: (u16, &str) = (200, r#"{"mode": "READWRITE"}"#);
const CONTEXTS: (&str, (u16, &str)) = ("/contexts", (200, r#"[".", ".team"]"#));

fn scopes(names: &[&str]) -> Vec<Subject> {
    names.iter().map(|name| Subject::parse(name)).collect()
}

#[tokio::test(start_paused = true)]
async fn a_global_freeze_is_judged_by_the_modes_that_contexts_inherit() {
    // The modes are those of an unused context, of the default one, and of `.team`.
    let cases = [
        ([FROZEN, WRITABLE, WRITABLE], FreezeOutcome::InForce),
        ([NOT_FOUND, FROZEN, FROZEN], FreezeOutcome::InForce),
        ([WRITABLE, FROZEN, FROZEN], FreezeOutcome::OnlyPresentContexts),
        ([NOT_FOUND, FROZEN, NOT_FOUND], FreezeOutcome::Unknown),
        ([WRITABLE, FROZEN, WRITABLE], FreezeOutcome::Ignored(scopes(&[":.team:"]))),
        ([WRITABLE, FROZEN, NOT_FOUND], FreezeOutcome::Ignored(scopes(&[":.team:"]))),
        ([NOT_FOUND, WRITABLE, NOT_FOUND], FreezeOutcome::Ignored(scopes(&["", ":.team:"]))),
        ([NOT_FOUND, NOT_FOUND, WRITABLE], FreezeOutcome::Ignored(scopes(&["", ":.team:"]))),
    ];
    for (modes, expected) in cases {
        let registry = fake_registry(&[
            ("/mode/:.registrar-mode-probe:registrar-mode-probe?defaultToGlobal=true", modes[0]),
            ("/mode?defaultToGlobal=true", modes[1]),
            ("/mode/:.team:registrar-mode-probe?defaultToGlobal=true", modes[2]),
            CONTEXTS,
        ]);
        let check = FreezeCheck::read(&registry, &Subject::parse(":.__GLOBAL:")).await.unwrap();
        assert_eq!(check.outcome, expected, "{modes:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_registry_without_contexts_ignores_the_freeze_of_one() {
    for (routes, expected) in [(vec![], FreezeOutcome::Ignored(Vec::new())), (vec![CONTEXTS], FreezeOutcome::Unknown)] {
        let check = FreezeCheck::read(&fake_registry(&routes), &Subject::parse(":.team:")).await.unwrap();
        assert_eq!(check.outcome, expected);
    }
}

#[tokio::test]
async fn a_registry_without_an_inventory_is_asked_for_each_context() {
    let registry = fake_registry(&[
        ("/config?defaultToGlobal=true", (200, r#"{"compatibilityLevel": "NONE"}"#)),
        ("/config/:.team:?defaultToGlobal=true", (200, r#"{"compatibilityLevel": "FULL"}"#)),
        CONTEXTS,
    ]);
    let setting = ContextSetting {
        setting: Setting::Config,
        context: &ContextName::global(),
        change: Some(&json!({"compatibility": "FULL"})),
        in_force: &json!({"compatibilityLevel": "FULL"}),
    };

    let expected = MissedScopes {
        scopes: scopes(&[""]),
        gap: Some(CoverageGap::NoInventory),
        default_context_level: Some("NONE".to_owned()),
    };
    assert_eq!(setting.find_missed(&registry).await, expected);
}

#[tokio::test]
async fn only_an_alias_of_another_subject_puts_settings_out_of_force() {
    let cases = [
        ((200, r#"{"alias": "t"}"#), Some(scopes(&["t"]))),
        ((200, r#"{"alias": "s"}"#), Some(Vec::new())),
        ((200, r#"{"alias": ""}"#), Some(Vec::new())),
        (NOT_FOUND, Some(Vec::new())),
        (DENIED, None),
    ];
    for (response, expected) in cases {
        let target = find_alias_target(&fake_registry(&[("/config/s", response)]), &Subject::parse("s")).await;
        assert_eq!(target.ok().map(Vec::from_iter), expected, "{response:?}");
    }
}

#[tokio::test]
async fn a_context_that_may_not_be_read_is_not_called_writable() {
    for (mode, expected) in [(WRITABLE, scopes(&[":.team:"])), (FROZEN, Vec::new()), (DENIED, Vec::new())] {
        let registry = fake_registry(&[
            ("/contexts?limit=9", CONTEXTS.1),
            ("/mode?defaultToGlobal=true", FROZEN),
            ("/mode/:.team:?defaultToGlobal=true", mode),
        ]);
        let frozen = ContextName::default_context();
        let writable = find_writable_scopes(&registry, &frozen, &SettingCoverage::default(), 9).await;
        assert_eq!(writable.unwrap(), expected, "{mode:?}");
    }
}
