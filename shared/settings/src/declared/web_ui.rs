//! Declares the settings of the web UI (`docs/guides/web-ui.md`).

use crate::kinds::{Boolean, Text};
use crate::setting::Readers::Serve;
use crate::setting::settings;

settings! {
    title: "Web UI", readers: Servers;

    /// The server offers the web UI at `/ui`.
    REGISTRAR_UI: Boolean = Boolean { default: true }, read_by(Serve);

    /// This is the public address of the web UI. OIDC needs it, and so does a proxy that changes the host or the path. Without it, the
    /// address is taken from each request.
    REGISTRAR_UI_URL: Text = Text::of("an https address that ends in /ui, or an http address on loopback");

    /// The statistics page links to this dashboard for verdicts and latency.
    REGISTRAR_UI_DASHBOARD_URL: Text = Text::of("an http or https address");

    /// The key in this file signs the sessions of the web UI, and is generated if the file is missing. Without this setting the key is
    /// `ui-signing-key` in the data folder, or else in memory.
    REGISTRAR_UI_KEY_FILE: Text = Text::FILE, read_by(Serve);
}
