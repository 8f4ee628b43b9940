//! Connects to a DynamoDB table at startup: loads the AWS credentials and CA certificates, and creates the table if
//! that is wanted.

use crate::credentials::{RenewedCredentials, SOURCE_TIMEOUT};
use crate::trace::traced;
use crate::{AwsProfile, PlaceError};
use aws_credential_types::Credentials;
use aws_credential_types::credential_fn::provide_credentials_fn;
use aws_credential_types::provider::error::CredentialsError;
use aws_credential_types::provider::{ProvideCredentials, SharedCredentialsProvider};
use registrar_aws::{AwsIdentity, data_keys};
use registrar_dynamodb::{AwsEndpoint, CaCertificates, Connection, DynamoDb, default_region, is_missing_table};
use registrar_net::ClientOptions;
use registrar_net::aws::{EndedSignIn, root_cause};
use registrar_store::{Deadline, Keyring, Runtime, Store, StoreError, TimeLimit};
use std::sync::Arc;
use std::time::Duration;

/// The time limit for one round of waiting until a new DynamoDB table is active. A line is logged between two rounds.
const ROUND: Duration = Duration::from_secs(15);

/// A client for a DynamoDB table, with the AWS credentials and the region with which its calls are signed.
pub(crate) struct ConnectedTable {
    pub(crate) table: DynamoDb,
    pub(crate) credentials: RenewedCredentials,
    region: String,
}

/// Returns a client for a DynamoDB table. The credentials, and a region or endpoint that is not given, come from the
/// sources that the AWS command line uses.
pub(crate) async fn connect(
    table: &str,
    endpoint: Option<String>,
    region: Option<String>,
) -> Result<ConnectedTable, PlaceError> {
    let certificates =
        CaCertificates::from_environment(|name| std::env::var(name).ok()).map_err(PlaceError::CaBundle)?;
    let options = ClientOptions::new(certificates.trust(), SOURCE_TIMEOUT);
    let profile = AwsProfile::find(None).await?;
    for warning in &profile.warnings {
        tracing::warn!("{warning}");
    }
    let config = profile.load_config(options.clone(), region).await;
    let region = config.region().map_or_else(default_region, ToString::to_string);

    // The sources of credentials need the region too, to assume a role.
    let of_source = region.clone();
    let source = provide_credentials_fn(move || load_credentials(profile.clone(), options.clone(), of_source.clone()));
    let credentials = RenewedCredentials::start(SharedCredentialsProvider::new(source)).await;
    let credentials = credentials.map_err(|error| match EndedSignIn::among(&error) {
        Some(ended) => PlaceError::EndedSignIn(ended.to_string()),
        None => PlaceError::NoCredentials { cause: root_cause(&error) },
    })?;

    let connection = Connection {
        table: table.to_owned(),
        endpoint: AwsEndpoint::from_sdk("dynamodb", &config).unless(endpoint),
        region: Some(region.clone()),
        credentials: Some(SharedCredentialsProvider::new(credentials.clone())),
        pool: certificates.pool_with_proxy(),
        http_client: None,
    };
    Ok(ConnectedTable { table: DynamoDb::connect(connection, &Runtime::system()), credentials, region })
}

/// Loads AWS credentials from the SDK's chain of sources. Each call builds the chain anew, because a chain reads the
/// profile files only once.
async fn load_credentials(
    profile: AwsProfile,
    options: ClientOptions,
    region: String,
) -> Result<Credentials, CredentialsError> {
    let chain = profile.load_config(options, Some(region)).await.credentials_provider();
    chain.ok_or_else(CredentialsError::not_loaded_no_source)?.provide_credentials().await
}

