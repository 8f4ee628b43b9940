//! The forms that an inventory is read from. A bundle and a folder are written, too.

pub(super) mod bundle;
pub(super) mod folder;
pub(super) mod glue;
pub(super) mod server;
pub(super) mod signature;
pub(super) mod topic_dump;
