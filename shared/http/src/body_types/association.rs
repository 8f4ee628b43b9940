//! Associations (rest-api.md appendix A).

use super::schema::SCHEMA_REQUEST;
use super::shape::Shape::{Choice, Flag, List, Object, Text};
use super::shape::{Type, always, names, nullable};
use crate::dto::associations::OpType;
use registrar_model::Lifecycle;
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
