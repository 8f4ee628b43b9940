//! The same calls to DynamoDB and to the embedded table give the same verdicts and items. That makes two kinds of table safe.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

use std::collections::BTreeMap;
use std::io::Write as _;
use std::mem::discriminant;
use std::path::Path;
use std::sync::Arc;

use fastrand::Rng;
use registrar_embedded::{CachedTable, FolderTable, ItemCache};
use registrar_harness::{TestTable, instant_runtime};
use registrar_store::table::Consistency::Strong;
use registrar_store::table::{
    AttemptError, Change, Condition, Edit, Item, PrimaryKey, Range, Table, Transaction, Value, Write,
};
use registrar_store::{Key, Plan, PlanName, StoreError};

const PARTITIONS: [&str; 2] = ["p", "p#"];
/// Keys that are prefixes of each other, and keys that SQL patterns, case or UTF-16 would put elsewhere.
const SORT_KEYS: [&str; 12] =
    ["!", "#", "V", "V#", "V#1", "V#1#2", "V#10", "v#1", "V%", "V#\u{FFFD}", "V#\u{1F600}", "V#\u{10FFFF}x"];
const NAMES: [&str; 3] = ["a", "b", "ab"];
const CALLS: usize = 5_000;

/// DynamoDB first; then the embedded table in memory, in a folder, and in a folder behind a cache that is too small.
async fn tables(test: &str) -> [Arc<dyn Table>; 4] {
    let folder = |name: &str| {
        let dir = Path::new(env!("CARGO_TARGET_TMPDIR")).join(test).join(name);
        let _ = std::fs::remove_dir_all(&dir);
        Arc::new(FolderTable::open(&dir).unwrap())
    };
    [
        TestTable::DynamoDb.registry(instant_runtime(1)).await.table(),
        TestTable::Embedded.registry(instant_runtime(1)).await.table(),
        folder("plain"),
        Arc::new(CachedTable { table: folder("cached"), cache: Arc::new(ItemCache::new(4_000)) }),
    ]
}

#[derive(Debug)]
enum Ask {
    Read(Vec<PrimaryKey>),
    Range(Range),
    Commit(Arc<Transaction>),
    Update(Arc<Write>),
}

impl Ask {
    fn random(random: &mut Rng) -> Self {
        match random.u8(..4) {
            0 => Self::Read(addresses(random)),
            1 => Self::Range(range(random)),
            2 => {
                let writes = addresses(random).into_iter().map(|address| write(random, address, 6)).collect();
                Self::Commit(Arc::new(Transaction { writes, token: random.u128(..) }))
            }
            _ => {
                let address = addresses(random).remove(0);
                Self::Update(Arc::new(write(random, address, 3)))
            }
        }
    }

    /// The answer as a text; of an error only its kind.
    async fn of(&self, table: &dyn Table) -> String {
        let answer = match self {
            Self::Read(addresses) => table.read(addresses, Strong).await.map(|found| format!("read {found:?}")),
            Self::Range(range) => Ok(format!("range {:?}", pages(table, range.clone()).await.concat())),
            Self::Commit(transaction) => table.commit(transaction).await.map(|outcome| format!("{outcome:?}")),
            Self::Update(write) => {
                table.update(write).await.map(|item| item.map_or("refused".into(), |item| format!("updated {item:?}")))
            }
        };
        answer.unwrap_or_else(|fault| match fault {
            AttemptError::Permanent(error) => format!("error {:?}", discriminant(&error)),
            other => panic!("{other:?}"),
        })
    }
}

async fn pages(table: &dyn Table, mut range: Range) -> Vec<Vec<Item>> {
    let mut pages = Vec::new();
    loop {
        let page = table.range(&range, Strong).await.unwrap();
        pages.push(page.items);
        if page.next.is_none() || range.limit.is_some() {
            return pages;
        }
        range.after = page.next;
    }
}

fn addresses(random: &mut Rng) -> Vec<PrimaryKey> {
    let mut all = PARTITIONS.map(|pk| SORT_KEYS.map(|sk| PrimaryKey { pk: pk.into(), sk: sk.into() })).concat();
    random.shuffle(&mut all);
    all.truncate(random.usize(1..5));
    all
}

fn range(random: &mut Rng) -> Range {
    let PrimaryKey { pk, sk } = addresses(random).remove(0);
    let prefix: String = sk.chars().take(random.usize(..5)).collect();
    let limit = random.choice([None, Some(1), Some(1), Some(3)]).unwrap();
    Range { pk, prefix, after: (random.u8(..3) == 0).then_some(sk), backward: random.bool(), limit }
}

/// The first three kinds are puts and updates.
fn write(random: &mut Rng, address: PrimaryKey, kinds: u8) -> Write {
    let count = random.usize(1..=NAMES.len());
    let names = random.choose_multiple(NAMES, count).into_iter();
    let change = match random.u8(..kinds) {
        0 => Change::Put(names.skip(1).map(|name| (name, value(random))).collect()),
        1 | 2 => Change::Update(names.map(|name| edit(random, name)).collect()),
        3 => Change::Check,
        _ => Change::Delete,
    };
    let conditions = (0..random.choice([0, 0, 0, 1, 1, 2]).unwrap()).map(|_| test(random)).collect();
    Write { address, change, conditions }
}

