//! Tests that each condition (guard) on a transaction is necessary. In each test, another writer commits between an
//! operation's reads and its commit. The result must be right with the guard, and wrong without it.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

use registrar_harness::schemas::{
    associate, association, number, own_subject, record, referring, register, request, subject,
};
use registrar_harness::{InMemory, Point, TestTable, instant_runtime};
use registrar_model::{ConfigUpdate, Level, SchemaId, Update};
use registrar_registry::{
    DeniedOperation, RegisterOptions, Registered, Registry, RegistryError, SchemaRequest, Settings,
};
use registrar_store::GuardName;
use registrar_store::table::Operation;

const TRANSACT: Operation = Operation::Commit;

/// A table, a registry that may lack a guard, and a registry with all guards.
struct Stage {
    at: InMemory,
    slow: Registry,
    fast: Registry,
}

impl Stage {
    async fn new(table: TestTable, dropped: Option<GuardName>) -> Self {
        let at = table.registry(instant_runtime(1)).await;
        let slow = Registry::new(at.store.clone().without_guards(dropped), Settings::default());
        let fast = at.registry.clone();
        Self { at, slow, fast }
    }

    /// Runs `slow` up to its `n`th transaction, then all of `fast`, then the rest of `slow`.
    async fn between<S, F>(&self, n: usize, slow: impl Future<Output = S>, fast: impl Future<Output = F>) -> (S, F) {
        self.before(TRANSACT, n, slow, fast).await
    }

    /// The same, up to the moment at which a registration draws its id.
    async fn before_pins<S, F>(&self, slow: impl Future<Output = S>, fast: impl Future<Output = F>) -> (S, F) {
        self.before(Operation::Update, 1, slow, fast).await
    }

    async fn before<S, F>(
        &self,
        call: Operation,
        n: usize,
        slow: impl Future<Output = S>,
        fast: impl Future<Output = F>,
    ) -> (S, F) {
        let mut stop = self.at.faults.stop_at_nth(call, n, Point::Before);
        let fast = async {
            stop.reached().await;
            let done = fast.await;
            stop.release();
            done
        };
        // Boxed, because a test thread has a small stack and debug builds make large futures.
        tokio::join!(Box::pin(slow), Box::pin(fast))
    }
}

