//! The operations on the states of versions, their topic, and the scenarios made for their guards.

use registrar_harness::schemas::subject;
use registrar_model::Update;
use registrar_model::{Level, Version, VersionState};
use registrar_registry::{Registry, RegistryError, StatedVersion};

use crate::draw::small;
use crate::made::{Made, R0, R1, R2, READ_ONLY, add, delete, delete_one, hold, latest, level, two};
use crate::operation::{Content, Operation};
use crate::perform::spec;
use crate::random::Random;
use crate::theme::{OperationKind, PLAIN, Theme, WIDE};

/// Performs one of these operations.
pub(crate) async fn told(registry: &Registry, operation: &Operation) -> Result<String, RegistryError> {
    let shown = |stated: StatedVersion| format!("{} is {:?}", stated.version, stated.state.undated());
    Ok(match *operation {
        Operation::SetState { subject: name, version, state } => {
            shown(registry.set_version_state(&subject(name), spec(version), state, &Update::Keep).await?)
        }
        Operation::Undelete { subject: name, version } => {
            let version = Version::new(version).unwrap_or(Version::FIRST);
            shown(registry.undelete_version(&subject(name), version, false).await?)
        }
        Operation::Summary { subject: name } => {
            let summary = registry.subject_summary(&subject(name), true).await?;
            format!("{:?} {:?} {:?}", summary.latest.map(|(latest, _)| shown(latest)), summary.live, summary.deleted)
        }
        _ => String::new(),
    })
}

/// Two targets and a referrer.
pub(crate) fn theme() -> Theme {
    Theme {
        subjects: &["t", "h"],
        writes: &[
            (OperationKind::State, 50),
            (OperationKind::Refer, 14),
            (OperationKind::Register, 12),
            (OperationKind::DeleteVersion, 14),
            (OperationKind::DeleteSubject, 8),
            (OperationKind::Mode, 2),
        ],
        reads: 30,
        beginning: vec![level(None, Some(Level::None)), add("t", R0), add("t", R1), hold("t"), delete("h")],
        ..PLAIN
    }
}

/// Draws one of these operations.
pub(crate) fn draw(subject: &'static str, random: &mut Random) -> Operation {
    match random.below(10) {
        0..3 => set("t", small(random, 3), VersionState::Disabled),
        3..6 => set(subject, small(random, 3), *random.pick(VersionState::ALL)),
        6..9 => undelete(subject, 1 + small(random, 2)),
        _ => Operation::Summary { subject },
    }
}

const fn set(subject: &'static str, version: i64, state: VersionState) -> Operation {
    Operation::SetState { subject, version, state }
}

const fn disable(subject: &'static str, version: i64) -> Operation {
    set(subject, version, VersionState::Disabled)
}

const fn enable(subject: &'static str, version: i64) -> Operation {
    set(subject, version, VersionState::Enabled)
}

const fn undelete(subject: &'static str, version: i64) -> Operation {
    Operation::Undelete { subject, version }
}

pub(crate) fn made() -> Vec<Made> {
    let (one, both) = ([add("t", R0)], [add("t", R0), add("t", R1)]);
    let (gone, referrer_gone) = ([add("t", R0), add("t", R1), delete("t")], [add("t", R0), hold("t"), delete("h")]);
    let summary = Operation::Summary { subject: "t" };
    let wide = [add("t", R0), add("u", R0), add("v", R0), add("h", WIDE), delete("h")];
    vec![
        two(&["SetState.HeadRevision"], &both, &[disable("t", 2)], &[disable("t", 1)]),
        two(&["SetState.SettingsRevision"], &one, &[disable("t", 1)], &[READ_ONLY, latest("t")]),
        two(&["SetState.VersionRefs", "Step.SettleDisabled"], &one, &[hold("t")], &[disable("t", 1), latest("h")]),
        two(
            &["Step.TargetAgain"],
            &[add("t", R0), hold("t"), disable("t", 1)],
            &[hold("t")],
            &[enable("t", 1), delete("h")],
        ),
        two(&["Undelete.HeadRevision"], &gone, &[undelete("t", 1)], &[undelete("t", 2)]),
        two(&["Undelete.SettingsRevision"], &gone, &[undelete("t", 1)], &[READ_ONLY, latest("t")]),
        two(&["Undelete.IntentOpen"], &referrer_gone, &[undelete("h", 1)], &[delete("t")]),
        two(&[], &referrer_gone, &[undelete("h", 1)], &[disable("t", 1), latest("h")]),
        two(&[], &wide, &[undelete("h", 1)], &[delete_one("u", 1)]),
        two(&[], &both, &[add("h", Content::Holder("t", -1))], &[disable("t", 2), latest("h")]),
        two(&[], &both, &[latest("t"), add("t", R1)], &[disable("t", 2), add("t", R2)]),
        two(
            &[],
            &[add("t", R0), add("t", R1), delete_one("t", 2)],
            &[summary],
            &[delete_one("t", 1), undelete("t", 2)],
        ),
    ]
}
