//! Works out the endpoint URL of an AWS service, from the region and the settings that all AWS SDKs share.

/// For each AWS partition but the commercial one: the prefix of its regions' names, its domain, and its dual-stack
/// (IPv6) domain. The first match counts.
const PARTITIONS: [(&str, &str, &str); 6] = [
    ("cn-", "amazonaws.com.cn", "api.amazonwebservices.com.cn"),
    ("eusc-", "amazonaws.eu", "api.amazonwebservices.eu"),
    ("eu-isoe-", "cloud.adc-e.uk", "api.cloud-aws.adc-e.uk"),
    ("us-iso-", "c2s.ic.gov", "api.aws.ic.gov"),
    ("us-isob-", "sc2s.sgov.gov", "api.aws.scloud"),
    ("us-isof-", "csp.hci.ic.gov", "api.aws.hci.ic.gov"),
];
const COMMERCIAL: (&str, &str) = ("amazonaws.com", "api.aws");

/// The settings that choose the endpoint of an AWS service: a fixed URL, or the FIPS and dual-stack variants.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AwsEndpoint {
    /// A URL to use instead of the endpoint of AWS. The other settings then have no effect.
    pub url: Option<String>,
    /// Whether the endpoint must have FIPS-validated cryptography.
    pub use_fips: bool,
    /// Whether the endpoint must have IPv6 beside IPv4.
    pub use_dual_stack: bool,
    /// Whether the endpoints that are specific to the caller's AWS account are `preferred`, `required` or `disabled`.
    /// Only DynamoDB has such endpoints.
    pub account_id_mode: Option<String>,
}

impl AwsEndpoint {
    /// The region that is used, with a warning, if none is set.
    pub const DEFAULT_REGION: &str = "us-east-1";

    /// Reads the endpoint settings from the `AWS_*` environment variables alone, without AWS profiles. `service` is the
    /// service's name in its host, such as `kms`.
    pub fn from_variables(service: &str, lookup: impl Fn(&str) -> Option<String>) -> Result<Self, String> {
        let flag = |name: &str| match lookup(name) {
            Some(text) => text.to_ascii_lowercase().parse().map_err(|_| format!("{name} is not true or false")),
            None => Ok(false),
        };

        let service_variable = format!("AWS_ENDPOINT_URL_{}", service_id(service).to_uppercase().replace(' ', "_"));
        let is_ignored = flag("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS")?;
        let url = lookup(&service_variable).or_else(|| lookup("AWS_ENDPOINT_URL"));
        Ok(Self {
            url: if is_ignored { None } else { url },
            use_fips: flag("AWS_USE_FIPS_ENDPOINT")?,
            use_dual_stack: flag("AWS_USE_DUALSTACK_ENDPOINT")?,
            account_id_mode: lookup("AWS_ACCOUNT_ID_ENDPOINT_MODE"),
        })
    }

    /// Takes the settings that the SDK has read from variables and profiles.
    #[cfg(feature = "aws")]
    pub fn from_sdk(service: &str, config: &aws_types::SdkConfig) -> Self {
        let key = aws_types::service_config::ServiceConfigKey::builder().service_id(service_id(service));
        let key = key.env("AWS_ENDPOINT_URL").profile("endpoint_url").build().ok();
        let own = config.service_config().zip(key).and_then(|(settings, key)| settings.load_config(key));
        Self {
            url: own.or_else(|| config.endpoint_url().map(str::to_owned)),
            use_fips: config.use_fips().unwrap_or(false),
            use_dual_stack: config.use_dual_stack().unwrap_or(false),
            account_id_mode: config.account_id_endpoint_mode().map(ToString::to_string),
        }
    }

    /// Returns these settings with `url` as the endpoint, if one is given. That lets a flag or a setting of registrar
    /// override the AWS settings.
    #[must_use]
    pub fn unless(self, url: Option<String>) -> Self {
        Self { url: url.or(self.url), ..self }
    }

