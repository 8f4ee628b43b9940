//! `registrar subjects`: lists subjects, finds them by name, and filters, sorts and counts them.

use crate::client::ServerFlags;
use crate::failure::Failure;
use crate::flags::level_parser;
use crate::help::online;
use crate::output::note;
use crate::subjects::criteria::{Criteria, Selection, SelectionFlags, choice, mode_parser};
use crate::subjects::{ProjectFlags, no_effect, rights};
use crate::views::to_json;
use clap::{Args, ValueEnum};
use registrar_access::Action;
use registrar_browse::{Details, SortColumn, first_segment};
use registrar_client::calls::subject_lists::{details, details_with_owners};
use registrar_model::{Level, Mode, Subject};
use serde_json::json;
use std::cmp::Reverse;
use std::collections::BTreeMap;

const DETAILS_COLUMNS: [(&str, &str); 9] = [
    ("SUBJECT", "subject"),
    ("TYPE", "schemaType"),
    ("LEVEL", "compatibilityLevel"),
    ("VERSIONS", "versionCount"),
    ("STATE", "state"),
    ("CHANGED", "ts"),
    ("MODE", "mode"),
    ("OWN", "own"),
    ("OWNER", "owners"),
];

#[derive(Debug, Args)]
#[command(after_help = online(&[
    "registrar subjects --prefix orders- --url http://localhost:8081",
    "registrar subjects refund",
    "registrar subjects --level none --sort versions",
    "registrar subjects --where '-owner:*'",
    "registrar subjects --group-by owner",
    "registrar subjects --own any --details",
]))]
pub(crate) struct Subjects {
    /// A name, a topic or a part of one, which may be misspelt; the best match comes first; `list` lists all
    word: Option<String>,
    #[command(flatten)]
    selection: SelectionFlags,
    /// Only subjects for which this compatibility level is in force
    #[arg(long, ignore_case = true, value_parser = level_parser())]
    level: Option<Level>,
    /// Only subjects for which this mode is in force
    #[arg(long, ignore_case = true, value_parser = mode_parser())]
    mode: Option<Mode>,
    /// Print a table with each subject's format, level, number of versions, state, last change, mode, own settings and owner
    #[arg(long)]
    details: bool,
    /// Print that table sorted by this column; the most versions and the newest change come first
    #[arg(long, value_name = "COLUMN", value_parser = choice::<SortColumn>())]
    sort: Option<SortColumn>,
    /// Reverse the order of --sort
    #[arg(long, requires = "sort")]
    reverse: bool,
    /// Count the subjects by context and by the first segment of their names
    #[arg(long, conflicts_with_all = ["details", "sort"])]
    groups: bool,
    /// Count the subjects by their owner, or by their names as --groups does
    #[arg(long, value_name = "WHAT", ignore_case = true, conflicts_with_all = ["details", "sort", "groups"])]
    group_by: Option<Grouping>,
    #[command(flatten)]
    project: ProjectFlags,
    #[command(flatten)]
    server: ServerFlags,
}

/// What the subjects are counted by.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Grouping {
    Name,
    Owner,
}

fn names_of(details: &[Details]) -> Vec<String> {
    details.iter().map(|one| one.subject.to_string()).collect()
}

impl Subjects {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let client = self.server.open().await?;
        let criteria = Criteria {
            flags: &self.selection,
            word: self.word(),
            level: self.level,
            mode: self.mode,
            with_deleted: false,
        };
        let selection = criteria.select(&client, &self.project.resolver(&client)?).await?;

