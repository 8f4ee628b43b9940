//! Describes a change of the access policy for its audit event: who has gained or lost which role, and which custom
//! policies have changed.

use super::shortened;
use registrar_access::Role;
use registrar_formats::json_text::{Json, JsonSyntax, Value};
use registrar_store::PolicyItem;
use std::collections::BTreeSet;

/// Returns an audit clause for each role that was granted or revoked, and each custom policy that was added or removed.
/// The administrator's role comes first, so that many other grants cannot push it out of an event.
pub(crate) fn policy_changes(old: &PolicyItem, new: &PolicyItem) -> Vec<String> {
    let mut clauses = match grants_of(old).zip(grants_of(new)) {
        Some((before, after)) => {
            let granted = after.difference(&before).map(|grant| ("granted", "to", grant));
            let revoked = before.difference(&after).map(|grant| ("revoked", "from", grant));
            let mut changes: Vec<_> = granted.chain(revoked).collect();
            changes.sort_by_key(|(_, _, (_, role))| !role.starts_with(Role::Administrator.name()));
            changes
                .iter()
                .map(|(verb, preposition, (holder, role))| {
                    format!("{verb} {} {preposition} {}", shortened(role), shortened(holder))
                })
                .collect()
        }
        None => vec!["the grants cannot be compared".to_owned()],
    };

    if old.cedar != new.cedar {
        let [before, after] = [old, new].map(statements_of);
        clauses.push("the custom policies have changed".to_owned());
        clauses.extend(after.difference(&before).map(|statement| format!("added {}", shortened(statement))));
        clauses.extend(before.difference(&after).map(|statement| format!("removed {}", shortened(statement))));
    }
    clauses
}

/// Returns the grants of an access policy as pairs of a principal or group and a role. Returns `None` instead of an
/// error if they do not parse, so that a damaged policy can still be replaced.
fn grants_of(policy: &PolicyItem) -> Option<BTreeSet<(String, String)>> {
    let mut grants = BTreeSet::new();
    if !policy.grants.is_empty() {
        let json = Json::parse(&policy.grants, JsonSyntax { comments: false, non_finite: false }).ok()?;
        for (holder, roles) in json.root().members() {
            grants.extend(roles.items().filter_map(Value::as_str).map(|role| (holder.to_owned(), role.to_owned())));
        }
    }
    Some(grants)
}

fn statements_of(policy: &PolicyItem) -> BTreeSet<String> {
    let statements =
        policy.cedar.split(';').map(|statement| statement.split_whitespace().collect::<Vec<_>>().join(" "));
    statements.filter(|statement| !statement.is_empty()).collect()
}
