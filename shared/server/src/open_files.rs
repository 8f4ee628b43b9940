//! Makes the connections of clients fit the process's limit of open files.
//!
//! If idle clients took all descriptors, no connection to the table could be opened, and a healthy table would seem
//! down.

use rlimit::Resource;

/// How many file descriptors clients may not use, so that they are left for the table, the data folder, metrics,
/// webhooks and exporters. With a low limit on open files, only three quarters of that limit are reserved.
const RESERVED: usize = 256;

/// Raises the soft limit on open files to the hard limit, and returns how many of the `wanted` client connections fit
/// in it, after a reserve for the server's own files.
pub(crate) fn fit_connections(wanted: usize) -> usize {
    let limit = rlimit::increase_nofile_limit(u64::MAX).or_else(|error| {
        tracing::warn!(%error, "the limit of open files cannot be raised");
        Resource::NOFILE.get_soft()
    });
    let Some(limit) = limit.ok().and_then(|limit| usize::try_from(limit).ok()) else { return wanted };

    let admitted = wanted.min(limit - RESERVED.min(limit * 3 / 4));
    if admitted < wanted {
        let needed = wanted.saturating_add(RESERVED);
        tracing::warn!(
            "the process may open only {limit} files, so it admits {admitted} connections instead of {wanted}, and further clients \
             wait; raise the hard limit to {needed} (ulimit -Hn, or LimitNOFILE in systemd), or lower REGISTRAR_MAX_CONNECTIONS"
        );
    }
    admitted
}
