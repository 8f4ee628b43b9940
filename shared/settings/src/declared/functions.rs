//! The settings that only the Lambda functions have. The stack sets them from its parameters (`docs/operate/aws.md`).

use crate::kinds::{Boolean, Choice, Text, TextOr};
use crate::setting::settings;

settings! {
    title: "Lambda functions", readers: Functions;

    /// The function accepts events only from these event sources.
    REGISTRAR_FRONTS: TextOr =
        Text::list("a list of rest-api, function-url, load-balancer, key-use-log and audit-schedule").or("rest-api");

    /// Further settings of the function, from the stack's parameter `Settings`. None of them may also be set as a variable.
    REGISTRAR_SETTINGS: Text = Text::of("pairs NAME=VALUE, separated by semicolons");

    /// The load balancer verifies client certificates, so the function trusts the header `X-Amzn-Mtls-Clientcert-Leaf`.
    REGISTRAR_LOAD_BALANCER_MTLS: Boolean = Boolean { default: false };

    /// The function writes metrics for CloudWatch to its log. With `detailed` every label is a dimension, which costs more.
    REGISTRAR_METRICS: Choice = Choice { default: "off", words: &["off", "basic", "detailed"] };

    /// These data keys encrypt sensitive metadata, and AWS KMS decrypts them at the start. The first key encrypts, and all of them
    /// decrypt. Commands with `--table` also read this variable, unless `--key-file` replaces the keys.
    REGISTRAR_KMS_DATA_KEYS: Text = Text::list("a list of NAME:CIPHERTEXT with commas or spaces between"), secret();

    /// Shared KEKs may use these keys of AWS KMS, and no others.
    REGISTRAR_KEK_KMS_KEY_ARNS: Text = Text::list("ARNs of keys with commas between");

    /// This Secrets Manager secret signs the sessions of the web UI.
    REGISTRAR_UI_KEY_ARN: Text = Text::of("the ARN of a secret");

    /// On each `audit-schedule` event, the function copies audit events to this CloudWatch log group.
    REGISTRAR_AUDIT_LOG_GROUP: Text = Text::of("the name of a log group");

    /// This overrides the endpoint of AWS KMS.
    REGISTRAR_KMS_ENDPOINT: Text = Text::URL;

    /// This overrides the endpoint of Secrets Manager.
    REGISTRAR_SECRETS_ENDPOINT: Text = Text::URL;

    /// This overrides the endpoint of CloudWatch Logs.
    REGISTRAR_LOGS_ENDPOINT: Text = Text::URL;
}
