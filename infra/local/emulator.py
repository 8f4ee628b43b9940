"""Starts an imitation of AWS on loopback, to which the templates deploy unchanged: docs/operate/aws-local.md.

It is ministack with IAM enforced, and with corrections where ministack differs from AWS. These replace private functions, so it needs
the versions of `VERSIONS`. Functions run as processes on this machine. All data is lost when it ends.
"""
from __future__ import annotations

import argparse
import contextvars
import importlib.metadata
import json
import os
import re
import sys
import uuid
from typing import Any

VERSIONS = {"ministack": "1.5.33", "aws-sam-translator": "1.115.0"}
# With a container engine in reach, ministack would run the functions there, where loopback is another one.
NO_OTHER_PORTS_OR_CONTAINERS = {"SFTP_ENABLED": "0", "IOT_MTLS_ENABLED": "0", "DOCKER_HOST": "unix://" + os.devnull}
# The host of a private API also names a VPC endpoint.
API_HOST = re.compile(r"https://\$\{Api\}(-\$\{Endpoint\})?" + re.escape(".execute-api.${AWS::Region}.${AWS::URLSuffix}"))


def accept_code_deploy() -> None:
    """ministack lacks these types. Without them, an alias moves at once."""
    from ministack.services.cloudformation import provisioners

    for kind in ("Application", "DeploymentGroup"):
        provisioners._RESOURCE_HANDLERS[f"AWS::CodeDeploy::{kind}"] = {
            "create": lambda logical_id, _properties, stack: (f"{stack}-{logical_id}", {}),
            "delete": lambda _physical_id, _properties: None,
        }


def corrected(template: dict[str, Any], url: str) -> dict[str, Any]:
    """Outputs must not name a host of AWS, and the reference to a secret is its ARN, where ministack has its name."""
    text = API_HOST.sub(url + "/_aws/execute-api/${Api}", json.dumps(template))
    for name, resource in template["Resources"].items():
        if resource["Type"] == "AWS::SecretsManager::Secret":
            text = text.replace(json.dumps({"Ref": name}), json.dumps({"Fn::GetAtt": [name, "Arn"]}))
    return dict(json.loads(text))


def correct_transform(url: str) -> None:
    """SAM's transform needs the values of the parameters, or a changed one publishes no version."""
    import samtranslator.translator.transform as sam
    from ministack.services.cloudformation import changesets, engine, handlers

    values: contextvars.ContextVar[dict[str, Any]] = contextvars.ContextVar("values")
    transform = sam.transform

    def with_values(template: dict[str, Any], _: Any, loader: Any) -> dict[str, Any]:
        return corrected(transform(template, values.get({}), loader), url)

    def apply(template: dict[str, Any], provided: Any = None, previous: Any = None, **named: Any) -> Any:
        previous = named.get("previous_params", previous)
        values.set(engine._transform_parameters(template, provided, previous))
        return engine._apply_transforms(template, provided, previous)

    sam.transform = with_values
    changesets._apply_transforms = handlers._apply_transforms = apply


def correct_rest_api() -> None:
    """ministack drops the any-method, the binary types and the resource policy, and marks its events as those of an HTTP API."""
    from ministack.services import apigateway_v1 as rest

    import_api, build_event = rest._import_rest_api, rest._build_lambda_event_v1

    def with_each_method(item: dict[str, Any]) -> dict[str, Any]:
        other = item.get("x-amazon-apigateway-any-method")
        return {**dict.fromkeys(rest._OPENAPI_HTTP_METHODS if other else (), other), **item}

    def import_all(spec: dict[str, Any], data: dict[str, Any] | None = None) -> Any:
        more = {"binaryMediaTypes": spec.get("x-amazon-apigateway-binary-media-types", []),
                "policy": spec.get("x-amazon-apigateway-policy")}
        return import_api({**spec, "paths": {path: with_each_method(item) for path, item in spec["paths"].items()}}, (data or {}) | more)

    def rest_event(*arguments: Any, **named: Any) -> dict[str, Any]:
        event = {name: value for name, value in build_event(*arguments, **named).items() if name != "version"}
        # This member has the whole path that the client has asked for. Links of the web UI begin with it.
        context = event["requestContext"]
        context["path"] = f"/_aws/execute-api/{context['apiId']}/{context['stage']}{event['path']}"
        return event

    rest._import_rest_api, rest._build_lambda_event_v1 = import_all, rest_event


def keep_paths_encoded() -> None:
    """The three fronts of AWS pass a path on as the client has sent it."""
    from ministack import app

    serve = app.app

    async def with_raw_path(scope: dict[str, Any], receive: Any, send: Any) -> None:
        if scope["type"] == "http" and re.match("/_aws/(execute-api|lambda-url)/|/_alb/", scope["path"]):
            scope = {**scope, "path": scope["raw_path"].decode()}
        await serve(scope, receive, send)

    app.app = with_raw_path


