//! The calls that `registrar export` and `registrar import` need beyond the ordinary ones (`docs/operate/backup-restore.md`).

mod ids;
pub(crate) mod inventory;
pub(crate) mod keys;
pub(crate) mod restore;

const GROUP: &str = "Backup";
