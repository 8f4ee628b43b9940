//! Wraps a table so that each call to it is counted in a metric.

use super::{ObservedTable, Observer, Operation, Table, TableCall};
use registrar_metrics::{Label, Metric, is_recording};
use std::sync::Arc;

/// Returns a table that counts its calls if the process records metrics, else the table itself.
pub fn counted(table: Arc<dyn Table>) -> Arc<dyn Table> {
    if is_recording() { Arc::new(ObservedTable { table, observer: CallCounter }) } else { table }
}

#[derive(Debug)]
struct CallCounter;

impl Observer for CallCounter {
    fn around<'a, T: Send + 'a>(&'a self, operation: Operation, call: TableCall<'a, T>) -> TableCall<'a, T> {
        Metric::TableCalls.count(&[Label::Name(operation.into())]);
        call
    }
}
