//! `registrar config`: shows or changes the compatibility level and other settings.

use crate::failure::{Exit, Failure};
use crate::flags::{AcceptFlag, ScopeFlags, level_parser};
use crate::help::online;
use clap::Args;
use registrar_client::calls::Setting;
use registrar_client::view::NOT_INHERITED;
use registrar_explain::strict_contract::check_member;
use registrar_model::{Level, Policy};
use registrar_text::shell_word;
use serde_json::{Map, Value};

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar config orders-value", "registrar config orders-value --level FULL --set normalize=true", "registrar config --level FULL_TRANSITIVE --dry-run", "registrar config --where owner:growth --owner marketing"]))]
pub(crate) struct Config {
    /// Set the compatibility level
    #[arg(long, alias = "compatibility", ignore_case = true, value_parser = level_parser(), conflicts_with = "reset")]
    level: Option<Level>,
    /// Set the owner, which changes no version or id; an empty name removes it
    #[arg(long, value_name = "NAME", conflicts_with = "reset")]
    owner: Option<String>,
    /// Set another option, such as normalize=true; a value is text unless it is true, false or an object, and null removes the option; may be repeated
    #[arg(long, value_name = "NAME=VALUE", value_parser = member, conflicts_with = "reset")]
    set: Vec<(String, Value)>,
    /// Change nothing, but say what --level would do, and which subjects' histories violate it; for a selection, print the plan
    #[arg(long)]
    dry_run: bool,
    #[command(flatten)]
    accept: AcceptFlag,
    #[command(flatten)]
    scope: ScopeFlags,
}

impl Config {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let selects_many = self.scope.selects_many()?;
        if !selects_many && !self.scope.has_argument() {
            self.refuse_owner_as_filter()?;
        }
        if self.dry_run && !selects_many {
            let Some(level) = self.level.filter(|_| self.set.is_empty() && self.owner.is_none()) else {
                return Err(
                    Exit::Usage.because("without a selection, --dry-run needs --level, and takes no other option")
                );
            };
            return Box::pin(self.scope.predict_level(level)).await;
        }
        for (name, value) in &self.set {
            check_member(name, value)
                .map_err(|why| Exit::Usage.because(format!("nothing is changed, because {name} is invalid: {why}")))?;
        }

        let level = self.level.map(|level| ("compatibility".to_owned(), level.name().into()));
        let owner = self.owner.map(|owner| ("owner".to_owned(), owner.into()));
        let members: Map<_, _> = self.set.into_iter().chain(level).chain(owner).collect();
        if selects_many {
            let approvals = (!self.dry_run).then(|| self.accept.approvals());
            return Box::pin(self.scope.configure_many(&members, approvals.as_ref())).await;
        }
        self.scope
            .change_and_show(
                Setting::Config,
                (!members.is_empty()).then(|| members.into()),
                false,
                &self.accept.approvals(),
            )
            .await
    }

    /// Fails for `--owner` beside another option. That reads like a selection, but would set both for a whole context.
    fn refuse_owner_as_filter(&self) -> Result<(), Failure> {
        let Some(owner) = self.owner.as_deref().filter(|_| self.level.is_some() || !self.set.is_empty()) else {
            return Ok(());
        };
        Err(Exit::Usage.because(format!(
            "nothing is changed, because --owner sets an owner, and selects nothing; to change this owner's subjects, write \
             --where {} instead; to set the owner of a whole context too, name that context, as in `registrar config :.: --owner {}` \
             for the default one",
            shell_word(&format!("owner:{owner}")),
            shell_word(owner)
        )))
    }
}

fn member(text: &str) -> Result<(String, Value), String> {
    let level = Level::parse(&text.to_uppercase()).map(|level| ("compatibility", level.name()));
    let (name, value) = text.split_once('=').or(level).ok_or("not NAME=VALUE")?;
    // A response has another name for the level than a request.
    let name = if matches!(name, "compatibilityLevel" | "level") { "compatibility" } else { name };

    if value == "null" {
        return Ok((name.to_owned(), Value::Null));
    }

    // A registry stores an unknown policy as none, so a typing error would remove the policy.
    if name == "compatibilityPolicy" && !value.is_empty() && Policy::parse(value).is_none() {
        let names: Vec<_> = Policy::ALL.iter().map(|policy| policy.name()).collect();
        return Err(format!("the policy is not one of {}", names.join(", ")));
    }
    let is_json = value.starts_with('{') || matches!(value, "true" | "false") || name == NOT_INHERITED;
    Ok((
        name.to_owned(),
        if is_json { serde_json::from_str(value).map_err(|error| error.to_string())? } else { value.into() },
    ))
}
