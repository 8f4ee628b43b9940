//! Finding schemas by names, documentation, tags and owners (`docs/guides/search.md`).
//!
//! [`hint_of`] makes a few bytes from a content. [`SearchTerms::may_match`] tells from them which contents cannot
//! match, and [`SearchTerms::matches`] judges the others by their text.
//!
//! ```
//! use registrar_formats::SchemaType;
//! use registrar_formats::search::{SearchTerms, hint_of};
//!
//! let text = r#"{"title":"User","properties":{"email":{"confluent:tags":["PII"]},"name":{}}}"#.to_owned();
//! let (schema_type, references) = (SchemaType::Json, Vec::new());
//! let content = registrar_model::SchemaContent { schema_type, text, references, metadata: None, rule_set: None };
//! let terms = SearchTerms::parse("field:email tag:PII")?;
//! assert!(terms.may_match("users", &hint_of(&content)));
//! assert_eq!(terms.matches("users", &content)?.unwrap().shown[0].path, "$.email");
//! assert!(SearchTerms::parse("field:name tag:PII")?.matches("users", &content)?.is_none());
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod hint;
mod imports;
mod matching;
mod path_pattern;
mod searched;
mod terms;
mod words;

pub use hint::{MAX_HINT_BYTES, hint_of, hint_of_parsed};
pub use imports::ImportedNames;
pub use matching::{MatchedEntity, Matches, Surroundings};
pub(crate) use path_pattern::PathProgress;
pub use path_pattern::{PathPatterns, PathSteps};
pub use terms::{BadTerms, SearchTerms};
