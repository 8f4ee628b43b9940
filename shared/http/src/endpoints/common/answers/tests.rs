//! Snapshot tests of response bodies: the order of their members, and which are left out.

use super::*;
use registrar_api as api;
use registrar_formats::EntityKind;
use registrar_model::{
    Association, AssociationType, Guid, Lifecycle, Metadata, Reference, Resource, Rule, RuleSet, SchemaType,
};

const GUID: &str = "01010101-0101-0101-0101-010101010101";

fn bare() -> SchemaContent {
    SchemaContent {
        schema_type: SchemaType::Avro,
        text: "\"größe/<&>\"".into(),
        references: Vec::new(),
        metadata: None,
        rule_set: None,
    }
}

fn full() -> SchemaContent {
    let rule = Rule {
        name: Some("r".into()),
        doc: Some(String::new()),
        rule_type: Some("CEL".into()),
        tags: Some(["PII".into()].into()),
        params: Some([("k".into(), "v".into())].into()),
        expr: Some("true".into()),
        on_failure: Some("DLQ".into()),
        ..Rule::default()
    };
    SchemaContent {
        references: vec![Reference { name: "n".into(), subject: "s".into(), version: 1 }],
        metadata: Some(Metadata {
            tags: [("a".into(), ["T".into()].into())].into(),
            properties: [("\u{1F600}".into(), "1".into()), ("\u{E000}".into(), "2".into())].into(),
            sensitive: ["p".into()].into(),
        }),
        rule_set: Some(RuleSet {
            domain_rules: vec![rule],
            enable_at: Some(registrar_model::EnableAt::All),
            ..RuleSet::default()
        }),
        ..bare()
    }
}

fn versioned(content: SchemaContent, ts: Option<u64>, deleted: Option<bool>) -> VersionedSchema {
    let subject = Subject::parse(":.c:s");
    let (version, id) = (Version::FIRST, SchemaId::new(7).unwrap());
    VersionedSchema {
        created_by: None,
        state_note: None,
        state: registrar_model::DatedState::Enabled,
        subject,
        version,
        id,
        guid: Guid([1; 16]),
        content,
        ts,
        create_ts: None,
        deleted,
        tagged: Vec::new(),
    }
}

fn tagged() -> Vec<TaggedEntity> {
    let entity = |path: &str, kind, tag: &str| TaggedEntity { path: path.into(), kind, tags: vec![tag.into()] };
    vec![entity("R", EntityKind::Record, "T"), entity("R.f", EntityKind::Field, "U")]
}

#[track_caller]
fn check(body: impl serde::Serialize, expected: &str) {
    assert_eq!(String::from_utf8(api::to_json(&body).unwrap()).unwrap(), expected.replace("GUID", GUID));
}

const RULE_SET: &str = "{\"domainRules\":[{\"name\":\"r\",\"kind\":\"TRANSFORM\",\"mode\":\"WRITEREAD\",\"type\":\"CEL\",\
                        \"tags\":[\"PII\"],\"params\":{\"k\":\"v\"},\"expr\":\"true\",\"onFailure\":\"DLQ\",\
                        \"disabled\":false}],\"enableAt\":\"ALL\"}";
const METADATA: &str =
    "{\"tags\":{\"a\":[\"T\"]},\"properties\":{\"\u{1F600}\":\"1\",\"\u{E000}\":\"2\"},\"sensitive\":[\"p\"]}";
const TAGS: &str = "[{\"schemaEntity\":{\"entityPath\":\"R\",\"entityType\":\"sr_record\"},\"tags\":[\"T\"]},\
                    {\"schemaEntity\":{\"entityPath\":\"R.f\",\"entityType\":\"sr_field\"},\"tags\":[\"U\"]}]";
const REFERENCES: &str = "[{\"name\":\"n\",\"subject\":\"s\",\"version\":1}]";

#[test]
fn versions() {
    check(
        show_version(&versioned(bare(), None, None)),
        "{\"subject\":\":.c:s\",\"version\":1,\"id\":7,\"guid\":\"GUID\",\"schemaType\":\"AVRO\",\"schema\":\"\\\"größe/<&>\\\"\"}",
    );
    check(
        show_version(&versioned(full(), Some(5), Some(false))),
        &format!(
            "{{\"subject\":\":.c:s\",\"version\":1,\"id\":7,\"guid\":\"GUID\",\"schemaType\":\"AVRO\",\"references\":\
             {REFERENCES},\"metadata\":{METADATA},\"schema\":\"\\\"größe/<&>\\\"\",\"ts\":5,\"deleted\":false,\
             \"ruleSet\":{RULE_SET}}}"
        ),
    );
}

#[test]
fn tags_of_a_version() {
    check(
        show_version(&VersionedSchema { tagged: tagged(), ..versioned(bare(), Some(5), None) }),
        &format!(
            "{{\"subject\":\":.c:s\",\"version\":1,\"id\":7,\"guid\":\"GUID\",\"schemaType\":\"AVRO\",\"schema\":\
             \"\\\"größe/<&>\\\"\",\"schemaTags\":{TAGS},\"ts\":5}}"
        ),
    );
}

