//! Measures the database calls and read units of typical client requests with an API key, with and without a cached
//! response.

use registrar_harness::TestTable;
use registrar_store::SETTLING;

use crate::response_cache::{
    BY_ID, CHECK, CLIENT, LATEST, LOOKUP, REGISTER, Scene, assert_same, options, request, send,
};

async fn a_warm_request_makes_one_read_and_a_cold_one_no_more_round_trips(table: TestTable) {
    let rows = [
        (BY_ID, 1.0),
        ("GET /schemas/ids/1?subject=s", 1.0),
        ("GET /schemas/ids/1?fetchMaxId=false&subject=s", 1.0),
        ("GET /schemas/guids/GUID", 1.0),
        ("GET /subjects/s/versions/1", 1.0),
        ("GET /subjects/s/versions/1/schema", 1.0),
        (LATEST, 2.0),
        (REGISTER, 2.0),
        (LOOKUP, 2.0),
        (CHECK, 2.0),
        (r#"POST /compatibility/subjects/s/versions {"schema":"\"string\""}"#, 2.0),
    ];
    for (line, units) in rows {
        let scene = Scene::new(table, options()).await;
        let version: serde_json::Value = serde_json::from_slice(scene.change(LATEST).await.body()).unwrap();
        let line = &line.replace("GUID", version["guid"].as_str().unwrap());
        let mut measured = Vec::new();
        for process in [&scene.plain, &scene.keeper] {
            send(process, request(CLIENT, "GET /schemas/types")).await;
        }
        for process in [&scene.plain, &scene.keeper, &scene.keeper, &scene.keeper] {
            scene.at.meter.take();
            measured.push((send(process, request(CLIENT, line)).await, scene.at.meter.take()));
            scene.clock.advance(SETTLING);
        }
        let [(right, plain), (_, first), (_, cold), (answer, warm)] = measured.try_into().unwrap();
        println!("{table:?}, {line}\n  cold: {cold}\n  warm: {warm}");
        assert_eq!(right.status(), 200, "{line}");
        assert_same(&answer, &right, line);
        // The first request also reads the epoch.
        assert!(first.rounds <= plain.rounds && first.read_units <= plain.read_units + 1.0, "{line}: {first}");
        assert_eq!(cold, plain, "{line}");
        assert!(warm.total_calls() == 1 && warm.read_units <= units, "{line}: {warm}");
    }
}

async fn a_registration_or_an_import_that_replaces_nothing_raises_no_epoch(table: TestTable) {
    let scene = Scene::new(table, options()).await;
    scene.change(r#"PUT /mode/i {"mode":"IMPORT"}"#).await;
    let epochs = async || {
        scene.at.audit.items().await.into_iter().filter(|((pk, _), _)| pk.starts_with("EPO/")).collect::<Vec<_>>()
    };
    let before = epochs().await;
    scene.change(crate::response_cache::REGISTER_NEXT).await;
    scene.change(r#"POST /subjects/i/versions {"schema":"\"bytes\"","id":7,"version":3}"#).await;
    assert_eq!(epochs().await, before);
    scene.change("DELETE /subjects/s").await;
    assert_eq!(epochs().await.iter().filter(|epoch| !before.contains(epoch)).count(), 1);
}

registrar_harness::over_every_table!(
    a_warm_request_makes_one_read_and_a_cold_one_no_more_round_trips,
    a_registration_or_an_import_that_replaces_nothing_raises_no_epoch
);
