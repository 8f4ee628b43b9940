"""The event that each front makes of a request (tests/spec/lambda-events.md), and the headers that it takes from an answer.

The events of a log subscription and of a schedule are here, too.
"""
import base64
import gzip
import json
from dataclasses import dataclass, field
from urllib.parse import parse_qsl, quote

LEAF = "x-amzn-mtls-clientcert-leaf"
SCHEDULED = {"version": "0", "source": "aws.events", "detail-type": "Scheduled Event", "detail": {}}


@dataclass
class Request:
    method: str
    path: str
    headers: list = field(default_factory=list)
    query: str = ""
    body: bytes = b""
    address: str = "127.0.0.1"
    vpc_endpoint: str = ""
    # The PEM of a certificate that the front has verified.
    certificate: str = ""

    def header(self, wanted):
        return next((value for name, value in reversed(self.headers) if name.lower() == wanted), "")


def by_name(pairs):
    values = {}
    for name, value in pairs:
        values.setdefault(name, []).append(value)
    return values


def body_of(request):
    return {"body": base64.b64encode(request.body).decode(), "isBase64Encoded": True}


def rest_api(request, stage="prod", user_arn=None, authorizer=None, called=None):
    """`called` is the path as the client sent it, if it is not the stage and the path of the request."""
    query = parse_qsl(request.query, keep_blank_values=True)
    identity = {"sourceIp": request.address, "userArn": user_arn}
    if request.certificate:
        identity["clientCert"] = {"clientCertPem": request.certificate}
    context = {"stage": stage, "apiId": "abc", "httpMethod": request.method, "identity": identity, "authorizer": authorizer,
               "path": called or "/" + stage + request.path}
    return {"httpMethod": request.method, "path": request.path, "requestContext": context, **body_of(request),
            "headers": dict(request.headers), "multiValueHeaders": by_name(request.headers),
            "queryStringParameters": dict(query) or None, "multiValueQueryStringParameters": by_name(query) or None}


def function_url(request):
    headers = by_name((name.lower(), value) for name, value in request.headers)
    cookies = [cookie.strip() for value in headers.get("cookie", []) for cookie in value.split(";")]
    context = {"stage": "$default", "apiId": "abc", "domainName": "abc.lambda-url.us-east-1.on.aws",
               "http": {"method": request.method, "sourceIp": request.address}}
    return {"version": "2.0", "rawPath": request.path, "rawQueryString": request.query, "requestContext": context,
            "headers": {name: ",".join(values) for name, values in headers.items()}, **body_of(request),
            **({"cookies": cookies} if cookies else {})}


def load_balancer(request, verifies=False):
    headers = by_name((name.lower(), value) for name, value in request.headers)
    headers["x-forwarded-for"] = [", ".join(headers.get("x-forwarded-for", []) + [request.address])]
    if verifies:
        headers[LEAF] = [quote(request.certificate, safe="+=/")]
    query = by_name(pair.partition("=")[::2] for pair in request.query.split("&") if pair)
    return {"httpMethod": request.method, "path": request.path, "requestContext": {"elb": {"targetGroupArn": "arn"}},
            "multiValueHeaders": headers, "multiValueQueryStringParameters": query, **body_of(request)}


def multi_value_headers(answer):
    """Returns the headers that a load balancer sends, as pairs. Its target groups have multi-value headers."""
    return [(name, value) for name, values in answer.get("multiValueHeaders", {}).items() for value in values]


def merged_headers(answer):
    """Returns the headers that a REST API sends. A pair that is in both members counts once."""
    multiple = multi_value_headers(answer)
    return multiple + [pair for pair in answer.get("headers", {}).items() if pair not in multiple]


def headers_and_cookies(answer):
    """Returns the headers that a function URL sends. It reads no `multiValueHeaders`."""
    return list(answer.get("headers", {}).items()) + [("set-cookie", cookie) for cookie in answer.get("cookies", [])]


def log_lines(lines):
    data = {"messageType": "DATA_MESSAGE", "logEvents": [{"id": str(n), "message": line} for n, line in enumerate(lines)]}
    return {"awslogs": {"data": base64.b64encode(gzip.compress(json.dumps(data).encode())).decode()}}
