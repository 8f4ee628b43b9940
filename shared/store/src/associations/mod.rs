//! Stores associations, which link a resource, such as a Kafka topic, to the subjects that hold its schemas.
//!
//! All associations of a resource are one value, which is written to three items, so that finding the resource by id,
//! name or namespace takes one read. The condition `ResourceSeen` compares that value's bytes, because a revision would
//! have to stay in the table after the last association is gone.
//!
//! Some operations depend on whether a subject has associations. For example, an associated subject cannot be deleted.
//! The subject's head therefore counts them, so that a change of an association makes a concurrent operation fail its
//! condition `HeadRevision`, and restart.
//!
//! One request's changes of a resource's associations commit in one transaction, together with any deletes of subjects
//! that they cause. `POST /associations:batchMutate` is not atomic, however. As in Confluent, consecutive creates for
//! one resource share a transaction, and so do consecutive upserts, but every other change has its own.
//!
//! If a request for an association includes a schema, the operation makes a dry run of the association, registers the
//! schema, and creates the association in a second transaction. If the process dies in between, repeating the request
//! completes it.

pub(crate) mod codec;
mod invariants;
pub(crate) mod item;
pub(crate) mod key;
mod namespaces;
pub(crate) mod plans;
mod reads;
