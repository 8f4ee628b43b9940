//! Measures the database cost of operations on the keys of field encryption.

use registrar_harness::TestTable;
use registrar_model::{DekAlgorithm, DekName, DekSubject, KekName, Update, VersionSpec};
use registrar_registry::{DekChange, DekRequest, DekVersions, KekRequest, KekUpdate};

use crate::budget::{Bench, Row, budget};

/// The base64 of what AWS KMS makes of a key of 32 bytes.
const MATERIAL_BYTES: usize = 248;
/// More than one transaction has actions.
const VERSIONS: i32 = 120;

fn request(version: i32) -> DekRequest {
    DekRequest { version, encrypted_material: Some("A".repeat(MATERIAL_BYTES)), deleted: false, rewrap: false }
}

pub(crate) async fn measure(table: TestTable) -> Vec<Row> {
    let mut bench = Bench::new(table).await;
    let registry = bench.at.registry.clone();
    let kek = KekName::parse("k").unwrap();
    let dek = |subject: &str| DekName {
        kek: kek.clone(),
        subject: DekSubject::parse(subject).unwrap(),
        algorithm: DekAlgorithm::default(),
    };
    let (s, of_kek, of_dek) = (dek("s"), budget(2, 1.0, 4.0), budget(4, 4.0, 6.0));
    let [name, kms_type, kms_key_id] = ["k", "local-kms", "id"].map(|text| Some(text.to_owned()));
    let new = KekRequest { name, kms_type, kms_key_id, ..KekRequest::default() };
    bench.row("create a KEK", of_kek, registry.create_kek(new, false)).await.unwrap();
    bench.row("GET a KEK", budget(1, 1.0, 0.0), registry.kek(&kek, false)).await.unwrap();
    let update = KekUpdate { doc: Update::Set("d".to_owned()), ..KekUpdate::default() };
    bench.row("change a KEK", of_kek, registry.update_kek(&kek, &update, false)).await.unwrap();
    bench.row("soft-delete a KEK", of_kek, registry.delete_kek(&kek, false)).await.unwrap();
    bench.row("undelete a KEK", of_kek, registry.undelete_kek(&kek)).await.unwrap();
    bench.row("create a DEK", of_dek, registry.create_dek(&s, &request(1))).await.unwrap();
    bench.row("GET a DEK", budget(3, 4.0, 0.0), registry.dek(&s, VersionSpec::Latest, false)).await.unwrap();
    let deleted = registry.change_dek(&s, DekVersions::All, DekChange::SoftDelete);
    bench.row("soft-delete a DEK", of_dek, deleted).await.unwrap();
    for version in 2..=VERSIONS {
        registry.create_dek(&s, &request(version)).await.unwrap();
    }
    let latest = registry.dek(&s, VersionSpec::Latest, false);
    let latest = bench.row("GET the latest of 120 versions of a DEK", budget(3, 11.0, 0.0), latest).await.unwrap();
    assert_eq!(latest.dek.version, VERSIONS);
    for (label, change) in [
        ("soft-delete 120 versions of a DEK", DekChange::SoftDelete),
        ("permanently delete 120 versions of a DEK", DekChange::PermanentDelete),
    ] {
        bench.row(label, budget(4, 11.0, 66.0), registry.change_dek(&s, DekVersions::All, change)).await.unwrap();
    }
    assert!(registry.dek_versions(&s, true).await.unwrap().is_empty());
    // The first page of a list has only soft-deleted DEKs.
    for number in 0..100 {
        let request = DekRequest { deleted: number < 20, ..request(1) };
        registry.create_dek(&dek(&format!("t{number:02}")), &request).await.unwrap();
    }
    let first = registry.dek_subjects(&kek, true, 10);
    assert_eq!(bench.row("list 10 of 100 subjects of DEKs", budget(2, 3.0, 0.0), first).await.unwrap().len(), 10);
    let live = registry.dek_subjects(&kek, false, 10);
    let live = bench.row("the same, after 20 soft-deleted ones", budget(3, 9.0, 0.0), live).await.unwrap();
    assert_eq!(live[0].as_str(), "t20");
    let keks = registry.kek_names(&["t9"], false, usize::MAX);
    assert_eq!(bench.row("list the KEKs of a subject", budget(2, 2.0, 0.0), keks).await.unwrap().len(), 1);
    bench.rows
}
