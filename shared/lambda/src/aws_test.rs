//! A client of AWS for the tests of this crate.

use aws_credential_types::Credentials;
use registrar_aws::{AwsClient, AwsIdentity, AwsService};

/// Returns a client with made-up credentials, whose calls go to `endpoint`.
pub(crate) fn client(service: AwsService, endpoint: &str) -> AwsClient {
    let credentials = Credentials::new("AKID", "secret", Some("session".into()), None, "test");
    let identity = AwsIdentity { credentials, region: Some("eu-west-1".into()) };
    let lookup = |name: &str| (name == service.endpoint_variable).then(|| endpoint.to_owned());
    AwsClient::new(service, &identity, &lookup).unwrap()
}
