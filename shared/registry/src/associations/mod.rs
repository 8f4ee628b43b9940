//! Associations, which link a Kafka topic to the subjects of its keys and values (rest-api.md appendix A).

mod batch;
mod change;
mod context;
mod creation;
mod permissions;
mod projection;
mod query;
mod request;
mod request_checks;
mod response;
mod schemas;

pub use batch::check_batch_size;
pub(crate) use query::each;
pub use request::{
    AssociationFilter, AssociationGet, AssociationInfo, AssociationOp, AssociationRequest, ListedLifecycle,
    SubjectAssociations,
};
pub use response::{AssociatedSchema, ResourceAssociation, ResourceAssociations};
