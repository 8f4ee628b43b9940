//! Converts an HTTP response to the JSON that the sender of the Lambda event expects: API Gateway, a function URL or a
//! load balancer.

use crate::event::EventSource;
use bytes::Bytes;
use http::Response;
use http::header::{CONTENT_ENCODING, SET_COOKIE};
use http::response::Parts;
use lambda_http::Body;
use lambda_http::aws_lambda_events::alb::AlbTargetGroupResponse;
use lambda_http::aws_lambda_events::apigw::{ApiGatewayProxyResponse, ApiGatewayV2httpResponse};
use serde::Serialize;

/// The response of a function, in the form of the event's source.
#[derive(Debug, Serialize)]
#[serde(untagged)]
pub enum EventResponse {
    /// The response to an event from API Gateway.
    Api(ApiGatewayProxyResponse),
    /// The response to an event from a Lambda function URL.
    FunctionUrl(ApiGatewayV2httpResponse),
    /// The response to an event from an application load balancer.
    Alb(AlbTargetGroupResponse),
}

/// Converts an HTTP response into the form that the event's source expects. A compressed body becomes base64. JSON
/// stays text, which needs no setting in any source.
pub(crate) fn write(source: EventSource, response: Response<Bytes>) -> EventResponse {
    let (Parts { status, mut headers, .. }, bytes) = response.into_parts();
    let status_code = i64::from(status.as_u16());
    let body = body(bytes, headers.contains_key(CONTENT_ENCODING));
    let is_base64_encoded = matches!(body, Body::Binary(_));

    match source {
        EventSource::FunctionUrl => {
            let mut response = ApiGatewayV2httpResponse::default();
            response.status_code = status_code;
            // This format has one value for each header, and a separate member for cookies.
            let cookies = headers.get_all(SET_COOKIE).iter().filter_map(|cookie| cookie.to_str().ok());
            response.cookies = cookies.map(str::to_owned).collect();
            headers.remove(SET_COOKIE);
            response.headers = headers;
            response.body = Some(body);
            response.is_base64_encoded = is_base64_encoded;
            EventResponse::FunctionUrl(response)
        }
        EventSource::Rest | EventSource::HttpApi => {
            let mut response = ApiGatewayProxyResponse::default();
            response.status_code = status_code;
            // A gateway may send a header twice if it is in both members. Format 2.0 of an HTTP API reads only
            // `headers`.
            if source == EventSource::Rest {
                response.multi_value_headers = headers;
            } else {
                response.headers = headers;
            }
            response.body = Some(body);
            response.is_base64_encoded = is_base64_encoded;
            EventResponse::Api(response)
        }
        EventSource::Alb => {
            let mut response = AlbTargetGroupResponse::default();
            response.status_code = status_code;
            response.status_description = Some(status.to_string());
            response.headers = headers.clone();
            // With multi-value headers switched on a load balancer reads only these.
            response.multi_value_headers = headers;
            response.body = Some(body);
            response.is_base64_encoded = is_base64_encoded;
            EventResponse::Alb(response)
        }
    }
}

/// Turns a response's bytes into a text body, or a binary one if they are compressed or not UTF-8, without a copy.
fn body(bytes: Bytes, is_encoded: bool) -> Body {
    if is_encoded {
        return Body::Binary(bytes.into());
    }
    String::from_utf8(bytes.into()).map_or_else(|error| Body::Binary(error.into_bytes()), Body::Text)
}

#[cfg(test)]
mod tests {
    use super::*;
    use base64::Engine;
    use base64::engine::general_purpose::STANDARD;
    use http::HeaderValue;
    use serde_json::{Value, json};

    fn response(body: &'static [u8], encoding: Option<&'static str>) -> Response<Bytes> {
        let mut response = Response::new(Bytes::from_static(body));
        response.headers_mut().insert("x-request-id", HeaderValue::from_static("1"));
        if let Some(encoding) = encoding {
            response.headers_mut().insert(CONTENT_ENCODING, HeaderValue::from_static(encoding));
        }
        response
    }

    fn written(source: EventSource, response: &Response<Bytes>) -> Value {
        serde_json::to_value(write(source, response.clone())).unwrap()
    }

    #[test]
    fn each_source_gets_its_form() {
        let plain = response(b"{\"a\":1}", None);
        let common = json!({
            "statusCode": 200, "headers": {"x-request-id": "1"}, "body": "{\"a\":1}", "isBase64Encoded": false
        });
        for (source, own) in [
            (EventSource::FunctionUrl, json!({"multiValueHeaders": {}, "cookies": []})),
            (EventSource::Rest, json!({"headers": {}, "multiValueHeaders": {"x-request-id": ["1"]}})),
            (EventSource::HttpApi, json!({"multiValueHeaders": {}})),
            (EventSource::Alb, json!({"multiValueHeaders": {"x-request-id": ["1"]}, "statusDescription": "200 OK"})),
        ] {
            let mut expected = common.as_object().unwrap().clone();
            expected.extend(own.as_object().unwrap().clone());
            assert_eq!(written(source, &plain), Value::Object(expected));
        }
    }

    #[test]
    fn compressed_bodies_are_base64() {
        for (body, encoding) in [(b"\x1f\x8b\x00".as_slice(), Some("gzip")), (b"\xff".as_slice(), None)] {
            let answer = written(EventSource::Rest, &response(body, encoding));
            assert_eq!(answer["isBase64Encoded"], true);
            assert_eq!(STANDARD.decode(answer["body"].as_str().unwrap()).unwrap(), body);
        }
    }

    #[test]
    fn the_service_knows_a_close_upper_bound_of_the_length() {
        for source in [EventSource::Rest, EventSource::FunctionUrl, EventSource::Alb] {
            for (body, encoding) in
                [(&[b'"'; 500], None), (&[1; 500], None), (&[b'\n'; 500], None), (&[200; 500], Some("gzip"))]
            {
                let mut response = response(body, encoding);
                *response.status_mut() = http::StatusCode::REQUEST_HEADER_FIELDS_TOO_LARGE;
                let length = written(source, &response).to_string().len();
                assert!((length..length + 200).contains(&registrar_http::ResponseLimit::length(&response)));
            }
        }
    }
}
