//! The query parameters that only these routes have.

use crate::protocol::parameters::{Parameter, flag};

pub(crate) static VERBOSE: Parameter = flag("verbose", "Whether the response gives the reasons.");