fn value(random: &mut Rng) -> Value<'static> {
    match random.u8(..10) {
        0 => Value::Text(random.choice(["", "1", "ü"]).unwrap().into()),
        1 => Value::Binary(vec![b'1'; random.usize(..2)].into()),
        2 | 3 => Value::Flag(random.bool()),
        4 => Value::Number(u64::MAX.into()),
        _ => Value::Number(random.i128(-1..3)),
    }
}

fn edit(random: &mut Rng, name: &'static str) -> Edit {
    match random.u8(..4) {
        0 => Edit::Remove(name),
        1 => Edit::Add(name, random.i64(-1..3)),
        _ => Edit::Set(name, value(random)),
    }
}

fn test(random: &mut Rng) -> Condition {
    let (name, number) = (random.choice(NAMES).unwrap(), random.u64(..3));
    match random.u8(..7) {
        0 => Condition::Absent,
        1 => Condition::Is(name, value(random)),
        2 => Condition::Counts(name, number),
        3 => Condition::Below(name, number),
        4 => Condition::NotReached(name, number),
        5 => Condition::Above(name, number),
        _ => Condition::Unset(name),
    }
}

#[tokio::test]
async fn random_plans_and_reads_get_equal_answers() {
    let [dynamodb, embedded @ ..] = tables("random").await;
    let mut random = Rng::with_seed(15);
    let whole = PARTITIONS.map(|pk| Ask::Range(Range::all(pk.into(), "")));
    let mut counts = BTreeMap::<String, usize>::new();
    for (call, ask) in (0..CALLS).map(|_| Ask::random(&mut random)).chain(whole).enumerate() {
        let expected = ask.of(&*dynamodb).await;
        for (number, table) in embedded.iter().enumerate() {
            assert_eq!(ask.of(&**table).await, expected, "call {call} of table {number}: {ask:?}");
        }
        *counts.entry(expected.split(' ').next().unwrap().to_lowercase()).or_default() += 1;
    }
    assert!(counts.len() == 7 && counts.values().all(|&count| count > 20), "every kind of answer: {counts:?}");
    // Past the capture of the test's output.
    writeln!(std::io::stdout(), "\nproof: {CALLS} random calls answered alike by both kinds of table: {counts:?}")
        .unwrap();
}

fn bytes(count: usize) -> Value<'static> {
    Value::Binary(vec![7; count].into())
}

#[tokio::test]
async fn a_page_ends_near_a_megabyte() {
    for table in tables("pages").await {
        for number in 10..35 {
            let address = PrimaryKey { pk: "p".into(), sk: number.to_string() };
            let write = Write { address, change: Change::Put(vec![("bd", bytes(100_000))]), conditions: vec![] };
            table.update(&Arc::new(write)).await.unwrap();
        }
        for backward in [false, true] {
            let pages = pages(&*table, Range { backward, ..Range::all("p".into(), "") }).await;
            let sizes: Vec<usize> = pages.iter().map(Vec::len).collect();
            assert!(sizes == [11, 11, 3] || sizes == [10, 10, 5], "{sizes:?}");
        }
    }
}

async fn the_limits_are_those_of_dynamodb(table: TestTable) {
    let at = table.registry(instant_runtime(1)).await;
    let put = |name: String, size| (Key::Namespace(name), Change::Put(vec![("bd", bytes(size))]));
    let many = |count: usize, size| (0..count).map(|number| put(number.to_string(), size)).collect::<Vec<_>>();
    let resource = |length| (Key::Resource("r".repeat(length - "A/topic/".len())), Change::Put(vec![]));
    let grown = (Key::Namespace("0".into()), Change::Update(vec![Edit::Set("x", bytes(100))]));
    // Keys and names take 10 bytes.
    for (actions, refusal) in [
        // The check of a guard item is an action, too.
        (many(99, 1), None),
        (many(100, 1), Some("101 actions, of 100")),
        (many(10, 400_000), None),
        (many(11, 400_000), Some("bytes, of 4194304")),
        (many(1, 409_590), None),
        (many(1, 409_591), Some("409601 bytes in an item")),
        (vec![grown], Some("too large")),
        (vec![put("k".repeat(1_023), 1), resource(2_048)], None),
        (vec![put("k".repeat(1_024), 1)], Some("1025 bytes in a sort key")),
        (vec![resource(2_049)], Some("2049 bytes in a partition key")),
        ([many(1, 1), many(1, 1)].concat(), Some("two actions")),
    ] {
        let mut plan = Plan::new(PlanName::Register);
        for (key, change) in actions {
            plan.push(key, change, Vec::new());
        }
        let error = at.store.commit(plan).await.err().as_ref().map(StoreError::to_string);
        assert_eq!(error.is_some(), refusal.is_some(), "{error:?}, {refusal:?}");
        assert!(error.as_ref().zip(refusal).is_none_or(|(error, words)| error.contains(words)), "{error:?}");
    }
}

registrar_harness::over_every_table!(the_limits_are_those_of_dynamodb);
