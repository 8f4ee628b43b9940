//! Users and passwords from an htpasswd file.

mod logins;
mod queue;
mod users;

use crate::{AuthenticationError, FileStamp, lock};
use logins::Logins;
use queue::BcryptQueue;
use registrar_access::{AuthMethod, Principal};
use std::fmt;
use std::net::{IpAddr, Ipv6Addr};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::time::SystemTime;
use users::Users;

/// The longest password that is accepted. bcrypt would ignore further bytes.
const MAX_PASSWORD_BYTES: usize = 72;
const WRONG: AuthenticationError = AuthenticationError::Invalid("the user or the password is wrong");

/// An htpasswd file with bcrypt hashes. It is read again when it changes.
pub struct Htpasswd {
    path: PathBuf,
    last_read: Mutex<LastRead>,
    queue: BcryptQueue,
}

struct LastRead {
    stamp: Option<FileStamp>,
    version: Result<Arc<FileVersion>, String>,
}

/// One version of the htpasswd file, with the logins that were checked against it. A check that outlasts a change of
/// the file records its result only in the old version.
struct FileVersion {
    users: Users,
    logins: Logins,
}

impl Htpasswd {
    /// Reads the file, which must have the permissions of [`crate::read_secret_file`].
    pub fn open(path: &Path) -> Result<Self, String> {
        let last_read = LastRead { stamp: FileStamp::of(path), version: Ok(FileVersion::read(path)?) };
        Ok(Self { path: path.to_owned(), last_read: Mutex::new(last_read), queue: BcryptQueue::default() })
    }

    /// Checks a user's password, and returns the user's principal. It runs bcrypt on a blocking thread, unless the
    /// password is remembered as right for the client's network.
    pub async fn verify(
        &self,
        user: &str,
        password: &[u8],
        source: Option<IpAddr>,
        now: SystemTime,
    ) -> Result<Principal, AuthenticationError> {
        // bcrypt repeats a password with a zero byte between the copies, so `a\0a` would pass for `a`.
        if password.len() > MAX_PASSWORD_BYTES || password.contains(&0) {
            return Err(WRONG);
        }
        let principal = Principal::new(AuthMethod::User, user).ok_or(WRONG)?;

        let file = self.current()?;
        let network = network(source);
        let attempt = file.logins.attempt(network, user, password);
        if file.logins.is_known(&attempt, now)? {
            return Ok(principal);
        }

        let turn = self.queue.turn_of(network).await?;
        // Another request may have verified the same password while this one waited.
        if file.logins.is_known(&attempt, now)? {
            return Ok(principal);
        }

        let user = user.to_owned();
        let password = password.to_owned();
        let check = move || file.users.has(&user, &password).then(|| file.logins.remember(attempt));
        self.queue.run(turn, check).await?.map(|()| principal).ok_or(WRONG)
    }

    /// Returns the current content of the htpasswd file, and reads it again if it has changed. While the file is
    /// unreadable or invalid, nobody can log in, because the change may have removed a user.
    fn current(&self) -> Result<Arc<FileVersion>, AuthenticationError> {
        let stamp = FileStamp::of(&self.path);
        let mut last = lock(&self.last_read);
        // A failure may pass without a change of the file, such as a lack of file descriptors.
        if last.stamp != stamp || last.version.is_err() {
            *last = LastRead { stamp, version: FileVersion::read(&self.path) };
        }
        last.version.clone().map_err(AuthenticationError::Unavailable)
    }
}

impl FileVersion {
    fn read(path: &Path) -> Result<Arc<Self>, String> {
        Ok(Arc::new(Self { users: Users::read(path)?, logins: Logins::new()? }))
    }
}

/// Returns the network by which password guesses are limited: a whole IPv4 address, or the first 64 bits of an IPv6
/// address, since a host can choose the rest.
fn network(source: Option<IpAddr>) -> Ipv6Addr {
    match source.map(|address| address.to_canonical()) {
        Some(IpAddr::V4(address)) => address.to_ipv6_mapped(),
        Some(IpAddr::V6(address)) => Ipv6Addr::from_bits(address.to_bits() >> 64 << 64),
        None => Ipv6Addr::UNSPECIFIED,
    }
}

impl fmt::Debug for Htpasswd {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Htpasswd").field("path", &self.path).finish_non_exhaustive()
    }
}
