//! `registrar serve`.

use crate::setting_flags;
use clap::Args;
use registrar_server::{Configuration, Environment, Flags, ServeOptions};
use registrar_settings::About;

#[derive(Debug, Args)]
#[command(args = setting_flags::of(About::is_for_serve), after_help = after_help())]
pub(crate) struct Serve {
    /// Start no server; exit with 0 if the one with these settings is ready (with TLS: if it listens), else with 1
    #[arg(long)]
    pub(crate) probe: bool,
}

fn after_help() -> String {
    let examples =
        ["registrar serve --data registrar-data --listen 127.0.0.1:8081", "registrar serve --config registrar.toml"];
    format!("{}\n\n{}", crate::help::offline(&examples), setting_flags::variables_help())
}

pub(crate) fn options(flags: &Flags, environment: &Environment) -> Result<ServeOptions, String> {
    ServeOptions::read(Configuration::gather(flags, environment, About::is_for_serve)?)
}

pub(crate) async fn run(options: ServeOptions) -> Result<(), String> {
    registrar_server::start_log(&options.settings.http.values);
    registrar_server::serve(options).await
}
