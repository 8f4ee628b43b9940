//! The query parameters of the route that lists audit events.

use crate::protocol::parameters::{Parameter, flag, text};
use crate::protocol::shape::Shape;

pub(crate) static EVENT_SUBJECT: Parameter = text(
    "subject",
    "Only events of this subject; of a context itself with `:.context:`, of the registry itself with `:.:`.",
);
pub(crate) static FROM: Parameter =
    Parameter { name: "from", shape: Shape::Time, meaning: "The millisecond at which the list begins." };
pub(crate) static NEWEST_FIRST: Parameter = flag("newestFirst", "Whether the list goes back in time.");
