//! The table keys of the configuration and mode of the whole registry or of one context.

use crate::protocol::key::{Scope, escape};

pub(crate) const CONFIG_SK: &str = "C";

pub(crate) fn settings_pk(scope: &Scope, copy: u8) -> String {
    match scope {
        Scope::Shared => format!("CFG//{copy}"),
        Scope::Context(context) => format!("CFG/{}/{copy}", escape(context.as_str())),
    }
}
