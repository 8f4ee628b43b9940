//! The table of roles against the policies in `infra/policies`, and custom policies beside roles.
#![allow(clippy::unwrap_used, reason = "a test")]

use registrar_access::{Action, AuthMethod, CustomVerdict, EffectivePermissions, Grant, Principal, Resource, Role};
use registrar_cedar::Policies;
use registrar_model::Subject;
use std::io::Write;

fn in_cedar(grant: &Grant) -> String {
    let read = |role: &Role| std::fs::read_to_string(format!("../../infra/policies/{}.cedar", role.name())).unwrap();
    let text: String = Role::ALL.iter().filter(|role| **role <= grant.role).map(read).collect();
    text.replace("$CONTEXT", &grant.contexts.to_string()).replace("$SUBJECT", &grant.subjects.to_string())
}

#[test]
fn the_table_and_cedar_agree() {
    let subjects = [".", ".a", ".ab", ".b"]
        .map(|context| ["", "é", "éx", "xé", "*"].map(|name| Subject::parse(&format!(":{context}:{name}"))));
    let contexts = subjects.iter().map(|of_one| Resource::Context(of_one[0].context()));
    let resources: Vec<_> =
        subjects.iter().flatten().map(Resource::Subject).chain(contexts).chain([Resource::Registry]).collect();
    let patterns =
        ["*", ".", ".a", ".a*"].map(|context| ["*", "é", "é*"].map(|name| format!(":{context}:{name}"))).concat();
    let mut counts = [0, 0];
    for text in Role::ALL.iter().flat_map(|role| patterns.iter().map(|pattern| format!("{}={pattern}", role.name()))) {
        let grant: Grant = text.parse().unwrap();
        let cedar = Policies::parse(&[("roles", &in_cedar(&grant))]).unwrap().for_principal(&Principal::anonymous());
        for &action in Action::ALL {
            for &resource in resources.iter().filter(|resource| action.applies_to(**resource)) {
                let permits = matches!(cedar.evaluate(action, resource), CustomVerdict::Permit(_));
                assert_eq!(grant.permits(action, resource), permits, "{grant}: {action:?} on {resource}");
                counts[usize::from(permits)] += 1;
            }
        }
    }
    writeln!(
        std::io::stdout(),
        "proof: roles: table and Cedar agree on {} denials and {} permissions",
        counts[0],
        counts[1]
    )
    .unwrap();
}

#[test]
fn own_policies_add_and_take_rights() {
    let subject = Subject::parse(":.team:salary");
    for (role, policy, expected) in [
        ("viewer", "permit(principal, action, resource in Context::\".team\");", true),
        ("viewer", "permit(principal, action, resource in Context::\".\");", false),
        ("viewer", "permit(principal in Group::\"key:hr\", action, resource in Registry::\"registry\");", true),
        (
            "viewer",
            "permit(principal, action, resource is Subject) when { principal.hasTag(\"c\") && principal.getTag(\"c\") == resource.contextName };",
            true,
        ),
        ("administrator", "forbid(principal, action, resource);", false),
        ("developer", "forbid(principal == Principal::\"key:bob\", action, resource);", true),
        ("developer", "forbid(principal, action, resource) when { 9223372036854775807 + 1 < 0 };", false),
    ] {
        let mut principal = Principal::new(AuthMethod::Key, "ann").unwrap().in_groups(["hr"]);
        principal.attributes.insert("c".into(), ".team".into());
        principal.grants.push(role.parse().unwrap());
        let permissions = EffectivePermissions {
            own: Some(Policies::parse(&[("t", policy)]).unwrap().for_principal(&principal)),
            principal,
        };
        assert_eq!(permissions.allow(Action::RegisterSchema, Resource::Subject(&subject)), expected, "{policy}");
        assert_eq!(permissions.allow(Action::ManagePolicy, Resource::Registry), role == "administrator", "{policy}");
    }
}

#[test]
fn invalid_policies_are_refused() {
    for (policy, part) in [
        ("\npermit(", "line 2: unexpected end"),
        ("permit(principal, action == Action::\"fly\", resource);", "policy0"),
        ("permit(principal, action, resource) when { resource.owner == 1 };", "owner"),
        ("permit(principal == ?principal, action, resource);", "template"),
    ] {
        let error = Policies::parse(&[("t", policy)]).unwrap_err();
        assert!(error.contains(part), "{error}");
    }
}

#[test]
fn no_policy_overflows_the_stack() {
    for (open, close) in [
        ("(", ")"),
        ("if true then ", " else true"),
        ("!(", ")"),
        ("true && ", ""),
        ("(//;\n", ")"),
        ("(\"\\\";\"==\"\"||", ")"),
    ] {
        for depth in [160, 490, 100_000] {
            let policy = format!(
                "permit(principal, action, resource) when {{ {}true{} }};",
                open.repeat(depth),
                close.repeat(depth)
            );
            let judge =
                Policies::parse(&[("t", &policy)]).map(|policies| policies.for_principal(&Principal::anonymous()));
            let verdict = judge.map(|judge| judge.evaluate(Action::ReadServer, Resource::Registry));
            assert!(depth == 490 || verdict.is_ok() == (depth == 160), "{open} {depth}");
            // Both depths are even, so the negations cancel out.
            assert!(matches!(verdict, Err(_) | Ok(CustomVerdict::Permit(_))), "{open} {depth}: {verdict:?}");
        }
    }
}
