//! `registrar table`: creates the DynamoDB table and the IAM role for a Lambda function that is deployed without a
//! template.

use crate::client::{iam, variable};
use crate::failure::Failure;
use crate::help::offline;
use crate::output::{note, write_out};
use clap::{Args, Subcommand};
use registrar_server::TableSetup;
use registrar_settings::declared;
use serde_json::{Value, json};
use std::time::Duration;

/// The IAM actions that a function needs on the table. `TransactWriteItems` has no action of its own: it needs those of
/// its parts.
const TABLE_ACTIONS: [&str; 8] =
    ["GetItem", "BatchGetItem", "Query", "Scan", "PutItem", "UpdateItem", "DeleteItem", "ConditionCheckItem"];
const POLICY_VERSION: &str = "2012-10-17";
const POLICY_NAME: &str = "registrar";
/// How long to wait after creating a role. Lambda refuses a new role until IAM has replicated it, and no call of IAM
/// says when that has happened.
const ROLE_PROPAGATION: Duration = Duration::from_secs(15);

#[derive(Debug, Args)]
#[command(after_help = offline(&["registrar table create --table schemas"]))]
pub(crate) struct Table {
    #[command(subcommand)]
    command: TableCommand,
}

#[derive(Debug, Subcommand)]
enum TableCommand {
    /// Create a table with expiry of audit events, point-in-time recovery and deletion protection
    ///
    /// A table of registrar that exists already gets these three settings, and keeps its data.
    #[command(after_help = offline(&["registrar table create --table schemas"]))]
    Create(TableFlags),
    /// Print the least-privilege IAM policy of a function over a table, or create a role with it
    #[command(after_help = offline(&["registrar table role --table schemas", "registrar table role --table schemas --create"]))]
    Role {
        #[command(flatten)]
        table: TableFlags,
        /// Name of the Lambda function, which may write only its own log
        #[arg(long, value_name = "NAME", default_value = "registrar-write", value_parser = function_name)]
        function: String,
        /// Create the role FUNCTION-REGION, or update its policy, and print its ARN
        #[arg(long)]
        create: bool,
    },
}

#[derive(Debug, Args)]
struct TableFlags {
    /// Name of the DynamoDB table
    #[arg(long, value_name = "NAME", value_parser = table_name)]
    table: String,
    #[arg(long, value_name = "URL")]
    #[arg(help = "Custom DynamoDB endpoint [env: REGISTRAR_ENDPOINT]")]
    endpoint: Option<String>,
    #[arg(long, help = "Region of the table, overriding the AWS configuration [env: REGISTRAR_REGION]")]
    region: Option<String>,
}

impl TableFlags {
    fn endpoint(&self) -> Option<String> {
        self.endpoint.clone().or_else(|| variable(declared::REGISTRAR_ENDPOINT.name()))
    }

    async fn connect(&self) -> Result<TableSetup, String> {
        let region = self.region.clone().or_else(|| variable(declared::REGISTRAR_REGION.name()));
        Box::pin(TableSetup::connect(&self.table, self.endpoint(), region)).await
    }
}

impl Table {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        match self.command {
            TableCommand::Create(flags) => {
                let state = if Box::pin(flags.connect().await?.create()).await? { "is created" } else { "exists" };
                note(&format!(
                    "table {} {state}, with expiry, point-in-time recovery and deletion protection",
                    flags.table
                ));
                Ok(())
            }
            TableCommand::Role { table, function, create } => Box::pin(role(&table, &function, create)).await,
        }
    }
}

async fn role(flags: &TableFlags, function: &str, create: bool) -> Result<(), Failure> {
    let table = flags.connect().await?.arn().await?;
    let ["arn", partition, _, region, account, _] = table.splitn(6, ':').collect::<Vec<_>>()[..] else {
        return Err(format!("the ARN of the table is not valid: {table}").into());
    };
    let policy = policy(&table, &format!("arn:{partition}:logs:{region}:{account}:log-group:/aws/lambda/{function}:*"));
    if !create {
        return write_out(format!("{policy:#}\n").as_bytes());
    }
    let lambda =
        json!({"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"Service": "lambda.amazonaws.com"}});
    let trust = json!({"Version": POLICY_VERSION, "Statement": [lambda]});
    // Roles belong to no region, and functions of one name may be in several.
    let name = format!("{function}-{region}");
    let iam = iam(partition, region, flags.endpoint().is_some()).await?;
    let (arn, is_new) = iam.create_or_update_role(&name, &trust, POLICY_NAME, &policy).await?;
    note(&format!("role {name} may read and write table {}", flags.table));
    if is_new {
        note(&format!("waiting {} seconds, so that Lambda can assume the new role", ROLE_PROPAGATION.as_secs()));
        tokio::time::sleep(ROLE_PROPAGATION).await;
    }
    write_out(format!("{arn}\n").as_bytes())
}

fn policy(table: &str, log_group: &str) -> Value {
    let on_table = TABLE_ACTIONS.map(|action| format!("dynamodb:{action}"));
    let on_log = ["logs:CreateLogGroup", "logs:CreateLogStream", "logs:PutLogEvents"];
    json!({"Version": POLICY_VERSION, "Statement": [
        {"Sid": "UseTable", "Effect": "Allow", "Action": on_table, "Resource": table},
        {"Sid": "WriteOwnLog", "Effect": "Allow", "Action": on_log, "Resource": log_group},
    ]})
}

fn is_name(text: &str, punctuation: &str) -> bool {
    text.chars().all(|each| each.is_ascii_alphanumeric() || punctuation.contains(each))
}

fn table_name(text: &str) -> Result<String, &'static str> {
    let is_valid = (3..=255).contains(&text.len()) && is_name(text, "_.-");
    is_valid.then(|| text.to_owned()).ok_or("not 3 to 255 letters, digits, dots, underscores and hyphens")
}

/// Validates the name of a Lambda function. It becomes a part of the IAM policy, where a wildcard would widen it.
fn function_name(text: &str) -> Result<String, &'static str> {
    let is_valid = (1..=64).contains(&text.len()) && is_name(text, "_-");
    is_valid.then(|| text.to_owned()).ok_or("not 1 to 64 letters, digits, underscores and hyphens")
}
