//! Declares the settings of exporters (`docs/guides/exporters.md`), and those that record schema fetches
//! (`docs/guides/versions.md`) and refused requests.

use crate::kinds::{Boolean, Text};
use crate::setting::settings;

settings! {
    title: "Exporters and usage", readers: Servers;

    /// Exporters may send requests to exactly these registries and OAuth token endpoints. Without any, no exporter can be created.
    REGISTRAR_EXPORTER_DESTINATIONS: Text = Text::list("a list of http or https URLs with commas between");

    /// The certificates of those destinations are checked against the CA certificates in this PEM file, in place of the system's.
    REGISTRAR_EXPORTER_CA_FILE: Text = Text::FILE;

    /// For each schema id and principal, the day of the last fetch is stored.
    REGISTRAR_USAGE: Boolean = Boolean { default: false };

    /// The refused registrations and lookups of known callers are kept in the table for seven days, so that `registrar why` sees those of all processes.
    REGISTRAR_STORE_REFUSALS: Boolean = Boolean { default: false };
}
