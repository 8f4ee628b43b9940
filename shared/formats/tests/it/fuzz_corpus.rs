//! Replays the kept inputs of the fuzz targets without a fuzzer: `docs/internals/verification.md#fuzzing`.

use std::panic::catch_unwind;

use registrar_fuzz_formats::{FuzzTarget, TARGETS, corpus};

/// Runs a target over its kept inputs and fails with those that break a rule.
fn replay((name, target): FuzzTarget) -> std::io::Result<()> {
    let inputs = corpus(name)?;
    assert!(!inputs.is_empty(), "{name} has no inputs");
    let mut broken = Vec::new();
    for (input, data) in &inputs {
        if catch_unwind(|| target(data)).is_err() {
            broken.push(input);
        }
    }
    assert!(broken.is_empty(), "{} of {} inputs of {name} break a rule: {broken:#?}", broken.len(), inputs.len());
    Ok(())
}

#[test]
fn kept_inputs_break_no_rule() -> std::io::Result<()> {
    TARGETS.into_iter().try_for_each(replay)
}
