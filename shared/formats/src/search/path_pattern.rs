//! Matches field paths against the patterns of metadata tags: `**` is any text, `*` any text without a dot, and `?` one
//! character other than a dot.

use crate::SchemaError;

/// The most work for matching the paths of one schema against patterns. A step is about one comparison of two letters.
const MAX_STEPS: usize = 50_000_000;

/// Counts and limits the work of matching one schema's field paths against the patterns of its metadata's tags. Fields
/// and patterns can both be many, and both can be long.
#[derive(Debug, Default)]
pub struct PathSteps(usize);

impl PathSteps {
    /// Scales the steps taken so far to a range up to `whole`. Half of the allowed steps give about half of `whole`.
    pub fn share_of(&self, whole: usize) -> usize {
        self.0.min(MAX_STEPS) / (MAX_STEPS / whole.clamp(1, MAX_STEPS))
    }

    pub(super) fn take(&mut self, steps: usize) -> Result<(), SchemaError> {
        self.0 = self.0.saturating_add(steps);
        if self.0 > MAX_STEPS {
            return Err(SchemaError::new(format!("its paths take more than {MAX_STEPS} steps to compare")));
        }
        Ok(())
    }

    /// Returns whether the `pattern` of a metadata tag matches `path`, the full name of a field. `**` matches any text,
    /// `*` any text without a dot, and `?` one character other than a dot.
    #[doc(hidden)]
    pub fn fits(&mut self, pattern: &str, path: &str) -> Result<bool, SchemaError> {
        self.take(pattern.len() + 1)?;
        let Some((_, literal_suffix)) = pattern.rsplit_once(['*', '?']) else { return Ok(pattern == path) };
        if !path.ends_with(literal_suffix) {
            return Ok(false);
        }

        self.take(pattern.len().saturating_mul(path.len()))?;
        let path: Vec<char> = path.chars().collect();
        // For each length, whether the pattern so far fits that much of the path.
        let mut matches_prefix = vec![false; path.len() + 1];
        matches_prefix[0] = true;

        let mut symbols = pattern.chars().peekable();
        while let Some(symbol) = symbols.next() {
            if symbol == '*' {
                let passes_dots = symbols.next_if_eq(&'*').is_some();
                for (index, &letter) in path.iter().enumerate() {
                    matches_prefix[index + 1] |= matches_prefix[index] && (passes_dots || letter != '.');
                }
            } else {
                // This goes backwards, so that each entry is read before it is overwritten.
                for (index, &letter) in path.iter().enumerate().rev() {
                    matches_prefix[index + 1] =
                        matches_prefix[index] && (letter == symbol || (symbol == '?' && letter != '.'));
                }
                matches_prefix[0] = false;
            }
        }
        Ok(matches_prefix[path.len()])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_two_stars_pass_a_dot() {
        let fits = |pattern| PathSteps::default().fits(pattern, "shop.Order.email").unwrap();
        for pattern in ["shop.Order.email", "**", "**.email", "*.*.e*", "shop.**", "shop.Orde?.email", "**mail"] {
            assert!(fits(pattern), "{pattern}");
        }
        for pattern in ["", "email", "*", "*.email", "**.mail", "shop?Order.email", "**.email?", "Order.**"] {
            assert!(!fits(pattern), "{pattern}");
        }
    }
}
