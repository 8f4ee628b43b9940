//! The process that is killed, or whose disk is filled, at one step of its work.

use std::path::Path;
use std::sync::Mutex;
use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};

use futures_util::FutureExt;
use registrar_embedded::FolderTable;
use registrar_store::table::Table;
use rlimit::Resource;
use tracing::field::Field;
use tracing::{Event, Subscriber};
use tracing_subscriber::layer::{Context, Layer, SubscriberExt};
use tracing_subscriber::util::SubscriberInitExt;

use crate::support::count_up;

/// The partitions of the plans of one group. The third plan is refused because of the first.
pub(crate) const GROUP: [&str; 4] = ["a", "b", "a", "c"];

/// Keeps the writer at its first step until all plans wait.
static QUEUEING: Mutex<()> = Mutex::new(());

struct Blow {
    kills: bool,
    at_step: usize,
    steps: AtomicUsize,
}

impl<S: Subscriber> Layer<S> for Blow {
    fn on_event(&self, event: &Event<'_>, _: Context<'_, S>) {
        drop(QUEUEING.lock());
        event.record(&mut |field: &Field, step: &dyn std::fmt::Debug| {
            if field.name() != "step" || self.steps.fetch_add(1, SeqCst) != self.at_step {
                return;
            }
            println!("struck {step:?}");
            if self.kills {
                // The parent kills this process when it reads the line.
                loop {
                    std::thread::park();
                }
            }
            Resource::FSIZE.set(0, rlimit::INFINITY).unwrap();
        });
    }
}

pub(crate) async fn run(work: &str, blow: &str, at_step: usize, dir: &Path) {
    tracing_subscriber::registry().with(Blow { kills: blow == "kill", at_step, steps: 0.into() }).init();
    match FolderTable::open(dir) {
        Ok(folder) if work == "group" => group(&folder).await,
        Ok(_) => {}
        Err(error) => println!("{error}"),
    }
}

async fn group(folder: &FolderTable) {
    let plans = GROUP.map(|pk| count_up(pk, 0));
    let mut calls = plans.each_ref().map(|plan| folder.commit(plan));
    {
        let _queueing = QUEUEING.lock();
        assert!(calls.iter_mut().all(|call| call.now_or_never().is_none()));
    }
    for call in calls {
        println!("{:?}", call.await);
    }
}
