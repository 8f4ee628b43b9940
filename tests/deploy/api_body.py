"""The OpenAPI document of the REST API: its validity, and the gateway's own answers."""
import json

from deploy.routes import ANY
from deploy.stack import APIS, OWN_AUTHORIZER, POOL, UI, Stack, on, same
from openapi_spec_validator import OpenAPIV30SpecValidator

STATUSES = {"ACCESS_DENIED": 403, "MISSING_AUTHENTICATION_TOKEN": 403, "REQUEST_TOO_LARGE": 413, "THROTTLED": 429,
            "UNAUTHORIZED": 401, "INTEGRATION_FAILURE": 502, "DEFAULT_5XX": 502, "INTEGRATION_TIMEOUT": 504}


@on(*APIS)
def answers_of_the_gateway_have_the_form_of_the_registry(variant):
    answers = Stack(variant).body["x-amazon-apigateway-gateway-responses"]
    same({name: int(answers[name]["statusCode"]) for name in STATUSES}, STATUSES)
    for answer in answers.values():
        error = json.loads(answer["responseTemplates"]["application/json"].replace("$context.error.messageString", '"text"'))
        same((list(error), error["error_code"]), (["error_code", "message"], int(answer.get("statusCode", 400))))


@on(*APIS)
def a_strict_validator_accepts_the_body(variant, **parameters):
    body = Stack(variant, **parameters).body
    # OpenAPI has no greedy paths: `{proxy+}` is the gateway's way to write one, whose parameter is `proxy`. The validator
    # skips extensions, so it gets the operation for any method as PUT, too.
    paths = {path.replace("{proxy+}", "{proxy}"): item | {"put": item[ANY]} for path, item in body["paths"].items()}
    same([error.message for error in OpenAPIV30SpecValidator(body | {"paths": paths}).iter_errors()], [])


@on("default")
def a_strict_validator_accepts_each_authorization(variant):
    for mode in ({"Access": "iam"}, POOL, OWN_AUTHORIZER | UI):
        a_strict_validator_accepts_the_body(variant, **mode)