/// Decrypts `REGISTRAR_KMS_DATA_KEYS` with KMS, as the Lambda functions do, using the table's credentials and region.
pub(crate) async fn data_keys(connected: &ConnectedTable, store: &Store) -> Result<Keyring, PlaceError> {
    let variable = |name: &str| std::env::var(name).ok().filter(|value| !value.is_empty());
    if variable(data_keys::VARIABLE).is_none() {
        return Ok(Keyring::default());
    }

    let identity = AwsIdentity { credentials: connected.credentials.current(), region: Some(connected.region.clone()) };
    Ok(data_keys::read(store, &identity, &variable).await?.keyring)
}

/// Sends test calls to the DynamoDB table every second while it is or may be down, to learn whether it responds. The
/// loop never ends. The calls may overlap, since a table that comes back may be slow.
pub(crate) async fn keep_probing(store: Store) {
    loop {
        tokio::time::sleep(Duration::from_secs(1)).await;
        let store = store.clone();
        tokio::spawn(async move { store.probe_if_failing().await });
    }
}

/// Creates the DynamoDB table if a read shows that it is missing. So a process needs no permission to create a table
/// that exists already.
pub(crate) async fn create_if_missing(table: &DynamoDb) -> Result<(), StoreError> {
    let store = Store::new(traced(Arc::new(table.clone())), Runtime::system());
    match store.check_layout(false).await {
        Err(error) if is_missing_table(&error) => create(&store, async || table.is_being_created().await).await,
        // The table exists. The caller judges its layout.
        Ok(()) | Err(StoreError::Broken(_)) => Ok(()),
        Err(error) => Err(error),
    }
}

/// Creates the table and waits until it is active. The wait has no limit while DynamoDB says that it is creating it.
async fn create(store: &Store, is_being_created: impl AsyncFn() -> bool) -> Result<(), StoreError> {
    let round = async || store.for_request(&Deadline::new(TimeLimit::Within(ROUND))).create_table().await;
    tracing::info!("creating the table, and waiting until it is active");
    let mut outcome = round().await;
    let mut may_wait = true;
    while may_wait && matches!(outcome, Err(StoreError::Exhausted(_))) {
        // One more round follows a "no": the table may have become active after the last round.
        may_wait = is_being_created().await;
        tracing::info!("still waiting for the table");
        outcome = round().await;
    }
    outcome.inspect(|()| tracing::info!("the table is active"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use registrar_embedded::MemoryTable;
    use registrar_harness::instant_runtime;
    use registrar_store::table::{AttemptError, ObservedTable, Observer, Operation, TableCall};
    use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed};

    /// Keeps a table from being ready while the flag is set.
    #[derive(Debug)]
    struct Creating(Arc<AtomicBool>);

    impl Observer for Creating {
        fn around<'a, T: Send + 'a>(&'a self, operation: Operation, call: TableCall<'a, T>) -> TableCall<'a, T> {
            let is_busy = operation == Operation::Ready && self.0.load(Relaxed);
            if is_busy { Box::pin(async { Err(AttemptError::Busy("not yet".to_owned())) }) } else { call }
        }
    }

    fn unready() -> (Store, Arc<AtomicBool>) {
        let flag = Arc::new(AtomicBool::new(true));
        let table =
            ObservedTable { table: Arc::new(MemoryTable::new().unwrap()), observer: Creating(Arc::clone(&flag)) };
        (Store::new(Arc::new(table), instant_runtime(1)), flag)
    }

    #[tokio::test]
    async fn a_creation_may_take_forty_rounds() {
        let (store, flag) = unready();
        let rounds = AtomicUsize::new(0);
        let is_being_created = async || {
            flag.store(rounds.fetch_add(1, Relaxed) < 40, Relaxed);
            flag.load(Relaxed)
        };
        assert_eq!(create(&store, is_being_created).await, Ok(()));
        assert_eq!(rounds.load(Relaxed), 41);
    }

    #[tokio::test]
    async fn the_wait_ends_if_the_table_is_not_being_created() {
        assert!(matches!(create(&unready().0, async || false).await, Err(StoreError::Exhausted(_))));
    }
}
