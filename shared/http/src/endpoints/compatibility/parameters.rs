//! The query parameter `verbose` of the routes that check compatibility.

use crate::protocol::parameters::{Parameter, flag};

pub(crate) static VERBOSE: Parameter = flag("verbose", "Whether the response gives the reasons.");
