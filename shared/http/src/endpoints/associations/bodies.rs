//! Reads the JSON request bodies of the routes that associate topics with subjects (rest-api.md appendix A).

use crate::endpoints::common::schema_request;
use crate::endpoints::common::schema_request::SCHEMA_REQUEST;
use crate::protocol::read::{BodyError, Members, boolean, constant, list, string};
use crate::protocol::shape::Shape::{Choice, Flag, List, Object, Text};
use crate::protocol::shape::{Type, always, names, nullable};
use registrar_formats::json_text::Value;
use registrar_model::Lifecycle;
use registrar_registry::{AssociationFilter, AssociationGet, AssociationInfo, AssociationOp, AssociationRequest};
use strum::VariantArray;

pub(crate) fn lifecycles() -> Vec<&'static str> {
    names(Lifecycle::ALL, Lifecycle::name)
}

pub(crate) fn listed_lifecycles() -> Vec<&'static str> {
    std::iter::once("NONE").chain(lifecycles()).collect()
}

fn operations() -> Vec<&'static str> {
    names(OpType::VARIANTS, OpType::name)
}

const NAME: &str = "The name of the topic: up to 256 letters, digits, `_` and `-`.";
const NAMESPACE: &str = "The namespace of the topic, its Kafka cluster: the same characters as in a name.";
const ID: &str = "The id of the topic, which never changes.";
const ID_ASKED: &str = "The id of the topic, which never changes. Only a dry run may leave it out.";
const TYPE: &str = "`topic`.";
const SUBJECT_ASKED: &str = "The subject. A STRONG association has `:.<namespace>:<name>-<type>` and may leave it out.";
const TYPE_ASKED: &str = "Whether the keys or the values of the topic have schemas of the subject; `value` if absent.";
const LIFECYCLE_ASKED: &str =
    "STRONG if the subject is to belong to the topic. If absent, an association without a schema is WEAK.";
const FROZEN: &str = "Whether the association is frozen. STRONG associations always are.";
const SCHEMA_ASKED: &str = "A schema to register under the subject.";
const NORMALIZE: &str = "Whether that schema is normalized first.";

pub(crate) static CREATE_OR_UPDATE_REQUEST: Type = Type {
    name: "AssociationCreateOrUpdateRequest",
    meaning: "A topic and the associations it is to have.",
    members: &[
        nullable("resourceName", Text, NAME),
        nullable("resourceNamespace", Text, NAMESPACE),
        nullable("resourceId", Text, ID_ASKED),
        nullable("resourceType", Text, TYPE),
        nullable("associations", List(&Object(&INFO_REQUEST)), "The associations, one of each type at most."),
    ],
};

pub(crate) static INFO_REQUEST: Type = Type {
    name: "AssociationCreateOrUpdateInfo",
    meaning: "An association that a topic is to have.",
    members: &[
        nullable("subject", Text, SUBJECT_ASKED),
        nullable("associationType", Text, TYPE_ASKED),
        nullable("lifecycle", Choice(lifecycles), LIFECYCLE_ASKED),
        nullable("frozen", Flag, FROZEN),
        nullable("schema", Object(&SCHEMA_REQUEST), SCHEMA_ASKED),
        nullable("normalize", Flag, NORMALIZE),
    ],
};

pub(crate) static BATCH_REQUEST: Type = Type {
    name: "AssociationBatchRequest",
    meaning: "Changes of several topics.",
    members: &[nullable("requests", List(&Object(&OP_REQUEST)), "At most 1,000 of them.")],
};

pub(crate) static OP_REQUEST: Type = Type {
    name: "AssociationOpRequest",
    meaning: "A topic and changes of its associations.",
    members: &[
        nullable("resourceName", Text, NAME),
        nullable("resourceNamespace", Text, NAMESPACE),
        nullable("resourceId", Text, ID_ASKED),
        nullable("resourceType", Text, TYPE),
        nullable("associations", List(&Object(&OP)), "The changes, one for each association type at most."),
    ],
};

pub(crate) static OP: Type = Type {
    name: "AssociationOp",
    meaning: "A change of an association.",
    members: &[
        always("opType", Choice(operations), "The change. DELETE uses only `associationType` and `cascadeLifecycle`."),
        nullable("subject", Text, SUBJECT_ASKED),
        nullable("associationType", Text, TYPE_ASKED),
        nullable("lifecycle", Choice(lifecycles), LIFECYCLE_ASKED),
        nullable("frozen", Flag, FROZEN),
        nullable("schema", Object(&SCHEMA_REQUEST), SCHEMA_ASKED),
        nullable("normalize", Flag, NORMALIZE),
        nullable(
            "cascadeLifecycle",
            Flag,
            "Whether the subject of a STRONG association is deleted as well, with all its versions.",
        ),
    ],
};

