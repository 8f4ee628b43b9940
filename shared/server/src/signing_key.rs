//! The key that signs the sessions of the web UI (`docs/security/authentication.md`, "The signing key").

use crate::place::DataLocation;
use futures_util::future::BoxFuture;
use registrar_embedded::is_disk_full;
use registrar_http::SigningKey;
use registrar_identity::read_secret_file;
use registrar_model::Sha256Hash;
use registrar_text::{FilePermissions, create_file, explain_denial};
use ring::rand::{SecureRandom, SystemRandom};
use std::fs::{self, Permissions};
use std::io::{self, ErrorKind};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::{fmt, future};

const FILE: &str = "ui-signing-key";
const MIN_BYTES: usize = 32;

type Read = Result<Arc<[u8]>, String>;

/// The key that signs the sessions of the web UI. If it does not exist, it is generated when the first page needs it.
pub(crate) enum GeneratedKey {
    /// A key in the file that `REGISTRAR_UI_KEY_FILE` names. The file is read for each page of the web UI, so deleting
    /// or replacing it takes effect at once.
    File(PathBuf),
    /// A key in the file `ui-signing-key` of the data folder. The file is read for each page of the web UI.
    OwnFile {
        file: PathBuf,
        /// The key that is in use while a full disk has no room for the file.
        unsaved: Mutex<Option<String>>,
    },
    /// A key that is kept only in memory, so it ends with the process.
    Memory { key: OnceLock<Read>, is_table_shared: bool },
}

impl GeneratedKey {
    /// Chooses where the signing key is kept: in `file` if given, else in a writable data folder, else in memory.
    pub(crate) fn of(file: Option<PathBuf>, place: &DataLocation, is_read_only: bool) -> Self {
        match (file, place) {
            (Some(file), _) => Self::File(file),
            (None, DataLocation::Folder(folder)) if !is_read_only => {
                Self::OwnFile { file: folder.join(FILE), unsaved: Mutex::default() }
            }
            (None, _) => {
                Self::Memory { key: OnceLock::new(), is_table_shared: matches!(place, DataLocation::Table { .. }) }
            }
        }
    }
}

impl SigningKey for GeneratedKey {
    fn read(&self) -> BoxFuture<'_, Read> {
        Box::pin(future::ready(match self {
            Self::File(file) => of_file(file),
            Self::OwnFile { file, unsaved } => of_own_file(file, unsaved),
            Self::Memory { key, is_table_shared } => key.get_or_init(|| in_memory(*is_table_shared)).clone(),
        }))
    }
}

impl fmt::Debug for GeneratedKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("GeneratedKey")
    }
}

fn generated() -> io::Result<String> {
    Ok(Sha256Hash(random_secret()?).to_string())
}

pub(crate) fn random_secret() -> io::Result<[u8; 32]> {
    let mut bytes = [0; 32];
    SystemRandom::new()
        .fill(&mut bytes)
        .map_err(|_| io::Error::other("the system's random number generator failed"))?;
    Ok(bytes)
}

fn in_memory(is_table_shared: bool) -> Read {
    if is_table_shared {
        tracing::warn!(
            "sessions of the web UI are valid only for this process; give all servers one REGISTRAR_UI_KEY_FILE"
        );
    }
    generated().map(|key| key.as_bytes().into()).map_err(|error| error.to_string())
}

/// Resets the mode of the key file to 0600 if its group may write it, as Kubernetes arranges for each file of a volume.
/// A file on which other users have any permission keeps its mode and stays refused, since its key may be known.
fn reset_mode(file: &Path) -> Result<(), String> {
    if !fs::symlink_metadata(file).is_ok_and(|found| found.permissions().mode() & 0o027 == 0o020) {
        return Ok(());
    }
    fs::set_permissions(file, Permissions::from_mode(0o600))
        .map_err(|error| format!("cannot reset the mode of {}: {error}", file.display()))
}

/// Reads the key in the data folder. If a full disk has no room for a new key, that key stays in `unsaved` until it has.
fn of_own_file(file: &Path, unsaved: &Mutex<Option<String>>) -> Read {
    if !file.exists() {
        let mut unsaved = unsaved.lock().unwrap_or_else(PoisonError::into_inner);
        let key = unsaved.take().map_or_else(generated, Ok).map_err(|error| cannot_create(file, error))?;
        if let Err(error) = create(file, &key) {
            if !file.parent().is_some_and(is_disk_full) {
                return Err(cannot_create(file, error));
            }
            return Ok(unsaved.insert(key).as_bytes().into());
        }
    }
    reset_mode(file)?;
    of_file(file)
}

fn cannot_create(file: &Path, error: io::Error) -> String {
    format!("cannot create {}: {}", file.display(), explain_denial(error, file, None))
}

fn of_file(file: &Path) -> Read {
    if !file.exists() {
        generated().and_then(|key| create(file, &key)).map_err(|error| cannot_create(file, error))?;
    }
    let key = read_secret_file(file)?;
    let key = Some(key.trim_ascii()).filter(|key| key.len() >= MIN_BYTES);
    key.map(Arc::from).ok_or_else(|| format!("{} has fewer than {MIN_BYTES} bytes; delete it", file.display()))
}

/// Creates `file` with a key. Of two requests or servers that create it, the first wins.
fn create(file: &Path, key: &str) -> io::Result<()> {
    match create_file(file, format!("{key}\n").as_bytes(), FilePermissions::OwnerOnly) {
        Err(error) if error.kind() == ErrorKind::AlreadyExists => Ok(()),
        created => created,
    }
}
