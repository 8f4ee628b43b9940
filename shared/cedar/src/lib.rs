//! Custom policies, judged by Cedar (`docs/security/authorization.md`). A registry that has only roles runs none of this.

mod depth;
mod evaluator;
mod policies;

pub use evaluator::InvalidPolicies;
pub use policies::Policies;
