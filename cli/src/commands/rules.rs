//! `registrar rules`: lists, adds, changes and deletes content rules, the checks that a registry applies to new
//! schemas.

use crate::client::ServerFlags;
use crate::failure::{Exit, Failure};
use crate::flags::values::{json_object_file, name, without_nulls};
use crate::help::online;
use crate::output::{Output, note};
use crate::subjects::{ProjectFlags, SubjectResolver, no_effect, patterns, rule_trial};
use clap::{ArgGroup, Args, Subcommand};
use registrar_api::ContentRule;
use registrar_client::RegistryClient;
use registrar_client::calls::rules;
use serde_json::{Value, json};
use std::path::PathBuf;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar rules add --preset documented --level warn"]))]
pub(crate) struct Rules {
    #[command(subcommand)]
    command: RulesCommand,
    #[command(flatten)]
    project: ProjectFlags,
    #[command(flatten)]
    server: ServerFlags,
}

#[derive(Debug, Subcommand)]
enum RulesCommand {
    /// List the rules
    #[command(after_help = online(&["registrar rules list"]))]
    List,
    /// List the presets
    #[command(after_help = online(&["registrar rules presets"]))]
    Presets,
    /// Print a rule
    #[command(after_help = online(&["registrar rules get documented --output json"]))]
    Get {
        /// Name of the rule
        #[arg(value_parser = name)]
        name: String,
    },
    /// Add a rule; fail if the name is in use
    #[command(after_help = online(&["registrar rules add --preset documented --level warn --subject '*-value'", "registrar rules add no-secrets --file rule.json", "registrar rules add --preset owned --dry-run"]))]
    #[command(visible_alias = "create", mut_group("source", |group| group.required(true)))]
    Add {
        /// Name of the rule [default: the name of the preset, or the name in the file]
        name: Option<String>,
        /// Add nothing, but list the subjects whose latest version breaks the rule
        #[arg(long)]
        dry_run: bool,
        #[command(flatten)]
        rule: RuleFlags,
    },
    /// Change the given fields of a rule; with --preset, --type or --file, add or replace the whole rule
    #[command(after_help = online(&["registrar rules set documented --level warn", "registrar rules set documented --preset documented --inactive"]))]
    Set {
        /// Name of the rule
        #[arg(value_parser = name)]
        name: String,
        #[command(flatten)]
        rule: RuleFlags,
    },
    /// Delete a rule
    #[command(after_help = online(&["registrar rules delete documented"]))]
    Delete {
        /// Name of the rule
        #[arg(value_parser = name)]
        name: String,
    },
}

#[derive(Debug, Args)]
#[command(group = ArgGroup::new("source").args(["preset", "rule_type", "file"]))]
struct RuleFlags {
    /// Start from this preset
    #[arg(long, value_name = "NAME")]
    preset: Option<String>,
    /// Type of the rule, such as Regex or CEL
    #[arg(long = "type", value_name = "TYPE", requires = "config")]
    rule_type: Option<String>,
    /// Configuration of the rule as JSON; its members depend on --type
    #[arg(long, visible_alias = "rule-config", value_name = "JSON", requires = "rule_type", conflicts_with_all = ["preset", "file"])]
    config: Option<String>,
    /// Start from this JSON file, as `rules get --output json` prints it, or - for stdin
    #[arg(long)]
    file: Option<PathBuf>,
    /// Refuse a schema that breaks the rule, or only warn [default: error]
    #[arg(long, ignore_case = true, value_parser = ["error", "warn"])]
    level: Option<String>,
    /// Apply it only to these subjects; may be repeated
    #[arg(long = "subject", alias = "only", value_name = "GLOB", value_parser = name)]
    subjects: Vec<String>,
    /// Apply it only to this format; may be repeated
    #[arg(long = "schema-type", value_name = "TYPE", ignore_case = true, value_parser = ["avro", "json", "protobuf"])]
    schema_types: Vec<String>,
    /// What the rule is for
    #[arg(long, value_name = "TEXT")]
    description: Option<String>,
    /// Keep the rule without applying it
    #[arg(long)]
    inactive: bool,
    /// Apply a rule again that was inactive
    #[arg(long, conflicts_with = "inactive")]
    active: bool,
}

