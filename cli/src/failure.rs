//! The help text that lists the exit statuses, and re-exports of `Exit` and `Failure`. The full table is in
//! `docs/guides/command-line.md`.

pub(crate) use registrar_client::{Exit, Failure};

pub(crate) const EXIT_HELP: &str = "Exit status:
  0 success; 1 another failure; 2 bad arguments or settings;
  3 a refused schema or another finding; 4 not found; 5 credentials or permission refused; 6 the registry is unreachable or fails;
  7 the server is another product or has the feature turned off, or `backup` was given a URL";
