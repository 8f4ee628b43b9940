//! Declares the query parameters that only the `/subjects` routes have. Shared parameters, such as `deleted` and
//! `normalize`, are in `protocol/parameters.rs`.

use crate::protocol::parameters::{Parameter, flag, texts};

pub(crate) static DELETED_ONLY: Parameter =
    flag("deletedOnly", "Whether only soft-deleted subjects and versions are included; wins over `deleted`.");
pub(crate) static DELETED_AS_NEGATIVE: Parameter =
    flag("deletedAsNegative", "Whether all versions are listed, soft-deleted ones with a minus sign.");
pub(crate) static VALUE: Parameter = texts("value", "The values of the properties that `key` names.");
pub(crate) static CREATED_BY: Parameter =
    flag("createdBy", "Whether the response names the principal that registered the version. Only in registrar.");