impl Rules {
    /// Lists, adds, changes or deletes content rules. After a rule is stored, it says which subjects the rule covers.
    pub(crate) async fn run(mut self) -> Result<(), Failure> {
        let client = self.server.open().await?;
        let resolver = self.project.resolver(&client)?.writing();
        let context = self.resolve_scope(&resolver)?;

        let output = self.server.output;
        let name_column = ("NAME", "name");
        let type_column = ("TYPE", "rule_type");
        let description_column = ("DESCRIPTION", "description");
        match self.command {
            RulesCommand::List => {
                // A script that saves the rules gets all that the API returns at its URL.
                let listed_context =
                    if matches!(output, Output::Json) { resolver.of_environment() } else { resolver.chosen() };
                output.rows(
                    &patterns::rules_of_context(client.extension(rules::list()).await?, listed_context),
                    [
                        name_column,
                        type_column,
                        ("LEVEL", "level"),
                        ("ACTIVE", "active"),
                        ("SUBJECTS", "subjects"),
                        description_column,
                    ],
                )
            }
            RulesCommand::Presets => {
                output.rows(&client.extension(rules::presets()).await?, [name_column, type_column, description_column])
            }
            RulesCommand::Get { name } => output.members(&client.extension(rules::get(&name)).await?),
            RulesCommand::Add { name, dry_run: true, rule } => {
                let add = rules::add(rule.body(name.as_deref(), json!({}))?).with_each("context", context);
                rule_trial::print(&client, add, output).await
            }
            RulesCommand::Add { name, dry_run: false, rule } => {
                let body = rule.body(name.as_deref(), json!({}))?;
                let added = match client.extension(rules::add(body.clone()).with_each("context", context)).await {
                    Err(failure) if failure.exit() == Exit::Finding => {
                        return Err(explain_taken_name(&client, &resolver, &body, failure).await);
                    }
                    added => added?,
                };
                patterns::note_rule_coverage(&client, &resolver, &added).await;
                output.members(&added)
            }
            RulesCommand::Set { name, rule } => {
                output.members(&set_rule(&client, &resolver, &name, rule, context).await?)
            }
            RulesCommand::Delete { name } => {
                client.extension(rules::delete(&name).with_each("context", context)).await?;
                output.show(&json!({"name": name, "deleted": true}), "deleted")
            }
        }
    }

    /// Qualifies the subject patterns of `rules add` or `rules set` with the context of `--env`, and returns that
    /// context. The request names it, so that the registry refuses to change a rule that also applies in other
    /// contexts. A change fails here if the URL names another context.
    fn resolve_scope(&mut self, resolver: &SubjectResolver<'_>) -> Result<Option<String>, Failure> {
        if matches!(self.command, RulesCommand::Add { .. } | RulesCommand::Set { .. } | RulesCommand::Delete { .. }) {
            // The registry prefers the context of the URL, so it would change the rules of that one.
            resolver.checked_scope()?;
        }
        if let RulesCommand::Add { rule, .. } | RulesCommand::Set { rule, .. } = &mut self.command {
            rule.resolve_subjects(resolver);
        }
        Ok(resolver.of_environment().map(|context| context.as_str().to_owned()))
    }
}

/// Stores a rule, says which subjects it covers and no longer covers, and returns it. Flags that describe a whole rule
/// add or replace it. Other flags edit the stored rule, which must then be readable.
async fn set_rule(
    client: &RegistryClient,
    resolver: &SubjectResolver<'_>,
    name: &str,
    flags: RuleFlags,
    context: Option<String>,
) -> Result<ContentRule<'static>, Failure> {
    let is_whole_rule = flags.describes_whole_rule();
    let old_rule = match client.extension(rules::get(name)).await {
        Ok(old_rule) => Some(old_rule),
        Err(failure) if is_whole_rule && matches!(failure.exit(), Exit::NotFound | Exit::Denied) => None,
        Err(failure) => return Err(failure),
    };

    let base_body = if is_whole_rule { json!({}) } else { json!(old_rule) };
    let body = flags.body(Some(name), base_body.clone())?;
    if body == base_body {
        note(&format!("nothing changes, because the rule {name} has these values already"));
    }

    let new_rule = client.extension(rules::set(name, body).with_each("context", context)).await?;
    patterns::note_rule_coverage(client, resolver, &new_rule).await;
    if let Some(old_rule) = &old_rule {
        patterns::note_dropped_by_rule(old_rule, &new_rule);
    }
    Ok(new_rule)
}

