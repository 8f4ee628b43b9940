//! Sets up a process's logging with `tracing`.

use crate::auth::KEY_USE;
use registrar_settings::declared::RUST_LOG;
use tracing_subscriber::filter::{LevelFilter, Targets};
use tracing_subscriber::layer::{Layer, SubscriberExt};
use tracing_subscriber::registry::Registry;
use tracing_subscriber::util::SubscriberInitExt;

/// Installs the global `tracing` subscriber, with the layer `lines` as its output. `levels` is the value of `RUST_LOG`.
/// If it is missing or invalid, the default levels apply. The target `registrar::key_use` always logs at the level
/// INFO, since its lines are data.
pub fn start_log(lines: impl Layer<Registry> + Send + Sync, levels: Option<&str>) {
    let mut texts = levels.into_iter().chain([RUST_LOG.kind.default]);
    let filter: Targets = texts.find_map(|text| text.trim_matches(',').parse().ok()).unwrap_or_default();
    // These lines are data: the last use of keys is made from them.
    tracing_subscriber::registry().with(lines).with(filter.with_target(KEY_USE, LevelFilter::INFO)).init();
}
