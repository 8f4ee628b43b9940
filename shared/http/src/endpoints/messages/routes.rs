//! The routes `/x/encode`, `/x/decode` and `/x/infer`, which convert between JSON and Kafka messages and infer schemas.
//! They are not in Confluent's API (`docs/guides/codecs.md`).

use super::bodies::{DECODE_REQUEST, DecodeRequest, ENCODE_REQUEST, EncodeRequest, INFER_REQUEST, InferRequest};
use crate::protocol::parameters::SUBJECT;
use crate::protocol::request_error::RequestError;
use crate::protocol::shape::Shape::Named;
use crate::service::call::{Call, HandlerResult, json};
use crate::service::route::{Route, RouteInfo, Success};
use crate::service::rule::AccessRule;
use crate::{CodecOptions, Codecs, JsonChoices, MessageContent, WireMessage};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use registrar_access::Action;
use registrar_api as api;
use registrar_api::ErrorCode;
use registrar_api::ErrorCode::{
    Disabled, InvalidSchema, InvalidVersion, NotFound, SchemaNotFound, SchemaTooLarge, SubjectNotFound, VersionNotFound,
};
use registrar_model::{Guid, SchemaId, SchemaType, Subject, VersionSpec};
use registrar_registry::{RegistryError, SchemaAddress, WholeSchema};
use serde_json::value::RawValue;

const GROUP: &str = "Messages";
const ERRORS: &[ErrorCode] = &[
    NotFound,
    Disabled,
    SubjectNotFound,
    VersionNotFound,
    SchemaNotFound,
    InvalidSchema,
    InvalidVersion,
    SchemaTooLarge,
];