/// Two records that are incompatible at every level but NONE.
fn typed(kind: &str) -> String {
    format!(r#"{{"type":"record","name":"Reading","fields":[{{"name":"{kind}","type":"{kind}"}}]}}"#)
}

fn level(level: Level) -> ConfigUpdate {
    ConfigUpdate { level: Update::Set(level), ..ConfigUpdate::default() }
}

async fn hold(registry: &Registry) -> Result<Registered, RegistryError> {
    hold_of(registry, "t").await
}

async fn hold_of(registry: &Registry, target: &str) -> Result<Registered, RegistryError> {
    Box::pin(registry.register(&subject("holder"), referring(target), &RegisterOptions::default())).await
}

/// Soft-deletes the subject, then deletes it permanently.
async fn purge(registry: &Registry, name: &str) {
    Box::pin(registry.delete_subject(&subject(name), false)).await.unwrap();
    Box::pin(registry.delete_subject(&subject(name), true)).await.unwrap();
}

/// Returns what is wrong with the answers of the schedule for `guard`. The audit checks the table.
async fn schedule(guard: GuardName, stage: &Stage) -> Option<String> {
    let Stage { slow, fast, .. } = stage;
    let (s, t) = (subject("s"), subject("t"));
    match guard {
        GuardName::HeadRevision => {
            let answers =
                stage.between(1, register(slow, "s", typed("int")), register(fast, "s", typed("bytes"))).await;
            unless(matches!(answers, (Err(RegistryError::Incompatible(..)), Ok(_))), &answers)
        }
        GuardName::SettingsRevision => {
            fast.set_config(None, level(Level::None)).await.unwrap();
            register(fast, "s", typed("bytes")).await.unwrap();
            let answers =
                stage.between(1, register(slow, "s", typed("int")), fast.set_config(None, level(Level::Full)));
            let answers = answers.await;
            unless(matches!(answers, (Err(RegistryError::Incompatible(..)), Ok(_))), &answers)
        }
        GuardName::FingerprintAbsent => {
            let (a, b) = stage.between(1, register(slow, "s", record(1)), register(fast, "t", record(1))).await;
            let ids = (a.unwrap().id, b.unwrap().id);
            unless(ids.0 == ids.1, &ids)
        }
        GuardName::FingerprintSeen => {
            register(fast, "t", record(1)).await.unwrap();
            let anew = async {
                purge(fast, "t").await;
                register(fast, "t", record(1)).await.unwrap().id
            };
            let (a, b) = stage.between(1, register(slow, "s", record(1)), anew).await;
            let ids = (a.unwrap().id, b);
            unless(ids.0 == ids.1, &ids)
        }
        GuardName::FingerprintUses => {
            register(fast, "t", record(1)).await.unwrap();
            fast.delete_version(&t, number(1), false).await.unwrap();
            let answers =
                stage.between(1, slow.delete_version(&t, number(1), true), register(fast, "s", record(1))).await;
            unless(matches!(answers, (Ok(_), Ok(_))), &answers)
        }
        GuardName::IdAbsent => {
            fast.set_mode(Some(&t), Update::Set("IMPORT".to_owned()), false).await.unwrap();
            let import = SchemaRequest { id: SchemaId::new(1), version: 1, ..request(record(2)) };
            let options = RegisterOptions::default();
            let answers = stage.between(1, register(slow, "s", record(1)), fast.register(&t, import, &options)).await;
            unless(matches!(&answers, (Ok(a), Ok(b)) if a.id != b.id), &answers)
        }
        GuardName::TargetLive => {
            register(fast, "t", record(1)).await.unwrap();
            let answers = stage.before_pins(hold(slow), fast.delete_version(&t, number(1), false)).await;
            unless(matches!(answers, (Err(RegistryError::InvalidSchema(_)), Ok(_))), &answers)
        }
        GuardName::TargetSubjectKept => {
            register(fast, "t", record(1)).await.unwrap();
            let answers = stage.before_pins(hold(slow), fast.delete_subject(&t, false)).await;
            unless(matches!(answers, (Err(RegistryError::InvalidSchema(_)), Ok(_))), &answers)
        }
        GuardName::VersionRefs => {
            register(fast, "t", record(1)).await.unwrap();
            let answers = stage.between(1, slow.delete_version(&t, number(1), false), hold(fast)).await;
            unless(matches!(answers, (Err(RegistryError::Referenced(..)), Ok(_))), &answers)
        }
        GuardName::SubjectRefs => {
            register(fast, "t", record(1)).await.unwrap();
            let answers = stage.between(1, slow.delete_subject(&t, false), hold(fast)).await;
            unless(matches!(answers, (Err(RegistryError::Referenced(..)), Ok(_))), &answers)
        }
        GuardName::VersionRevision => {
            // Another subject keeps the id in use. Otherwise the other guards would notice.
            register(fast, "t", record(1)).await.unwrap();
            register(fast, "s", record(1)).await.unwrap();
            fast.delete_subject(&s, false).await.unwrap();
            // The second transaction of a permanent delete sweeps. A registration before it has already swept.
            let answers = stage.between(2, slow.delete_subject(&s, true), register(fast, "s", record(1))).await;
            unless(matches!(answers, (Ok(_), Ok(_))), &answers)
        }
        GuardName::PurgeRevision => {
            register(fast, "s", record(1)).await.unwrap();
            fast.delete_subject(&s, false).await.unwrap();
            // The third transaction ends the sweep. Before it, another permanent delete begins and dies before its own
            // sweep.
            let again = async {
                register(fast, "s", record(2)).await.unwrap();
                fast.delete_subject(&s, false).await.unwrap();
                let mut stop = stage.at.faults.stop_at_nth(TRANSACT, 2, Point::Before);
                tokio::select! {
                    _ = fast.delete_subject(&s, true) => false,
                    () = stop.reached() => true,
                }
            };
            let (answer, died) = stage.between(3, slow.delete_subject(&s, true), again).await;
            // The next writer sweeps.
            register(fast, "s", record(3)).await.unwrap();
            unless(answer.is_ok() && died, &(answer, died))
        }
        GuardName::ContextUnused => Box::pin(delete_of_a_context(stage)).await,
        // The other guards have no schedule of this kind.
        _ => None,
    }
}

/// The same for associations and the guards that protect them.
async fn association_schedule(guard: GuardName, stage: &Stage) -> Option<String> {
    let Stage { slow, fast, .. } = stage;
    let own = own_subject("x");
    let weak = association("x", "value", Some("s"), None);
    let strong = association("x", "value", None, Some(record(1)));
    match guard {
        GuardName::HeadRevision => {
            register(fast, "s", record(1)).await.unwrap();
            let answers = stage.between(1, associate(slow, &weak), fast.delete_subject(&subject("s"), false)).await;
            unless(matches!(answers, (Err(RegistryError::NoActiveVersion(_)), Ok(_))), &answers)
        }
        GuardName::SettingsRevision => {
            register(fast, "s", record(1)).await.unwrap();
            let read_only = fast.set_mode(None, Update::Set("READONLY".to_owned()), false);
            let answers = stage.between(1, associate(slow, &weak), read_only).await;
            unless(
                matches!(answers, (Err(RegistryError::Denied(DeniedOperation::ReadOnlyAssociation(_))), Ok(()))),
                &answers,
            )
        }
        GuardName::ResourceSeen => {
            register(fast, "s", record(1)).await.unwrap();
            register(fast, "t", record(1)).await.unwrap();
            let key = association("x", "key", Some("t"), None);
            let answers = stage.between(1, associate(slow, &weak), associate(fast, &key)).await;
            unless(matches!(answers, (Ok(()), Ok(()))), &answers)
        }
        GuardName::TargetNotStrong => {
            register(fast, &own, record(1)).await.unwrap();
            let answers = stage.before_pins(hold_of(slow, &own), associate(fast, &strong)).await;
            unless(
                matches!(answers, (Err(RegistryError::Denied(DeniedOperation::StronglyAssociated(_))), Ok(()))),
                &answers,
            )
        }
        GuardName::SubjectRefs => {
            register(fast, &own, record(1)).await.unwrap();
            let answers = stage.between(1, associate(slow, &strong), hold_of(fast, &own)).await;
            unless(matches!(answers, (Err(RegistryError::SubjectReferenced(_)), Ok(_))), &answers)
        }
        _ => None,
    }
}

async fn delete_of_a_context(stage: &Stage) -> Option<String> {
    let Stage { slow, fast, .. } = stage;
    register(fast, ":.c:s", record(1)).await.unwrap();
    purge(fast, ":.c:s").await;
    let context = subject(":.c:s").context().clone();
    // The second transaction removes the record, after the context was found empty.
    let answers = stage.between(2, slow.delete_context(&context), register(fast, ":.c:s", record(2))).await;
    let refused = matches!(answers, (Err(RegistryError::ContextNotEmpty(_)), Ok(_)));
    unless(refused && fast.contexts().await.unwrap().contains(&context), &answers)
}

fn unless(right: bool, answers: &impl std::fmt::Debug) -> Option<String> {
    (!right).then(|| format!("answers {answers:?}"))
}

/// Which table of schedules a guard belongs to.
#[derive(Clone, Copy, Debug)]
enum About {
    Schemas,
    Associations,
}

/// Returns everything that is wrong after the schedule.
async fn wrong(table: TestTable, about: About, guard: GuardName, dropped: Option<GuardName>) -> Vec<String> {
    let stage = Stage::new(table, dropped).await;
    let answers = match about {
        About::Schemas => Box::pin(schedule(guard, &stage)).await,
        About::Associations => Box::pin(association_schedule(guard, &stage)).await,
    };
    assert_eq!(stage.at.faults.left(), 0, "{guard:?}: the schedule did not take place");
    let subjects = ["s", "t", "holder", ":.c:s", &own_subject("x")].map(subject);
    answers.into_iter().chain(stage.at.audit.violations(&subjects).await).collect()
}

async fn check(table: TestTable, about: About, guard: GuardName) {
    let with = wrong(table, about, guard, None).await;
    let without = wrong(table, about, guard, Some(guard)).await;
    assert!(with.is_empty(), "{about:?} {guard:?}: {with:#?}");
    assert!(!without.is_empty(), "{about:?} {guard:?} is not missed");
}

async fn every_guard_of_associations_is_needed_and_enough(table: TestTable) {
    for guard in [
        GuardName::HeadRevision,
        GuardName::SettingsRevision,
        GuardName::ResourceSeen,
        GuardName::TargetNotStrong,
        GuardName::SubjectRefs,
    ] {
        check(table, About::Associations, guard).await;
    }
}

async fn every_guard_is_needed_and_enough(table: TestTable) {
    for guard in [
        GuardName::HeadRevision,
        GuardName::SettingsRevision,
        GuardName::FingerprintAbsent,
        GuardName::FingerprintSeen,
        GuardName::FingerprintUses,
        GuardName::IdAbsent,
        GuardName::TargetLive,
        GuardName::TargetSubjectKept,
        GuardName::VersionRefs,
        GuardName::SubjectRefs,
        GuardName::VersionRevision,
        GuardName::PurgeRevision,
        GuardName::ContextUnused,
    ] {
        check(table, About::Schemas, guard).await;
    }
}

/// A context is deleted during a registration. The registration checks the settings, which the delete has changed, so
/// it starts again and writes the context record once more.
async fn a_deleted_context_comes_back_with_a_registration(table: TestTable) {
    for (dropped, listed) in [(None, true), (Some(GuardName::SettingsRevision), false)] {
        let stage = Stage::new(table, dropped).await;
        let context = subject(":.c:s").context().clone();
        let delete = stage.fast.delete_context(&context);
        let (registered, deleted) = stage.between(1, register(&stage.slow, ":.c:s", record(1)), delete).await;
        registered.unwrap();
        deleted.unwrap();
        assert_eq!(stage.fast.contexts().await.unwrap().contains(&context), listed, "without {dropped:?}");
    }
}

registrar_harness::over_every_table!(
    every_guard_of_associations_is_needed_and_enough,
    every_guard_is_needed_and_enough,
    a_deleted_context_comes_back_with_a_registration
);
