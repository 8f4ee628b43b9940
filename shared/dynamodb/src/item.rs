//! Converts the table's items between the types of the store and those of the AWS SDK.

use aws_sdk_dynamodb::primitives::Blob;
use aws_sdk_dynamodb::types::AttributeValue;
use registrar_store::StoreError;
use registrar_store::table::{Item, PrimaryKey, Value};
use std::collections::HashMap;

pub(crate) const PK: &str = "pk";
pub(crate) const SK: &str = "sk";

pub(crate) type SdkItem = HashMap<String, AttributeValue>;

pub(crate) fn key(pk: &str, sk: &str) -> SdkItem {
    [(PK, pk), (SK, sk)].map(|(name, text)| (name.to_owned(), AttributeValue::S(text.to_owned()))).into()
}

pub(crate) fn with_attributes(mut key: SdkItem, attributes: &[(&str, Value<'_>)]) -> SdkItem {
    key.extend(attributes.iter().map(|(name, value)| ((*name).to_owned(), to_sdk(value))));
    key
}

pub(crate) fn address(item: &SdkItem) -> Result<PrimaryKey, StoreError> {
    let text = |name| match item.get(name) {
        Some(AttributeValue::S(text)) => Ok(text.clone()),
        _ => Err(StoreError::Broken(format!("an item has no text as its key {name}"))),
    };
    Ok(PrimaryKey { pk: text(PK)?, sk: text(SK)? })
}

/// Converts a DynamoDB item in the AWS SDK's form into its primary key and the store's `Item`.
///
/// # Errors
/// [`StoreError::Broken`] if it lacks a key.
pub fn from_sdk(item: &SdkItem) -> Result<(PrimaryKey, Item), StoreError> {
    let address = address(item)?;
    let attributes = item.iter().filter(|(name, _)| ![PK, SK].contains(&name.as_str()));
    let item = Item::new(&address.sk, attributes.map(|(name, value)| (name.as_str(), value_of(value))));
    Ok((address, item))
}

pub(crate) fn to_sdk(value: &Value<'_>) -> AttributeValue {
    match value {
        Value::Number(number) => AttributeValue::N(number.to_string()),
        Value::Text(text) => AttributeValue::S(text.to_string()),
        Value::Binary(bytes) => AttributeValue::B(Blob::new(bytes.to_vec())),
        Value::Flag(flag) => AttributeValue::Bool(*flag),
        Value::Unknown => AttributeValue::Null(true),
    }
}

fn value_of(value: &AttributeValue) -> Value<'_> {
    match value {
        AttributeValue::N(digits) => digits.parse().map_or(Value::Unknown, Value::Number),
        AttributeValue::S(text) => Value::Text(text.into()),
        AttributeValue::B(bytes) => Value::Binary(bytes.as_ref().into()),
        AttributeValue::Bool(flag) => Value::Flag(*flag),
        _ => Value::Unknown,
    }
}
