//! The htpasswd file, and the permissions of files with secrets.

use crate::at;
use futures_util::FutureExt;
use futures_util::future::join_all;
use registrar_identity::{AuthenticationError, Htpasswd, read_secret_file};
use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;
use std::path::PathBuf;

const HOME: &str = "2001:db8:1::1";
const WRONG: Result<(), AuthenticationError> = Err(AuthenticationError::Invalid("the user or the password is wrong"));

pub(crate) struct SecretFile(pub(crate) PathBuf);

impl SecretFile {
    pub(crate) fn new(name: &str, text: &str) -> Self {
        let path = std::env::temp_dir().join(format!("registrar-identity-{}-{name}", std::process::id()));
        fs::write(&path, text).unwrap();
        fs::set_permissions(&path, Permissions::from_mode(0o600)).unwrap();
        Self(path)
    }
}

impl Drop for SecretFile {
    fn drop(&mut self) {
        fs::remove_file(&self.0).unwrap();
    }
}

fn line(user: &str, password: &str) -> String {
    format!("{user}:{}\n", bcrypt::hash_with_salt(password, 4, [7; 16]).unwrap())
}

async fn as_ann(users: &Htpasswd, password: &str, source: &str, seconds: u64) -> Result<(), AuthenticationError> {
    users.verify("ann", password.as_bytes(), Some(source.parse().unwrap()), at(seconds)).await.map(drop)
}

#[tokio::test]
async fn only_the_whole_password_of_the_user_counts() {
    let long = "x".repeat(72);
    let file = SecretFile::new("whole", &format!("# users\n\n{}{}", line("ann", "a:b"), line("bob", &long)));
    let users = Htpasswd::open(&file.0).unwrap();
    for (user, password, expected) in [
        ("ann", "a:b", Some("user:ann")),
        ("bob", &long, Some("user:bob")),
        ("ann", "", None),
        ("ann:a", "b", None),
        ("bob", "a:b", None),
        ("eve", "a:b", None),
        ("ann", "a:b\0a:b", None),
        ("bob", &format!("{long}y"), None),
    ] {
        let principal = users.verify(user, password.as_bytes(), None, at(0)).await.ok();
        assert_eq!(principal.as_ref().map(registrar_access::Principal::name), expected, "{user} {password:?}");
    }
}

#[tokio::test]
async fn a_password_is_remembered_until_the_file_changes() {
    let file = SecretFile::new("change", &line("ann", "old"));
    let users = Htpasswd::open(&file.0).unwrap();
    assert_eq!(join_all((0..30).map(|_| as_ann(&users, "old", HOME, 0))).await, vec![Ok(()); 30]);
    assert_eq!(as_ann(&users, "old", HOME, 0).now_or_never(), Some(Ok(())));
    fs::write(&file.0, "broken").unwrap();
    assert!(matches!(as_ann(&users, "old", HOME, 0).await, Err(AuthenticationError::Unavailable(_))));
    fs::write(&file.0, line("ann", "new")).unwrap();
    assert_eq!(as_ann(&users, "old", HOME, 0).await, WRONG);
    assert_eq!(as_ann(&users, "new", HOME, 0).await, Ok(()));
}

#[tokio::test]
async fn guesses_stop_their_own_network_for_a_minute_and_no_other() {
    let file = SecretFile::new("guesses", &line("ann", "right"));
    let users = Htpasswd::open(&file.0).unwrap();
    for guess in 0..10 {
        assert_eq!(as_ann(&users, "right", HOME, 0).await, Ok(()));
        assert_eq!(as_ann(&users, &guess.to_string(), &format!("2001:db8:1::{guess}"), 0).await, WRONG);
    }
    for (password, source, now, expected) in [
        ("wrong", HOME, 59, Err(AuthenticationError::Busy)),
        ("right", HOME, 59, Err(AuthenticationError::Busy)),
        ("right", "2001:db8:2::1", 59, Ok(())),
        ("right", HOME, 60, Ok(())),
    ] {
        assert_eq!(as_ann(&users, password, source, now).await, expected, "{password} {source} {now}");
    }
}

#[tokio::test]
async fn a_client_with_an_old_password_does_not_stop_its_neighbours() {
    let file = SecretFile::new("stale", &line("ann", "right"));
    let users = Htpasswd::open(&file.0).unwrap();
    assert_eq!(join_all((0..12).map(|_| as_ann(&users, "old", HOME, 0))).await, vec![WRONG; 12]);
    assert_eq!(as_ann(&users, "right", HOME, 0).await, Ok(()));
}

#[test]
fn only_bcrypt_of_bounded_cost_is_read_and_no_line_is_shown() {
    let first = line("ann", "a");
    let costly = line("bob", "b").replace("$04$", "$13$");
    for second in ["hunter2", "bob:hunter2", "bob:{SHA}hunter2", "bob:$apr1$a$hunter2", &costly, &first] {
        let error = Htpasswd::open(&SecretFile::new("lines", &format!("{first}{second}")).0).unwrap_err();
        assert!(error.starts_with("line 2 of") && !error.contains("hunter2"), "{error}");
    }
}

#[test]
fn a_secret_file_that_others_can_read_or_change_is_refused() {
    let file = SecretFile::new("modes", "a");
    for (mode, is_refused) in [(0o600, false), (0o440, false), (0o604, true), (0o620, true), (0o602, true)] {
        fs::set_permissions(&file.0, Permissions::from_mode(mode)).unwrap();
        assert_eq!(read_secret_file(&file.0).is_err_and(|error| error.contains("chmod 600")), is_refused, "{mode:o}");
    }
}
