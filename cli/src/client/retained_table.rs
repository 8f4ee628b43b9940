//! Warns if the DynamoDB table of a new AWS stack is empty, and names the tables with schemas that a deleted stack has
//! left behind.
//!
//! `CloudFormation` names a table `STACK-GlobalTable-RANDOM`, and keeps it when the stack is deleted. A new stack gets
//! a new table, which has none of the old ids, so consumers could not read old records. The old API keys do not work
//! there, so `keys create --table` is the command that its operator runs before any client can register.

use super::direct::DirectTransport;
use crate::failure::Failure;
use crate::output::note;
use registrar_client::{RegistryClient, Transport, calls};
use registrar_server::{DataLocation, TableSetup};

/// The texts that follow the stack's name in the name of a table that `CloudFormation` has created. They hold the
/// table's logical id in `template.yaml`, and the id that it had in the first release.
const LOGICAL_IDS: [&str; 2] = ["-GlobalTable-", "-Table-"];

/// Warns if a DynamoDB table has no schemas, and names the tables with schemas that an earlier stack of the same name
/// has left behind. Errors are only printed, because this search must not keep an operator from creating a key.
pub(crate) async fn warn_if_table_is_empty(place: &DataLocation, client: &RegistryClient) {
    let DataLocation::Table { name, endpoint, region, .. } = place else { return };
    match has_schemas(client).await {
        Ok(true) => return,
        Ok(false) => note(&format!(
            "table {name} has no schemas, so it starts a new sequence of ids; to continue the registry of a deleted \
             stack, deploy with ExistingTable set to the table that it has left"
        )),
        Err(failure) => {
            return note(&format!("warning: cannot tell whether table {name} has schemas: {}", failure.message));
        }
    }

    let Some(stack) = stack_name(name) else { return };
    let list_tables =
        async { TableSetup::connect(name, endpoint.clone(), region.clone()).await?.list_others(stack).await };
    let tables = match list_tables.await {
        Ok(tables) => tables,
        Err(why) => return note(&format!("warning: cannot look for the table of an earlier stack: {why}")),
    };

    for table in tables.iter().filter(|table| stack_name(table) == Some(stack)) {
        let retained = DataLocation::Table {
            name: table.clone(),
            endpoint: endpoint.clone(),
            region: region.clone(),
            create: false,
        };
        match table_has_schemas(&retained).await {
            Ok(false) => {}
            Ok(true) => {
                note(&format!(
                    "warning: an earlier stack {stack} has left table {table}, which has schemas; the new table does \
                     not know their ids"
                ));
                let region = region.as_ref().map(|region| format!(" --region {region}")).unwrap_or_default();
                note(&format!(
                    "to use those schemas and their API keys, run: sam deploy --stack-name {stack}{region} \
                     --parameter-overrides ExistingTable={table}"
                ));
            }
            Err(failure) => {
                note(&format!("warning: table {table} of an earlier stack may have schemas: {}", failure.message));
            }
        }
    }
}

fn stack_name(table: &str) -> Option<&str> {
    LOGICAL_IDS.iter().find_map(|id| table.rsplit_once(id)).map(|(stack, _)| stack)
}

/// Whether a table has any schemas. It is opened as a read-only replica, so that nothing is written to a table that the
/// user has not named.
async fn table_has_schemas(place: &DataLocation) -> Result<bool, Failure> {
    let store = Box::pin(place.open(0, true)).await.map_err(|error| error.to_string())?.store;
    has_schemas(&RegistryClient::InProcess(Box::new(DirectTransport::over(store, place)?))).await
}

async fn has_schemas(client: &RegistryClient) -> Result<bool, Failure> {
    let first_subject = calls::subjects().with("subjectPrefix", ":*:").flag("deleted", true).with("limit", 1);
    Ok(!client.call(first_subject).await?.is_empty())
}
