//! The size limits of DynamoDB. [`Store`](crate::Store) enforces them for every kind of table, so what works on a
//! laptop works on AWS.

use super::{Change, Edit, Item, Page, PrimaryKey, Range, Value, Write};
use crate::StoreError;

/// The most items that one read by keys may ask for, as in DynamoDB's `BatchGetItem`.
pub const MAX_READS: usize = 100;
/// The size at which a page of a query or scan ends. The item that reaches this many bytes is the page's last.
pub const PAGE_BYTES: usize = 1 << 20;
/// The most writes and checks that one transaction may have.
pub const MAX_ACTIONS: usize = 100;
const MAX_TRANSACTION_BYTES: usize = 4 << 20;
/// The largest size of an item, including its keys and the names of its attributes.
const MAX_ITEM_BYTES: usize = 400 << 10;
const MAX_PK_BYTES: usize = 2_048;
const MAX_SK_BYTES: usize = 1_024;

/// Whether a partition key and a sort key, or a prefix of a sort key, are short enough for the table.
pub(crate) const fn fits(pk: &str, sk: &str) -> bool {
    pk.len() <= MAX_PK_BYTES && sk.len() <= MAX_SK_BYTES
}

/// Checks that writes which are sent together keep DynamoDB's limits, and that no two are on the same item. The size of
/// an updated item is checked only when the update is applied ([`Write::applied_to`]).
pub(crate) fn check_writes(writes: &[Write]) -> Result<(), StoreError> {
    at_most(writes.len(), MAX_ACTIONS, "actions")?;
    let mut bytes = 0;
    for (at, write) in writes.iter().enumerate() {
        let address = &write.address;
        at_most(address.pk.len(), MAX_PK_BYTES, "bytes in a partition key")?;
        at_most(address.sk.len(), MAX_SK_BYTES, "bytes in a sort key")?;
        if address.pk.is_empty() || address.sk.is_empty() {
            return Err(StoreError::Broken(format!("an empty key in {address:?}")));
        }
        if writes[..at].iter().any(|other| other.address == *address) {
            return Err(StoreError::Broken(format!("two actions on {address:?}")));
        }
        bytes += at_most(write_bytes(write), MAX_ITEM_BYTES, "bytes in an item")?;
    }
    at_most(bytes, MAX_TRANSACTION_BYTES, "bytes").map(drop)
}

pub(super) fn check_item<'a>(
    address: &PrimaryKey,
    attributes: impl Iterator<Item = (&'a str, Value<'a>)>,
) -> Result<(), StoreError> {
    at_most(bytes(&address.pk, &address.sk, attributes), MAX_ITEM_BYTES, "bytes in an item").map(drop)
}

/// Checks that the items of a page are sorted by the bytes of their sort keys, in the direction of the range.
pub(crate) fn check_page(range: &Range, page: &Page) -> Result<(), StoreError> {
    if page.items.iter().map(Item::sort_key).is_sorted_by(|a, b| if range.backward { a > b } else { a < b }) {
        return Ok(());
    }
    Err(StoreError::Broken(format!("the items of {} are out of order", range.pk)))
}

/// Returns the size of a write's keys and of the attributes that it sets, by DynamoDB's rules for the size of items.
pub fn write_bytes(write: &Write) -> usize {
    let PrimaryKey { pk, sk } = &write.address;
    match &write.change {
        Change::Check | Change::Delete => bytes(pk, sk, std::iter::empty()),
        Change::Put(attributes) => bytes(pk, sk, attributes.iter().map(|(name, value)| (*name, value.borrowed()))),
        Change::Update(edits) => bytes(pk, sk, edits.iter().filter_map(written)),
    }
}

/// The size of an item, as DynamoDB counts it.
pub fn item_bytes(pk: &str, item: &Item) -> usize {
    bytes(pk, item.sort_key(), item.attributes())
}

fn written(edit: &Edit) -> Option<(&str, Value<'_>)> {
    match edit {
        Edit::Set(name, value) => Some((name, value.borrowed())),
        Edit::Add(name, more) => Some((name, Value::Number((*more).into()))),
        Edit::Remove(_) => None,
    }
}

fn bytes<'a>(pk: &str, sk: &str, attributes: impl Iterator<Item = (&'a str, Value<'a>)>) -> usize {
    let keys = "pk".len() + pk.len() + "sk".len() + sk.len();
    keys + attributes.map(|(name, value)| name.len() + value_bytes(&value)).sum::<usize>()
}

fn value_bytes(value: &Value<'_>) -> usize {
    match value {
        // A byte for two digits, and one more.
        Value::Number(number) => number.unsigned_abs().checked_ilog10().unwrap_or(0) as usize / 2 + 2,
        Value::Text(text) => text.len(),
        Value::Binary(bytes) => bytes.len(),
        Value::Flag(_) | Value::Unknown => 1,
    }
}

fn at_most(count: usize, most: usize, what: &str) -> Result<usize, StoreError> {
    if count <= most { Ok(count) } else { Err(StoreError::TooLarge(format!("{count} {what}, of {most}"))) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_is_ordered_by_bytes() {
        // In UTF-16 these two are the other way round.
        let low = "\u{FFFD}";
        let high = "\u{1F600}";
        for (keys, backward, is_ordered) in [
            ([low, high], false, true),
            ([high, low], false, false),
            ([high, low], true, true),
            ([low, low], true, false),
        ] {
            let page = Page { items: keys.map(|key| Item::new(key, [])).into(), next: None };
            assert_eq!(check_page(&Range { backward, ..Range::all("p".into(), "") }, &page).is_ok(), is_ordered);
        }
    }
}
