//! `TransactWriteItems`, `PutItem` and `UpdateItem`.

use crate::expression::Expressions;
use crate::fault::{classify, invalid, is_condition_failure, unbuildable};
use crate::item::{from_sdk, key, with_attributes};
use crate::{DynamoDb, units};
use aws_sdk_dynamodb::error::BuildError;
use aws_sdk_dynamodb::operation::transact_write_items::TransactWriteItemsError;
use aws_sdk_dynamodb::types::{
    CancellationReason, ConditionCheck, Delete, Put, ReturnValue, TransactWriteItem, Update,
};
use registrar_store::StoreError;
use registrar_store::table::{AttemptError, Change, Item, Transaction, TransactionOutcome, Write};

impl DynamoDb {
    pub(crate) async fn transact(&self, transaction: &Transaction) -> Result<TransactionOutcome, AttemptError> {
        let actions = transaction.writes.iter().map(|write| self.action(write));
        let actions = actions.collect::<Result<_, _>>().map_err(unbuildable)?;

        // The token has 32 digits, and DynamoDB allows 36 characters.
        let request = self
            .client
            .transact_write_items()
            .set_return_consumed_capacity(units::wanted())
            .client_request_token(format!("{:032x}", transaction.token));
        let response = request.set_transact_items(Some(actions)).send().await;

        let Err(error) = response.inspect(|response| units::record(units::WRITE, response.consumed_capacity())) else {
            return Ok(TransactionOutcome::Committed);
        };
        match error.as_service_error() {
            Some(TransactWriteItemsError::TransactionCanceledException(why)) => cancelled(why.cancellation_reasons()),
            _ => Err(classify(&error)),
        }
    }

    pub(crate) async fn write_item(&self, write: &Write) -> Result<Option<Item>, AttemptError> {
        let action = self.action(write).map_err(unbuildable)?;
        match (action.put, action.update) {
            (Some(put), _) => Ok(if self.put_item(put).await? { write.applied_to(None)? } else { None }),
            (_, Some(update)) => self.update_item(update).await,
            _ => Err(StoreError::Broken(format!("{:?} needs a transaction", write.change)).into()),
        }
    }

    /// Sends `PutItem`, and returns whether its condition held.
    async fn put_item(&self, put: Put) -> Result<bool, AttemptError> {
        let request = self
            .client
            .put_item()
            .set_return_consumed_capacity(units::wanted())
            .table_name(put.table_name)
            .set_item(Some(put.item))
            .set_condition_expression(put.condition_expression)
            .set_expression_attribute_names(put.expression_attribute_names)
            .set_expression_attribute_values(put.expression_attribute_values);
        match request.send().await.inspect(|response| units::record(units::WRITE, response.consumed_capacity())) {
            Err(error) if !is_condition_failure(&error) => Err(classify(&error)),
            response => Ok(response.is_ok()),
        }
    }

    async fn update_item(&self, update: Update) -> Result<Option<Item>, AttemptError> {
        let request = self
            .client
            .update_item()
            .set_return_consumed_capacity(units::wanted())
            .table_name(update.table_name)
            .set_key(Some(update.key))
            .update_expression(update.update_expression)
            .set_condition_expression(update.condition_expression)
            .set_expression_attribute_names(update.expression_attribute_names)
            .set_expression_attribute_values(update.expression_attribute_values);
        let response = request.return_values(ReturnValue::AllNew).send().await;
        match response.inspect(|response| units::record(units::WRITE, response.consumed_capacity())) {
            Ok(response) => Ok(Some(from_sdk(&response.attributes.unwrap_or_default())?.1)),
            Err(error) if is_condition_failure(&error) => Ok(None),
            Err(error) => Err(classify(&error)),
        }
    }

    /// Converts a write into one action of a `TransactWriteItems` request.
    fn action(&self, write: &Write) -> Result<TransactWriteItem, BuildError> {
        let mut expressions = Expressions::default();
        // A check must have a condition, also if a test has left out its only guard.
        let is_check = matches!(write.change, Change::Check);
        let mut condition = expressions.condition(write.conditions.iter());
        if is_check && condition.is_none() {
            condition = Some(expressions.always());
        }
        let update = if let Change::Update(edits) = &write.change { Some(expressions.update(edits)) } else { None };
        let (names, values) = expressions.finish();

        let key = key(&write.address.pk, &write.address.sk);
        let action = TransactWriteItem::builder();
        let action = match &write.change {
            Change::Check => action.condition_check(
                ConditionCheck::builder()
                    .table_name(&self.table)
                    .set_key(Some(key))
                    .set_condition_expression(condition)
                    .set_expression_attribute_names(names)
                    .set_expression_attribute_values(values)
                    .build()?,
            ),
            Change::Put(attributes) => action.put(
                Put::builder()
                    .table_name(&self.table)
                    .set_item(Some(with_attributes(key, attributes)))
                    .set_condition_expression(condition)
                    .set_expression_attribute_names(names)
                    .set_expression_attribute_values(values)
                    .build()?,
            ),
            Change::Update(_) => action.update(
                Update::builder()
                    .table_name(&self.table)
                    .set_key(Some(key))
                    .set_update_expression(update)
                    .set_condition_expression(condition)
                    .set_expression_attribute_names(names)
                    .set_expression_attribute_values(values)
                    .build()?,
            ),
            Change::Delete => action.delete(
                Delete::builder()
                    .table_name(&self.table)
                    .set_key(Some(key))
                    .set_condition_expression(condition)
                    .set_expression_attribute_names(names)
                    .set_expression_attribute_values(values)
                    .build()?,
            ),
        };
        Ok(action.build())
    }
}

fn cancelled(reasons: &[CancellationReason]) -> Result<TransactionOutcome, AttemptError> {
    let codes: Vec<&str> = reasons.iter().filter_map(CancellationReason::code).collect();
    if codes.contains(&"ConditionalCheckFailed") {
        return Ok(TransactionOutcome::Conflict);
    }

    let why = format!("transaction cancelled: {}", codes.join(", "));
    if codes.contains(&"ItemCollectionSizeLimitExceeded") {
        return Err(StoreError::TooLarge(why).into());
    }
    if codes.contains(&"ValidationError") {
        return Err(invalid(reasons.iter().filter_map(CancellationReason::message).collect::<Vec<_>>().join("; ")));
    }

    let conflicting = reasons.iter().enumerate().filter(|(_, reason)| reason.code() == Some("TransactionConflict"));
    let conflicting: Vec<usize> = conflicting.map(|(at, _)| at).collect();
    Err(if conflicting.is_empty() { AttemptError::Busy(why) } else { AttemptError::Conflict(conflicting) })
}
