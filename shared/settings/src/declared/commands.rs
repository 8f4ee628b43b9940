//! Declares the settings for the address and the credentials with which commands call a registry
//! (`docs/guides/command-line.md`).

use crate::kinds::{Number, Text};
use crate::setting::settings;

settings! {
    title: "Commands that call a registry", readers: Commands;

    /// Commands call the registry at this address. With several addresses, they try the next one after a transient failure.
    SCHEMA_REGISTRY_URL: Text = Text::list("URLs with commas between");

    /// Commands take the address and the credentials from this profile, and nothing from the variables below.
    REGISTRAR_PROFILE: Text = Text::of("the name of a profile");

    /// The profiles are in this file, in place of `registrar/profiles.toml` in `XDG_CONFIG_HOME` or `~/.config`.
    REGISTRAR_PROFILES_FILE: Text = Text::FILE;

    /// This file holds an API key or a token. Other users must not be able to read it.
    REGISTRAR_API_KEY_FILE: Text = Text::FILE;

    /// This API key or token is sent as `Bearer`.
    REGISTRAR_API_KEY: Text = Text::ANY, secret();

    /// The API key is sent as the whole value of this header, such as `X-API-Key`, and not as `Bearer`.
    REGISTRAR_API_KEY_HEADER: Text = Text::of("the name of a header");

    /// This token is sent as `Bearer`.
    SCHEMA_REGISTRY_BEARER_AUTH_TOKEN: Text = Text::ANY, secret();

    /// This file holds `USER:PASSWORD` for HTTP Basic. Other users must not be able to read it.
    REGISTRAR_BASIC_AUTH_FILE: Text = Text::FILE;

    /// This user and password are sent with HTTP Basic.
    SCHEMA_REGISTRY_BASIC_AUTH_USER_INFO: Text = Text::of("USER:PASSWORD"), secret();

    /// Commands get a token from this address, with the client credentials grant of OAuth.
    REGISTRAR_OAUTH_TOKEN_URL: Text = Text::URL;

    /// A token is requested for this OAuth client.
    REGISTRAR_OAUTH_CLIENT_ID: Text = Text::ANY;

    /// This file holds the secret of the OAuth client. Other users must not be able to read it.
    REGISTRAR_OAUTH_CLIENT_SECRET_FILE: Text = Text::FILE;

    /// This is the secret of the OAuth client.
    REGISTRAR_OAUTH_CLIENT_SECRET: Text = Text::ANY, secret();

    /// A token is requested for this scope.
    REGISTRAR_OAUTH_SCOPE: Text = Text::ANY;

    /// Requests name this logical cluster, which Confluent Cloud needs beside a token.
    REGISTRAR_LOGICAL_CLUSTER: Text = Text::ANY;

    /// Requests name this identity pool, which Confluent Cloud needs beside a token.
    REGISTRAR_IDENTITY_POOL_ID: Text = Text::ANY;

    /// Requests are signed for this AWS service, with the usual AWS credentials.
    REGISTRAR_SIGV4_SERVICE: Text = Text::of("execute-api or lambda");

    /// Requests are signed for this region.
    REGISTRAR_SIGV4_REGION: Text = Text::of("an AWS region");

    /// Requests are signed with the credentials of this AWS profile.
    REGISTRAR_SIGV4_PROFILE: Text = Text::of("the name of an AWS profile");

    /// Commands trust the CA certificates in this PEM file, in place of those of the system.
    REGISTRAR_CA_FILE: Text = Text::FILE;

    /// Commands present the client certificate in this PEM file.
    REGISTRAR_CLIENT_CERT_FILE: Text = Text::FILE;

    /// This PEM file holds the private key of the client certificate.
    REGISTRAR_CLIENT_KEY_FILE: Text = Text::FILE;

    /// One attempt of a request may take this many seconds.
    REGISTRAR_CLIENT_TIMEOUT: Number<u32> = Number { default: 60, least: 1, most: None };

    /// After a transient failure, a command retries all addresses this many times.
    REGISTRAR_CLIENT_RETRIES: Number<u16> = Number { default: 3, least: 0, most: None };
}
