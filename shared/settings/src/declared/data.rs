//! Declares the settings for where the registry stores its data, and for its encryption keys and caches
//! (`docs/operate/serve.md`).

use crate::kinds::{Boolean, Number, Text, TextOr, TomlForm};
use crate::setting::Readers::Serve;
use crate::setting::settings;

settings! {
    title: "Data", readers: Servers;

    /// The embedded database is in this folder, unless the data is in a table or in memory. `upgrade` and `backup` read it, too.
    REGISTRAR_DATA: TextOr = Text::new(TomlForm::Path, "a folder").or("registrar-data"), flag("DIR"), read_by(Serve);

    /// The data stays in memory only, and is lost when the server stops.
    REGISTRAR_IN_MEMORY: Boolean = Boolean { default: false }, switch(), read_by(Serve);

    /// The data is in this DynamoDB table, which is reached with the usual AWS credentials.
    REGISTRAR_TABLE: Text = Text::of("the name of a table"), flag("NAME");

    /// This overrides the endpoint of DynamoDB. It applies only to a DynamoDB table.
    REGISTRAR_ENDPOINT: Text = Text::URL, flag("URL");

    /// The table is in this region. It overrides the region of the AWS configuration. It applies only to a DynamoDB table.
    REGISTRAR_REGION: Text = Text::of("an AWS region"), flag("REGION");

    /// The server creates a missing DynamoDB table, with the protections that `registrar table create` gives it.
    REGISTRAR_CREATE_TABLE: Boolean = Boolean { default: false }, switch(), read_by(Serve);

    /// The table is a replica of one in another region, so this server refuses every write.
    REGISTRAR_REPLICA: Boolean = Boolean { default: false };

    /// This file holds the keys that encrypt sensitive metadata. Each line has a name and 32 bytes in base64. The first key encrypts,
    /// and all of them decrypt.
    REGISTRAR_KEY_FILE: Text = Text::FILE, flag("FILE"), read_by(Serve);

    /// The server wraps the DEKs of shared KEKs of the type `local-kms` with this secret. It is meant for development and tests.
    REGISTRAR_LOCAL_KMS_SECRET: Text = Text::ANY, secret(), read_by(Serve);

    /// The cache of the embedded database takes at most this many bytes. 0 turns it off.
    REGISTRAR_CACHE_BYTES: Number<usize> = Number { default: 32_000_000, least: 0, most: None }, read_by(Serve);

    /// The response cache takes at most this many bytes. 0 turns it off. If this is not set, the cache gets an eighth of the memory of
    /// the function, container or machine, up to 256 MB. The default applies only where that memory is unknown, as on macOS.
    REGISTRAR_RESPONSE_CACHE_BYTES: Number<usize> = Number { default: 64_000_000, least: 0, most: None };

    /// A cached response to a read is sent for this many seconds without checking the table. A delete, a new latest version or a
    /// revoked key may go unnoticed for that long. Writes and "not found" are always current.
    REGISTRAR_MAX_STALENESS_SECONDS: Number<u64> = Number { default: 0, least: 0, most: Some(300) };

    /// For this many seconds of an outage of the table, a process answers serializers from its response cache, and accepts for that the
    /// credentials and permissions that it had confirmed. 0 turns it off.
    REGISTRAR_OUTAGE_SECONDS: Number<u64> = Number { default: 3_600, least: 0, most: None };

    /// The cache of schema texts, hashes and parsed schemas takes at most this many bytes. 0 turns it off.
    REGISTRAR_SCHEMA_CACHE_BYTES: Number<usize> = Number { default: 40_000_000, least: 0, most: None };
}
