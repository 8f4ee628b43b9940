//! Schema files as teams keep them. Results are values, which the caller prints.
//!
//! A [`FileSearch`] finds the schemas at a path: `tree` has the files of the disk or of a git revision, `input` turns a
//! file into schemas, `imports` links them, and `project` is `registrar.toml`. [`review`] compares them with earlier
//! versions, [`push`] registers them, and [`pull`] writes registered ones as files.
//!
//! This crate is internal to registrar, and its interface may change in any release.

mod accept;
mod annotation;
mod build_files;
mod bundle;
mod exclusions;
mod git;
mod imports;
mod init;
mod input;
mod invalid;
mod layout;
mod project;
pub mod pull;
pub mod push;
pub mod registered;
pub mod review;
mod rule_layer;
mod search;
mod settings;
mod subjects;
mod text;
mod tree;
mod versions;

pub use annotation::Annotation;
pub use init::{InitOptions, ProjectFile, SubjectSource, first_project_file};
pub use input::{EXTENSIONS, MAX_FILE_BYTES, has_schema_extension, is_message};
pub use invalid::InvalidText;
pub use project::{Glob, PROJECT_FILE, Project};
pub use search::{FileSearch, SchemaKey, SchemaSet, read_alone};
pub use settings::Settings;
pub use text::{LinkedSchema, SchemaText};
