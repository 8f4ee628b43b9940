//! Creates the AWS IAM client. IAM has one endpoint for a whole AWS partition.

use super::aws::load;
use super::network::{checked_url, https_client};
use super::profile::{Profile, Setting, variable};
use crate::failure::{Exit, Failure};
use registrar_client::{Iam, Signer};
use registrar_net::AwsEndpoint;

const SERVICE: &str = "iam";

/// Returns the IAM client for the AWS partition of a table. If the table has a custom endpoint, IAM must have one
/// too: the role for an emulator's table must not end up in a real account.
pub(crate) async fn iam(partition: &str, region: &str, has_own_endpoint: bool) -> Result<Iam, Failure> {
    let profile = Profile::empty()
        .with(Setting::CaFile, variable("AWS_CA_BUNDLE").as_deref())
        .with(Setting::Sigv4Region, Some(region));
    let config = load(&profile).await?;

    let settings = AwsEndpoint::from_sdk(SERVICE, &config);
    let aws_endpoint = endpoint(partition, &settings);
    let mut url = settings.url;
    if url.is_none() && !has_own_endpoint {
        url = aws_endpoint.map(|(host, _)| format!("https://{host}"));
    }
    let url = checked_url(&url.ok_or_else(|| {
        Exit::Usage
            .because("set AWS_ENDPOINT_URL_IAM to the endpoint of IAM, or leave out --create to print the policy")
    })?)?;

    let credentials = config.credentials_provider().ok_or("no source of AWS credentials")?;
    let signer = Signer::new(SERVICE, aws_endpoint.map_or(region, |(_, region)| region).to_owned(), credentials);
    Ok(Iam::new(https_client(&profile, std::slice::from_ref(&url))?, url, signer))
}

/// Returns the host of IAM in an AWS partition such as `aws-cn`, and the region for which requests are signed. Returns
/// `None` for an unknown partition.
fn endpoint(partition: &str, settings: &AwsEndpoint) -> Option<(&'static str, &'static str)> {
    Some(match (partition, settings.use_fips, settings.use_dual_stack) {
        ("aws", false, false) => ("iam.amazonaws.com", "us-east-1"),
        ("aws", true, false) => ("iam-fips.amazonaws.com", "us-east-1"),
        ("aws", false, true) => ("iam.global.api.aws", "us-east-1"),
        ("aws", true, true) => ("iam-fips.global.api.aws", "us-east-1"),
        ("aws-cn", false, false) => ("iam.cn-north-1.amazonaws.com.cn", "cn-north-1"),
        ("aws-cn", false, true) => ("iam.global.api.amazonwebservices.com.cn", "cn-north-1"),
        ("aws-cn", true, false) => ("iam-fips.amazonaws.com.cn", "cn-north-1"),
        ("aws-cn", true, true) => ("iam-fips.api.amazonwebservices.com.cn", "cn-north-1"),
        ("aws-us-gov", _, false) => ("iam.us-gov.amazonaws.com", "us-gov-west-1"),
        ("aws-us-gov", _, true) => ("iam.us-gov.api.aws", "us-gov-west-1"),
        _ => return None,
    })
}
