//! The store over the tables of this crate. As tests of `registrar-store`, these would be compiled with its
//! optimization, together with every operation of the registry that they call.

mod both_tables;
mod deadline;
mod parts;
mod start;
