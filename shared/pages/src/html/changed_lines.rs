//! Computes the line-by-line diff of two texts.

use similar::{Algorithm, DiffOp, capture_diff_slices_deadline};
use std::collections::HashSet;
use std::time::{Duration, Instant};

/// The time limit for computing a line diff. Only a large text whose lines are shuffled takes so long, and its diff
/// then shows more moved lines than necessary.
const LONGEST_SEARCH: Duration = Duration::from_secs(1);

/// A line of a diff, with its line numbers in the old and the new text. A removed or added line has only one number.
pub(super) struct Line<'a> {
    pub(super) old: Option<usize>,
    pub(super) new: Option<usize>,
    pub(super) text: &'a str,
}

impl Line<'_> {
    pub(super) fn is_changed(&self) -> bool {
        self.old.is_none() || self.new.is_none()
    }
}

/// Returns all lines of both texts, in the order of a unified diff.
pub(super) fn of<'a>(old: &'a str, new: &'a str) -> Vec<Line<'a>> {
    let mut old_lines = (1..).zip(old.lines());
    let mut new_lines = (1..).zip(new.lines()).peekable();
    let removed = |(number, text)| Line { old: Some(number), new: None, text };
    let added = |(number, text)| Line { old: None, new: Some(number), text };
    let mut all = Vec::new();
    for (in_old, in_new) in common(old, new) {
        // `take_while` also consumes the unchanged old line, which is added below from the new text.
        all.extend(old_lines.by_ref().take_while(|(number, _)| *number < in_old).map(removed));
        all.extend(std::iter::from_fn(|| new_lines.next_if(|(number, _)| *number < in_new)).map(added));
        all.extend(new_lines.next().map(|line| Line { old: Some(in_old), ..added(line) }));
    }
    all.extend(old_lines.map(removed).chain(new_lines.map(added)));
    all
}

/// Returns the old and the new line number of each line that is unchanged between the two texts. Commas at the end of a
/// line are ignored.
fn common(old: &str, new: &str) -> Vec<(usize, usize)> {
    let [old, new] = [old, new].map(|text| text.lines().map(|line| line.trim_end_matches(',')).collect::<Vec<_>>());
    // The search grows with the square of the differences, so it gets only the lines that both texts have.
    let ((old_numbers, old), (new_numbers, new)) = (also_in(&old, &new), also_in(&new, &old));
    let mut pairs = Vec::new();
    for step in capture_diff_slices_deadline(Algorithm::Patience, &old, &new, Some(Instant::now() + LONGEST_SEARCH)) {
        if let DiffOp::Equal { old_index, new_index, len } = step {
            pairs.extend((0..len).map(|at| (old_numbers[old_index + at], new_numbers[new_index + at])));
        }
    }
    pairs
}

fn also_in<'a>(lines: &[&'a str], others: &[&str]) -> (Vec<usize>, Vec<&'a str>) {
    let others: HashSet<_> = others.iter().collect();
    (1..).zip(lines.iter().copied()).filter(|(_, line)| others.contains(line)).unzip()
}

#[cfg(test)]
mod tests {
    use super::{Line, of};

    #[test]
    fn only_what_the_other_text_lacks_is_changed() {
        let changed =
            |old, new| of(old, new).into_iter().filter(Line::is_changed).map(|line| line.text).collect::<String>();
        assert_eq!(changed("a\nx\nb,\ny\nc", "a\nb\nz\nc"), "xyz");
        assert_eq!(changed("a", "a\na"), "a");
    }

    #[test]
    fn the_lines_of_each_side_are_its_text() {
        let text =
            |seed: usize| (0..seed % 7).map(|at| ["a\n", "b\n", "c\n", "\n"][(seed >> at) % 4]).collect::<String>();
        for (old, new) in (0..10_000).map(|seed| (text(seed / 100), text(seed % 100))) {
            let lines = of(&old, &new);
            assert!(
                lines.iter().filter_map(|line| Some((line.old?, line.text))).eq((1..).zip(old.lines())),
                "{old:?} {new:?}"
            );
            assert!(
                lines.iter().filter_map(|line| Some((line.new?, line.text))).eq((1..).zip(new.lines())),
                "{old:?} {new:?}"
            );
        }
    }
}
