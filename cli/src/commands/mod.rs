//! The commands, in one file each. `serve` and `upgrade` read the settings of a server, so `arguments` lists them
//! apart.
//!
//! To add one, write a file with a struct that derives `clap::Args`, has examples in `after_help` and has
//! `run(self) -> Result<(), Failure>`. It flattens `client::ServerFlags` if it calls a registry. Then add a variant and
//! an arm here.

mod apply;
mod associations;
mod audit;
mod auth;
mod backup;
mod changes;
mod check;
mod completions;
mod config;
mod contexts;
mod decode;
mod deks;
mod delete;
mod diff;
mod doctor;
mod drafts;
mod encode;
mod export;
mod exporters;
mod get;
mod health;
mod import;
mod infer;
mod info;
mod init;
mod inspect;
mod keks;
mod keys;
mod lint;
mod locate;
mod lookup;
mod man;
mod mode;
mod policy;
mod pull;
mod push;
mod referrers;
mod register;
mod restore;
mod rules;
mod search;
pub(crate) mod serve;
mod state;
mod stats;
mod subjects;
mod summary;
mod table;
mod tag;
mod undelete;
pub(crate) mod upgrade;
mod usage;
mod validate;
mod verify;
mod versions;
mod watch;
mod webhooks;
mod whoami;
mod why;

use crate::failure::Failure;
use clap::Subcommand;

#[derive(Debug, Subcommand)]
pub(crate) enum ToolCommand {
    /// Copy another registry, a topic dump or an export into a registry, with the same ids
    Import(Box<import::Import>),
    /// Write the schemas and settings of any registry to a bundle, or to a folder for Git
    Export(export::Export),
    /// Check a project's schema files, and register those that have changed
    Push(push::Push),
    /// Write schemas with all their references as files
    Pull(pull::Pull),
    /// Write a registrar.toml for the schema files of a folder
    Init(init::Init),
    /// Manage the exporters, which continuously copy subjects to another registry
    Exporters(exporters::Exporters),
    /// Replay a folder that `export` wrote: register the versions that a registry lacks
    Apply(apply::Apply),
    /// Check that a registry's stored data is consistent, as after a crash or a restore
    ///
    /// Run it after a restore or a crash. It judges no new schema: for that, take `check`, or `validate` for a dry run of `register`.
    Verify(verify::Verify),
    /// Check that the registry responds and accepts the credentials
    Health(health::Health),
    /// Show the program version and the deployment attributes of a server
    Info(info::Info),
    /// Check a deployment, and name the likely cause of each failure
    Doctor(doctor::Doctor),
    /// List the subjects, also by owner, level or the content of their schemas
    Subjects(subjects::Subjects),
    /// List the versions of a subject
    Versions(versions::Versions),
    /// Show the owner, versions and settings of a subject
    Summary(summary::Summary),
    /// List, describe and delete contexts
    Contexts(contexts::Contexts),
    /// Find versions by names, documentation, tags and owners
    Search(search::Search),
    /// Print a schema
    Get(get::Get),
    /// Find where a schema is registered, by its id, guid or metadata
    Locate(locate::Locate),
    /// List the schemas that refer to a version, or the importers of a shared type
    Referrers(referrers::Referrers),
    /// Register a schema under a subject
    Register(register::Register),
    /// Find the id and version of a schema in a subject
    Lookup(lookup::Lookup),
    /// Ask a registrar whether it would accept one new schema, without registering it
    ///
    /// It is a dry run of `register` for one file. For a folder, or without a registry, take `check`. To test the registry's stored data, take `verify`.
    Validate(validate::Validate),
    /// Create, review and approve drafts
    Drafts(drafts::Drafts),
    /// Register a copy of a version with other tags
    Tag(tag::Tag),
    /// Delete a subject or a version
    Delete(delete::Delete),
    /// Show a version's state, or deprecate, disable or enable it
    State(state::State),
    /// Restore a soft-deleted version
    Undelete(undelete::Undelete),
    /// Show when the versions of a subject were last fetched
    Usage(usage::Usage),
    /// List the versions that nobody has fetched for some days and nothing refers to
    Unused(usage::Unused),
    /// Explain the recent registrations and lookups that a registrar has refused
    Why(why::Why),
    /// Show or change the compatibility level and other settings
    Config(config::Config),
    /// Show or change the mode
    Mode(mode::Mode),
    /// List, add and delete content rules
    Rules(rules::Rules),
    /// Associate topics with subjects
    Associations(associations::Associations),
    /// Check a change against a subject, or offline against files, folders or git revisions
    ///
    /// It refuses an incompatible change, and one that loses values or ends an encryption. For a dry run of `register`, take `validate`. To test the registry's stored data, take `verify`.
    #[command(alias = "compat")]
    Check(check::Check),
    /// Check a change, and apply the rules of good practice too
    ///
    /// It fails on all that `check` refuses, and also on lint rules and undecided losses. To try a registry's own rules, take `validate`. To test the registry's stored data, take `verify`.
    Lint(lint::Lint),
    /// Show how two schemas, folders, contexts or registries differ
    Diff(diff::Diff),
    /// Show the name, fields and fingerprints of a schema
    Inspect(inspect::Inspect),
    /// Copy a server's data folder exactly, also while it is in use
    Backup(backup::Backup),
    /// Prepare a backup, or a table that DynamoDB has restored, to replace the old data
    Restore(restore::Restore),
    /// Turn JSON into Kafka messages in the wire format
    Encode(encode::Encode),
    /// Turn Kafka messages, or a hex dump of one, into JSON
    Decode(decode::Decode),
    /// Make a schema from JSON samples, or from the description of a table
    Infer(infer::Infer),
    /// Create, list, rotate and revoke API keys
    Keys(keys::Keys),
    /// Create the DynamoDB table and the IAM role for `cargo lambda deploy`
    Table(table::Table),
    /// Print the changes of a registrar as they happen
    Watch(watch::Watch),
    /// Turn the feed of changes on or off
    Changes(changes::Changes),
    /// Show the failures of webhooks, and send their dead letters again
    Webhooks(webhooks::Webhooks),
    /// Manage the key encryption keys of field encryption
    Keks(keks::Keks),
    /// Manage the data encryption keys of field encryption
    Deks(deks::Deks),
    /// Show how many subjects, versions and schemas a registrar has
    Stats(stats::Stats),
    /// Show the principal, groups and roles of your credentials
    Whoami(whoami::Whoami),
    /// Find out who may do what
    Auth(auth::Auth),
    /// Show or change the stored grants and custom policies
    Policy(policy::Policy),
    /// List who changed what
    Audit(audit::Audit),
    /// Print the completions for a shell
    Completions(completions::Completions),
    /// Print or write the man pages
    Man(man::Man),
}

