//! Proposes `[[subjects]]` rules for files that are named after their subject, such as `orders-value.avsc`.

use super::build_subjects::BuildSubjects;
use super::left_out::LeftOut;
use super::subjects::naming_rule;
use crate::files::text::SchemaText;
use crate::project::config::ExactPatterns;
use crate::project::config::toml_text::RuleText;
use crate::project::imports::Schemas;
use crate::project::search::{Listing, outermost};
use crate::project::subject_files::{is_companion_key, split_name};
use std::collections::{BTreeMap, HashSet};
use std::rc::Rc;

#[derive(Default)]
pub(super) struct NamedFiles {
    /// The schemas whose files are named after a subject, each with that subject. They are grouped by the ending of the
    /// file's name, such as `-value.avsc`.
    by_ending: BTreeMap<String, Vec<(String, Rc<SchemaText>)>>,
    /// The file name endings, such as `-value.avsc`, for which one rule for all such files would be wrong.
    irregular: HashSet<String>,
}

/// Chooses among the schemas that are named after one subject: the first of several copies, or the type that contains
/// all others. Returns `None` for unrelated files, since only the user knows which of them the producer has.
fn choose_schema(schemas: &Schemas) -> Option<&Rc<SchemaText>> {
    if schemas.iter().all(|schema| schema.is_copy_of(&schemas[0])) {
        return schemas.first();
    }
    outermost(schemas).ok().map(|position| &schemas[position])
}

impl NamedFiles {
    /// Finds the files that are named after a subject, such as `orders-value.avsc`, and chooses at most one for each
    /// subject. They are grouped by their ending, here `-value.avsc`. An ending is irregular if one rule for all files
    /// with that ending would be wrong.
    pub(super) fn find(listing: &Listing<'_>, build: &BuildSubjects) -> Self {
        let mut by_subject = BTreeMap::<_, Vec<_>>::new();
        for schema in &listing.schemas {
            if let Some((subject, _)) = split_name(schema.path()) {
                by_subject.entry(subject).or_default().push(Rc::clone(schema));
            }
        }

        let has_rule =
            |schema: &Rc<SchemaText>| listing.reader.project.rule(schema.path(), &listing.reader.roots[0]).is_some();
        let stems: HashSet<_> =
            listing.schemas.iter().filter_map(|schema| schema.path().file_stem()?.to_str()).collect();

        let mut named_files = Self::default();
        for (subject, schemas) in by_subject {
            let needs_no_rule =
                build.has_subject(subject) || is_companion_key(subject, &stems) || schemas.iter().any(has_rule);
            let chosen_schema = if needs_no_rule { None } else { choose_schema(&schemas) };
            named_files.add_subject(subject, &schemas, chosen_schema);
        }
        named_files
    }

    /// Records which of the `schemas` that are named after `subject` gets that subject, if any. One rule for all files
    /// with their ending, such as `-value.avsc`, stays possible only if the chosen schema is the only one, and its
    /// file's stem is exactly the subject.
    fn add_subject(&mut self, subject: &str, schemas: &Schemas, chosen_schema: Option<&Rc<SchemaText>>) {
        let ending_of = |schema: &Rc<SchemaText>| split_name(schema.path()).unwrap_or_default().1.to_owned();

        let is_stem_the_subject = schemas[0].path().file_stem().is_some_and(|stem| stem == subject);
        if chosen_schema.is_none() || schemas.len() > 1 || !is_stem_the_subject {
            self.irregular.extend(schemas.iter().map(ending_of));
        }
        if let Some(schema) = chosen_schema {
            self.by_ending.entry(ending_of(schema)).or_default().push((subject.to_owned(), Rc::clone(schema)));
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.by_ending.is_empty()
    }

    pub(super) fn rules(&self, patterns: &ExactPatterns, left_out: &LeftOut) -> String {
        let mut rules = Vec::new();
        for (ending, files) in &self.by_ending {
            let mut kept =
                files.iter().filter(|(_, schema)| schema.path().ancestors().all(|path| !left_out.contains_key(path)));
            if self.irregular.contains(ending) {
                rules.extend(kept.map(|(subject, schema)| {
                    let pattern = patterns.of_type(schema.path(), schema.member.as_deref());
                    naming_rule("This file is named after its subject.", &pattern, std::slice::from_ref(subject))
                }));
            } else if kept.next().is_some() {
                let rule = RuleText::new(&format!("*{ending}")).with("subject", "{stem}");
                rules.push(format!("\n# These files are named after their subjects.\n{}", rule.into_text()));
            }
        }
        rules.concat()
    }
}
