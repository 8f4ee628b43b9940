//! The query parameters of the routes that associate topics with subjects.

use super::bodies::lifecycles;
use crate::protocol::parameters::{Parameter, flag, text};
use crate::protocol::shape::Shape;

pub(crate) static RESOURCE_NAME: Parameter = text("resourceName", "The name of the topic.");
pub(crate) static RESOURCE_NAMESPACE: Parameter = text("resourceNamespace", "The namespace of the topic.");
pub(crate) static LIFECYCLE: Parameter =
    Parameter { name: "lifecycle", shape: Shape::Choice(lifecycles), meaning: "Only associations of this lifecycle." };
pub(crate) static CASCADE_LIFECYCLE: Parameter = flag(
    "cascadeLifecycle",
    "Whether the subjects of STRONG associations are deleted as well, with all their versions.",
);
pub(crate) static INCLUDE_SCHEMAS: Parameter =
    flag("includeSchemas", "Whether the response has the latest schema of each subject.");
