//! The `doctor` check of whether the default context's mode refuses new schemas. The temporary context of the other
//! checks does not inherit that mode.

use super::probe::DoctorClient;
use super::report::{CheckOutcome, DoctorReport};
use registrar_client::calls::Setting;
use registrar_client::view;

/// Checks the default context's mode. The report gets a line only if that mode refuses new schemas, or cannot be read.
pub(super) async fn check(probe: &DoctorClient<'_>, report: &mut DoctorReport) {
    let mode = match probe.optional(view::in_force(Setting::Mode, "")).await {
        Ok(response) => response.as_ref().and_then(view::mode_in),
        Err(problem) => return report.note("mode", CheckOutcome::LeftOut(problem.seen)),
    };
    if let Some(mode) = mode.filter(|mode| mode.is_read_only() || mode.takes_ids()) {
        let warning = format!(
            "the default context refuses new schemas, because its mode is {}; `registrar mode` says where that is set, and --set READWRITE ends it",
            mode.name()
        );
        report.note("mode", CheckOutcome::Warning(warning));
    }
}
