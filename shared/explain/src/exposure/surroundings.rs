//! `Surroundings`: the rules of other scopes, files and subjects that make a subject's fields sensitive too, and how
//! they are read from a registry.

use super::keks::read_failing_open;
use super::sensitivity::EarlierContract;
use crate::registry::{RegistryAccess, RuledVersion, scope};
use registrar_client::view::{self, Absence};
use registrar_client::{calls, scopes_above};
use registrar_contracts::{ConfigRules, Contract, Rules, has_type, rule_tags, tags_by_full_name};
use registrar_formats::{Schema, SchemaError, SchemaType};
use registrar_model::{ContextName, Reference, Rule, Subject};

/// The rules near a subject that are not declared for it.
#[derive(Clone, Default)]
pub struct Surroundings {
    /// The rules of the subject's context and of the whole registry, which a subject with its own rules does not get.
    pub enclosing: Vec<(Subject, ConfigRules)>,
    /// The scopes whose configuration the caller may not read.
    pub denied_scopes: Vec<String>,
    /// The rules of imports, of the project's other entries, and of its other environments.
    pub foreign: Vec<ForeignRules>,
    /// For a new subject, the latest version of its namesake in the default context, if that encrypts.
    pub(super) namesake: Option<EarlierContract>,
    /// The rules that cannot run and then let producers write plain text, each with the reason.
    pub failing_open: Vec<(Rule, String)>,
}

/// Encryption rules that are not declared for a subject, but show which of its fields are sensitive.
#[derive(Clone)]
pub struct ForeignRules {
    /// Whose rules these are, such as "the import money.proto".
    pub name: String,
    pub(super) owner: ForeignOwner,
    /// The rules, and the metadata whose tags count beside the subject's own.
    pub rules: Rules,
}

/// The kind of place that foreign rules belong to.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum ForeignOwner {
    /// Another file or subject.
    Schema,
    /// Another environment of the project.
    Environment,
}

impl ForeignRules {
    /// Returns those of the `rules` that select fields by their tags, or `None` if there are none. Any other rule says
    /// nothing about other schemas.
    pub fn new(name: String, owner: ForeignOwner, mut rules: Rules) -> Option<Self> {
        let rule_set = rules.rule_set.as_mut()?;
        rule_set.domain_rules.retain(|rule| has_type(rule, "ENCRYPT") && rule_tags(rule).next().is_some());
        rule_set.encoding_rules.clear();
        (!rules.client_encryption().is_empty()).then_some(Self { name, owner, rules })
    }

    /// Returns the rules of an import called `name`. The paths of its tags mean only its own fields.
    pub fn of_import(name: &str, schema: &Schema, rules: &Rules) -> Result<Option<Self>, SchemaError> {
        // The path of a JSON property begins at the root of the importer, so it would name another property there.
        let mut metadata = None;
        if schema.schema_type() != SchemaType::Json && rules.metadata.as_ref().is_some_and(|own| !own.tags.is_empty()) {
            metadata = Some(tags_by_full_name(Contract::new(schema, &[]).with_rules(rules))?);
        }
        let rules = Rules { metadata, rule_set: rules.rule_set.clone() };
        Ok(Self::new(format!("the import {name}"), ForeignOwner::Schema, rules))
    }

    /// Returns whether these rules come with tags, so that they may select a field of a schema without any.
    pub fn has_metadata_tags(&self) -> bool {
        self.rules.metadata.as_ref().is_some_and(|metadata| !metadata.tags.is_empty())
    }

    /// Returns the tags that these rules select.
    pub fn tags(&self) -> Vec<&str> {
        self.rules.client_encryption().into_iter().flat_map(rule_tags).collect()
    }
}

impl Surroundings {
    /// Reads the rules of `context` and of the whole registry.
    pub async fn read_scopes<R: RegistryAccess>(
        &mut self,
        registry: &R,
        context: &ContextName,
    ) -> Result<(), R::Error> {
        for above in scopes_above(&Subject::new(context.clone(), "")) {
            let call = view::config_in_force(&above);
            let response = registry.respond(&call).await?;
            if response.status().as_u16() == 403 {
                self.denied_scopes.push(scope(above.context()));
            } else if !Absence::hides(&response) {
                let rules = registry.read(&call, &response)?.parse_rules();
                self.enclosing.push((above, rules.map_err(|why| registry.unusable(&why.to_string()))?));
            }
        }
        Ok(())
    }

    /// Reads the rules of the versions that a schema of `subject` refers to directly.
    pub async fn read_imports<R: RegistryAccess>(
        &mut self,
        registry: &R,
        subject: &Subject,
        references: &[Reference],
    ) -> Result<(), R::Error> {
        for reference in references {
            let target = reference.target(subject.context());
            let import = RuledVersion::read_even_withdrawn(registry, &target, &reference.version.to_string()).await?;
            let Some(import) = import.filter(|import| import.rules.has_field_encryption()) else { continue };

            let schema = registry.parse(&target, import.text).await?;
            let rules = ForeignRules::of_import(&reference.name, &schema, &import.rules);
            self.foreign.extend(rules.map_err(|why| registry.unusable(&why.to_string()))?);
        }
        Ok(())
    }

    /// Reads the namesake of a new `subject` in the default context.
    pub async fn read_namesake<R: RegistryAccess>(&mut self, registry: &R, subject: &Subject) -> Result<(), R::Error> {
        self.namesake = namesake_of(registry, subject).await?;
        Ok(())
    }

    /// Reads which of the `expected` rules lack their key encryption key, and let producers go on without it.
    pub async fn read_keks<R: RegistryAccess>(&mut self, registry: &R, expected: &Rules) -> Result<(), R::Error> {
        self.failing_open = read_failing_open(registry, expected).await?;
        Ok(())
    }
}

/// Reads the latest version of the subject of the same name in the default context, if that encrypts.
async fn namesake_of<R: RegistryAccess>(registry: &R, subject: &Subject) -> Result<Option<EarlierContract>, R::Error> {
    if subject.context().is_default() {
        return Ok(None);
    }

    // A name without its context may be looked up in other contexts.
    let name = format!(":.:{}", subject.name());
    let latest = crate::registry::visible(registry, calls::version(&name, "latest").read_as::<RuledVersion>()).await?;
    let Some(latest) = latest.filter(|latest| latest.rules.has_encryption()) else { return Ok(None) };
    let namesake = Subject::parse(&name);
    if latest.text.subject.as_deref().is_some_and(|found| Subject::parse(found) != namesake) {
        return Ok(None);
    }

    let schema = registry.parse(&namesake, latest.text).await?;
    Ok(Some(EarlierContract { owner: format!("the default context's {namesake}"), schema, rules: latest.rules }))
}
