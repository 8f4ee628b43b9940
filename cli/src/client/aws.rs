//! Loads the AWS credentials, region and endpoint from the same places as the AWS CLI.

use super::network::{checked_url, https_client, timeout};
use super::profile::{Profile, Setting, variable};
use crate::failure::Failure;
use crate::output::note;
use crate::terminal::Terminal;
use aws_config::SdkConfig;
use registrar_client::{AwsReader, Signer};
use registrar_net::{AwsEndpoint, ClientOptions, Trust};
use registrar_server::AwsProfile;

pub(super) async fn signer(service: &str, profile: &Profile) -> Result<Signer, String> {
    signer_of(service, &load(profile).await?)
}

pub(super) async fn load(profile: &Profile) -> Result<SdkConfig, String> {
    let aws_profile = AwsProfile::find(profile.get(Setting::Sigv4Profile)).await.map_err(|error| error.to_string())?;
    for warning in &aws_profile.warnings {
        note(&format!("warning: {warning}"));
    }

    let options = ClientOptions::new(Trust::System.unless_aws_bundle(variable)?, timeout(profile)?);
    let config = aws_profile.load_config(options.clone(), profile.get(Setting::Sigv4Region).map(str::to_owned)).await;
    if config.region().is_some() {
        return Ok(config);
    }
    let region = AwsEndpoint::DEFAULT_REGION;
    let setting = profile.name_of(Setting::Sigv4Region);
    note(&format!(
        "warning: no AWS region is set, so {region} is used; set AWS_REGION, a region in the AWS profile, or {setting}"
    ));
    // The sources of credentials need the region too, to assume a role.
    Ok(aws_profile.load_config(options, Some(region.to_owned())).await)
}

fn signer_of(service: &str, config: &SdkConfig) -> Result<Signer, String> {
    let region = config.region().ok_or("no AWS region")?.to_string();
    Ok(Signer::new(service, region, config.credentials_provider().ok_or("no source of AWS credentials")?))
}

pub(crate) async fn aws_reader(service: &str, profile: Profile) -> Result<AwsReader, Failure> {
    let profile = profile.with(Setting::CaFile, variable("AWS_CA_BUNDLE").as_deref());
    let config = load(&profile).await?;
    let signer = signer_of(service, &config)?;
    let url = checked_url(&AwsEndpoint::from_sdk(service, &config).resolve(service, &signer.region))?;
    Ok(AwsReader::new(https_client(&profile, std::slice::from_ref(&url))?, url, signer, &Terminal::Normal))
}