impl ToolCommand {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        match self {
            Self::Import(command) => Box::pin(command.run()).await,
            Self::Export(command) => Box::pin(command.run()).await,
            Self::Push(command) => Box::pin(command.run()).await,
            Self::Pull(command) => Box::pin(command.run()).await,
            Self::Init(command) => command.run(),
            Self::Exporters(command) => Box::pin(command.run()).await,
            Self::Apply(command) => Box::pin(command.run()).await,
            Self::Verify(command) => Box::pin(command.run()).await,
            Self::Health(command) => command.run().await,
            Self::Info(command) => Box::pin(command.run()).await,
            Self::Doctor(command) => Box::pin(command.run()).await,
            Self::Subjects(command) => Box::pin(command.run()).await,
            Self::Versions(command) => command.run().await,
            Self::Summary(command) => Box::pin(command.run()).await,
            Self::Contexts(command) => command.run().await,
            Self::Search(command) => Box::pin(command.run()).await,
            Self::Get(command) => command.run().await,
            Self::Locate(command) => Box::pin(command.run()).await,
            Self::Referrers(command) => Box::pin(command.run()).await,
            Self::Register(command) => Box::pin(command.run()).await,
            Self::Lookup(command) => Box::pin(command.run()).await,
            Self::Validate(command) => Box::pin(command.run()).await,
            Self::Drafts(command) => Box::pin(command.run()).await,
            Self::Tag(command) => Box::pin(command.run()).await,
            Self::Delete(command) => command.run().await,
            Self::State(command) => Box::pin(command.run()).await,
            Self::Undelete(command) => Box::pin(command.run()).await,
            Self::Usage(command) => command.run().await,
            Self::Why(command) => Box::pin(command.run()).await,
            Self::Unused(command) => Box::pin(command.run()).await,
            Self::Config(command) => Box::pin(command.run()).await,
            Self::Mode(command) => command.run().await,
            Self::Rules(command) => Box::pin(command.run()).await,
            Self::Associations(command) => Box::pin(command.run()).await,
            Self::Check(command) => Box::pin(command.run()).await,
            Self::Lint(command) => Box::pin(command.run()).await,
            Self::Diff(command) => Box::pin(command.run()).await,
            Self::Inspect(command) => command.run().await,
            Self::Completions(command) => command.run(),
            Self::Man(command) => command.run(),
            Self::Backup(command) => command.run(),
            Self::Restore(command) => Box::pin(command.run()).await,
            Self::Encode(command) => command.run().await,
            Self::Decode(command) => command.run(),
            Self::Infer(command) => command.run().await,
            Self::Keys(command) => command.run().await,
            Self::Table(command) => command.run().await,
            Self::Watch(command) => Box::pin(command.run()).await,
            Self::Changes(command) => Box::pin(command.run()).await,
            Self::Webhooks(command) => Box::pin(command.run()).await,
            Self::Keks(command) => Box::pin(command.run()).await,
            Self::Deks(command) => Box::pin(command.run()).await,
            Self::Stats(command) => command.run().await,
            Self::Whoami(command) => command.run().await,
            Self::Auth(command) => command.run().await,
            Self::Policy(command) => Box::pin(command.run()).await,
            Self::Audit(command) => Box::pin(command.run()).await,
        }
    }
}
