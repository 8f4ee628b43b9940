//! The query parameters of the `/mode` routes.

use crate::protocol::parameters::{Parameter, flag};

pub(crate) static FORCE_MODE: Parameter =
    flag("force", "Whether mode IMPORT is set even if there are schemas; then no schema is deleted.");
pub(crate) static RECURSIVE: Parameter =
    flag("recursive", "Whether the modes of the subjects in the context are deleted as well.");
