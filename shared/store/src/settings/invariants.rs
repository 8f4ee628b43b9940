//! The consistency check of stored settings. All copies must be equal. A large configuration, which has an item of its
//! own, must have the revision and checksum that its subject, context or registry names.

use crate::verify::Items;
use crate::verify::report::{Address, Report, address};
use crate::{COPIES, Key, Scope};

/// Checks that all copies of a scope's settings are equal, or that none exists, and returns their keys. It ignores
/// `held_until`, which is written to each copy separately.
pub(crate) fn check_copies(scope: &Scope, found: &Items, report: &mut Report) -> Vec<Address> {
    let copies: Vec<Address> = (0..COPIES).map(|copy| address(&Key::Settings(scope.clone(), copy))).collect();
    let contents: Vec<_> = copies
        .iter()
        .map(|key| found.get(key).map(|item| item.with("hu", None)).filter(|item| !item.packed().is_empty()))
        .collect();
    report.require(contents.windows(2).all(|pair| pair[0] == pair[1]), || format!("copies of {scope:?} differ"));
    copies
}

/// Checks that the item of a large configuration has the revision and checksum that `holder`, the item of its subject
/// or scope, names. Returns the key of the configuration's item.
pub(crate) fn check_config(holder: &Key, config: &Key, found: &Items, report: &mut Report) -> Address {
    let stamp = |key| found.get(&address(key)).and_then(|item| item.get("ca"));
    report.require(stamp(holder) == stamp(config), || format!("{config:?} does not have the stamp of {holder:?}"));
    address(config)
}