#[test]
fn empty_metadata_and_rules_are_objects() {
    let content = SchemaContent { metadata: Some(Metadata::default()), rule_set: Some(RuleSet::default()), ..bare() };
    check(
        show_version(&versioned(content, None, None)),
        "{\"subject\":\":.c:s\",\"version\":1,\"id\":7,\"guid\":\"GUID\",\"schemaType\":\"AVRO\",\"metadata\":{},\
         \"schema\":\"\\\"größe/<&>\\\"\",\"ruleSet\":{}}",
    );
}

#[test]
fn schemas_by_id() {
    let schema = SchemaById {
        subject: Some(Subject::parse("s")),
        version: Some(Version::FIRST),
        guid: Guid([1; 16]),
        content: full(),
        max_id: SchemaId::new(9),
        ts: Some(5),
        create_ts: None,
        deleted: Some(false),
        state: registrar_model::DatedState::Enabled,
        tagged: tagged(),
    };
    check(
        show_by_id(&schema),
        &format!(
            "{{\"subject\":\"s\",\"version\":1,\"guid\":\"GUID\",\"schemaType\":\"AVRO\",\"schema\":\
             \"\\\"größe/<&>\\\"\",\"references\":{REFERENCES},\"metadata\":{METADATA},\"ruleSet\":{RULE_SET},\
             \"schemaTags\":{TAGS},\"maxId\":9,\"ts\":5,\"deleted\":false}}"
        ),
    );
    let by_guid = SchemaById {
        subject: None,
        version: None,
        max_id: None,
        ts: None,
        create_ts: None,
        deleted: None,
        content: bare(),
        tagged: Vec::new(),
        ..schema
    };
    check(show_by_id(&by_guid), "{\"guid\":\"GUID\",\"schemaType\":\"AVRO\",\"schema\":\"\\\"größe/<&>\\\"\"}");
}

#[test]
fn registrations() {
    let registered = Registered {
        id: SchemaId::new(7).unwrap(),
        version: Version::FIRST,
        guid: Guid([1; 16]),
        content: full(),
        ts: Some(5),
        create_ts: None,
        deleted: Some(false),
        state: registrar_model::DatedState::Enabled,
        is_new: false,
        warnings: Vec::new(),
        losses: None,
    };
    check(
        show_registered(&registered),
        &format!(
            "{{\"id\":7,\"version\":1,\"guid\":\"GUID\",\"schemaType\":\"AVRO\",\"references\":{REFERENCES},\
             \"metadata\":{METADATA},\"ruleSet\":{RULE_SET},\"schema\":\"\\\"größe/<&>\\\"\",\"ts\":5,\
             \"deleted\":false}}"
        ),
    );
}

#[test]
fn verdicts() {
    let verdict = CompatibilityResult { is_compatible: true, messages: Vec::new(), advice: None };
    check(show_verdict(&verdict, false), "{\"is_compatible\":true}");
    check(show_verdict(&verdict, true), "{\"is_compatible\":true,\"messages\":[]}");
}

#[test]
fn associations() {
    let association = Association {
        subject: Subject::parse(":.c:t-value"),
        guid: Guid([0x11; 16]),
        association_type: AssociationType::Value,
        lifecycle: Lifecycle::Strong,
        created: 1,
        updated: 2,
    };
    let resource = Resource { name: "t".into(), namespace: "c".into(), id: "i".into() };
    let found = ResourceAssociation { resource, association: association.clone() };
    assert_eq!(
        serde_json::to_string(&show_association(&found)).unwrap(),
        "{\"subject\":\":.c:t-value\",\"guid\":\"11111111-1111-1111-1111-111111111111\",\"resourceName\":\"t\",\
             \"resourceNamespace\":\"c\",\"resourceId\":\"i\",\"resourceType\":\"topic\",\"associationType\":\"value\",\
             \"lifecycle\":\"STRONG\",\"createTs\":1,\"updateTs\":2}"
    );
    let answer = ResourceAssociations {
        resource_name: Some("t".into()),
        associations: vec![AssociatedSchema { association, schema: None }],
        ..ResourceAssociations::default()
    };
    let error = api::ErrorBody { error_code: 40410, message: "m".into() };
    let results = vec![
        api::AssociationResult { error: Some(error), result: None },
        api::AssociationResult { error: None, result: Some(show_associated(&answer)) },
    ];
    assert_eq!(
        serde_json::to_string(&api::AssociationBatchResponse { results }).unwrap(),
        "{\"results\":[{\"error\":{\"error_code\":40410,\"message\":\"m\"}},{\"result\":{\"resourceName\":\"t\",\
             \"associations\":[{\"subject\":\":.c:t-value\",\"associationType\":\"value\",\"lifecycle\":\"STRONG\"}]}}]}"
    );
}
