//! The flags by which `subjects` and the commands that change many subjects select them.

use super::{SubjectResolver, WhereFlag, no_effect};
use crate::failure::Failure;
use crate::output::note;
use crate::review::hints::or_noted;
use clap::Args;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use registrar_browse::{
    Details, DetailsFilter, ListedState, NameMatch, NameQuery, OwnSetting, details_by_name, details_by_prefix,
    is_streams_internal,
};
use registrar_client::{Call, RegistryClient, Transport, calls};
use registrar_model::{Level, Mode, SchemaType, Subject, SubjectGlob};
use std::collections::HashSet;
use std::str::FromStr;
use strum::VariantNames;

#[derive(Debug, Args)]
pub(crate) struct SelectionFlags {
    /// Only subjects that start with this; :.team: is a context, :*: all contexts
    #[arg(long)]
    prefix: Option<String>,
    /// Only subjects that match; `*` stands for any text; may be repeated
    #[arg(long = "subject", alias = "only", value_name = "GLOB", conflicts_with = "prefix")]
    patterns: Vec<String>,
    #[command(flatten)]
    terms: WhereFlag,
    /// Include soft-deleted subjects
    #[arg(long)]
    deleted: bool,
    /// Only subjects that have their own level, mode or either, and do not inherit it
    #[arg(long, value_name = "SETTING", ignore_case = true, value_parser = choice::<OwnSetting>())]
    own: Option<OwnSetting>,
    /// Only subjects whose latest version has this format
    #[arg(long = "type", value_name = "TYPE", ignore_case = true, value_parser = type_parser())]
    schema_type: Option<SchemaType>,
    /// Only subjects with this state: that of the latest version, or disabled or deleted if all versions are
    #[arg(long, ignore_case = true, value_parser = choice::<ListedState>())]
    state: Option<ListedState>,
    /// Leave out the subjects of Kafka Streams' changelog and repartition topics
    #[arg(long)]
    hide_internal: bool,
}

pub(crate) fn choice<T>() -> impl TypedValueParser<Value = T>
where
    T: VariantNames + FromStr<Err = strum::ParseError> + Clone + Send + Sync + 'static,
{
    PossibleValuesParser::new(T::VARIANTS).try_map(|name| name.parse::<T>())
}

fn type_parser() -> impl TypedValueParser<Value = SchemaType> {
    PossibleValuesParser::new(SchemaType::ALL.iter().map(|schema_type| schema_type.name()))
        .try_map(|name| SchemaType::parse(&name.to_uppercase()).ok_or("not a format"))
}

pub(crate) fn mode_parser() -> impl TypedValueParser<Value = Mode> {
    PossibleValuesParser::new(["READWRITE", "READONLY", "READONLY_OVERRIDE", "IMPORT"]).try_map(|name| {
        Mode::ALL.iter().copied().find(|mode| mode.name().eq_ignore_ascii_case(&name)).ok_or("not a mode")
    })
}

impl SelectionFlags {
    /// Whether a flag is given that selects subjects, and does not merely add to a selection or take from it.
    pub(crate) fn selects(&self) -> bool {
        let by_details = self.own.is_some() || self.schema_type.is_some() || self.state.is_some();
        self.prefix.is_some() || !self.patterns.is_empty() || self.terms.is_given() || by_details
    }

    /// Whether a flag is given that adds to a selection or takes from it.
    pub(crate) fn adjusts(&self) -> bool {
        self.deleted || self.hide_internal
    }

    /// Whether the prefix or each of the patterns names its context.
    pub(crate) fn names_contexts(&self) -> bool {
        let mut names = self.prefix.iter().chain(&self.patterns).peekable();
        names.peek().is_some() && names.all(|name| super::resolver::is_qualified(name))
    }
}

/// All that a command selects subjects by. The commands have different flags for the level and the mode.
#[derive(Clone, Copy)]
pub(crate) struct Criteria<'a> {
    pub(crate) flags: &'a SelectionFlags,
    /// A name, a topic or a part of one, which may be misspelt.
    pub(crate) word: Option<&'a str>,
    pub(crate) level: Option<Level>,
    pub(crate) mode: Option<Mode>,
    /// Whether soft-deleted subjects are selected even without `--deleted`.
    pub(crate) with_deleted: bool,
}

/// The subjects that are selected by their names, and by `--where`.
pub(crate) struct Selection {
    /// The `subjectPrefix` with which they were listed.
    prefix: Option<String>,
    /// Their names as the registry has written them, in the order in which they are printed.
    pub(crate) names: Vec<String>,
    /// The names that only resemble the word that was asked for.
    pub(crate) near_misses: HashSet<String>,
}

