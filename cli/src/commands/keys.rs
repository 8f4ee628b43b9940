//! `registrar keys`: creates, lists, rotates and revokes API keys.

use crate::client::{ClientFlags, Destination, warn_if_table_is_empty};
use crate::failure::Failure;
use crate::flags::values::pair;
use crate::help::online;
use crate::output::{Output, date_time, lines, note, plain, table};
use crate::review::hints::or_noted;
use clap::{Args, Subcommand};
use registrar_access::{AuthMethod, Grant, Grants, Principal};
use registrar_api::{ErrorBody, ErrorDetail, Key};
use registrar_client::{RegistryClient, Transport, Whole, calls};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

const FIRST_KEY: &str = "to make the first key, stop the server, repeat this command with `--data FOLDER` or \
                         `--table NAME`, and start the server again, without REGISTRAR_ACCESS=anonymous if that is set";

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar keys create --principal admin --role administrator --data registrar-data"]))]
pub(crate) struct Keys {
    #[command(subcommand)]
    command: KeysCommand,
    #[command(flatten)]
    flags: ClientFlags,
}

#[derive(Debug, Subcommand)]
enum KeysCommand {
    /// Create a key and print it; it is shown only this once
    #[command(after_help = online(&["registrar keys create --principal ci --role 'developer=orders-*' --expires-in-days 90"]))]
    Create(NewKey),
    /// List the keys with their roles and stored grants, without their secrets
    #[command(after_help = online(&["registrar keys list"]))]
    List,
    /// Give a key a new secret and print the new key
    #[command(after_help = online(&["registrar keys rotate 0123456789abcdef --grace-seconds 3600"]))]
    Rotate {
        /// Id of the key, as in the list
        id: String,
        /// Keep the old secret valid for this time
        #[arg(long, value_name = "SECONDS", default_value_t = 0)]
        grace_seconds: u32,
        /// Set a new expiry, counted from now
        #[arg(long, value_name = "DAYS")]
        expires_in_days: Option<u32>,
    },
    /// Delete a key
    #[command(after_help = online(&["registrar keys revoke 0123456789abcdef"]))]
    #[command(visible_alias = "delete")]
    Revoke {
        /// Id of the key, as in the list
        id: String,
    },
}

#[derive(Debug, Args)]
struct NewKey {
    /// Who uses the key; grants and audit events call it key:NAME
    #[arg(long, value_name = "NAME")]
    principal: String,
    /// viewer, developer, operator or administrator, with an optional pattern: 'developer=orders-*'; may be repeated
    #[arg(long = "role", value_name = "ROLE[=PATTERN]")]
    roles: Vec<Grant>,
    /// Group of the principal; may be repeated
    #[arg(long = "group", value_name = "NAME")]
    groups: Vec<String>,
    /// Attribute that custom policies read as a tag; may be repeated
    #[arg(long = "attribute", value_name = "NAME=VALUE", value_parser = pair)]
    attributes: Vec<(String, String)>,
    /// What the key is for
    #[arg(long, value_name = "TEXT")]
    description: Option<String>,
    /// Lifetime of the key; without it the key does not expire
    #[arg(long, value_name = "DAYS")]
    expires_in_days: Option<u32>,
}

impl Keys {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let flags = &self.flags;
        let output = self.flags.server.output;
        match self.command {
            KeysCommand::Create(key) => key.create(&open_for_new_key(&flags.destination()?).await?, output).await,
            KeysCommand::List => print_list(&flags.open().await?, output).await,
            KeysCommand::Rotate { id, grace_seconds, expires_in_days } => {
                let body = json!({"graceSeconds": grace_seconds, "expiresInSeconds": expires_in_days.map(seconds)});
                let call = calls::rotate_key(checked_id(&id)?, body).whole();
                let client = flags.open().await?;
                print_key(&client, &client.call(call).await?, output)
            }
            KeysCommand::Revoke { id } => {
                let call = calls::revoke_key(checked_id(&id)?);
                flags.open().await?.call(call).await?;
                note(&format!("key {id} is revoked"));
                output.show(&json!({"id": id, "revoked": true}), "")
            }
        }
    }
}

impl NewKey {
    async fn create(self, client: &RegistryClient, output: Output) -> Result<(), Failure> {
        let has_grants = !(self.roles.is_empty() && self.groups.is_empty() && self.attributes.is_empty());
        let call = calls::create_key(self.body()).whole();
        let response = client.respond(&call).await?;

        let error = serde_json::from_slice::<ErrorBody>(response.body());
        let is_access_off = error.is_ok_and(|error| error.detail() == Some(ErrorDetail::AccessOff));
        let created = match client.read(&call, &response) {
            Err(failure) if is_access_off => return Err(failure.kind.because(format!("{failure}; {FIRST_KEY}"))),
            created => created?,
        };
        print_key(client, &created, output)?;

        for role in created.typed.roles.iter().filter(|role| role.contains("=owner:")) {
            note(&format!(
                "warning: {role} covers the subjects of that name; a grant cannot select them by their owner"
            ));
        }
        let inherited = StoredGrants::read(client).await.of(&created.typed);
        if !inherited.is_empty() {
            note(&format!(
                "the stored policy also grants this key: {}; `registrar policy get` shows why",
                inherited.join(", ")
            ));
        } else if !has_grants {
            note(
                "warning: the key has no role, so it can do only what a policy grants it; --role viewer lets a key read",
            );
        }
        Ok(())
    }

