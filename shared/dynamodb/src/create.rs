//! `CreateTable` and `DescribeTable`.

use crate::DynamoDb;
use crate::fault::{classify, unbuildable};
use crate::item::{PK, SK};
use aws_sdk_dynamodb::error::{ProvideErrorMetadata, SdkError};
use aws_sdk_dynamodb::operation::create_table::CreateTableError;
use aws_sdk_dynamodb::operation::create_table::builders::CreateTableFluentBuilder;
use aws_sdk_dynamodb::operation::describe_table::DescribeTableError;
use aws_sdk_dynamodb::types::{
    AttributeDefinition, BillingMode, KeySchemaElement, KeyType, ScalarAttributeType, TableStatus,
};
use registrar_store::table::AttemptError;
use registrar_store::{RefusalCause, StoreError};

impl DynamoDb {
    pub(crate) async fn create_table(&self) -> Result<(), AttemptError> {
        created(self.creation()?.send().await)
    }

    /// Builds the `CreateTable` request for the table, with on-demand billing, without sending it.
    pub(crate) fn creation(&self) -> Result<CreateTableFluentBuilder, AttemptError> {
        let mut call = self.client.create_table().table_name(&self.table).billing_mode(BillingMode::PayPerRequest);
        for (name, key_type) in [(PK, KeyType::Hash), (SK, KeyType::Range)] {
            let key =
                KeySchemaElement::builder().attribute_name(name).key_type(key_type).build().map_err(unbuildable)?;
            let attribute = AttributeDefinition::builder().attribute_name(name).attribute_type(ScalarAttributeType::S);
            call = call.key_schema(key).attribute_definitions(attribute.build().map_err(unbuildable)?);
        }
        Ok(call)
    }

    /// Classifies an error like [`classify`], and adds the region to the message about a missing table, which was
    /// usually created in another region.
    pub(crate) fn classify_in_region<E>(&self, error: &SdkError<E>) -> AttemptError
    where
        E: ProvideErrorMetadata + std::error::Error + 'static,
    {
        match (classify(error), self.client.config().region()) {
            (AttemptError::Permanent(StoreError::Refused(RefusalCause::MissingTable, detail)), Some(region)) => {
                let detail = format!("it does not exist in the region {region} ({detail})");
                AttemptError::Permanent(StoreError::Refused(RefusalCause::MissingTable, detail))
            }
            (fault, _) => fault,
        }
    }

    /// Whether DynamoDB says that it is creating the table. It asks once, and returns `false` if that call fails.
    pub async fn is_being_created(&self) -> bool {
        self.status().await.is_ok_and(|status| status == Some(TableStatus::Creating))
    }

    async fn status(&self) -> Result<Option<TableStatus>, SdkError<DescribeTableError>> {
        let response = self.client.describe_table().table_name(&self.table).send().await?;
        Ok(response.table.and_then(|table| table.table_status))
    }

    pub(crate) async fn check_active(&self) -> Result<(), AttemptError> {
        match self.status().await {
            Ok(Some(TableStatus::Active | TableStatus::Updating)) => Ok(()),
            Ok(status) => Err(AttemptError::Busy(format!(
                "the table is {}",
                status.as_ref().map_or("not active", TableStatus::as_str)
            ))),
            // DescribeTable may not know yet of a table that has just been made.
            Err(error) if error.as_service_error().is_some_and(DescribeTableError::is_resource_not_found_exception) => {
                Err(AttemptError::Busy("the table is not seen yet".to_owned()))
            }
            Err(error) => Err(classify(&error)),
        }
    }
}

/// Interprets the response to `CreateTable`. A table that exists already counts as success.
pub(crate) fn created<T>(response: Result<T, SdkError<CreateTableError>>) -> Result<(), AttemptError> {
    match response {
        Err(error) if !exists_already(&error) => Err(classify_creation(&error)),
        _ => Ok(()),
    }
}

/// Classifies a failure of `CreateTable`, and treats a KMS key that is not found as a reason to retry.
///
/// The first encrypted table of an account creates the key `aws/dynamodb`, which KMS may not know for some seconds.
/// DynamoDB has no error code for that, and only quotes the error of KMS.
fn classify_creation(error: &SdkError<CreateTableError>) -> AttemptError {
    match error.message() {
        Some(message) if message.contains("KMS") && message.contains("NotFoundException") => {
            AttemptError::Busy(format!("the KMS key aws/dynamodb is not available yet ({message})"))
        }
        Some(message) if message.starts_with("KMS validation error") => {
            AttemptError::Permanent(StoreError::refused(message.to_owned()))
        }
        _ => classify(error),
    }
}

fn exists_already(error: &SdkError<CreateTableError>) -> bool {
    error.as_service_error().is_some_and(CreateTableError::is_resource_in_use_exception)
}
