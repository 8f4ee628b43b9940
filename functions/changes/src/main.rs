//! The Lambda function that the table's DynamoDB stream invokes. It gives new changes their positions in the feed of
//! changes, and delivers them to webhooks, an event bus and exporters. A schedule also invokes it, for work that had to
//! wait.
//!
//! A record of the stream only says that there is work. The changes and each consumer's cursor are in the table, so a
//! record that is repeated, or ends in the dead-letter queue, loses nothing.

mod bus;
mod webhooks;

use bus::Bus;
use lambda_runtime::{Diagnostic, LambdaEvent, service_fn};
use registrar_delivery::{Consumer, Sequencer, run_until_idle};
use registrar_lambda::Worker;
use registrar_settings::declared;
use serde_json::{Value, json};
use std::sync::Arc;
use std::time::{Duration, SystemTime};
use tokio::time::Instant;
use webhooks::Webhooks;

/// The time at the end of an invocation that is kept free for deliveries of changes that are still under way. At most
/// half of the invocation's time is kept free.
const RESERVE: Duration = Duration::from_secs(50);

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), lambda_runtime::Error> {
    let worker = &Worker::start().await?;
    let consumers = &consumers(worker)?;
    let webhooks = &Webhooks::default();
    let invoke = move |event: LambdaEvent<Value>| async move {
        let left = event.context.deadline().duration_since(SystemTime::now()).unwrap_or_default();
        let errors =
            deliver(worker, consumers, webhooks, Instant::now() + left.saturating_sub(RESERVE).max(left / 2)).await;
        worker.finish().await;
        respond(&event.payload, &errors)
    };
    lambda_runtime::run(service_fn(invoke)).await
}

/// Creates the consumers of the feed that stay the same while a Lambda instance lives: the event bus and the exporters,
/// if they are configured.
fn consumers(worker: &Worker) -> Result<Vec<Arc<dyn Consumer>>, String> {
    let source = worker.values.get(&declared::REGISTRAR_CHANGES_SOURCE);
    let mut consumers: Vec<Arc<dyn Consumer>> = Vec::new();
    if let Some(bus) = worker.values.get(&declared::REGISTRAR_EVENT_BUS) {
        consumers.push(Arc::new(Bus::new(bus, source)));
    }
    if let Some(exporters) = registrar_exporters::Exporters::new(worker.service.registry(), &worker.values, false)? {
        consumers.push(Arc::new(exporters));
    }
    Ok(consumers)
}

/// Gives new changes their positions in the change feed, runs the feed's consumers until they are idle or `end` has
/// come, and returns the errors. A change that a webhook's receiver refuses is no error, because the webhook schedules
/// its own retries.
async fn deliver(worker: &Worker, others: &[Arc<dyn Consumer>], webhooks: &Webhooks, end: Instant) -> Vec<String> {
    let (mut consumers, unread) = webhooks.current(worker).await;
    consumers.extend_from_slice(others);
    let numbering = Sequencer { days: worker.values.get(&declared::REGISTRAR_CHANGES_DAYS) };
    let errors = run_until_idle(&worker.store, numbering, &consumers, end).await;
    let errors: Vec<_> = errors.iter().map(|(name, why)| format!("{name}: {why}")).chain(unread).collect();
    for error in &errors {
        tracing::error!(error, "changes are not delivered");
    }
    errors
}

/// Builds the Lambda invocation's response. After errors it reports the last record of the DynamoDB stream's batch as
/// failed, so that Lambda retries only that record. One is enough, since any record starts all pending deliveries. If
/// the event has no records, errors fail the invocation instead.
fn respond(event: &Value, errors: &[String]) -> Result<Value, Diagnostic> {
    let last = event["Records"].as_array().and_then(|records| records.last()?["dynamodb"].get("SequenceNumber"));
    match last {
        _ if errors.is_empty() => Ok(json!({ "batchItemFailures": [] })),
        Some(number) => Ok(json!({ "batchItemFailures": [{ "itemIdentifier": number }] })),
        None => Err(Diagnostic { error_type: "NotDelivered".to_owned(), error_message: errors.join("; ") }),
    }
}
