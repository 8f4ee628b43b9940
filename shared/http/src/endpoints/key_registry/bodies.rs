//! The JSON request and response bodies for key encryption keys (KEKs) and data encryption keys (DEKs) (rest-api.md
//! appendix B).

use crate::protocol::read::{BodyError, Members, boolean, constant, integer, map, string};
use crate::protocol::shape::Shape::{Any, Choice, Flag, Integer, Map, Text};
use crate::protocol::shape::{Type, always, names, nullable};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use registrar_api as api;
use registrar_formats::json_text::Value;
use registrar_model::{DekAlgorithm, KmsProps};
use registrar_registry::{DekRequest, KekRequest, KekUpdate, ShownDek, ShownKek};
use std::borrow::Cow;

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
        nullable("version", Integer(i32::MIN), "Its number; 1 if absent. A version below 1 cannot be read."),
        nullable("algorithm", Choice(algorithms), "Its cipher; `AES256_GCM` if absent."),
        nullable("encryptedKeyMaterial", Text, "The wrapped key in base64. If absent, the KEK must be shared."),
        nullable("deleted", Flag, "Whether it is stored as soft-deleted."),
    ],
};

pub(crate) fn read_kek(value: Value<'_>) -> Result<KekRequest, BodyError> {
    let members = Members::of(value, &KEK_REQUEST)?;
    Ok(KekRequest {
        name: members.get("name", string)?,
        kms_type: members.get("kmsType", string)?,
        kms_key_id: members.get("kmsKeyId", string)?,
        kms_props: members.get("kmsProps", props)?.unwrap_or_default(),
        doc: members.get("doc", string)?,
        shared: members.get("shared", boolean)?.unwrap_or_default(),
        deleted: members.get("deleted", boolean)?.unwrap_or_default(),
    })
}

pub(crate) fn read_kek_update(value: Value<'_>) -> Result<KekUpdate, BodyError> {
    let members = Members::of(value, &KEK_UPDATE)?;
    Ok(KekUpdate {
        kms_props: members.update("kmsProps", props)?,
        doc: members.update("doc", string)?,
        shared: members.update("shared", boolean)?,
    })
}

/// Reads the `kmsProps` of a key encryption key (KEK). Unlike the general reader `map`, it keeps the entries whose
/// value is `null`.
fn props(value: Value<'_>) -> Result<Option<KmsProps>, BodyError> {
    let mut props = map(value, |value| string(value).map(Some))?.unwrap_or_default();
    for (name, _) in value.members() {
        props.entry(name.into()).or_default();
    }
    Ok(Some(props))
}

/// The body of a request that creates a data encryption key (DEK).
pub(crate) struct DekBody {
    pub(crate) subject: Option<String>,
    pub(crate) algorithm: DekAlgorithm,
    pub(crate) request: DekRequest,
}

pub(crate) fn read_dek(value: Value<'_>, rewrap: bool) -> Result<DekBody, BodyError> {
    let members = Members::of(value, &DEK_REQUEST)?;
    let algorithm = |value| constant(value, "DekFormat", DekAlgorithm::ALL, DekAlgorithm::name);
    Ok(DekBody {
        subject: members.get("subject", string)?,
        algorithm: members.get("algorithm", algorithm)?.unwrap_or_default(),
        request: DekRequest {
            version: members.get("version", integer)?.unwrap_or(1),
            encrypted_material: members.get("encryptedKeyMaterial", string)?,
            deleted: members.get("deleted", boolean)?.unwrap_or_default(),
            rewrap,
        },
    })
}

pub(crate) fn show_kek(ShownKek { kek, written }: &ShownKek) -> api::Kek<'_> {
    api::Kek {
        name: kek.name.as_str().into(),
        kms_type: Cow::Borrowed(&kek.kms_type),
        kms_key_id: Cow::Borrowed(&kek.kms_key_id),
        kms_props: kek
            .kms_props
            .iter()
            .map(|(name, text)| (name.as_str(), text.as_deref().map(Cow::Borrowed)))
            .collect(),
        doc: kek.doc.as_deref().map(Cow::Borrowed),
        shared: kek.shared,
        ts: *written,
        deleted: kek.deleted.then_some(true),
    }
}

pub(crate) fn show_dek(ShownDek { name, dek, material }: &ShownDek) -> api::Dek<'_> {
    api::Dek {
        kek_name: name.kek.as_str().into(),
        subject: name.subject.as_str().into(),
        version: dek.version,
        algorithm: name.algorithm.name().into(),
        encrypted_key_material: Cow::Borrowed(&dek.encrypted_material),
        key_material: material.as_ref().map(|material| STANDARD.encode(material.reveal()).into()),
        ts: dek.written,
        deleted: dek.deleted.then_some(true),
    }
}
