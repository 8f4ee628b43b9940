//! The query parameters of the routes for the keys of field encryption.

use super::bodies::algorithms;
use crate::protocol::parameters::{Parameter, flag, texts};
use crate::protocol::shape::Shape;

pub(crate) static DELETED_KEYS: Parameter = flag("deleted", "Whether soft-deleted KEKs and DEKs are included.");
pub(crate) static DEK_SUBJECT_PREFIXES: Parameter =
    texts("subjectPrefix", "Only KEKs with a DEK whose subject begins with one of these texts.");
pub(crate) static ALGORITHM: Parameter = Parameter {
    name: "algorithm",
    shape: Shape::Choice(algorithms),
    meaning: "The cipher of the DEK; `AES256_GCM` if absent.",
};
pub(crate) static REWRAP: Parameter = flag(
    "rewrap",
    "Whether an existing version gets the new material. With a shared KEK the server wraps the same key again.",
);
pub(crate) static TEST_SHARING: Parameter =
    flag("testSharing", "Whether a shared KEK is stored only after its KMS key has wrapped and unwrapped a new key.");
