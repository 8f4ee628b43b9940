//! The types of transactions and conditional writes to the table, and how each write changes an item.

use super::{Item, PrimaryKey, Value, limits};
use crate::StoreError;

/// Writes that take effect together, or not at all.
#[derive(Clone, Debug)]
pub struct Transaction {
    /// The writes of the transaction, at most one for each item.
    pub writes: Vec<Write>,
    /// The idempotency token, by which a table that can lose a response recognizes a repeated transaction. It does not
    /// change once a send may have taken effect.
    pub token: u128,
}

/// Whether a transaction has committed, or has lost against another writer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TransactionOutcome {
    /// All writes took effect.
    Committed,
    /// No write took effect: another writer was first, so the operation starts again from its first read.
    Conflict,
}

/// A change of one item, under conditions that must all hold.
#[derive(Clone, Debug)]
pub struct Write {
    /// The key of the item that is written.
    pub address: PrimaryKey,
    /// How the item changes.
    pub change: Change,
    /// What must hold of the item before the change.
    pub conditions: Vec<Condition>,
}

/// How an item changes.
#[derive(Clone, Debug)]
pub enum Change {
    /// The item does not change. Only the conditions on it are checked.
    Check,
    /// The item is created or replaced, with exactly these attributes.
    Put(Vec<(&'static str, Value<'static>)>),
    /// The listed attributes change, and the others stay. An absent item is created.
    Update(Vec<Edit>),
    /// The item is deleted.
    Delete,
}

/// A change of one attribute.
#[derive(Clone, Debug)]
pub enum Edit {
    /// Sets the attribute to this value.
    Set(&'static str, Value<'static>),
    /// Adds to a number attribute. An absent attribute counts as 0.
    Add(&'static str, i64),
    /// Removes the attribute.
    Remove(&'static str),
}

/// What must hold of an item for a write to happen.
#[derive(Clone, Debug)]
pub enum Condition {
    /// The item does not exist.
    Absent,
    /// The named attribute exists, and has this value.
    Is(&'static str, Value<'static>),
    /// The named number attribute has this value. A missing attribute or item counts as 0.
    Counts(&'static str, u64),
    /// The item exists, and the number attribute is absent or lower than this value.
    Below(&'static str, u64),
    /// A number attribute is lower than this value, or absent. Unlike `Below`, it also holds if the item is absent.
    NotReached(&'static str, u64),
    /// The named number attribute exists, and is higher than this value.
    Above(&'static str, u64),
    /// The item exists, and the named flag is absent or false.
    Unset(&'static str),
}

impl Condition {
    /// Whether the condition holds of `item`, which is `None` if the item does not exist.
    pub fn holds(&self, item: Option<&Item>) -> bool {
        let value = |name| item.and_then(|item| item.get(name));
        let is_lower = |name, bound| {
            value(name).is_none_or(|value| matches!(value, Value::Number(number) if number < i128::from(bound)))
        };
        match *self {
            Self::Absent => item.is_none(),
            Self::Is(name, ref expected) => value(name).as_ref() == Some(expected),
            Self::Counts(name, count) => value(name).unwrap_or(Value::Number(0)) == Value::Number(count.into()),
            Self::Below(name, bound) => item.is_some() && is_lower(name, bound),
            Self::NotReached(name, bound) => is_lower(name, bound),
            Self::Above(name, bound) => matches!(value(name), Some(Value::Number(number)) if number > bound.into()),
            Self::Unset(name) => item.is_some() && value(name).is_none_or(|value| value == Value::Flag(false)),
        }
    }
}

impl Write {
    /// Returns the item as this write leaves it, given the item `before`, or `None` if there is no item afterwards. The
    /// write's conditions are not checked.
    ///
    /// # Errors
    /// [`StoreError::TooLarge`] if the item grows beyond the limit; [`StoreError::Broken`] if an `Add` meets an
    /// attribute that is not a number.
    pub fn applied_to(&self, before: Option<&Item>) -> Result<Option<Item>, StoreError> {
        let attributes = match &self.change {
            Change::Check => return Ok(before.cloned()),
            Change::Delete => return Ok(None),
            Change::Put(attributes) => attributes.iter().map(|(name, value)| (*name, value.borrowed())).collect(),
            Change::Update(edits) => apply_edits(before, edits)?,
        };
        limits::check_item(&self.address, attributes.iter().cloned())?;
        Ok(Some(Item::new(&self.address.sk, attributes)))
    }
}

fn apply_edits<'a>(before: Option<&'a Item>, edits: &'a [Edit]) -> Result<Vec<(&'a str, Value<'a>)>, StoreError> {
    let is_kept = |name: &str| edits.iter().all(|edit| edit.name() != name);
    let mut attributes = Vec::with_capacity(edits.len());
    attributes.extend(before.into_iter().flat_map(Item::attributes).filter(|(name, _)| is_kept(name)));
    for edit in edits {
        let value = match edit {
            Edit::Remove(_) => continue,
            Edit::Set(_, value) => value.borrowed(),
            Edit::Add(name, more) => match before.and_then(|item| item.get(name)).unwrap_or(Value::Number(0)) {
                Value::Number(number) => Value::Number(number.saturating_add((*more).into())),
                other => return Err(StoreError::Broken(format!("attribute {name} is not a number: {other:?}"))),
            },
        };
        attributes.push((edit.name(), value));
    }
    Ok(attributes)
}

impl Edit {
    /// Returns the name of the attribute that this edit changes.
    pub(super) const fn name(&self) -> &'static str {
        let (Self::Set(name, _) | Self::Add(name, _) | Self::Remove(name)) = self;
        name
    }
}