pub(crate) static ENCODE: Route = Route::post(
    "/x/encode",
    &encode,
    RouteInfo {
        id: "encodeMessage",
        rule: AccessRule::EachFound(Action::ReadById),
        group: GROUP,
        summary: "Encode JSON to the wire format",
        activity: "encoding a message",
        success: Success::json("The message.", Named(api::EncodedMessage::NAME)),
    },
)
.details("Only with `REGISTRAR_CODECS`. Without `id`, `guid` or `version`, the latest version of `subject` is used.")
.query(&[&SUBJECT])
.body(&ENCODE_REQUEST, r#"{"id":1,"value":{"id":21}}"#)
.errors(ERRORS)
.no_store();

async fn encode(call: Call) -> HandlerResult {
    let codecs = codecs(&call)?;
    let EncodeRequest { value, avro_json, id, guid, version, message_type, framing, skip_rules } =
        call.read_own("encodeMessage.request")?;
    let address = address_in_body(&call, id, guid, version)?
        .map_or_else(|| address_in_query_subject(&call, VersionSpec::Latest), Ok)?;
    let schema = read_schema(&call, address).await?;
    let rules = registrar_model::WriteRules::of(&schema.content, schema.referenced.iter().map(|one| &*one.text));
    if let Some(why) = rules.refusal()
        && !skip_rules
    {
        return Err(cannot("encode")(format!("{why}; 'skipRules' writes it all the same")));
    }
    let choices = JsonChoices { avro_json, ..JsonChoices::default() };
    let wire =
        codecs.encode(&schema, value.get(), choices, message_type.as_deref(), framing).map_err(cannot("encode"))?;
    let message = STANDARD.encode(wire.message).into();
    let header = wire.header.map(|header| STANDARD.encode(header).into());
    json(&api::EncodedMessage {
        id: schema.id.get(),
        guid: schema.guid.to_string().into(),
        message,
        header,
        warning: rules.warning(),
    })
}

pub(crate) static DECODE: Route = Route::post(
    "/x/decode",
    &decode,
    RouteInfo {
        id: "decodeMessage",
        rule: AccessRule::EachFound(Action::ReadById),
        group: GROUP,
        summary: "Decode the wire format to JSON",
        activity: "decoding a message",
        success: Success::json("The content.", Named(api::DecodedMessage::NAME)),
    },
)
.details("Only with `REGISTRAR_CODECS`. Without `id`, `guid` or `version`, the header or prefix names the schema.")
.query(&[&SUBJECT])
.body(&DECODE_REQUEST, r#"{"message":"AAAAAAEq"}"#)
.errors(ERRORS)
.no_store();

/// Handles `POST /x/decode`: turns a Kafka message into JSON. If the request body names no schema, the message's prefix
/// or header does, or for a `bare` message the latest version of the query's `subject` is used.
async fn decode(call: Call) -> HandlerResult {
    let codecs = codecs(&call)?;
    let DecodeRequest { message, header, bare, avro_json, iso_times, zero_values, id, guid, version, message_type } =
        call.read_own("decodeMessage.request")?;
    if (bare && header.is_some()) || (!bare && message_type.is_some()) {
        return Err(RequestError::BadRequest("'messageType' needs 'bare', and 'bare' excludes 'header'".to_owned()));
    }
    let wire = WireMessage {
        message: decode_base64("message", message)?,
        header: header.map(|text| decode_base64("header", text)).transpose()?,
    };

    let address = match address_in_body(&call, id, guid, version)? {
        Some(address) => address,
        None if bare => address_in_query_subject(&call, VersionSpec::Latest)?,
        None => codecs.address(&wire, subject(&call)).map_err(cannot("decode"))?,
    };
    let schema = read_schema(&call, address).await?;

    let choices = JsonChoices { avro_json, iso_times, zero_values };
    let decoded = if bare {
        codecs.decode_bare(&schema, &wire.message, message_type.as_deref(), choices)
    } else {
        codecs.decode(&schema, &wire, choices)
    };
    let MessageContent { json: text, message_type, unknown_fields } = decoded.map_err(cannot("decode"))?;

    let value = RawValue::from_string(text).map_err(|error| RequestError::Internal(error.to_string()))?;
    let schema_type = schema.content.schema_type.name().into();
    let message_type = message_type.map(Into::into);
    json(&api::DecodedMessage {
        id: schema.id.get(),
        guid: schema.guid.to_string().into(),
        schema_type,
        message_type,
        value: api::ExactJson(value),
        unknown_fields: unknown_fields.try_into().ok().filter(|count| *count > 0),
    })
}

pub(crate) static INFER: Route = Route::post(
    "/x/infer",
    &infer,
    RouteInfo {
        id: "inferSchema",
        rule: AccessRule::Registry(Action::ReadServer),
        group: GROUP,
        summary: "Make a schema from samples or a table",
        activity: "inferring a schema",
        success: Success::json("The schema. It is not registered.", Named(api::InferredSchema::NAME)),
    },
)
.details("Only with `REGISTRAR_CODECS`.")
.body(&INFER_REQUEST, r#"{"name":"Order","samples":[{"id":21}]}"#)
.errors(&[NotFound])
.without_table()
.no_store();

async fn infer(call: Call) -> HandlerResult {
    let codecs = codecs(&call)?;
    admit(&call).await;
    let InferRequest { schema_type, name, samples, table } = call.read_own("inferSchema.request")?;
    let schema_type = schema_type.as_deref().map_or(Some(SchemaType::Avro), SchemaType::parse);
    let schema_type = schema_type.ok_or_else(|| RequestError::BadRequest("'schemaType' is AVRO or JSON".to_owned()))?;
    let schema = match (samples, table, schema_type) {
        (Some(samples), None, _) => codecs.infer(schema_type, name.as_deref(), &samples),
        (None, Some(table), SchemaType::Avro) => codecs.infer_table(name.as_deref(), &table),
        _ => Err("give either 'samples', or 'table' for Avro".to_owned()),
    };
    let (schema, notes) = schema.map_err(cannot("infer"))?;
    let schema = schema.to_string().into();
    json(&api::InferredSchema { schema_type: schema_type.name().into(), schema, notes })
}

fn codecs(call: &Call) -> Result<&'static dyn Codecs, RequestError> {
    let CodecOptions { is_on, built_in } = call.options().codecs;
    if !is_on {
        return Err(RequestError::NoCodecs);
    }
    built_in.ok_or(RequestError::NoCodecs)
}

/// Returns which schema the body's `id`, `guid` or `version` names, or `None` if all three are absent. It fails if more
/// than one is given.
fn address_in_body(
    call: &Call,
    id: Option<i64>,
    guid: Option<String>,
    version: Option<i64>,
) -> Result<Option<SchemaAddress>, RequestError> {
    let unknown = RegistryError::SchemaIdNotFound;
    Ok(Some(match (id, guid, version.map(|number| number.to_string())) {
        (None, None, None) => return Ok(None),
        (Some(id), None, None) => {
            SchemaAddress::Id(SchemaId::new(id).ok_or_else(|| unknown(id.to_string()))?, subject(call))
        }
        (None, Some(guid), None) => SchemaAddress::Guid(Guid::parse(&guid).ok_or_else(|| unknown(guid))?),
        (None, None, Some(text)) => {
            address_in_query_subject(call, VersionSpec::parse(&text).ok_or(RegistryError::InvalidVersion(text))?)?
        }
        _ => return Err(RequestError::BadRequest("Give only one of 'id', 'guid' and 'version'".to_owned())),
    }))
}

/// Returns the query parameter `subject`. The subject is not in the body, because only in the query does the service
/// resolve an alias and add the context of the path.
fn subject(call: &Call) -> Option<String> {
    call.query.first(&SUBJECT).map(str::to_owned)
}

fn address_in_query_subject(call: &Call, version: VersionSpec) -> Result<SchemaAddress, RequestError> {
    let subject = Subject::parse(&call.query.text(&SUBJECT));
    if subject.is_context() {
        return Err(RequestError::BadRequest(
            "Name a schema: by 'id', by 'guid', or by 'subject' in the query".to_owned(),
        ));
    }
    Ok(SchemaAddress::Version(subject, version))
}

async fn read_schema(call: &Call, address: SchemaAddress) -> Result<WholeSchema, RequestError> {
    let schema = Box::pin(call.registry().whole_schema(address)).await?;
    admit(call).await;
    Ok(schema)
}

/// Waits until the request may do CPU-heavy work. Every request to the codecs counts as heavy, whatever its size, since
/// a few bytes can stand for many values.
async fn admit(call: &Call) {
    call.registry().admit(usize::MAX).await;
}

fn decode_base64(member: &str, text: String) -> Result<Vec<u8>, RequestError> {
    STANDARD.decode(text).map_err(|error| RequestError::BadRequest(format!("'{member}' is not base64: {error}")))
}

fn cannot(verb: &'static str) -> impl Fn(String) -> RequestError {
    move |why| RequestError::BadRequest(format!("Cannot {verb}: {why}"))
}
