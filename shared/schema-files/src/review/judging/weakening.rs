//! Finds a level of a project that would weaken the one of a subject.

use crate::project::config::settings::Settings;
use crate::review::history::subject_state::SubjectState;
use registrar_explain::judge::{Overreach, Problem};

/// Returns the problem of a `level` in `settings` that is weaker than the one which guards the subject's versions.
pub(crate) fn weaker_level(state: &SubjectState, settings: &Settings) -> Option<Problem> {
    state.latest_number()?;
    let old = state.own_config().ok()?.checks().level?;
    Overreach::weaker_level(&state.asked, old, settings.level?, "change `level` in registrar.toml").map(Problem::Target)
}
