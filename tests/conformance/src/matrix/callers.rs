//! A closed registry that knows the callers of the matrix.

use super::table::Column;
use crate::Result;
use crate::case::Environment;
use crate::credentials::{closed, create_key};
use crate::entry::{EntryPoint, Session};
use serde_json::json;

const ROOT: &str = "root";
const ADMINISTRATOR: &str = "administrator";

/// What each caller sends after `Bearer`.
pub(super) struct Callers {
    /// The administrator that prepares and observes.
    pub(super) root: String,
    /// One for each column; `None` if it has no credentials.
    pub(super) columns: Vec<Option<String>>,
}

/// Opens the registry. Callers have keys, or grants by their names if a gateway authenticates them.
pub(super) fn open(entry: &dyn EntryPoint, columns: &[Column]) -> Result<(Box<dyn Session>, Callers)> {
    let prefix = entry.principal_prefix();
    let mut environment = match &prefix {
        Some(prefix) => grants(prefix, columns),
        None => closed(&crate::credentials::exact())?,
    };
    environment.insert("REGISTRAR_CODECS".to_owned(), "true".to_owned());
    environment.insert("REGISTRAR_LOCAL_KMS_SECRET".to_owned(), "only for tests".to_owned());
    environment.insert("REGISTRAR_EXPORTER_DESTINATIONS".to_owned(), "http://127.0.0.1:0".to_owned());
    environment.insert("REGISTRAR_USAGE".to_owned(), "true".to_owned());
    let mut session = entry.open(&environment)?;
    let mut credentials = |name: &str, roles: &[String]| {
        if prefix.is_some() { Ok(name.to_owned()) } else { create_key(&mut *session, name, roles) }
    };
    let root = credentials(ROOT, &[ADMINISTRATOR.to_owned()])?;
    let of_column = |column: &Column| column.roles.as_ref().map(|roles| credentials(&column.name, roles)).transpose();
    let columns = columns.iter().map(of_column).collect::<Result<_>>()?;
    Ok((session, Callers { root, columns }))
}

fn grants(prefix: &str, columns: &[Column]) -> Environment {
    let mut grants = json!({format!("{prefix}{ROOT}"): [ADMINISTRATOR]});
    for Column { name, roles } in columns.iter().filter(|column| column.roles.is_some()) {
        grants[format!("{prefix}{name}")] = json!(roles);
    }
    crate::credentials::exact().into_iter().chain([("REGISTRAR_GRANTS".to_owned(), grants.to_string())]).collect()
}
