//! Tests concurrent writers: many tasks on several threads share one table, whose consistency is checked afterwards.
//! Each task has a registry of its own, as a process has, so that only the table coordinates them.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

use std::collections::BTreeSet;

use registrar_harness::{InMemory, TestTable, instant_runtime};
use registrar_model::{ConfigUpdate, Level, Mode, Subject, SubjectPrefix, Update, VersionSpec};
use registrar_registry::{
    LookupOptions, PageRequest, RegisterOptions, Registered, Registry, RegistryError, Settings, SubjectFilter,
    VersionFilter, VersionOptions,
};
use registrar_store::table::Operation;
use tokio::task::JoinSet;

use registrar_harness::schemas::{number, record, referring, register, request, subject};

const WRITERS: usize = 24;

async fn registry(table: TestTable) -> InMemory {
    table.registry(instant_runtime(24)).await
}

/// The registry of another process.
fn process(at: &InMemory) -> Registry {
    at.registry_with(Settings::default())
}

#[track_caller]
fn assert_sound(violations: &[String]) {
    assert!(violations.is_empty(), "{violations:#?}");
}

async fn all<T: 'static + Send>(tasks: impl IntoIterator<Item = impl Future<Output = T> + Send + 'static>) -> Vec<T> {
    tasks.into_iter().collect::<JoinSet<T>>().join_all().await
}

async fn registered(registry: Registry, name: String, schema: String) -> Registered {
    register(&registry, &name, schema).await.unwrap()
}

async fn one_new_schema_registered_by_many_is_one_version(table: TestTable) {
    let at = registry(table).await;
    let answers = all((0..WRITERS).map(|_| registered(process(&at), "s".into(), record(1)))).await;
    let given: BTreeSet<_> = answers.iter().map(|answer| (answer.id, answer.version)).collect();
    assert_eq!((answers.len(), given.len()), (WRITERS, 1));
    assert_eq!(at.registry.versions(&subject("s"), VersionFilter::default()).await.unwrap(), [1]);
    assert_sound(&at.audit.violations(&[subject("s")]).await);
}

async fn many_schemas_into_one_subject_are_versions_without_gap(table: TestTable) {
    let at = registry(table).await;
    let answers = all((0..WRITERS).map(|i| registered(process(&at), "s".into(), record(i)))).await;
    let versions: BTreeSet<_> = answers.iter().map(|answer| answer.version.get()).collect();
    let ids: BTreeSet<_> = answers.iter().map(|answer| answer.id).collect();
    assert_eq!(versions.into_iter().collect::<Vec<_>>(), (1..=24).collect::<Vec<_>>());
    assert_eq!(ids.len(), WRITERS);
    for answer in answers {
        let spec = VersionSpec::Number(answer.version);
        let found = at.registry.version(&subject("s"), spec, &VersionOptions::default()).await;
        let found = found.unwrap();
        assert_eq!((found.id, found.content.text), (answer.id, answer.content.text));
    }
    assert_sound(&at.audit.violations(&[subject("s")]).await);
}

/// In one process, writers of a subject wait for its lock, so no commit fails and ids have no gaps.
async fn writers_of_one_process_do_not_overtake_each_other(table: TestTable) {
    let at = registry(table).await;
    let answers = all((0..WRITERS).map(|i| registered(at.registry.clone(), "s".into(), record(i)))).await;
    let calls = at.meter.take().calls;
    // The single writes are the id and the search hint.
    assert_eq!((calls[&Operation::Commit], calls[&Operation::Update]), (WRITERS, 2 * WRITERS), "{calls:?}");
    let mut ids: Vec<_> = answers.iter().map(|answer| answer.id.get()).collect();
    ids.sort_unstable();
    assert!(ids.into_iter().eq(1..=24));
    assert_sound(&at.audit.violations(&[subject("s")]).await);
}

async fn one_new_schema_into_many_subjects_has_one_id(table: TestTable) {
    let at = registry(table).await;
    let names: Vec<String> = (0..WRITERS).map(|i| format!("s{i}")).collect();
    let answers = all(names.iter().map(|name| registered(process(&at), name.clone(), record(1)))).await;
    let given: BTreeSet<_> = answers.iter().map(|answer| (answer.id, answer.version.get())).collect();
    assert_eq!(given.len(), 1);
    let subjects: Vec<Subject> = names.iter().map(|name| subject(name)).collect();
    assert_sound(&at.audit.violations(&subjects).await);
}

/// Of two incompatible schemas one must be refused, in whichever order they arrive.
async fn of_incompatible_schemas_one_is_accepted(table: TestTable) {
    for round in 0..20 {
        let at = table.registry(instant_runtime(round)).await;
        let typed = |kind: &str| {
            let text = format!(
                r#"{{"type":"record","name":"R","fields":[{{"name":"x","type":"{kind}"}},{{"name":"{kind}","type":"int"}}]}}"#
            );
            let registry = process(&at);
            async move { register(&registry, "s", text).await }
        };
        let answers = all(["int", "string", "boolean", "bytes"].map(typed)).await;
        let accepted = answers.iter().filter(|answer| answer.is_ok()).count();
        let incompatible =
            answers.iter().filter(|answer| matches!(answer, Err(RegistryError::Incompatible(..)))).count();
        assert_eq!((accepted, incompatible), (1, 3), "{answers:?}");
        assert_sound(&at.audit.violations(&[subject("s")]).await);
    }
}