pub(crate) static BATCH_GET_REQUEST: Type = Type {
    name: "AssociationBatchGetRequest",
    meaning: "Topics whose associations are read.",
    members: &[nullable("requests", List(&Object(&GET_REQUEST)), "At most 1,000 of them.")],
};

pub(crate) static GET_REQUEST: Type = Type {
    name: "AssociationGetRequest",
    meaning: "A topic, by its id or by its name and namespace, and filters for its associations.",
    members: &[
        nullable("resourceName", Text, NAME),
        nullable("resourceNamespace", Text, NAMESPACE),
        nullable("resourceId", Text, ID),
        nullable("resourceType", Text, TYPE),
        nullable("associationTypes", List(&Text), "Only associations of these types; all types if empty."),
        nullable("lifecycle", Choice(lifecycles), "Only associations of this lifecycle."),
    ],
};

/// The kind of change that a batch makes to one association: create, upsert or delete.
#[derive(Clone, Copy, VariantArray)]
pub(crate) enum OpType {
    Create,
    Upsert,
    Delete,
}

impl OpType {
    /// Returns the operation's name in the member `opType` of a request.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Create => "CREATE",
            Self::Upsert => "UPSERT",
            Self::Delete => "DELETE",
        }
    }
}

/// Reads the body of a request that creates or upserts a topic's associations. `op` turns each association in the body
/// into the operation to apply.
pub(crate) fn read_request(
    value: Value<'_>,
    op: fn(AssociationInfo) -> AssociationOp,
) -> Result<AssociationRequest, BodyError> {
    request(Members::of(value, &CREATE_OR_UPDATE_REQUEST)?, |value| info(Members::of(value, &INFO_REQUEST)?).map(op))
}

/// Reads the body of `POST /associations:batchGet`, which lists the topics whose associations are wanted.
pub(crate) fn read_gets(value: Value<'_>) -> Result<Vec<AssociationGet>, BodyError> {
    let members = Members::of(value, &BATCH_GET_REQUEST)?;
    Ok(members.get("requests", |value| list(value, |value| read_get(value).map(Some)))?.unwrap_or_default())
}

/// Reads the body of `POST /associations:batchMutate`. Without the member `requests`, the list is empty.
pub(crate) fn read_batch(value: Value<'_>) -> Result<Vec<AssociationRequest>, BodyError> {
    let members = Members::of(value, &BATCH_REQUEST)?;
    Ok(members.get("requests", |value| list(value, |value| read_op_request(value).map(Some)))?.unwrap_or_default())
}

fn read_op_request(value: Value<'_>) -> Result<AssociationRequest, BodyError> {
    request(Members::of(value, &OP_REQUEST)?, read_op)
}

