//! KEKs and DEKs (rest-api.md appendix B).

use super::shape::Shape::{Any, Choice, Flag, Integer, Map, Text};
use super::shape::{Type, always, names, nullable};
use registrar_model::DekAlgorithm;

pub(crate) fn algorithms() -> Vec<&'static str> {
    names(DekAlgorithm::ALL, DekAlgorithm::name)
}

const PROPS: &str = "Settings for the KMS drivers of clients: texts or nulls. The server uses none of them.";
const SHARED: &str = "Whether the server makes and unwraps the DEKs, if its operator has listed the KMS key.";

pub(crate) static KEK_REQUEST: Type = Type {
    name: "CreateKekRequest",
    meaning: "A KEK to create.",
    members: &[
        always("name", Text, "1 to 256 characters: a letter or `_`, then letters, digits, `_` and `-`."),
        always("kmsType", Text, "The kind of KMS, such as `aws-kms`, `azure-kms`, `gcp-kms` or `local-kms`."),
        always("kmsKeyId", Text, "The key in that KMS; an ARN for `aws-kms`."),
        nullable("kmsProps", Map(&Any), PROPS),
        nullable("doc", Text, "What the KEK is for."),
        nullable("shared", Flag, SHARED),
        nullable("deleted", Flag, "Whether it is stored as soft-deleted."),
    ],
};

pub(crate) static KEK_UPDATE: Type = Type {
    name: "UpdateKekRequest",
    meaning: "Changes of a KEK. A missing member stays as it is, and `null` clears it.",
    members: &[
        nullable("kmsProps", Map(&Any), PROPS),
        nullable("doc", Text, "What the KEK is for."),
        nullable("shared", Flag, SHARED),
    ],
};

pub(crate) static DEK_REQUEST: Type = Type {
    name: "CreateDekRequest",
    meaning: "A version of a DEK to create.",
    members: &[
        nullable("subject", Text, "The subject, if the path names none."),
        nullable("version", Integer(i32::MIN), "Its number; 1 if absent. No call reads a version below 1."),
        nullable("algorithm", Choice(algorithms), "Its cipher; `AES256_GCM` if absent."),
        nullable("encryptedKeyMaterial", Text, "The wrapped key in base64. If absent, the KEK must be shared."),
        nullable("deleted", Flag, "Whether it is stored as soft-deleted."),
    ],
};
