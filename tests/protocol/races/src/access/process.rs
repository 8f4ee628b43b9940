//! A closed service. Its clients share what it remembers of key and policy, and each has turns of its own.

use std::net::{IpAddr, Ipv4Addr};
use std::sync::Arc;

use http::Request;
use registrar_harness::{InMemory, TestKey, instant_runtime};
use registrar_http::{AccessMode, AuthOptions, HttpOptions, HttpService, Peer, service};
use registrar_registry::{Registry, RegistryError, Rotation, Settings};
use registrar_store::table::{
    Consistency, Item, Page, PrimaryKey, Range, ReadOutcome, Table, TableCall, Transaction, TransactionOutcome, Write,
};
use registrar_store::{PolicyItem, ProtocolGuard, Store};

use super::act::{Act, Asked, Granted, Told};
use super::scenario::AccessScenario;
use crate::turns::Turns;

const PROXY: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);

tokio::task_local! {
    static TURNS: Arc<dyn Table>;
}

/// Runs a client whose calls wait for these turns.
pub(super) fn over(turns: Turns, client: impl Future<Output = ()>) -> impl Future<Output = ()> {
    TURNS.scope(Arc::new(turns), client)
}

#[derive(Clone)]
pub(super) struct Process {
    registry: Registry,
    service: HttpService,
}

impl Process {
    /// Writes the key and the first policy, and starts the processes.
    pub(super) async fn start_all(
        world: &InMemory,
        scenario: &AccessScenario,
        dropped: Option<ProtocolGuard>,
    ) -> Vec<Self> {
        world.registry.create_key(&key(0).item(&[])).await.unwrap();
        world.registry.set_policy(&policy(scenario.granted), None).await.unwrap();
        let mut processes = Vec::new();
        for (is_warm, seed) in scenario.warm.into_iter().zip(1_000..) {
            let store = Store::new(Arc::new(ByClient(world.table())), instant_runtime(seed));
            let registry = Registry::new(store.without(dropped), Settings { search: false, ..Settings::default() });
            let auth =
                AuthOptions { mode: Some(AccessMode::Keys), proxies: vec![PROXY.into()], ..AuthOptions::default() };
            let process =
                Self { service: service(registry.clone(), HttpOptions { auth, ..HttpOptions::default() }), registry };
            if is_warm {
                process.ask(Asked::Types, Some(0), "").await;
                process.ask(Asked::Types, None, "").await;
            }
            processes.push(process);
        }
        processes
    }

    /// Changes go to the registry, because the routes draw secrets that no seed repeats.
    pub(super) async fn perform(&self, act: Act, context: &str) -> Told {
        let changed = match act {
            Act::Ask(asked, secret) => return self.ask(asked, secret, context).await,
            Act::Rotate { secret, has_grace } => {
                let rotation =
                    Rotation { secret: key(secret).hash(), grace: has_grace.then_some(u64::MAX), expires: None };
                self.registry.rotate_key(key(0).id, rotation).await.map(|key| Told::Number(key.revision))
            }
            Act::Revoke => self.registry.revoke_key(key(0).id).await.map(|()| Told::Revoked),
            Act::SetPolicy(granted) => self.registry.set_policy(&policy(granted), None).await.map(Told::Number),
        };
        match changed {
            Ok(told) => told,
            Err(RegistryError::KeyNotFound) => Told::NoKey,
            Err(error) => Told::Failed(format!("{error:?}")),
        }
    }

    pub(super) async fn ask(&self, asked: Asked, secret: Option<u8>, context: &str) -> Told {
        let (request, body) = match asked {
            Asked::Types => (Request::get("/schemas/types"), String::new()),
            Asked::Config => (Request::get("/config"), String::new()),
            Asked::Contexts => (Request::get("/contexts"), String::new()),
            Asked::Register => {
                (Request::post(format!("/subjects/:{context}:s/versions")), r#"{"schema":"\"int\""}"#.to_owned())
            }
            Asked::CreateContext => {
                (Request::post("/contexts"), format!(r#"{{"name":"{context}","description":"new"}}"#))
            }
        };
        let request = match secret {
            Some(secret) => request.header("x-api-key", key(secret).header()),
            None => {
                request.header("x-forwarded-user", "ann").extension(Peer { address: Some(PROXY), ..Peer::default() })
            }
        };
        let request = request.header("content-type", "application/json").body(body.into()).unwrap();
        let answer = Box::pin(self.service.respond(request)).await;
        match (answer.status().as_u16(), &answer.body()[..]) {
            (401, _) => Told::Unknown,
            (403, _) | (200, b"[]") => Told::Denied,
            (200..300, _) => Told::Permitted,
            _ => Told::Failed(format!("{:?}", answer.body())),
        }
    }
}

const fn key(secret: u8) -> TestKey {
    TestKey::new(1, secret)
}

fn policy(granted: Granted) -> PolicyItem {
    let grants = match granted {
        Granted::Nothing => "{}",
        Granted::Viewer => r#"{"*":["viewer"]}"#,
        Granted::Operator => r#"{"*":["operator"]}"#,
    };
    PolicyItem { grants: grants.to_owned(), ..PolicyItem::default() }
}

/// Hands each call to the turns of its client. Before and after the race it goes straight to this table.
#[derive(Debug)]
struct ByClient(Arc<dyn Table>);

impl ByClient {
    fn table(&self) -> Arc<dyn Table> {
        TURNS.try_with(Arc::clone).unwrap_or_else(|_| Arc::clone(&self.0))
    }
}

impl Table for ByClient {
    fn read<'a>(&'a self, addresses: &'a [PrimaryKey], consistency: Consistency) -> TableCall<'a, Vec<ReadOutcome>> {
        Box::pin(async move { self.table().read(addresses, consistency).await })
    }

    fn range<'a>(&'a self, range: &'a Range, consistency: Consistency) -> TableCall<'a, Page> {
        Box::pin(async move { self.table().range(range, consistency).await })
    }

    fn commit<'a>(&'a self, transaction: &'a Arc<Transaction>) -> TableCall<'a, TransactionOutcome> {
        Box::pin(async move { self.table().commit(transaction).await })
    }

    fn update<'a>(&'a self, write: &'a Arc<Write>) -> TableCall<'a, Option<Item>> {
        Box::pin(async move { self.table().update(write).await })
    }
}
