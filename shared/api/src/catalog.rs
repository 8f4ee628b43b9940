//! The list of the types that a route can declare as its body, with their names in the OpenAPI document. Types nested
//! in them need no entry.

macro_rules! catalog {
    ($($name:ident $(<$lifetime:lifetime>)?),* $(,)?) => {
        $(impl crate::$name $(<$lifetime>)? {
            /// The name of this type's schema in the OpenAPI document.
            pub const NAME: &'static str = stringify!($name);
        })*

        #[cfg(feature = "schemars")]
        pub(crate) fn add_to(generator: &mut schemars::SchemaGenerator) {
            $(generator.subschema_for::<crate::$name $(<$lifetime>)?>();)*
        }
    };
}

catalog! {
    Association<'_>,
    AssociationBatchResponse<'_>,
    AssociationResponse<'_>,
    AuditEvent<'_>,
    Changes,
    CompatibilityCheckResponse<'_>,
    Config<'_>,
    ConfigUpdateRequest<'_>,
    ContentRule<'_>,
    Context<'_>,
    ContextId<'_>,
    DeadLetter,
    DecodedMessage<'_>,
    Dek<'_>,
    Draft<'_>,
    Empty,
    EncodedMessage<'_>,
    Explanation<'_>,
    Exporter<'_>,
    ExporterResponse<'_>,
    ExporterStatus<'_>,
    ExtendedSchema<'_>,
    FeedSwitch,
    FoundVersion<'_>,
    HashedKey,
    Health<'_>,
    Importer<'_>,
    InferredSchema<'_>,
    Inventory,
    Kek<'_>,
    Key<'_>,
    Metadata<'_>,
    Mode<'_>,
    ModeUpdateRequest<'_>,
    Policy,
    RegisterSchemaResponse<'_>,
    RuleSet<'_>,
    Schema<'_>,
    SchemaReference<'_>,
    SchemaRegistryDeployment<'_>,
    SchemaRegistryServerVersion<'_>,
    SchemaString<'_>,
    SchemaTags<'_>,
    ServerClusterId<'_>,
    Stats,
    SubjectDetails<'_>,
    Refusals,
    SubjectSummary<'_>,
    SubjectUsage<'_>,
    PrincipalUsage,
    SubjectVersion<'_>,
    Validation,
    VersionState<'_>,
    Webhook,
}