def correct_event_bus_arn() -> None:
    """ministack authorizes DescribeEventBus as if its `Name` were that of a rule."""
    from ministack.core import iam_actions

    extract = iam_actions.extract_resource_arn

    def resource_arn(service: str, method: str, path: str, headers: dict[str, str], *more: Any) -> str:
        arn = str(extract(service, method, path, headers, *more))
        return arn.replace(":rule/default/", ":event-bus/") if headers.get("x-amz-target") == "AWSEvents.DescribeEventBus" else arn

    iam_actions.extract_resource_arn = resource_arn


def name_tables_at_random() -> None:
    """ministack gives the table of a new stack the name of the one that a deleted stack has left."""
    from ministack.services.cloudformation import provisioners

    handlers = provisioners._RESOURCE_HANDLERS["AWS::DynamoDB::GlobalTable"]
    create = handlers["create"]
    update = handlers["update"]

    def create_with_new_name(logical_id: str, properties: dict[str, Any], stack: str) -> Any:
        return create(logical_id, {"TableName": f"{stack}-{logical_id}-{uuid.uuid4().hex[:12].upper()}"} | properties, stack)

    def update_with_same_name(name: str, old: dict[str, Any], new: dict[str, Any], stack: str) -> Any:
        return update(name, {"TableName": name} | old, {"TableName": name} | new, stack)

    handlers.update(create=create_with_new_name, update=update_with_same_name)


def match_json_log_filters() -> None:
    """ministack matches no pattern of the form `{ $.field = "text" }`."""
    from ministack.services import cloudwatch_logs

    matches_terms = cloudwatch_logs._subscription_pattern_matches

    def matches(pattern: str, message: str) -> bool:
        wanted = re.fullmatch(r'\{ \$\.(\w+) = "(.*)" \}', pattern)
        if not wanted:
            return bool(matches_terms(pattern, message))
        try:
            line = json.loads(message)
        except ValueError:
            return False
        return isinstance(line, dict) and line.get(wanted[1]) == wanted[2]

    cloudwatch_logs._subscription_pattern_matches = matches


def create_managed_key_on_demand() -> None:
    """KMS creates the key `aws/dynamodb` when it is first described."""
    from ministack.services import kms

    describe = kms._describe_key

    def create_and_describe(request: dict[str, Any]) -> Any:
        alias = request.get("KeyId")
        if alias == "alias/aws/dynamodb" and not kms._resolve_key(alias):
            kms._aliases[kms._alias_arn(alias)] = json.loads(kms._create_key({})[2])["KeyMetadata"]["KeyId"]
        return describe(request)

    kms._describe_key = create_and_describe


def check_versions() -> None:
    installed = {package.name.replace("_", "-"): package.version for package in importlib.metadata.distributions()}
    if VERSIONS.items() - installed.items():
        sys.exit("This needs other packages. Run: pip install " + " ".join(f"{name}=={version}" for name, version in VERSIONS.items()))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--port", type=int, default=4566)
    parser.add_argument("--region", default="eu-west-1")
    given = parser.parse_args()
    check_versions()
    url = f"http://127.0.0.1:{given.port}"
    # The functions inherit this environment, so it must not lead them to an account or to another registry.
    for name in [name for name in os.environ if name.startswith(("AWS_", "REGISTRAR_"))]:
        del os.environ[name]
    os.environ.update({f"REGISTRAR_{service}ENDPOINT": url for service in ("", "EVENTS_", "KMS_", "LOGS_", "SECRETS_")})
    os.environ.update(
        AWS_ENDPOINT_URL=url, AWS_ACCESS_KEY_ID="test", AWS_SECRET_ACCESS_KEY="test", AWS_EC2_METADATA_DISABLED="true",
        AWS_REGION=given.region, AWS_DEFAULT_REGION=given.region, AWS_CONFIG_FILE=os.devnull, AWS_SHARED_CREDENTIALS_FILE=os.devnull,
        AUTH="true", BIND_HOST="127.0.0.1", GATEWAY_PORT=str(given.port), MINISTACK_REGION=given.region)
    os.environ.update(NO_OTHER_PORTS_OR_CONTAINERS)
    # ministack reads the environment when it is imported, and the arguments when it starts.
    del sys.argv[1:]
    from ministack import app

    accept_code_deploy()
    correct_transform(url)
    correct_rest_api()
    correct_event_bus_arn()
    keep_paths_encoded()
    name_tables_at_random()
    match_json_log_filters()
    create_managed_key_on_demand()
    app.main()


if __name__ == "__main__":
    main()
