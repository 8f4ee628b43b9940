//! One file for each page. `show` answers GET, and `change` answers POST.

pub(crate) mod api;
pub(crate) mod api_shapes;
pub(crate) mod audit;
pub(crate) mod check;
pub(crate) mod check_report;
pub(crate) mod contexts;
pub(crate) mod decode;
pub(crate) mod delete;
pub(crate) mod difference;
pub(crate) mod drafts;
pub(crate) mod in_force;
pub(crate) mod issuer;
pub(crate) mod lookup;
pub(crate) mod mode;
pub(crate) mod posted;
pub(crate) mod register;
pub(crate) mod relations;
pub(crate) mod restore;
pub(crate) mod settings;
mod shown_setting;
pub(crate) mod sign_in;
pub(crate) mod statistics;
pub(crate) mod subject;
pub(crate) mod subjects;
pub(crate) mod version;
pub(crate) mod versions;
pub(crate) mod webhooks;
