"""A model of a REST API, which follows the body of the transformed template.

Source: the developer guide of API Gateway, "How API Gateway resource policies affect authorization workflow".
"""
import dataclasses
import json
import re
from fnmatch import fnmatchcase
from ipaddress import ip_address, ip_network

from deploy.routes import operation_of
from front import events
from joserfc import jwt
from joserfc.errors import JoseError
from joserfc.jwk import KeySet
from werkzeug.datastructures import MIMEAccept
from werkzeug.http import parse_accept_header


class GatewayResponse(Exception):
    """The gateway answers by itself, with the response of this name."""


def holds(condition, request):
    match condition:
        case None: return True
        case {"NotIpAddress": {"aws:SourceIp": ranges}}: return not any(ip_address(request.address) in ip_network(r) for r in ranges)
        case {"StringNotEquals": {"aws:SourceVpce": endpoints}}: return request.vpc_endpoint not in endpoints
    raise AssertionError("not modelled: %r" % condition)


def is_decoded(request, response_headers, binary_types):
    """Whether a body in base64 reaches the client as bytes. As in `sam local`, `Accept` must be present and match the response's type."""
    content_type = dict(response_headers).get("content-type", "application/json")
    is_accepted = parse_accept_header(request.header("accept"), MIMEAccept).best_match([content_type]) is not None
    return is_accepted and not {"*/*", content_type}.isdisjoint(binary_types)


class Gateway:
    def __init__(self, stack, cloud, invoke):
        self.stack, self.cloud, self.invoke = stack, cloud, invoke
        self.stage = stack.one("Stage")["StageName"]
        # By access key: the ARN of its principal, and whether its own policies allow the API.
        self.iam = {}
        # By `Authorization`: what the own authorizer returns, and whether its policy allows the API.
        self.own_authorizer = {}

    def answer(self, request):
        """Returns the answer in the form of a function's, with its headers as pairs."""
        try:
            called = request.path
            base, path = self._mapped(called)
            request = dataclasses.replace(request, path=path)
            operation = operation_of(self.stack, request.method, path)
            caller = self._authorize(operation["security"], request)
            event = events.rest_api(dataclasses.replace(request, path=base + path), self.stage, called=called, **caller)
            answer = self.invoke(operation["x-amazon-apigateway-integration"]["uri"], event)
            binary_types = self.stack.body.get("x-amazon-apigateway-binary-media-types", [])
            return answer if is_decoded(request, answer["headers"], binary_types) else answer | {"isBase64Encoded": False}
        except GatewayResponse as name:
            return self._own_answer(str(name))

    def _mapped(self, path):
        """Returns what the event has before the path, and the path. The base path of a custom domain is there, the stage is not."""
        base = self.stack.values["BasePath"]
        for prefix, kept in [("/" + self.stage, "")] + [(base, base)] * bool(base):
            if (path + "/").startswith(prefix + "/"):
                return kept, path.removeprefix(prefix) or "/"
        raise GatewayResponse("ACCESS_DENIED")

    def _own_answer(self, name):
        response = self.stack.body["x-amazon-apigateway-gateway-responses"][name]
        headers = {key.split(".")[-1]: value.strip("'") for key, value in response.get("responseParameters", {}).items()}
        return {"statusCode": int(response["statusCode"]), "headers": [*headers.items(), ("content-type", "application/json")],
                "body": response["responseTemplates"]["application/json"].replace("$context.error.messageString", json.dumps(name))}

    def _authorize(self, security, request):
        """Returns what the event says of the caller. No policy may deny, and one must allow."""
        effects = set(self._effects(request))
        if "Deny" in effects:
            raise GatewayResponse("ACCESS_DENIED")
        caller, allowed = self._identify(security, request.header("authorization")) if security else ({}, False)
        if not allowed and "Allow" not in effects:
            raise GatewayResponse("ACCESS_DENIED")
        return caller

    def _effects(self, request):
        resource = "execute-api:/%s/%s%s" % (self.stage, request.method, request.path)
        for statement in self.stack.body["x-amazon-apigateway-policy"]["Statement"]:
            patterns = statement["Resource"] if isinstance(statement["Resource"], list) else [statement["Resource"]]
            if any(fnmatchcase(resource, pattern) for pattern in patterns) and holds(statement.get("Condition"), request):
                yield statement["Effect"]

    def _identify(self, security, header):
        ((name, scopes),) = (pair for scheme in security for pair in scheme.items())
        scheme = self.stack.body["components"]["securitySchemes"][name]
        match scheme["x-amazon-apigateway-authtype"]:
            case "awsSigv4":
                signed = re.match(r"AWS4-HMAC-SHA256 Credential=(\w+)/", header)
                if not signed or signed[1] not in self.iam:
                    raise GatewayResponse("INVALID_SIGNATURE" if header else "MISSING_AUTHENTICATION_TOKEN")
                arn, allowed = self.iam[signed[1]]
                return {"user_arn": arn}, allowed
            case "cognito_user_pools":
                (pool,) = scheme["x-amazon-apigateway-authorizer"]["providerARNs"]
                return {"authorizer": {"claims": self._claims(pool, scopes, header.removeprefix("Bearer "))}}, False
            case "custom" if header in self.own_authorizer:
                context, allowed = self.own_authorizer[header]
                return {"authorizer": context}, allowed
        raise GatewayResponse("UNAUTHORIZED")

    def _claims(self, pool, scopes, token):
        """Returns the claims of a valid token, each as text. A method with scopes takes access tokens, another one id tokens."""
        issuer, jwks = self.cloud.issuer(pool)
        try:
            claims = jwt.decode(token, KeySet.import_key_set(jwks), ["RS256"]).claims
            jwt.JWTClaimsRegistry(iss={"value": issuer}, token_use={"value": "access" if scopes else "id"}).validate(claims)
        except (JoseError, ValueError):
            raise GatewayResponse("UNAUTHORIZED") from None
        if scopes and not set(scopes) & set(claims.get("scope", "").split()):
            raise GatewayResponse("UNAUTHORIZED")
        return {name: ",".join(value) if isinstance(value, list) else str(value) for name, value in claims.items()}
