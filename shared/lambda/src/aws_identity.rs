//! The credentials and the region with which a function calls AWS.

use aws_config::environment::{EnvironmentVariableCredentialsProvider, EnvironmentVariableRegionProvider};
use aws_config::meta::region::ProvideRegion;
use aws_credential_types::provider::ProvideCredentials;
use registrar_aws::AwsIdentity;
use registrar_net::with_causes;

/// Reads the credentials of the function's role, which do not change while an instance lives, and its region.
///
/// It asks only the providers that Lambda supplies. The default chain would go on to a metadata service, which Lambda
/// lacks.
pub(crate) async fn function_identity() -> Result<AwsIdentity, String> {
    let credentials = EnvironmentVariableCredentialsProvider::new().provide_credentials().await;
    let credentials = credentials.map_err(|error| {
        format!("no AWS credentials in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY: {}", with_causes(&error))
    })?;

    let region = EnvironmentVariableRegionProvider::new().region().await;
    Ok(AwsIdentity { credentials, region: region.map(|region| region.to_string()).filter(|name| !name.is_empty()) })
}
