//! Measures the database cost of content rules (checks of new schemas), and of the dry run of a registration.

use registrar_harness::TestTable;
use registrar_harness::schemas::{register, request, subject};
use registrar_model::{ContentRule, ContentRuleName, ContentRuleType};
use registrar_registry::{CheckOptions, RegisterOptions, Settings};

use crate::budget::rows::text;
use crate::budget::{Bench, Row, budget};

fn rule(name: &str, rule_type: ContentRuleType, config: &str) -> ContentRule {
    ContentRule::new(ContentRuleName::parse(name).unwrap(), rule_type, config.to_owned())
}

pub(crate) async fn measure(table: TestTable) -> Vec<Row> {
    let mut bench = Bench::new(table).await;
    let (registry, s) = (bench.at.registry.clone(), subject("s"));
    register(&registry, "s", text(0)).await.unwrap();
    let (new, known) = (budget(4, 7.0, 20.0), budget(1, 3.0, 0.0));
    bench.row("register version 2, no content rule", new, register(&registry, "s", text(1))).await.unwrap();

    let small = rule("small", ContentRuleType::MaxSize, r#"{"max_bytes":2000}"#);
    bench
        .row("add a content rule", budget(2, 1.0, 64.0), registry.set_content_rule(None, &small, false))
        .await
        .unwrap();
    bench.row("list content rules", budget(1, 1.0, 0.0), registry.content_rules()).await.unwrap();
    bench.row("register version 3 under a content rule", new, register(&registry, "s", text(2))).await.unwrap();
    bench.row("register again under a content rule", known, register(&registry, "s", text(2))).await.unwrap();
    let refused = register(&registry, "s", registrar_harness::schemas::record_of(3_000, 0));
    bench.row("register, refused by a content rule", budget(3, 9.0, 0.0), refused).await.unwrap_err();
    let tried = Box::pin(registry.validate(&s, request(text(3)), RegisterOptions::default()));
    bench.row("validate a new schema", budget(4, 10.0, 0.0), tried).await.unwrap().outcome.unwrap();
    let checked = Box::pin(registry.check_all(&s, request(text(3)), CheckOptions::default()));
    bench.row("check compatibility under a content rule", budget(3, 5.0, 0.0), checked).await.unwrap();

    let large = ContentRule { description: Some("d".repeat(1_000)), ..small };
    bench
        .row(
            "replace a content rule by one of 1 KB",
            budget(2, 1.0, 68.0),
            registry.set_content_rule(None, &large, true),
        )
        .await
        .unwrap();
    let cold = bench.at.registry_with(Settings::default());
    bench
        .row("register again, first sight of large rules", budget(2, 4.0, 0.0), register(&cold, "s", text(2)))
        .await
        .unwrap();
    bench.row("register version 4 under large rules", new, register(&cold, "s", text(3))).await.unwrap();
    bench
        .row("delete a content rule", budget(3, 2.0, 68.0), registry.delete_content_rule(None, "small"))
        .await
        .unwrap();

    let lint = rule("lint", ContentRuleType::Lint, "{}");
    registry.set_content_rule(None, &lint, false).await.unwrap();
    bench
        .row("register version 5 under a lint", budget(5, 8.0, 20.0), register(&registry, "s", text(4)))
        .await
        .unwrap();
    bench.rows
}
