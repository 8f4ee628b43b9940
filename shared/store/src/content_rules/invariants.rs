//! The consistency check of the stored content rules, which registered schemas must satisfy. They must be decodable,
//! and be stored only where a registration reads them.

use super::codec::decode_content_rules;
use super::item::CONTENT_RULES;
use crate::protocol::parse_key::Partition;
use crate::table::Value;
use crate::verify::Items;
use crate::verify::report::{Report, address};
use crate::{COPIES, Key, Scope};

pub(crate) fn check_content_rules(found: &Items, report: &mut Report) {
    let places = (0..COPIES).map(|copy| Key::Settings(Scope::Shared, copy)).chain([Key::ScopeConfig(Scope::Shared)]);
    let places: Vec<_> = places.map(|key| address(&key)).collect();
    for (at, item) in found.iter().filter(|((pk, _), _)| matches!(Partition::parse(pk), Some(Partition::Settings(..))))
    {
        let Some(value) = item.get(CONTENT_RULES) else { continue };
        let rules = if let Value::Binary(bytes) = value { decode_content_rules(&bytes).ok() } else { None };
        let is_sound = rules.is_some_and(|rules| rules.is_sorted_by(|one, next| one.name < next.name));
        report.require(is_sound && places.contains(at), || format!("{at:?} has content rules that cannot be used"));
    }
}