    /// Returns the URL of a service in a region.
    pub fn resolve(&self, service: &str, region: &str) -> String {
        if let Some(url) = &self.url {
            return url.clone();
        }
        let partition = PARTITIONS.iter().find(|(start, ..)| region.starts_with(start));
        let (plain, dual) = partition.map_or(COMMERCIAL, |&(_, plain, dual)| (plain, dual));
        // These services have a variant under the usual name, in some partitions.
        let has_ipv6 =
            service == "secretsmanager" && (partition.is_none() || region.starts_with("cn-") && !self.use_fips);
        let has_fips =
            region.starts_with("us-gov-") && (service == "events" || service == "logs" && !self.use_dual_stack);
        let fips = if self.use_fips && !has_fips { "-fips" } else { "" };
        format!("https://{service}{fips}.{region}.{}", if self.use_dual_stack && !has_ipv6 { dual } else { plain })
    }
}

/// Returns the name by which AWS variables and profiles know a service, such as `CloudWatch Logs` for `logs`.
fn service_id(service: &str) -> &str {
    match service {
        "events" => "EventBridge",
        "logs" => "CloudWatch Logs",
        "secretsmanager" => "Secrets Manager",
        same => same,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(service: &str, variables: &[(&str, &str)]) -> Result<AwsEndpoint, String> {
        AwsEndpoint::from_variables(service, |wanted| {
            variables.iter().find(|(name, _)| *name == wanted).map(|(_, value)| (*value).to_owned())
        })
    }

    /// The expected hosts are those to which botocore sends its requests.
    #[test]
    fn hosts_follow_partition_fips_and_dual_stack() {
        for (use_fips, use_dual_stack, host) in [
            (false, false, "kms.eu-west-1.amazonaws.com"),
            (false, true, "kms.eu-west-1.api.aws"),
            (true, false, "kms-fips.us-gov-west-1.amazonaws.com"),
            (true, true, "kms-fips.cn-north-1.api.amazonwebservices.com.cn"),
            (false, false, "glue.eusc-de-east-1.amazonaws.eu"),
            (false, false, "glue.us-iso-east-1.c2s.ic.gov"),
            (true, true, "secretsmanager-fips.eu-west-1.amazonaws.com"),
            (false, true, "secretsmanager.cn-north-1.amazonaws.com.cn"),
            (true, true, "secretsmanager-fips.cn-north-1.api.amazonwebservices.com.cn"),
            (false, true, "secretsmanager.eusc-de-east-1.api.amazonwebservices.eu"),
            (true, false, "logs.us-gov-west-1.amazonaws.com"),
            (true, true, "logs-fips.us-gov-west-1.api.aws"),
            (true, true, "events.us-gov-west-1.api.aws"),
        ] {
            let labels: Vec<_> = host.split('.').collect();
            let endpoint = AwsEndpoint { use_fips, use_dual_stack, ..AwsEndpoint::default() };
            assert_eq!(endpoint.resolve(labels[0].trim_end_matches("-fips"), labels[1]), format!("https://{host}"));
        }
    }

    #[test]
    fn the_address_of_a_service_overrides_that_of_all() {
        let both = [("AWS_ENDPOINT_URL", "http://all"), ("AWS_ENDPOINT_URL_SECRETS_MANAGER", "http://own")];
        assert_eq!(read("secretsmanager", &both).unwrap().url.unwrap(), "http://own");
        assert_eq!(read("kms", &both).unwrap().url.unwrap(), "http://all");
        assert_eq!(read("kms", &both).unwrap().unless(Some("http://flag".into())).url.unwrap(), "http://flag");
        assert_eq!(read("kms", &[both[0], ("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS", "TRUE")]).unwrap().url, None);
    }

    #[test]
    fn a_mistyped_switch_is_refused() {
        assert_eq!(
            read("kms", &[("AWS_USE_FIPS_ENDPOINT", "1")]).unwrap_err(),
            "AWS_USE_FIPS_ENDPOINT is not true or false"
        );
    }
}
