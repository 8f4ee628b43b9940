//! `registrar upgrade`: upgrades stored data to the storage layout of this release.

use crate::output::note;
use crate::setting_flags;
use clap::Args;
use registrar_server::{Configuration, DataLocation, Environment, Flags};
use registrar_settings::{SettingInfo, declared};
use std::io::Write;

const SETTINGS: [&str; 6] = [
    declared::REGISTRAR_CONFIG.name(),
    declared::REGISTRAR_DATA.name(),
    declared::REGISTRAR_TABLE.name(),
    declared::REGISTRAR_ENDPOINT.name(),
    declared::REGISTRAR_REGION.name(),
    declared::RUST_LOG.name(),
];

#[derive(Debug, Args)]
#[command(args = setting_flags::of(is_read), after_help = crate::help::offline(&["registrar upgrade --table schemas"]))]
pub(crate) struct Upgrade {}

fn is_read(about: &SettingInfo) -> bool {
    SETTINGS.contains(&about.name)
}

pub(crate) fn options(flags: &Flags, environment: &Environment) -> Result<(DataLocation, Configuration), String> {
    let configuration = Configuration::gather(flags, environment, is_read)?;
    Ok((DataLocation::read(&configuration.values)?, configuration))
}

pub(crate) async fn run(place: DataLocation, configuration: Configuration) -> Result<(), String> {
    registrar_server::start_log(&configuration.values);
    for warning in configuration.warnings {
        note(&format!("warning: {warning}"));
    }
    // The upgrade goes on, also if stdout is closed.
    registrar_server::upgrade(&place, |line| drop(writeln!(std::io::stdout(), "{}", registrar_text::printable(line))))
        .await
}
