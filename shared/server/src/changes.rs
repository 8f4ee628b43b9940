//! Starts the background tasks of `serve` for the feed of changes: one gives new changes their positions in the feed,
//! and others run the webhooks and exporters (`docs/guides/changes.md`).

use registrar_delivery::{Consumer, Receiver, Sequencer, Webhook, keep_running};
use registrar_http::HttpService;
use registrar_identity::read_key_file;
use registrar_settings::{Values, declared};
use registrar_store::{Deadline, Store, TimeLimit};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

/// How often a shared table is polled for changes that have no position in the change feed yet. Each writer numbers
/// its own changes at once, so the poll finds those of a process that has died.
const OUTBOX_POLL: Duration = Duration::from_secs(1);
/// How often the tasks for webhooks and exporters poll the change feed for what other processes have added to it.
const CONSUMER_POLL: Duration = Duration::from_secs(5);
const START_TIME: TimeLimit = TimeLimit::Within(Duration::from_secs(30));

/// Reads the webhooks that `REGISTRAR_WEBHOOKS` or `REGISTRAR_WEBHOOKS_FILE` configures. Setting both is an error.
pub(crate) fn receivers(values: &Values) -> Result<Vec<Receiver>, String> {
    let inline = &declared::REGISTRAR_WEBHOOKS;
    let file = &declared::REGISTRAR_WEBHOOKS_FILE;
    match (values.get(inline), values.get(file)) {
        (None, None) => Ok(Vec::new()),
        (Some(_), Some(_)) => Err(format!("{} and {} exclude each other", inline.name(), file.name())),
        (Some(json), None) => Receiver::parse_all(&json).map_err(|why| format!("{}: {why}", inline.name())),
        (None, Some(path)) => {
            Receiver::parse_all(&read_key_file(Path::new(&path))?).map_err(|why| format!("{path}: {why}"))
        }
    }
}

/// Spawns the background tasks of the change feed: one that gives changes their positions in the feed, one for each
/// webhook, and one for the exporters if any are allowed. It first turns the feed on if `REGISTRAR_CHANGES` is true or
/// a webhook is configured. `is_alone` says that no other process uses the data.
pub(crate) async fn start(
    service: &HttpService,
    store: &Store,
    values: &Values,
    receivers: Vec<Receiver>,
    is_alone: bool,
) -> Result<(), String> {
    if values.get(&declared::REGISTRAR_CHANGES) || !receivers.is_empty() {
        service.turn_feed_on().await?;
    }
    if store.expects_feed() {
        registrar_delivery::note_unconfigured(&store.for_step(), &receivers).await;
    }

    let source = values.get(&declared::REGISTRAR_CHANGES_SOURCE);
    let mut consumers: Vec<Arc<dyn Consumer>> = Vec::new();
    for receiver in receivers {
        consumers.push(Arc::new(Webhook::new(receiver, &source, is_alone)?));
    }
    if let Some(exporters) = registrar_exporters::Exporters::new(service.registry(), values, is_alone)? {
        consumers.push(Arc::new(exporters));
    }

    for consumer in &consumers {
        let begun = consumer.begin(&store.for_request(&Deadline::new(START_TIME))).await;
        begun.map_err(|why| format!("{}: {why}", consumer.name()))?;
    }

    // Only the changes of other processes have to be polled for.
    let poll = |interval| if is_alone { None } else { Some(interval) };
    let sequencer = Sequencer { days: values.get(&declared::REGISTRAR_CHANGES_DAYS) };
    tokio::spawn(keep_running(store.clone(), Arc::new(sequencer), poll(OUTBOX_POLL)));
    for consumer in consumers {
        tokio::spawn(keep_running(store.clone(), consumer, poll(CONSUMER_POLL)));
    }
    Ok(())
}

/// Sends a test event to the configured webhook `name`. This process sends it, so no server has to run.
pub async fn test_webhook(values: &Values, name: &str) -> Result<(), String> {
    let receiver = receivers(values)?.into_iter().find(|receiver| receiver.name() == name);
    let receiver = receiver
        .ok_or_else(|| format!("the settings have no webhook '{name}'; give --file, or set REGISTRAR_WEBHOOKS"))?;
    let webhook = Webhook::new(receiver, &values.get(&declared::REGISTRAR_CHANGES_SOURCE), true)?;
    webhook.send_test(&registrar_store::Runtime::system()).await.map_err(|why| format!("webhook {name}: {why}"))
}