    fn body(self) -> Value {
        json!({
            "principal": self.principal,
            "roles": self.roles.iter().map(Grant::to_string).collect::<Vec<_>>(),
            "groups": self.groups,
            "attributes": BTreeMap::from_iter(self.attributes),
            "description": self.description.unwrap_or_default(),
            "expiresInSeconds": self.expires_in_days.map(seconds),
        })
    }
}

async fn open_for_new_key(destination: &Destination) -> Result<RegistryClient, Failure> {
    let client = destination.open_or_create().await?;
    if let Destination::Data(place) = destination {
        Box::pin(warn_if_table_is_empty(place, &client)).await;
    }
    Ok(client)
}

/// Checks that an argument is the id of an API key, which keeps a whole key out of the URL and so out of logs. It is
/// not a value parser of clap, which would print the value in its error.
pub(crate) fn checked_id(id: &str) -> Result<&str, &'static str> {
    let is_id = id.len() == 16 && id.bytes().all(|digit| digit.is_ascii_hexdigit());
    is_id.then_some(id).ok_or("the id of a key is the 16 digits after rk_; `registrar keys list` shows it")
}

fn seconds(days: u32) -> u64 {
    u64::from(days) * 86_400
}

fn print_key(client: &RegistryClient, Whole { typed, json }: &Whole<Key<'_>>, output: Output) -> Result<(), Failure> {
    let key = typed.key.as_deref().ok_or("the response has no key; check the URL")?;
    if output.is_for_person() {
        return output.print(json, &with_properties(client, &typed.id, key));
    }
    output.print(json, &lines([key]))?;
    let id = lines([&typed.id]);
    note(&format!(
        "key {id} is shown only this once; for HTTP Basic the user is {id}, the password its last 64 digits"
    ));
    Ok(())
}

fn with_properties(client: &RegistryClient, id: &str, key: &str) -> String {
    let advice = "This key is shown only once. Commands read it from REGISTRAR_API_KEY, and Kafka clients from these properties:";
    let mut all = [key, "", advice, ""].map(String::from).to_vec();
    if let RegistryClient::Remote(_) = client {
        all.push(format!("schema.registry.url={}", client.name()));
    }
    all.push("basic.auth.credentials.source=USER_INFO".to_owned());
    all.push(format!("basic.auth.user.info={id}:{}", key.rsplit('_').next().unwrap_or(key)));
    lines(all)
}

/// The grants of the stored policy, which give keys further roles by their names and groups.
#[derive(Default)]
struct StoredGrants {
    grants: Grants,
    has_custom_policies: bool,
}

impl StoredGrants {
    /// Reads the stored policy. If that fails, it says so, and returns no grants.
    async fn read(client: &RegistryClient) -> Self {
        let read = client.call(calls::access::policy()).await.and_then(|policy| {
            Ok(Self { grants: Grants::parse(&policy.grants)?, has_custom_policies: !policy.cedar.trim().is_empty() })
        });
        or_noted("the grants of the stored policy", read)
    }

    /// Returns the roles that the policy grants to a key.
    fn of(&self, key: &Key<'_>) -> Vec<String> {
        let Some(principal) = Principal::new(AuthMethod::Key, &key.principal) else { return Vec::new() };
        let roles: BTreeSet<_> =
            self.grants.of(&principal.in_groups(key.groups.iter())).map(Grant::to_string).collect();
        roles.into_iter().collect()
    }
}

async fn print_list(client: &RegistryClient, output: Output) -> Result<(), Failure> {
    let Whole { typed, mut json } = client.call(calls::keys().whole()).await?;
    let stored = StoredGrants::read(client).await;
    let mut rows = vec![
        ["ID", "PRINCIPAL", "ROLES", "GROUPS", "CREATED", "EXPIRES", "LAST USED", "DESCRIPTION", "GRANTS"]
            .map(String::from),
    ];
    for (index, key) in typed.iter().enumerate() {
        json[index]["grants"] = stored.of(key).into();
        let [created, expires, last_used] = [Some(key.created), key.expires, key.last_used].map(day);
        let cells = [
            json!(key.id),
            json!(key.principal),
            json!(key.roles),
            json!(key.groups),
            created,
            expires,
            last_used,
            json!(key.description),
            json[index]["grants"].clone(),
        ];
        rows.push(cells.each_ref().map(plain));
    }
    output.print(&json, &table(&rows))?;
    if stored.has_custom_policies {
        note("custom policies may permit or forbid more; `registrar policy get` prints them");
    }
    Ok(())
}

/// Formats a time in milliseconds since 1970 as a day in UTC, such as `2026-01-31`. A time after the year 9999 stays a
/// number, and `None` becomes null.
fn day(millis: Option<u64>) -> Value {
    let time = millis.and_then(date_time);
    time.as_ref().and_then(|time| time.split_once('T')).map_or(json!(millis), |(day, _)| json!(day))
}
