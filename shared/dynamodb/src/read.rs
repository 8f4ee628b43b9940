//! `GetItem`, `BatchGetItem`, `Query` and `Scan`.

use crate::fault::unbuildable;
use crate::item::{address, from_sdk, key};
use crate::{DynamoDb, units};
use aws_sdk_dynamodb::types::{AttributeValue, KeysAndAttributes};
use registrar_store::table::{AttemptError, Consistency, Page, PrimaryKey, Range, ReadOutcome, ScanPage};
use std::collections::HashMap;

impl DynamoDb {
    pub(crate) async fn get_item(
        &self,
        address: &PrimaryKey,
        consistency: Consistency,
    ) -> Result<Vec<ReadOutcome>, AttemptError> {
        let request = self
            .client
            .get_item()
            .set_return_consumed_capacity(units::wanted())
            .table_name(&self.table)
            .set_key(Some(key(&address.pk, &address.sk)));
        let response = request.consistent_read(consistency == Consistency::Strong).send().await;
        let response = response.map_err(|error| self.classify_in_region(&error))?;
        units::record(units::READ, response.consumed_capacity());

        let item = response.item().map(from_sdk).transpose()?;
        Ok(vec![item.map(|(_, item)| item).into()])
    }

    pub(crate) async fn get_batch(
        &self,
        addresses: &[PrimaryKey],
        consistency: Consistency,
    ) -> Result<Vec<ReadOutcome>, AttemptError> {
        let request = KeysAndAttributes::builder()
            .set_keys(Some(addresses.iter().map(|address| key(&address.pk, &address.sk)).collect()))
            .consistent_read(consistency == Consistency::Strong)
            .build()
            .map_err(unbuildable)?;
        let response = self
            .client
            .batch_get_item()
            .set_return_consumed_capacity(units::wanted())
            .request_items(&self.table, request)
            .send()
            .await;
        let response = response.map_err(|error| self.classify_in_region(&error))?;
        units::record(units::READ, response.consumed_capacity());

        let mut found = HashMap::new();
        for item in response.responses.unwrap_or_default().into_values().flatten() {
            let (address, item) = from_sdk(&item)?;
            found.insert(address, ReadOutcome::Item(item));
        }
        for key in response.unprocessed_keys.unwrap_or_default().into_values().flat_map(|rest| rest.keys) {
            found.insert(address(&key)?, ReadOutcome::Unread);
        }
        Ok(addresses.iter().map(|address| found.remove(address).unwrap_or(ReadOutcome::Absent)).collect())
    }

    pub(crate) async fn scan_page(&self, after: Option<&PrimaryKey>, limit: usize) -> Result<ScanPage, AttemptError> {
        let request = self
            .client
            .scan()
            .set_return_consumed_capacity(units::wanted())
            .table_name(&self.table)
            .consistent_read(true)
            .set_limit(limit.try_into().ok());
        let response = request.set_exclusive_start_key(after.map(|after| key(&after.pk, &after.sk))).send().await;
        let response = response.map_err(|error| self.classify_in_region(&error))?;
        units::record(units::READ, response.consumed_capacity());

        let next = response.last_evaluated_key().filter(|key| !key.is_empty()).map(address).transpose()?;
        Ok(ScanPage { items: response.items().iter().map(from_sdk).collect::<Result<_, _>>()?, next })
    }

    /// Reads one page of the items of a partition whose sort keys begin with the range's prefix.
    pub(crate) async fn query(&self, range: &Range, consistency: Consistency) -> Result<Page, AttemptError> {
        let request = self
            .client
            .query()
            .set_return_consumed_capacity(units::wanted())
            .table_name(&self.table)
            .consistent_read(consistency == Consistency::Strong)
            .scan_index_forward(!range.backward)
            .set_limit(range.limit.and_then(|limit| limit.try_into().ok()))
            .set_exclusive_start_key(range.after.as_ref().map(|sk| key(&range.pk, sk)))
            .expression_attribute_values(":pk", AttributeValue::S(range.pk.clone()));
        // DynamoDB refuses an empty string in a key condition.
        let request = if range.prefix.is_empty() {
            request.key_condition_expression("pk = :pk")
        } else {
            request
                .key_condition_expression("pk = :pk AND begins_with(sk, :sk)")
                .expression_attribute_values(":sk", AttributeValue::S(range.prefix.clone()))
        };

        let response = request.send().await.map_err(|error| self.classify_in_region(&error))?;
        units::record(units::READ, response.consumed_capacity());

        let items = response.items().iter().map(|item| Ok(from_sdk(item)?.1)).collect::<Result<_, AttemptError>>()?;
        let next = response.last_evaluated_key().filter(|key| !key.is_empty()).map(address).transpose()?;
        Ok(Page { items, next: next.map(|address| address.sk) })
    }
}
