//! Finds the upper-case and lower-case forms of a character, for case-insensitive matching.

/// Which letters match regardless of upper and lower case: none, those of ASCII, or all of Unicode.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CaseFolding {
    None,
    Ascii,
    Unicode,
}

/// Returns the upper-case and lower-case forms of `c`, other than `c` itself, that match it under `fold`.
pub(crate) fn other_cases(c: char, fold: CaseFolding) -> Vec<char> {
    let single = |mut cases: Box<dyn Iterator<Item = char>>| {
        let first = cases.next()?;
        if cases.next().is_none() { Some(first) } else { None }
    };

    match fold {
        CaseFolding::None => Vec::new(),
        CaseFolding::Ascii if !c.is_ascii_alphabetic() => Vec::new(),
        CaseFolding::Ascii => {
            vec![if c.is_ascii_lowercase() { c.to_ascii_uppercase() } else { c.to_ascii_lowercase() }]
        }
        CaseFolding::Unicode => {
            let upper = single(Box::new(c.to_uppercase()));
            let lower = single(Box::new(upper.unwrap_or(c).to_lowercase()));
            upper.into_iter().chain(lower).filter(|other| *other != c).collect()
        }
    }
}
