//! The `doctor` checks that register a schema with a reference in each schema language, and encode and decode a
//! message.

use super::report::{CheckOutcome, DoctorReport, Problem};
use super::sample::SampleFormat;
use super::scratch::{COMMON, REFERRER, ScratchContext};
use super::writing::FRONT_RECODES;
use http::Method;
use registrar_api::{ErrorBody, ErrorCode, ErrorDetail};
use registrar_client::{Call, calls};
use serde_json::{Value, json};

pub(super) async fn check(scratch: &ScratchContext<'_>, report: &mut DoctorReport) {
    for (name, sample) in
        [("Avro", SampleFormat::Avro), ("JSON Schema", SampleFormat::Json), ("Protobuf", SampleFormat::Protobuf)]
    {
        if sample != scratch.sample && !scratch.samples.contains(&sample) {
            report.note(name, CheckOutcome::left_out("the registry does not accept this format"));
            continue;
        }
        let result = match register_with_reference(scratch, sample).await {
            Err(problem) if problem.code() == Some(ErrorCode::ContentRuleBroken) => {
                Ok(CheckOutcome::left_out("a content rule refuses the sample"))
            }
            result => result,
        };
        report.add(name, result);
    }
}

async fn register_with_reference(scratch: &ScratchContext<'_>, sample: SampleFormat) -> Result<CheckOutcome, Problem> {
    let name = sample.language().to_lowercase();
    let id = scratch.register_request(&name, sample.request("format")).await?;
    scratch.read_back(&name, id, "format", FRONT_RECODES).await?;

    let referrer = format!("{REFERRER}-{name}");
    let referrer_id = scratch.register_request(&referrer, sample.referrer_request(&scratch.named(&name))).await?;
    let read = calls::schema_by_id(referrer_id).with("subject", scratch.named(&referrer));
    if scratch.probe.call(read.whole()).await?.typed.references.len() != 1 {
        return Err(Problem::wrong(format!("the schema with id {referrer_id} has lost its reference"), FRONT_RECODES));
    }
    Ok(CheckOutcome::Passed("a schema, and another that refers to it, were registered and read back".to_owned()))
}

pub(super) async fn check_codecs(scratch: &ScratchContext<'_>) -> Result<CheckOutcome, Problem> {
    scratch.register(COMMON, COMMON).await?;
    let post = |path, body| Call::<Value>::new(Method::POST, path, Some(body)).with("subject", scratch.named(COMMON));
    let encode = post("/x/encode", json!({"value": {"id": 7, "timestamp": 1}}));
    let encoded = match scratch.probe.call(encode).await {
        Err(problem) if problem.body.as_ref().and_then(ErrorBody::detail) == Some(ErrorDetail::CodecsOff) => {
            return Ok(CheckOutcome::left_out("they are off (REGISTRAR_CODECS; on AWS, Codecs)"));
        }
        encoded => encoded?,
    };
    let decoded = scratch.probe.call(post("/x/decode", json!({"message": encoded["message"]}))).await?;
    // Protobuf's JSON has a 64-bit number as a string.
    if decoded["value"]["id"] != 7 && decoded["value"]["id"] != "7" {
        return Err(Problem::wrong("the decoded message differs from the encoded one", FRONT_RECODES));
    }
    Ok(CheckOutcome::Passed("a message was encoded and decoded".to_owned()))
}
