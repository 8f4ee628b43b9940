//! Declares the settings of the feed of changes, and of the webhooks and the event bus that receive it
//! (`docs/guides/changes.md`).

use crate::kinds::{Boolean, Number, Text, TextOr, TomlForm};
use crate::setting::Readers::{Functions, Serve};
use crate::setting::settings;

settings! {
    title: "Changes and webhooks", readers: Servers;

    /// The server turns the feed of changes on at its start, as it does for a webhook. Only `registrar changes off` turns it off.
    REGISTRAR_CHANGES: Boolean = Boolean { default: false };

    /// The feed keeps a change for this many days.
    REGISTRAR_CHANGES_DAYS: Number<u64> = Number { default: 30, least: 1, most: Some(36_500) };

    /// Each change names this as its `source`. Set it to the public URL of the registry.
    REGISTRAR_CHANGES_SOURCE: TextOr = Text::URI_REFERENCE.or("registrar");

    /// These webhooks receive the changes. Each has a URL, secrets and a filter.
    REGISTRAR_WEBHOOKS: Text = Text::new(TomlForm::Json, "a JSON list of webhooks"), secret(), read_by(Serve);

    /// This file holds the webhooks, in place of `REGISTRAR_WEBHOOKS`.
    REGISTRAR_WEBHOOKS_FILE: Text = Text::new(TomlForm::Path, "a file with a JSON list of webhooks"), read_by(Serve);

    /// This Secrets Manager secret holds the webhooks of the function on the table's stream.
    REGISTRAR_WEBHOOKS_ARN: Text = Text::of("the ARN of a secret"), read_by(Functions);

    /// The function on the table's stream puts each change on this EventBridge bus.
    REGISTRAR_EVENT_BUS: Text = Text::of("the name or ARN of an event bus"), read_by(Functions);

    /// This overrides the endpoint of EventBridge.
    REGISTRAR_EVENTS_ENDPOINT: Text = Text::URL, read_by(Functions);
}
