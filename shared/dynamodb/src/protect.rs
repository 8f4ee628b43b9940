//! Creates a DynamoDB table with the settings of `template.yaml`, such as deletion protection, point-in-time recovery
//! and TTL, or turns those on for an existing table. Each function makes one attempt, and may be repeated.

use crate::DynamoDb;
use crate::create::created;
use crate::fault::{classify, unbuildable};
use crate::item::{PK, SK};
use aws_sdk_dynamodb::error::ProvideErrorMetadata;
use aws_sdk_dynamodb::types::{
    KeyType, PointInTimeRecoverySpecification, ScalarAttributeType, SseSpecification, SseType, StreamSpecification,
    StreamViewType, TableDescription, TimeToLiveSpecification, TimeToLiveStatus,
};
use registrar_store::StoreError;
use registrar_store::table::AttemptError;

/// The table's TTL attribute, which holds the time at which an item expires, in seconds since 1970.
const EXPIRES: &str = "expires";

fn refused(why: String) -> AttemptError {
    AttemptError::Permanent(StoreError::refused(why))
}

impl DynamoDb {
    /// Begins to create the table, encrypted with KMS, with a stream and protected from deletion. An existing table
    /// stays as it is.
    pub async fn create_protected(&self) -> Result<(), AttemptError> {
        let stream = StreamSpecification::builder().stream_enabled(true);
        let stream = stream.stream_view_type(StreamViewType::NewAndOldImages).build().map_err(unbuildable)?;
        let encryption = SseSpecification::builder().enabled(true).sse_type(SseType::Kms).build();
        let call = self.creation()?.deletion_protection_enabled(true).sse_specification(encryption);
        created(call.stream_specification(stream).send().await)
    }

    /// Returns the ARN of the table. Fails unless its partition key and sort key are the strings `pk` and `sk`.
    pub async fn arn(&self) -> Result<String, AttemptError> {
        let table = self.describe().await?;
        let has = |name: &str, key_type: KeyType| {
            let mut attributes = table.attribute_definitions().iter();
            table.key_schema().iter().any(|key| key.attribute_name == name && key.key_type == key_type)
                && attributes.any(|each| each.attribute_name == name && each.attribute_type == ScalarAttributeType::S)
        };
        if !(has(PK, KeyType::Hash) && has(SK, KeyType::Range)) {
            return Err(refused(format!("its keys are not the strings {PK} and {SK}; choose another name")));
        }
        table.table_arn.ok_or_else(|| refused("DynamoDB names no ARN for it".to_owned()))
    }

    /// Lists the tables in the region whose names begin with `prefix`.
    pub async fn list_tables(&self, prefix: &str) -> Result<Vec<String>, AttemptError> {
        let mut pages = self.client.list_tables().into_paginator().items().send();
        let mut names = Vec::new();
        while let Some(name) = pages.try_next().await.map_err(|error| classify(&error))? {
            if name.starts_with(prefix) {
                names.push(name);
            }
        }
        Ok(names)
    }

    /// Whether the table has no item.
    pub async fn is_empty(&self) -> Result<bool, AttemptError> {
        let scan = self.client.scan().table_name(&self.table).limit(1).consistent_read(true);
        Ok(scan.send().await.map_err(|error| classify(&error))?.items().is_empty())
    }

    /// Switches on the table's TTL, deletion protection and point-in-time recovery. Fails if TTL is on for another
    /// attribute than `expires`.
    pub async fn protect(&self) -> Result<(), AttemptError> {
        self.enable_expiry().await?;
        if self.describe().await?.deletion_protection_enabled != Some(true) {
            let update = self.client.update_table().table_name(&self.table).deletion_protection_enabled(true);
            update.send().await.map_err(|error| classify(&error))?;
        }
        self.enable_recovery().await
    }

    async fn describe(&self) -> Result<TableDescription, AttemptError> {
        let response = self.client.describe_table().table_name(&self.table).send().await;
        response
            .map_err(|error| self.classify_in_region(&error))?
            .table
            .ok_or_else(|| refused("DynamoDB does not describe it".to_owned()))
    }

    async fn enable_expiry(&self) -> Result<(), AttemptError> {
        let response = self.client.describe_time_to_live().table_name(&self.table).send().await;
        let current = response.map_err(|error| classify(&error))?.time_to_live_description.filter(|expiry| {
            matches!(expiry.time_to_live_status, Some(TimeToLiveStatus::Enabled | TimeToLiveStatus::Enabling))
        });
        match current.and_then(|expiry| expiry.attribute_name) {
            Some(name) if name == EXPIRES => Ok(()),
            Some(name) => Err(refused(format!(
                "its items expire by the attribute {name}, not by {EXPIRES}; switch that off, and repeat this command"
            ))),
            None => {
                let expiry = TimeToLiveSpecification::builder().attribute_name(EXPIRES).enabled(true);
                let update = self.client.update_time_to_live().table_name(&self.table);
                let update = update.time_to_live_specification(expiry.build().map_err(unbuildable)?);
                update.send().await.map(drop).map_err(|error| classify(&error))
            }
        }
    }

    async fn enable_recovery(&self) -> Result<(), AttemptError> {
        let recovery = PointInTimeRecoverySpecification::builder().point_in_time_recovery_enabled(true);
        let update = self.client.update_continuous_backups().table_name(&self.table);
        match update.point_in_time_recovery_specification(recovery.build().map_err(unbuildable)?).send().await {
            Ok(_) => Ok(()),
            // The backups of a new table become available some time after the table.
            Err(error) if error.code() == Some("ContinuousBackupsUnavailableException") => {
                Err(AttemptError::Busy("its backups are not available yet".to_owned()))
            }
            Err(error) => Err(classify(&error)),
        }
    }
}
