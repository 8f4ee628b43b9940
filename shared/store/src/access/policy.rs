//! Reads and writes the access policy, which consists of role grants and Cedar policies.
//!
//! The policy's revision (its epoch) is a small item that is stored in many copies. It tells a process whether its
//! cached policy is still current.

use crate::audit::fingerprint;
use crate::protocol::plan::{Guard, GuardName, Plan};
use crate::subjects::head::REVISION;
use crate::table::attributes::{Attributes, binary, number, text};
use crate::table::{Change, Condition, Item};
use crate::{COPIES, Key, PlanName, Store, StoreError};
use registrar_model::Sha256Hash;
use std::fmt;

pub(crate) const SECRET: &str = "se";
const GRANTS: &str = "gr";
const CEDAR: &str = "ce";

/// Identifies one revision of the access policy. The default value stands for a table without a policy.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub struct Epoch {
    /// The revision number of the access policy. Each change raises it by one, or by more if it restores an exported
    /// policy.
    pub number: u64,
    /// A random secret that encrypts the cursors of paged lists. It also tells apart two policies that have the same
    /// revision number, as can happen after a restore.
    pub secret: [u8; 32],
}

impl fmt::Debug for Epoch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Epoch({})", self.number)
    }
}

impl Epoch {
    pub(super) fn attributes(&self) -> Vec<(&'static str, crate::table::Value<'static>)> {
        vec![(REVISION, number(self.number)), (SECRET, binary(self.secret))]
    }

    pub(super) fn decode(item: Option<&Item>) -> Result<Self, StoreError> {
        let Some(item) = item.map(Attributes::of) else { return Ok(Self::default()) };
        Ok(Self { secret: item.digest(SECRET)?, number: item.number(REVISION)? })
    }
}

/// The stored access policy: the validated texts of the role grants and of the Cedar policies. Either may be empty.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PolicyItem {
    /// Identifies this revision of the policy.
    pub epoch: Epoch,
    /// The text of the grants, which give roles to principals and groups.
    pub grants: String,
    /// The text of the custom policies, in Cedar.
    pub cedar: String,
}

impl PolicyItem {
    /// Returns the SHA-256 of the policy's grants and Cedar text, for audit events.
    pub fn fingerprint(&self) -> Sha256Hash {
        fingerprint([&*self.grants, &self.cedar].join("\n").as_bytes())
    }
}

/// Builds the transaction that stores the access policy, if the stored policy still has the revision before it.
pub fn set_policy(policy: &PolicyItem) -> Plan {
    let mut plan = Plan::new(PlanName::SetPolicy);
    let mut item = policy.epoch.attributes();
    (0..COPIES).for_each(|copy| plan.push(Key::Epoch(copy), Change::Put(item.clone()), Vec::new()));
    item.extend(texts(&policy.grants, &policy.cedar));
    let guard = Guard::new(GuardName::PolicyEpoch, Condition::Counts(REVISION, policy.epoch.number.saturating_sub(1)));
    plan.push(Key::Policy, Change::Put(item), vec![guard]);
    plan
}

impl PolicyItem {
    /// Builds the transaction that stores this policy, on the condition that the stored one has the revision `old`.
    /// Unlike `set_policy`, it allows a gap between the two revisions, which a restored policy may have.
    pub fn replacing(&self, old: u64) -> Plan {
        let mut plan = set_policy(self);
        let guards = plan.actions.iter_mut().flat_map(|action| &mut action.guards);
        for guard in guards.filter(|guard| guard.name == GuardName::PolicyEpoch) {
            guard.test = Condition::Counts(REVISION, old);
        }
        plan
    }
}

impl Store {
    /// Reads the access policy. A table without one gives an empty policy.
    pub async fn policy(&self) -> Result<PolicyItem, StoreError> {
        let Some(item) = self.get(&Key::Policy).await? else { return Ok(PolicyItem::default()) };
        let text = |name| Attributes::of(&item).text(name).map(str::to_owned);
        Ok(PolicyItem { epoch: Epoch::decode(Some(&item))?, grants: text(GRANTS)?, cedar: text(CEDAR)? })
    }

    /// Whether the table stores an access policy, even an empty one. It does once it has had a policy or an API key, or
    /// was served with authentication required.
    pub async fn has_access_items(&self) -> Result<bool, StoreError> {
        Ok(self.get(&Key::Epoch(0)).await?.is_some())
    }
}

pub(crate) fn texts<'a>(grants: &str, cedar: &str) -> [(&'a str, crate::table::Value<'a>); 2] {
    [(GRANTS, text(grants.to_owned())), (CEDAR, text(cedar.to_owned()))]
}
