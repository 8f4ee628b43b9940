//! `registrar serve`: runs the registry as an HTTP server.

use crate::setting_flags;
use clap::Args;
use registrar_server::{Configuration, Environment, Flags, ServeOptions};
use registrar_settings::{SettingInfo, declared};

#[derive(Debug, Args)]
#[command(args = setting_flags::of(SettingInfo::is_for_serve), after_help = after_help())]
pub(crate) struct Serve {
    /// Start no server; exit with 0 if the one with these settings is ready (with TLS: if it listens), else with 1
    #[arg(long)]
    pub(crate) probe: bool,
    // The spellings of other registries, which docs/reference/compatibility.md lists.
    #[arg(long, hide = true, conflicts_with = declared::REGISTRAR_LISTEN.name())]
    port: Option<u16>,
    #[arg(long, hide = true, conflicts_with = declared::REGISTRAR_METRICS_LISTEN.name())]
    metrics_port: Option<u16>,
}

impl Serve {
    /// Turns `--port` and `--metrics-port` into listen addresses on 127.0.0.1, and adds them to `flags`.
    pub(crate) fn with_ports(&self, mut flags: Flags) -> Flags {
        let ports = [
            (declared::REGISTRAR_LISTEN.name(), self.port),
            (declared::REGISTRAR_METRICS_LISTEN.name(), self.metrics_port),
        ];
        flags.extend(ports.into_iter().filter_map(|(name, port)| Some((name, format!("127.0.0.1:{}", port?)))));
        flags
    }
}

fn after_help() -> String {
    let examples =
        ["registrar serve --data registrar-data --listen 127.0.0.1:8081", "registrar serve --config server.toml"];
    format!("{}\n\n{}", crate::help::offline(&examples), setting_flags::variables_help())
}

pub(crate) fn options(flags: &Flags, environment: &Environment) -> Result<ServeOptions, String> {
    ServeOptions::read(Configuration::gather(flags, environment, SettingInfo::is_for_serve)?)
}

pub(crate) async fn run(options: ServeOptions) -> Result<(), String> {
    registrar_server::start_log(&options.settings.http.values);
    registrar_server::serve(options).await
}
