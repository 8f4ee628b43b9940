//! Parses the setting that lists which AWS services may send events to a Lambda function, and recognizes the sender of
//! an event (`docs/operate/aws-access.md`, "Who can invoke the functions").

use crate::event::EventSource;
use registrar_http::AccessMode;
use registrar_settings::declared;
use serde_json::Value;
use strum::{Display, EnumString, VariantArray};

/// The variable that lists the event sources which the function accepts, separated by commas.
pub(crate) const VARIABLE: &str = declared::REGISTRAR_FRONTS.name();

/// A source of Lambda events that `REGISTRAR_FRONTS` can allow.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Display, EnumString, VariantArray)]
#[strum(serialize_all = "kebab-case")]
pub enum AcceptedSource {
    /// A REST API of API Gateway.
    RestApi,
    /// A Lambda function URL.
    FunctionUrl,
    /// An application load balancer.
    LoadBalancer,
    /// The CloudWatch subscription that delivers the log lines in which the read-only Lambda function reports used API
    /// keys, fetched schemas and refused requests.
    KeyUseLog,
    /// The scheduled event that makes the function copy audit events to a CloudWatch log group.
    AuditSchedule,
}

impl AcceptedSource {
    /// Maps the source of an HTTP event to its name in the settings. `None` for an HTTP API, which is never served.
    pub(crate) fn of(source: EventSource) -> Option<Self> {
        match source {
            EventSource::Rest => Some(Self::RestApi),
            EventSource::FunctionUrl => Some(Self::FunctionUrl),
            EventSource::Alb => Some(Self::LoadBalancer),
            EventSource::HttpApi => None,
        }
    }

    /// Returns each source that the event seems to come from, judged by members that only this source sends. A genuine
    /// event of AWS matches one source.
    pub(crate) fn marked_in(event: &Value) -> impl Iterator<Item = Self> {
        let context = &event["requestContext"];
        Self::VARIANTS.iter().copied().filter(move |front| match front {
            Self::RestApi => !context["identity"].is_null(),
            Self::FunctionUrl => !context["http"].is_null() || !event["rawPath"].is_null(),
            Self::LoadBalancer => !context["elb"].is_null(),
            Self::KeyUseLog => !event["awslogs"].is_null(),
            Self::AuditSchedule => event["source"] == "aws.events" && event["detail-type"] == "Scheduled Event",
        })
    }
}

/// Parses the event sources in `REGISTRAR_FRONTS`. It refuses a source that does not work with the access mode, and one
/// that must write the table if `writes` is false.
pub(crate) fn parse(value: &str, mode: AccessMode, writes: bool) -> Result<Vec<AcceptedSource>, String> {
    let front = |name: &str| match name.parse() {
        Ok(AcceptedSource::FunctionUrl | AcceptedSource::LoadBalancer)
            if matches!(mode, AccessMode::Iam | AccessMode::Authorizer) =>
        {
            Err(format!("{VARIABLE}: {name} needs REGISTRAR_ACCESS=keys"))
        }
        Ok(AcceptedSource::KeyUseLog | AcceptedSource::AuditSchedule) if !writes => {
            Err(format!("{VARIABLE}: {name} is only for the write function, and not for a replica"))
        }
        Ok(front) => Ok(front),
        Err(_) => {
            let names: Vec<_> = AcceptedSource::VARIANTS.iter().map(AcceptedSource::to_string).collect();
            Err(format!("{VARIABLE}: '{name}' is not one of {}", names.join(", ")))
        }
    };
    value.split(',').map(str::trim).map(front).collect()
}