fn request(
    members: Members<'_>,
    op: impl Fn(Value<'_>) -> Result<AssociationOp, BodyError>,
) -> Result<AssociationRequest, BodyError> {
    let ops = members.get("associations", |value| list(value, |value| op(value).map(Some)))?;
    Ok(AssociationRequest {
        resource_name: members.get("resourceName", string)?,
        resource_namespace: members.get("resourceNamespace", string)?,
        resource_id: members.get("resourceId", string)?,
        resource_type: members.get("resourceType", string)?,
        ops: ops.unwrap_or_default(),
    })
}

fn read_op(value: Value<'_>) -> Result<AssociationOp, BodyError> {
    let members = Members::of(value, &OP)?;
    let op_type = members.get("opType", |value| constant(value, "OpType", OpType::VARIANTS, OpType::name))?;
    let missing = "Could not resolve subtype of `AssociationOp`: missing type id property 'opType'";
    Ok(match op_type.ok_or_else(|| BodyError(missing.to_owned()))? {
        OpType::Create => AssociationOp::Create(info(members)?),
        OpType::Upsert => AssociationOp::Upsert(info(members)?),
        OpType::Delete => AssociationOp::Delete {
            association_type: members.get("associationType", string)?,
            cascade: members.get("cascadeLifecycle", boolean)?.unwrap_or_default(),
        },
    })
}

fn info(members: Members<'_>) -> Result<AssociationInfo, BodyError> {
    Ok(AssociationInfo {
        subject: members.get("subject", string)?,
        association_type: members.get("associationType", string)?,
        lifecycle: members.get("lifecycle", lifecycle)?,
        frozen: members.get("frozen", boolean)?,
        schema: members.get("schema", |value| schema_request::read(value).map(Some))?,
        normalize: members.get("normalize", boolean)?.unwrap_or_default(),
    })
}

fn read_get(value: Value<'_>) -> Result<AssociationGet, BodyError> {
    let members = Members::of(value, &GET_REQUEST)?;
    Ok(AssociationGet {
        resource_name: members.get("resourceName", string)?,
        resource_namespace: members.get("resourceNamespace", string)?,
        resource_id: members.get("resourceId", string)?,
        filter: AssociationFilter {
            resource_type: members.get("resourceType", string)?,
            association_types: members.get("associationTypes", |value| list(value, string))?.unwrap_or_default(),
            lifecycle: members.get("lifecycle", lifecycle)?,
        },
    })
}

fn lifecycle(value: Value<'_>) -> Result<Option<Lifecycle>, BodyError> {
    constant(value, "LifecyclePolicy", Lifecycle::ALL, Lifecycle::name)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::read::{Body, parse};

    fn with<T>(body: &str, read: impl FnOnce(Value<'_>) -> Result<T, BodyError>) -> Result<T, BodyError> {
        match parse(body.as_bytes())? {
            Body::Present(json) => read(json.root()),
            Body::Missing => panic!("no body"),
        }
    }

    #[test]
    fn a_whole_batch() {
        let requests = with(
            "{\"requests\":[{\"resourceName\":\"t\",\"resourceNamespace\":\"c\",\"resourceId\":1,\"associations\":[\
             {\"opType\":\"CREATE\",\"subject\":\"s\",\"associationType\":\"key\",\"lifecycle\":\"STRONG\",\
             \"frozen\":\"true\",\"schema\":{\"schema\":\"x\"},\"normalize\":true,\"unknown\":1},\
             {\"opType\":\"UPSERT\"},{\"opType\":\"DELETE\",\"cascadeLifecycle\":true}]},{}]}",
            read_batch,
        )
        .unwrap();
        assert_eq!((requests.len(), requests[0].resource_id.as_deref()), (2, Some("1")));
        let [AssociationOp::Create(info), AssociationOp::Upsert(_), AssociationOp::Delete { cascade: true, .. }] =
            &requests[0].ops[..]
        else {
            panic!("{:?}", requests[0].ops)
        };
        assert_eq!((info.lifecycle, info.frozen, info.normalize), (Some(Lifecycle::Strong), Some(true), true));
        assert_eq!(info.schema.as_ref().and_then(|schema| schema.schema.as_deref()), Some("x"));
        assert!(requests[1].ops.is_empty());
    }

    #[test]
    fn wrong_shapes() {
        let create = |value: Value<'_>| read_request(value, AssociationOp::Create).map(drop);
        for (body, part) in [
            ("[]", "`AssociationCreateOrUpdateRequest` from Array"),
            ("{\"associations\":{}}", "in member \"associations\""),
            ("{\"associations\":[1]}", "`AssociationCreateOrUpdateInfo` from Integer"),
            ("{\"associations\":[null]}", "`AssociationCreateOrUpdateInfo` from Null"),
            ("{\"associations\":[{\"lifecycle\":\"weak\"}]}", "accepted for Enum class: [STRONG, WEAK]"),
            ("{\"associations\":[{\"schema\":\"x\"}]}", "`SchemaRequest` from String"),
        ] {
            let BodyError(message) = with(body, create).unwrap_err();
            assert!(message.contains(part), "{body}: {message}");
        }
        for (op, part) in [("{}", "missing type id property 'opType'"), ("{\"opType\":\"create\"}", "[CREATE, UPSERT,")]
        {
            let body = format!("{{\"requests\":[{{\"associations\":[{op}]}}]}}");
            let BodyError(message) = with(&body, read_batch).unwrap_err();
            assert!(message.contains(part), "{body}: {message}");
        }
        let BodyError(message) = with("{\"requests\":[{\"associationTypes\":\"key\"}]}", read_gets).unwrap_err();
        assert!(message.contains("`ArrayList` from String"), "{message}");
    }
}
