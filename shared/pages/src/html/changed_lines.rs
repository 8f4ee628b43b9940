//! The lines that a text does not share with another.

use similar::{Algorithm, DiffOp, capture_diff_slices_deadline};
use std::collections::HashSet;
use std::time::{Duration, Instant};

/// Only a large text whose lines are shuffled takes so long. More of its lines then count as moved than would have to.
const LONGEST_SEARCH: Duration = Duration::from_secs(1);

/// Returns for each line of `text` whether it is outside the sequence that `other` has too. A comma at the end is no change.
pub(super) fn of(text: &str, other: &str) -> Vec<bool> {
    let [own, other] =
        [text, other].map(|text| text.lines().map(|line| line.trim_end_matches(',')).collect::<Vec<_>>());
    // The search grows with the square of the differences, so it gets only the lines that both texts have.
    let (places, shared) = also_in(&own, &other);
    let (_, others) = also_in(&other, &own);
    let mut changed = vec![true; own.len()];
    for step in
        capture_diff_slices_deadline(Algorithm::Patience, &shared, &others, Some(Instant::now() + LONGEST_SEARCH))
    {
        if let DiffOp::Equal { old_index, len, .. } = step {
            places[old_index..old_index + len].iter().for_each(|&place| changed[place] = false);
        }
    }
    changed
}

fn also_in<'a>(lines: &[&'a str], others: &[&str]) -> (Vec<usize>, Vec<&'a str>) {
    let others: HashSet<_> = others.iter().collect();
    lines.iter().copied().enumerate().filter(|(_, line)| others.contains(line)).unzip()
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_what_the_other_text_lacks_is_changed() {
        assert_eq!(super::of("a\nx\nb,\ny\nc", "a\nb\nz\nc"), [false, true, false, true, false]);
        assert_eq!(super::of("a", "a\na"), [false]);
    }
}