        let needs_owners = self.shows_table() || self.group_by == Some(Grouping::Owner);
        let names = if needs_owners {
            let details = criteria.details(&client, &selection, details_with_owners()).await?;
            let names = names_of(&details);
            if self.shows_table() {
                self.print_details(details)?;
            } else {
                self.print_owners(&details)?;
            }
            names
        } else {
            let mut names = selection.names.clone();
            if !criteria.filter().is_empty() {
                names = names_of(&criteria.details(&client, &selection, details()).await?);
            }
            self.print_names(&names)?;
            names
        };
        self.note_matches(&names, &selection);
        rights::note_if_limited(&client, Action::ReadSubject).await;
        Ok(())
    }

    fn shows_table(&self) -> bool {
        self.details || self.sort.is_some()
    }

    fn word(&self) -> Option<&str> {
        self.word.as_deref().filter(|word| *word != "list")
    }

    /// Prints how many subjects each owner has. A subject counts for its first owner, since the others are mostly its
    /// addresses.
    fn print_owners(&self, details: &[Details]) -> Result<(), Failure> {
        let mut counts = BTreeMap::<_, usize>::new();
        for one in details {
            *counts.entry(one.owners.iter().flatten().next()).or_default() += 1;
        }
        let mut counts = Vec::from_iter(counts);
        counts.sort_by_key(|&(owner, count)| (owner.is_none(), Reverse(count)));
        let rows: Vec<_> =
            counts.into_iter().map(|(owner, count)| json!({"owner": owner, "subjects": count})).collect();
        self.server.output.rows(&rows, [("OWNER", "owner"), ("SUBJECTS", "subjects")])?;

        let unknown = details.iter().filter(|one| one.owners.is_none()).count();
        if unknown > 0 {
            note(&format!("warning: subjects whose metadata cannot be decrypted count as without an owner: {unknown}"));
        }
        Ok(())
    }

    /// Prints the table of details. Its column OWN names the settings that a subject does not inherit.
    fn print_details(&self, mut details: Vec<Details>) -> Result<(), Failure> {
        if let Some(column) = self.sort {
            if column.is_usually_descending() == self.reverse {
                details.sort_by_cached_key(|one| column.sort_key(one));
            } else {
                details.sort_by_cached_key(|one| Reverse(column.sort_key(one)));
            }
        }

        let mut rows = Vec::new();
        for one in &details {
            let own = [("level", one.own_level), ("mode", one.own_mode)]
                .into_iter()
                .filter(|(_, is_own)| *is_own == Some(true));
            let mut row = to_json(one)?;
            row["own"] = own.map(|(name, _)| name).collect();
            rows.push(row);
        }
        self.server.output.rows(&rows, DETAILS_COLUMNS)
    }

    /// Prints the names one on each line, or with `--groups` their counts.
    fn print_names(&self, names: &[String]) -> Result<(), Failure> {
        if !self.groups && self.group_by.is_none() {
            return self.server.output.list(names.to_vec());
        }

        let subjects: Vec<_> = names.iter().map(|name| Subject::parse(name)).collect();
        let mut counts = BTreeMap::<_, usize>::new();
        for subject in &subjects {
            *counts.entry((subject.context().as_str(), first_segment(subject))).or_default() += 1;
        }
        let row = |((context, group), count)| json!({"context": context, "group": group, "subjects": count});
        let rows: Vec<_> = counts.into_iter().map(row).collect();
        self.server.output.rows(&rows, [("CONTEXT", "context"), ("GROUP", "group"), ("SUBJECTS", "subjects")])
    }

    /// Says on stderr if no name matches the word, or if some of the `printed` names only resemble it.
    fn note_matches(&self, printed: &[String], selection: &Selection) {
        let Some(word) = self.word() else { return };
        if self.groups && word == "owner" {
            return note("owner is read as a part of a name; to count by owner, write --group-by owner");
        }
        if selection.names.is_empty() {
            let search = no_effect::command("search", &[word]);
            return note(&format!("no name matches {word}; to look inside the schemas, run: {search}"));
        }

        let near_misses = printed.iter().filter(|name| selection.near_misses.contains(*name)).count();
        if near_misses > 0 {
            note(&format!("names that only resemble {word}: {near_misses} of {}", printed.len()));
        }
    }
}
