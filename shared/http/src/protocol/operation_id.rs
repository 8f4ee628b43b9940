//! The ids of the operations that other code treats specially. A route and that code share one constant, so that they
//! cannot disagree.

pub(crate) const CHECK_COMPATIBILITY: &str = "checkCompatibility";
pub(crate) const CHECK_COMPATIBILITY_WITH_VERSION: &str = "checkCompatibilityWithVersion";
pub(crate) const DELETE_VERSION: &str = "deleteVersion";
pub(crate) const GET_LATEST_WITH_METADATA: &str = "getLatestWithMetadata";
pub(crate) const LOOK_UP_SCHEMA: &str = "lookUpSchema";
pub(crate) const REGISTER_SCHEMA: &str = "registerSchema";
pub(crate) const VALIDATE_SCHEMA: &str = "validateSchema";
