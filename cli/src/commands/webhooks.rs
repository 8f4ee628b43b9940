//! `registrar webhooks`: shows the failures of webhooks, and resends their undelivered changes.

use super::watch::describe;
use crate::client::ClientFlags;
use crate::failure::Failure;
use crate::flags::values::name;
use crate::help::online;
use crate::output::{Output, date_time, lines, note, plain, table};
use clap::{Args, Subcommand};
use registrar_api::Webhook;
use registrar_client::{Transport, Whole, calls};
use registrar_server::{Configuration, Environment, Flags, test_webhook};
use registrar_settings::{SettingInfo, declared};
use serde_json::json;
use std::path::PathBuf;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar webhooks list"]))]
pub(crate) struct Webhooks {
    #[command(subcommand)]
    command: WebhooksCommand,
    #[command(flatten)]
    flags: ClientFlags,
}

#[derive(Debug, Subcommand)]
enum WebhooksCommand {
    /// List the webhooks with their state and last failure
    #[command(after_help = online(&["registrar webhooks list"]))]
    List,
    /// List the changes that a webhook could not deliver
    #[command(after_help = online(&["registrar webhooks dead-letters chat"]))]
    DeadLetters {
        /// Name of the webhook
        #[arg(value_parser = name)]
        name: String,
    },
    /// Send the dead letters again, and resume a paused or stopped webhook
    #[command(after_help = online(&["registrar webhooks resend chat"]))]
    Resend {
        /// Name of the webhook
        #[arg(value_parser = name)]
        name: String,
    },
    /// Send a signed test event to a webhook, from this machine
    #[command(after_help = online(&["registrar webhooks test chat --file webhooks.json"]))]
    Test {
        /// Name of the webhook
        #[arg(value_parser = name)]
        name: String,
        /// The list of webhooks [default: the one that `serve` would take from the environment]
        #[arg(long, value_name = "FILE")]
        file: Option<PathBuf>,
    },
    /// Delete the dead letters and the progress of a webhook
    #[command(after_help = online(&["registrar webhooks forget chat"]))]
    #[command(visible_alias = "delete")]
    Forget {
        /// Name of the webhook
        #[arg(value_parser = name)]
        name: String,
    },
}

impl Webhooks {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let output = self.flags.server.output;
        match self.command {
            WebhooksCommand::List => {
                print_list(&self.flags.open().await?.call(calls::webhooks().whole()).await?, output)
            }
            WebhooksCommand::DeadLetters { name } => {
                let letters = self.flags.open().await?.list(calls::dead_letters(&name)).await?;
                let text =
                    lines(letters.iter().map(|letter| format!("{}: {}", describe(&letter.change), letter.error)));
                output.show(&json!(letters), &text)
            }
            WebhooksCommand::Resend { name } => {
                self.flags.open().await?.call(calls::resend_webhook(&name)).await?;
                note(&format!("webhook {name} will send again"));
                output.show(&json!({"name": name, "resending": true}), "")
            }
            WebhooksCommand::Test { name, file } => {
                test_webhook(&configuration(file)?.values, &name).await?;
                output.show(
                    &json!({"name": name, "delivered": true}),
                    &format!("webhook {name} has accepted the test event"),
                )
            }
            WebhooksCommand::Forget { name } => {
                self.flags.open().await?.call(calls::forget_webhook(&name)).await?;
                note(&format!("webhook {name} is forgotten"));
                output.show(&json!({"name": name, "forgotten": true}), "")
            }
        }
    }
}

fn configuration(file: Option<PathBuf>) -> Result<Configuration, String> {
    let mut environment: Environment = std::env::vars_os().collect();
    if let Some(file) = file {
        environment.retain(|name, _| name != declared::REGISTRAR_WEBHOOKS.name());
        environment.insert(declared::REGISTRAR_WEBHOOKS_FILE.name().into(), file.into());
    }
    Configuration::gather(&Flags::new(), &environment, SettingInfo::is_for_serve)
}

fn print_list(Whole { typed, json }: &Whole<Vec<Webhook>>, output: Output) -> Result<(), Failure> {
    let mut rows =
        vec![["NAME", "DESTINATION", "STATE", "LAG", "DEAD LETTERS", "LAST FAILURE", "REASON"].map(String::from)];
    for webhook in typed {
        let cells = [
            json!(webhook.name),
            json!(webhook.destination),
            json!(webhook.state),
            json!(webhook.lag),
            json!(webhook.dead_letters),
            json!(webhook.last_failure.and_then(date_time)),
            json!(webhook.last_error),
        ];
        rows.push(cells.each_ref().map(plain));
    }
    output.show(json, &table(&rows))
}
