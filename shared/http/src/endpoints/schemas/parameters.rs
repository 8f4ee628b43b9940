//! The query parameters of the `/schemas` routes.

use crate::endpoints::associations::bodies::listed_lifecycles;
use crate::protocol::parameters::{Parameter, flag, text};
use crate::protocol::shape::Shape;

pub(crate) static FETCH_MAX_ID: Parameter =
    flag("fetchMaxId", "Whether the response has the highest id of the context.");
pub(crate) static DISABLED: Parameter =
    flag("disabled", "Whether disabled versions are included, even without `deleted`.");
pub(crate) static RULE_TYPE: Parameter = text("ruleType", "Only schemas with a rule of this type.");
pub(crate) static ALIASES: Parameter =
    flag("aliases", "Whether schemas of an alias are listed as well, each with its aliases.");
pub(crate) static LISTED_LIFECYCLE: Parameter = Parameter {
    name: "lifecycle",
    shape: Shape::List(&Shape::Choice(listed_lifecycles)),
    meaning: "Only schemas of subjects with an association of these lifecycles; `NONE` means without an association.",
};