/// An acknowledged compatibility level is obeyed by every registration that begins later.
async fn an_acknowledged_level_is_obeyed(table: TestTable) {
    let at = registry(table).await;
    let target = subject("s");
    let incompatible =
        |i: usize| format!(r#"{{"type":"record","name":"R","fields":[{{"name":"f{i}","type":"int"}}]}}"#);
    at.registry.set_config(Some(&target), level(Level::None)).await.unwrap();
    register(&at.registry, "s", incompatible(0)).await.unwrap();
    let racing: JoinSet<_> = (1..WRITERS)
        .map(|i| {
            let registry = process(&at);
            async move { register(&registry, "s", incompatible(i)).await }
        })
        .collect();
    at.registry.set_config(Some(&target), level(Level::Backward)).await.unwrap();
    let late = register(&at.registry, "s", incompatible(99)).await;
    assert!(matches!(late, Err(RegistryError::Incompatible(..))), "{late:?}");
    for answer in racing.join_all().await {
        assert!(matches!(answer, Ok(_) | Err(RegistryError::Incompatible(..))), "{answer:?}");
    }
    assert_sound(&at.audit.violations(&[target]).await);
}

fn level(level: Level) -> ConfigUpdate {
    ConfigUpdate { level: Update::Set(level), ..ConfigUpdate::default() }
}

const NAMES: [&str; 5] = ["a", "b", ":.ctx:a", ":.ctx:b", "holder"];

async fn racing_writers_of_all_kinds_leave_a_sound_table(table: TestTable) {
    for seed in 0..4 {
        let at = table.registry(instant_runtime(seed)).await;
        assert_sound(&race(&at, seed).await);
        let everywhere = SubjectPrefix::parse(":*:");
        let listed =
            at.registry.subjects(&everywhere, SubjectFilter::WithDeleted, &PageRequest::ALL).await.unwrap().items;
        assert!(listed.iter().all(|listed| NAMES.map(subject).contains(listed)));
    }
}

/// All kinds of writes at once, on few subjects in two contexts, with references and permanent deletes; then the audit.
/// Returns a text for each violation.
async fn race(at: &InMemory, seed: u64) -> Vec<String> {
    let writers = (0..8).map(|writer| {
        let registry = process(at);
        let dice = instant_runtime(seed * 100 + writer).entropy;
        async move {
            let mut failed = Vec::new();
            for _ in 0..25 {
                let roll = || usize::try_from(dice.next() >> 32).unwrap();
                let name = NAMES[roll() % (NAMES.len() - 1)];
                let done = one_step(&registry, name, roll(), roll()).await;
                if matches!(done, Err(RegistryError::Store(_))) {
                    failed.push(format!("{done:?}"));
                }
            }
            failed
        }
    });
    let mut wrong: Vec<String> = all(writers).await.into_iter().flatten().collect();
    wrong.extend(at.audit.violations(&NAMES.map(subject)).await);
    wrong
}

async fn one_step(registry: &Registry, name: &str, kind: usize, detail: usize) -> Result<(), RegistryError> {
    let target = subject(name);
    let version = number(1 + i64::try_from(detail % 4).unwrap());
    match kind % 16 {
        0..=5 => register(registry, name, record(detail % 6)).await.map(drop),
        6 => {
            let holder = subject("holder");
            registry.register(&holder, referring("a"), &RegisterOptions::default()).await.map(drop)
        }
        7 | 8 => registry.delete_version(&target, version, false).await.map(drop),
        9 => registry.delete_version(&target, version, true).await.map(drop),
        10 => registry.delete_subject(&target, false).await.map(drop),
        11 => registry.delete_subject(&target, true).await.map(drop),
        12 => registry.delete_subject(&subject("holder"), detail.is_multiple_of(2)).await.map(drop),
        13 => {
            let levels = [Level::None, Level::Backward, Level::FullTransitive];
            let scope = [None, Some(&target)][detail % 2];
            registry.set_config(scope, level(levels[detail % 3])).await.map(drop)
        }
        14 => {
            let mode = [Mode::ReadWrite, Mode::ReadOnly][usize::from(detail.is_multiple_of(4))];
            registry.set_mode(Some(&target), Update::Set(mode.name().to_owned()), false).await
        }
        _ => registry.lookup(&target, request(record(detail % 6)), &LookupOptions::default()).await.map(drop),
    }
}

registrar_harness::over_every_table!(; parallel one_new_schema_registered_by_many_is_one_version, many_schemas_into_one_subject_are_versions_without_gap, writers_of_one_process_do_not_overtake_each_other, one_new_schema_into_many_subjects_has_one_id, of_incompatible_schemas_one_is_accepted, an_acknowledged_level_is_obeyed, racing_writers_of_all_kinds_leave_a_sound_table);
