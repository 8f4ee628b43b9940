//! The settings, in one file for each group. A static has the name of its environment variable.

mod access;
mod changes;
mod commands;
mod data;
mod exporters;
mod functions;
mod limits;
mod listener;
mod monitoring;
mod pagination;
mod registry;
mod responses;
mod web_ui;

pub use access::*;
pub use changes::*;
pub use commands::*;
pub use data::*;
pub use exporters::*;
pub use functions::*;
pub use limits::*;
pub use listener::*;
pub use monitoring::*;
pub use pagination::*;
pub use registry::*;
pub use responses::*;
pub use web_ui::*;

use crate::setting::{AnySetting, Group};

/// The groups, in the order of the help and of the reference page.
pub static GROUPS: &[&Group] = &[
    &listener::GROUP,
    &data::GROUP,
    &access::GROUP,
    &registry::GROUP,
    &responses::GROUP,
    &web_ui::GROUP,
    &changes::GROUP,
    &exporters::GROUP,
    &limits::GROUP,
    &pagination::GROUP,
    &monitoring::GROUP,
    &functions::GROUP,
    &commands::GROUP,
];

/// Groups of settings that are alternatives, such as a data folder and a table. If a source such as the command line
/// sets one of a group to anything but `false`, the whole group is ignored in sources of lower precedence.
pub(crate) static ALTERNATIVES: &[&[&str]] = &[
    &[REGISTRAR_DATA.name(), REGISTRAR_IN_MEMORY.name(), REGISTRAR_TABLE.name()],
    &[REGISTRAR_ISSUERS.name(), REGISTRAR_ISSUERS_FILE.name()],
    &[REGISTRAR_WEBHOOKS.name(), REGISTRAR_WEBHOOKS_FILE.name()],
];

/// Returns every setting.
pub fn all() -> impl Iterator<Item = &'static dyn AnySetting> {
    GROUPS.iter().flat_map(|group| group.settings).copied()
}

/// Returns the setting of a variable.
pub fn by_name(name: &str) -> Option<&'static dyn AnySetting> {
    all().find(|setting| setting.about().name == name)
}

/// Returns the settings that decide which data a server uses, and who may use the server.
pub(crate) fn of_storage_and_access() -> impl Iterator<Item = &'static dyn AnySetting> {
    let storage: [&'static dyn AnySetting; 8] = [
        &REGISTRAR_DATA,
        &REGISTRAR_IN_MEMORY,
        &REGISTRAR_TABLE,
        &REGISTRAR_ENDPOINT,
        &REGISTRAR_REGION,
        &REGISTRAR_CREATE_TABLE,
        &REGISTRAR_REPLICA,
        &REGISTRAR_KEY_FILE,
    ];
    storage.into_iter().chain(access::GROUP.settings.iter().copied())
}
