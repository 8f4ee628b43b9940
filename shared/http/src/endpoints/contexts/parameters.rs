//! The query parameter that filters the list of contexts by a prefix.

use crate::protocol::parameters::{Parameter, text};

pub(crate) static CONTEXT_PREFIX: Parameter =
    text("contextPrefix", "Only contexts whose names, including the leading dot, have this prefix.");
