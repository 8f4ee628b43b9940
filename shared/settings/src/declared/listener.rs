//! Declares the settings for the address and the TLS files with which `serve` listens, and for the files with further
//! settings.

use crate::kinds::{Choice, Text, TextOr};
use crate::setting::settings;

settings! {
    title: "Listener and files of settings", readers: Serve;

    /// The server listens on this address. With port 0 it chooses a free port.
    REGISTRAR_LISTEN: TextOr = Text::ADDRESS.or("127.0.0.1:8081"), flag("HOST:PORT"), confluent("listeners");

    /// Further settings come from this TOML file. Flags and variables override it.
    REGISTRAR_CONFIG: Text = Text::FILE, flag("FILE");

    /// Further settings come from this properties file, under the names of Confluent's server.
    REGISTRAR_PROPERTIES: Text = Text::FILE, flag("FILE");

    /// The server speaks HTTPS with the certificate and its chain in this PEM file. All TLS files are read again when they change.
    REGISTRAR_TLS_CERT: Text = Text::FILE, flag("FILE");

    /// This PEM file holds the private key of the certificate. Other users must not be able to read it.
    REGISTRAR_TLS_KEY: Text = Text::FILE, flag("FILE"), secret();

    /// A client certificate authenticates a principal if one of the CA certificates in this PEM file has signed it.
    REGISTRAR_TLS_CLIENT_CA: Text = Text::FILE, flag("FILE");

    /// Client certificates are either `optional` or `required`. This setting needs `--tls-client-ca`.
    REGISTRAR_TLS_CLIENT_AUTH: Choice = Choice { default: "required", words: &["optional", "required"] }, flag("WORD");
}
