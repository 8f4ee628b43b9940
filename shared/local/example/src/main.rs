//! Registers, fetches and checks a schema.

use registrar_local::{Failure, LocalRegistry, Transport, calls, json};

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Failure> {
    let registry = LocalRegistry::in_memory()?;
    let client = registry.client();

    let id = client.call(calls::register("counts-value", json!({"schema": r#""int""#}))).await?.id;
    assert_eq!(client.call(calls::schema_by_id(id)).await?.schema, r#""int""#);

    let verdict = client.call(calls::check_compatibility("counts-value", json!({"schema": r#""string""#}))).await?;
    assert!(!verdict.is_compatible);

    println!("schema.registry.url={}", registry.listen()?);
    Ok(())
}
