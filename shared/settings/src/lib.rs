//! Every setting of the program and the functions, [declared] once.
//!
//! The parser, the flags of `serve`, its help, the keys of its configuration file and `docs/reference/settings.md` all
//! come from the declarations. To add a setting, declare it in the file of its group in `declared/`, and read it where
//! it is needed with [`Values::get`]. The registry has the values in `Settings::values`, and the HTTP layer in
//! `HttpOptions::values`. Then `REGISTRAR_WRITE_DOCS=1 cargo test -p registrar --lib reference` writes the
//! reference pages again.
//!
//! This crate is internal to registrar, and its interface may change in any release.

mod cache_size;
pub mod declared;
mod kinds;
mod setting;
mod unknown;
mod values;

pub use kinds::{Boolean, Choice, CommaEscape, Number, Parsed, SettingType, Text, TextOr, TomlForm};
pub use setting::{AnySetting, Group, Readers, Setting, SettingInfo};
pub use unknown::{check_near_miss, check_variables, nearest, unknown_variables};
pub use values::{InvalidReason, Origin, SettingError, Values};
