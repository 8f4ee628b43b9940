//! `Key::parse` undoes `Key::address`, for every kind of key and for names that look like parts of keys.

use super::*;
use crate::FetchKind;
use fastrand::Rng;
use registrar_model::DekAlgorithm;
use std::collections::HashSet;
use strum::EnumCount;

/// Returns a random name that consists of separators and other pieces of table keys.
fn name(random: &mut Rng) -> String {
    const PIECES: [&str; 13] = ["a", "/", "#", "%", "%2F", "=", ".", "/S/", "V#", "é", "!", "0", "A"];
    (0..random.usize(..5)).map(|_| PIECES[random.usize(..PIECES.len())]).collect()
}

fn one_of_each_kind(random: &mut Rng) -> Vec<Key> {
    let context = ContextName::parse(&format!(".{}", name(random))).unwrap();
    let subject = Subject::new(context.clone(), name(random));
    let id = SchemaId::new(random.i64(0..4).pow(19)).unwrap();
    let version = Version::new(random.i64(1..1 << 31)).unwrap();
    let hash = Sha256Hash(std::array::from_fn(|_| random.u8(..)));
    let half_hash = Sha256Hash(std::array::from_fn(|at| if at < 16 { hash.0[at] } else { 0 }));
    let guid = Guid(random.u128(..).to_be_bytes());
    let intent = IntentId(random.u128(..));
    let number = random.u64(..);
    let copy = random.u8(..16);
    let scope = Scope::of(&context);
    let resource = Resource { name: name(random), namespace: name(random), id: name(random) };
    let kek = KekName::parse("kek-1").unwrap();
    let dek_subject = DekSubject::parse(&format!("s{}", name(random))).unwrap();
    let event = EventId { micros: number, random: random.u32(..) };
    let lane = OrderingKey::of(&subject);
    vec![
        Key::Head(subject.clone()),
        Key::Version(subject.clone(), version),
        Key::Lookup(subject.clone(), hash),
        Key::SearchHint(subject.clone(), half_hash),
        Key::Pin(PinKey { target: subject.clone(), version, context: context.clone(), id, intent }),
        Key::intent(&subject, intent),
        Key::Settings(scope.clone(), copy),
        Key::ScopeConfig(scope),
        Key::SubjectConfig(subject.clone()),
        Key::Drafts(subject.clone()),
        Key::Draft(subject.clone(), DraftNumber(number)),
        Key::drafted(&subject),
        Key::Schema(context.clone(), id),
        Key::Chunk(hash, intent, copy.into()),
        Key::Usage(subject.clone(), id, version),
        Key::Fingerprint(context.clone(), hash),
        Key::OtherId(context.clone(), hash, id),
        Key::share(&subject, hash),
        Key::Guid(guid, context.clone(), id),
        Key::Directory(subject.clone()),
        Key::Associated(subject.clone()),
        Key::Namesake(subject.clone()),
        Key::Context(context.clone()),
        Key::Counter(context.clone(), id),
        Key::Resource(name(random)),
        Key::ResourceByName(resource.clone()),
        Key::ResourceByNamespace(resource),
        Key::Namespace(name(random)),
        Key::Association(subject.clone(), name(random), AssociationType::Key),
        Key::Kek(kek.clone()),
        Key::Dek(DekName { kek, subject: dek_subject, algorithm: DekAlgorithm::Aes256Siv }),
        Key::ListedKey(KeyId(number)),
        Key::KeyCopy(KeyId(number), copy),
        Key::KeyUse(KeyId(number)),
        Key::Exporter(name(random)),
        Key::ExporterProgress(number),
        Key::ExportMarks(number, hash, version.get()),
        Key::Fetch(FetchedSchema::Id(context, id), FetchKind::Read, Some(crate::SubjectDigest(7)), name(random)),
        Key::Fetch(FetchedSchema::Guid(guid), FetchKind::Write, None, name(random)),
        Key::FetchBy(name(random), name(random)),
        Key::Refusal(name(random)),
        Key::EndedSession(name(random)),
        Key::Policy,
        Key::Epoch(copy),
        Key::ResponseEpoch(copy),
        Key::Event(subject, event),
        Key::EventByTime(event),
        Key::EventsCopied(name(random)),
        Key::Feed,
        Key::Turn(lane),
        Key::Outbox(lane, number),
        Key::Logged(number),
        Key::Progress("webhook".to_owned(), name(random)),
        Key::DeadLetter(name(random), number),
        Key::TableCounts(random.u8(..)),
        Key::CountsBase,
        Key::OldCounts(copy % 4),
        Key::Layout,
    ]
}

#[test]
fn every_kind_of_key_is_read_back_from_its_address() {
    for seed in 0..500 {
        let keys = one_of_each_kind(&mut Rng::with_seed(seed));
        let kinds: HashSet<_> = keys.iter().map(std::mem::discriminant).collect();
        assert_eq!(kinds.len(), Key::COUNT, "a new kind of key needs an example here");
        for key in keys {
            assert_eq!(Key::parse(&key.pk(), &key.sk()), Some(key), "seed {seed}");
        }
    }
}

#[test]
fn an_unknown_item_has_no_key() {
    for (pk, sk) in
        [("", ""), ("x/S/a", "!"), ("./S/a/b", "!"), ("./S/a", "V#0"), ("./I/x", "#"), ("META", "x"), ("USE/X", "#")]
    {
        assert_eq!(Key::parse(pk, sk), None, "{pk} {sk}");
    }
    assert_eq!(Partition::parse("USE/X/1/2/3"), Some(Partition::Notes(NotePartition::Unknown)));
}
