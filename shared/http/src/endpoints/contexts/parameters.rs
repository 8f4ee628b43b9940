//! The query parameters that only these routes have.

use crate::protocol::parameters::{Parameter, text};

pub(crate) static CONTEXT_PREFIX: Parameter =
    text("contextPrefix", "Only contexts whose names, with the dot in front, have this prefix.");
