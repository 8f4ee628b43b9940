//! The HTML components that pages share. `maud` escapes every text and attribute, and nothing here turns that off.
//!
//! Two rules hold for all of them, and the browser tests check both: a number outside code and times is a link, and no
//! element has a style or script of its own.

mod changed_lines;
pub(crate) mod changes;
pub(crate) mod chart;
pub(crate) mod code;
pub(crate) mod command;
pub(crate) mod controls;
pub(crate) mod cut;
pub(crate) mod diff;
pub(crate) mod editor;
pub(crate) mod encryption;
pub(crate) mod graph;
pub(crate) mod layout;
pub(crate) mod links;
pub(crate) mod notice;
pub(crate) mod time;
pub(crate) mod tree;
pub(crate) mod verdicts;
