//! The feed skips no change in any schedule, and does so without each of its guards. `REGISTRAR_RACES` multiplies the schedules.

use registrar_races::feed::{Without, race};
use registrar_races::ground::Ground;
use registrar_races::print;
use std::process::ExitCode;

/// The seeds among which each missing guard must show.
const SEARCHED: u64 = 2_000;

#[test]
fn the_feed_skips_no_change() -> ExitCode {
    match prove() {
        Ok(()) => ExitCode::SUCCESS,
        Err(wrong) => {
            print(&wrong);
            ExitCode::FAILURE
        }
    }
}

fn prove() -> Result<(), String> {
    let times: u64 = std::env::var("REGISTRAR_RACES").ok().and_then(|times| times.parse().ok()).unwrap_or(1);
    for (ground, seeds) in [(Ground::Embedded, 300 * times), (Ground::DynamoDb, 40 * times)] {
        let changes = (0..seeds).map(|seed| race(ground, seed, None)).sum::<Result<usize, _>>()?;
        if (changes as u64) < seeds {
            return Err(format!("{ground:?}: only {changes} changes in {seeds} schedules"));
        }
        print(&format!("proof: {ground:?}: the feed has all {changes} changes of {seeds} schedules, in order"));
    }
    for without in Without::ALL {
        let failing = (0..SEARCHED).find(|&seed| race(Ground::Embedded, seed, Some(without)).is_err());
        let seed = failing.ok_or_else(|| format!("nothing goes wrong without {without:?}"))?;
        print(&format!("proof: without {without:?}, seed {seed} fails"));
    }
    Ok(())
}
