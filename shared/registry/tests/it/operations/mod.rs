//! Tests of the registry's operations on a table. They are one program, since each program compiles all operations
//! anew.

mod concurrency;
mod counts;
mod drafts;
mod equal_contents;
mod feed;
mod guards;
mod id_ranges;
mod lost_answers;
mod refusal_notes;
mod refusals;
mod repair;
mod search;
mod sensitive;
mod whole_subject;
