//! Reads the list of webhooks from a secret in AWS Secrets Manager, and caches it for five minutes.

use registrar_delivery::{Consumer, Receiver, Webhook};
use registrar_lambda::Worker;
use registrar_settings::declared;
use std::sync::Arc;
use std::time::{Duration, SystemTime};
use tokio::sync::Mutex;

/// How long the Secrets Manager secret that lists the webhooks is cached before it is read again.
const MAX_AGE: Duration = Duration::from_mins(5);

type Senders = Vec<Arc<dyn Consumer>>;

/// The cached senders of the webhooks, and when the secret that configures them was last read.
#[derive(Default)]
pub(crate) struct Webhooks(Mutex<(Senders, Option<SystemTime>)>);

impl Webhooks {
    /// Returns a sender for each webhook in the secret. If the secret is unreadable or invalid, it returns the senders
    /// of the secret's last valid value, and an error message.
    pub(crate) async fn current(&self, worker: &Worker) -> (Senders, Option<String>) {
        let setting = &declared::REGISTRAR_WEBHOOKS_ARN;
        let (senders, read_at) = &mut *self.0.lock().await;
        let is_fresh = read_at.is_some_and(|time| time.elapsed().is_ok_and(|age| age < MAX_AGE));
        if !is_fresh {
            match read(worker, worker.values.get(setting).as_deref()).await {
                Ok(new) => (*senders, *read_at) = (new, Some(SystemTime::now())),
                Err(why) => return (senders.clone(), Some(format!("{}: {why}", setting.name()))),
            }
        }
        (senders.clone(), None)
    }
}

async fn read(worker: &Worker, arn: Option<&str>) -> Result<Senders, String> {
    let receivers = match arn {
        Some(arn) => {
            Receiver::parse_all(&String::from_utf8(worker.secret(arn).await?).map_err(|error| error.to_string())?)?
        }
        None => Vec::new(),
    };
    registrar_delivery::note_unconfigured(&worker.store.for_step(), &receivers).await;
    let source = worker.values.get(&declared::REGISTRAR_CHANGES_SOURCE);
    let mut senders = Senders::new();
    for receiver in receivers {
        senders.push(Arc::new(Webhook::new(receiver, &source, false)?));
    }
    Ok(senders)
}
