//! Records the capacity units that DynamoDB calls consume, as a metric. DynamoDB reports none for a call that fails.

use aws_sdk_dynamodb::types::{ConsumedCapacity, ReturnConsumedCapacity};
use registrar_metrics::{Label, Metric, is_recording};

pub(crate) const READ: Label = Label::Name("read");
pub(crate) const WRITE: Label = Label::Name("write");

/// Returns the option that makes DynamoDB report the consumed capacity, or `None` if the process records no metrics.
pub(crate) fn wanted() -> Option<ReturnConsumedCapacity> {
    is_recording().then_some(ReturnConsumedCapacity::Total)
}

pub(crate) fn record<'a>(kind: Label, consumed: impl IntoIterator<Item = &'a ConsumedCapacity>) {
    for units in consumed.into_iter().filter_map(ConsumedCapacity::capacity_units) {
        Metric::TableUnits.record(&[kind], units);
    }
}