/// Rewords the error of `rules add` for a rule name that is in use, with safer advice. The registry advises replacing
/// the stored rule, after which the subjects that it covers now would no longer be checked.
async fn explain_taken_name(
    client: &RegistryClient,
    resolver: &SubjectResolver<'_>,
    body: &Value,
    refusal: Failure,
) -> Failure {
    let name = body["name"].as_str().or(body["preset"].as_str()).unwrap_or_default();
    let Ok(stored) = client.extension(rules::get(name)).await else { return refusal };
    let old: Vec<&str> = stored.subjects.iter().map(|pattern| &**pattern).collect();
    let given = body["subjects"].as_array().into_iter().flatten().filter_map(Value::as_str);
    let new: Vec<_> = given.filter(|pattern| !old.contains(pattern)).collect();

    // Within one context, the registry refuses to change a rule of another.
    let advice = if resolver.chosen().is_none() && !old.is_empty() && !new.is_empty() && is_same_preset(body, &stored) {
        let set = no_effect::command("rules set", &[name]);
        let set = old.iter().chain(&new).fold(set, |set, pattern| set.flag("--subject", pattern));
        format!("to apply it to {} too, run: {set}", new.join(", "))
    } else {
        "to keep it and add a second rule, write another name after `rules add`".to_owned()
    };
    let subjects = if old.is_empty() { "all subjects".to_owned() } else { old.join(", ") };
    refusal.kind.because(format!("the rule {name} exists already, for {subjects} (409); {advice}"))
}

/// Returns whether a request adds the ready-made rule (preset) after which `stored` is named, with the same severity
/// and active flag, and with no other schema types. The subjects may differ.
fn is_same_preset(body: &Value, stored: &ContentRule<'_>) -> bool {
    let stored = json!(stored);
    body["preset"] == stored["name"]
        && stored["level"] == body["level"].as_str().unwrap_or("ERROR")
        && stored["active"] == body["active"].as_bool().unwrap_or(true)
        && (body["schema_types"].is_null() || body["schema_types"] == stored["schema_types"])
}

impl RuleFlags {
    /// Puts the rule's subject patterns into the context of `--env`. A context in the URL needs no such step, because
    /// the registry itself confines the rule to it.
    fn resolve_subjects(&mut self, resolver: &SubjectResolver<'_>) {
        if resolver.of_environment().is_some() {
            if self.subjects.is_empty() && self.describes_whole_rule() {
                self.subjects.push("*".to_owned());
            }
            self.subjects = self.subjects.iter().map(|pattern| resolver.pattern(pattern)).collect();
        }
    }

    /// Whether the flags define a complete rule, with `--preset`, `--type` or `--file`. Otherwise they edit a stored
    /// rule.
    fn describes_whole_rule(&self) -> bool {
        self.preset.is_some() || self.rule_type.is_some() || self.file.is_some()
    }

    /// Returns the request body that stores a content rule. It starts from the JSON in `--file`, or else from `stored`,
    /// and each given flag overrides its member.
    fn body(self, name: Option<&str>, stored: Value) -> Result<Value, Failure> {
        let schema_types: Vec<_> = self.schema_types.iter().map(|name| name.to_uppercase()).collect();
        let flags = without_nulls(json!({
            "name": name,
            "preset": self.preset,
            "rule_type": self.rule_type,
            "config": self.config,
            "level": self.level.map(|level| level.to_uppercase()),
            "subjects": (!self.subjects.is_empty()).then_some(self.subjects),
            "schema_types": (!schema_types.is_empty()).then_some(schema_types),
            "description": self.description,
            "active": (self.active || self.inactive).then_some(self.active),
        }));

        let mut body = self.file.map_or(Ok(stored), |file| json_object_file(&file))?;
        for (member, value) in flags.as_object().into_iter().flatten() {
            body[member] = value.clone();
        }
        Ok(body)
    }
}