impl Criteria<'_> {
    /// Returns the part of the selection that needs details. The list of names can select soft-deleted subjects itself.
    pub(crate) fn filter(self) -> DetailsFilter {
        let SelectionFlags { own, schema_type, state, .. } = *self.flags;
        let state = state.filter(|state| *state != ListedState::Deleted);
        DetailsFilter { level: self.level, schema_type, state, mode: self.mode, own }
    }

    fn is_only_deleted(self) -> bool {
        self.flags.state == Some(ListedState::Deleted)
    }

    fn includes_deleted(self) -> bool {
        self.flags.deleted || self.with_deleted
    }

    /// Selects subjects by all criteria but [`Self::filter`].
    pub(crate) async fn select(
        self,
        client: &RegistryClient,
        resolver: &SubjectResolver<'_>,
    ) -> Result<Selection, Failure> {
        let flags = self.flags;
        let globs: Vec<_> = flags.patterns.iter().map(|pattern| SubjectGlob(resolver.pattern(pattern))).collect();
        let query = self.word.map(NameQuery::parse);
        let names_context = globs.iter().any(|glob| glob.qualified().is_some())
            || (flags.prefix.is_none() && query.as_ref().is_some_and(|query| query.context().is_some()));
        let prefix = resolver.prefix(if names_context { Some(":*:".to_owned()) } else { flags.prefix.clone() });

        let call =
            calls::subjects().with("deleted", self.includes_deleted()).flag("deletedOnly", self.is_only_deleted());
        let mut names = client.list(call.with_each("subjectPrefix", prefix.as_ref())).await?;
        names.retain(|name| globs.is_empty() || globs.iter().any(|glob| glob.matches(&Subject::parse(name))));
        if names.is_empty()
            && let Some(glob) = globs.first()
        {
            no_effect::note_if_unmatched(client, &glob.0).await;
        }
        let selected = flags.terms.by_latest_or_highest(client, prefix.as_deref()).await?;
        selected.note_unjudged(names.iter().map(|name| Subject::parse(name)));
        names.retain(|name| selected.contains(&Subject::parse(name)));
        if flags.hide_internal {
            names.retain(|name| !is_streams_internal(&Subject::parse(name)));
        }

        let Some(query) = query else { return Ok(Selection { prefix, names, near_misses: HashSet::new() }) };
        let ranked = query.rank(names.iter().map(|name| Subject::parse(name)));
        let near_misses = ranked.iter().filter(|(_, kind)| *kind == NameMatch::NearMiss);
        Ok(Selection {
            prefix,
            near_misses: near_misses.map(|(subject, _)| subject.to_string()).collect(),
            names: ranked.iter().map(|(subject, _)| subject.to_string()).collect(),
        })
    }

    /// Says if a prefix or pattern without a context would match subjects of other contexts than the default one. It
    /// reads only one page of their names.
    pub(crate) async fn note_other_contexts(self, client: &RegistryClient, selection: &Selection) {
        let of_prefix = self.flags.prefix.iter().map(|prefix| format!("{prefix}*"));
        let mut patterns: Vec<_> = of_prefix.chain(self.flags.patterns.iter().cloned()).collect();
        patterns.retain(|pattern| !super::resolver::is_qualified(pattern));
        let start = match patterns.as_slice() {
            [] => return,
            [only] => only.split('*').next().unwrap_or_default(),
            _ => "",
        };
        let call =
            calls::subjects().with("subjectPrefix", format!(":*:{start}")).flag("deleted", self.includes_deleted());
        let names = or_noted("the matches in other contexts", client.call(call).await);

        let globs: Vec<_> = patterns.iter().map(|pattern| SubjectGlob(format!(":*:{pattern}"))).collect();
        let is_left_out = |name: &&String| {
            let subject = Subject::parse(name);
            !subject.context().is_default()
                && globs.iter().any(|glob| glob.matches(&subject))
                && !selection.names.contains(*name)
        };
        if let Some(name) = names.iter().find(is_left_out) {
            note(&format!(
                "the selection leaves out other contexts, as in {name}; to cover all, begin the prefix or pattern with :*:"
            ));
        }
    }

    /// Reads the details of the selected subjects with the request `list`, and returns those that pass the filter.
    pub(crate) async fn details(
        self,
        client: &RegistryClient,
        selection: &Selection,
        list: Call<Vec<Details>>,
    ) -> Result<Vec<Details>, Failure> {
        let flags = self.flags;
        let is_narrowed =
            self.word.is_some() || !flags.patterns.is_empty() || self.is_only_deleted() || flags.terms.is_given();
        let mut details = if is_narrowed {
            let subjects: Vec<_> = selection.names.iter().map(|name| Subject::parse(name)).collect();
            details_by_name(client, &list, &subjects.iter().collect::<Vec<_>>()).await?
        } else {
            let all = details_by_prefix(client, list, selection.prefix.as_deref(), self.includes_deleted(), usize::MAX)
                .await?;
            if all.next.is_some() {
                return Err("the pagination of /x/subjects does not advance".into());
            }
            all.items
        };
        if flags.hide_internal {
            details.retain(|one| !is_streams_internal(&Subject::parse(&one.subject)));
        }

        let unjudged = self.filter().count_unjudged(&details);
        if unjudged > 0 {
            note(&format!("warning: subjects whose level or mode you may not read are left out: {unjudged}"));
        }
        details.retain(|one| self.filter().passes(one));
        Ok(details)
    }
}
