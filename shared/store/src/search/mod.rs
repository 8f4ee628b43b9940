//! Stores the search index. Each entry (a hint) summarizes the words of one schema, so that a search can skip the
//! schemas that cannot match.
//!
//! A hint is a Bloom filter over the schema's words (*tokens*). Its 768 bytes are enough for about 500 tokens, and a
//! field yields 2 to 6. A search reads all hints, and then only the schemas whose hints match. A hint costs a
//! registration one write unit, whereas an inverted index would make searches cheaper but cost one for every token.
//!
//! The more tokens a schema has, the less its hint rules out, and every search reads a schema with more than 4,096.
//! Hints also rule out nothing for a prefix of one or two letters, or for a prefix of a full name.
//!
//! A registration writes its schema's search hint before its transaction, so that a search finds the version as soon as
//! it exists. Each attempt writes the hint again, after reading the head and in parallel with allocating the id. If the
//! registration never commits, searches waste reads on the hint until reindexing removes it. In a data folder, the hint
//! can join the transaction instead (`protocol/joined.rs`).
//!
//! A permanent delete removes a hint together with its lookup item, and reindexing removes the hints that have no
//! version. Either could remove the hint of a running registration. But both also raise the subject's revision, so that
//! registration restarts, and writes its hint again.
//!
//! A process with the search turned off writes no hints, so it first marks the index as incomplete in the layout item.
//! Other processes then ignore the index, and search by reading every subject.

pub(crate) mod coverage;
pub(crate) mod hints;
pub(crate) mod key;
pub(crate) mod list;
