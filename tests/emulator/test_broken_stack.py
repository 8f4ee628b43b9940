"""`doctor --write` names each function of a stack that cannot start, or whose role lacks a permission."""
import contextlib
import json

import pytest

from serve.http_client import Http

pytestmark = pytest.mark.long
FUNCTIONS = ["ReadFunction", "WriteFunction", "CodecFunction", "UiFunction", "ChangesFunction"]


@pytest.fixture(scope="module")
def stack(cloud):
    settings = "REGISTRAR_OUTAGE_SECONDS=0;REGISTRAR_COMPATIBILITY_LEVEL=FORWARD"
    return cloud.deploy(Codecs="true", Ui="true", Changes="true", StoreRefusals="true", Settings=settings)


def only_cause(stack, function):
    """Returns the cause of the first failure, after asserting that no failure blames another function."""
    causes = [check["likelyCause"] for check in stack.doctor().values() if check["status"] == "failed"]
    assert causes and [name for name in FUNCTIONS if name in str(causes)] == [function], causes
    return causes[0]


@contextlib.contextmanager
def new_version(stack, function, **variables):
    """Points the alias at a version with other variables, which has no warm instance."""
    functions = stack.cloud.client("lambda")
    named = {"FunctionName": stack.physical_id(function)}
    live = functions.get_alias(**named, Name="live")["FunctionVersion"]
    original = functions.get_function_configuration(**named)["Environment"]["Variables"]

    def configure(values):
        functions.update_function_configuration(**named, Environment={"Variables": values})
        functions.get_waiter("function_updated_v2").wait(**named)

    configure(original | variables)
    functions.update_alias(**named, Name="live", FunctionVersion=functions.publish_version(**named)["Version"])
    try:
        yield
    finally:
        configure(original)
        functions.update_alias(**named, Name="live", FunctionVersion=live)


def test_the_whole_stack_passes_every_step_and_has_its_settings(stack):
    checks = stack.doctor()
    assert [name for name, check in checks.items() if check["status"] != "ok"] == ["TLS", "idle"], checks
    assert Http(stack.url).get("/config", headers=stack.admin).json["compatibilityLevel"] == "FORWARD"


@pytest.mark.parametrize(("function", "action"), [
    *((function, "dynamodb:*") for function in FUNCTIONS), ("UiFunction", "dynamodb:PutItem"), ("UiFunction", "secretsmanager:*")])
def test_a_role_that_lacks_a_permission_is_named(stack, function, action):
    iam = stack.cloud.client("iam")
    policy = {"RoleName": stack.physical_id(function + "Role"), "PolicyName": "broken"}
    statement = {"Effect": "Deny", "Action": action, "Resource": "*"}
    iam.put_role_policy(**policy, PolicyDocument=json.dumps({"Version": "2012-10-17", "Statement": [statement]}))
    try:
        with new_version(stack, function, DENIED=action):
            assert "role" in only_cause(stack, function)
    finally:
        iam.delete_role_policy(**policy)


@pytest.mark.parametrize("function", FUNCTIONS)
def test_a_function_that_cannot_start_is_named(stack, function):
    with new_version(stack, function, REGISTRAR_AUDIT_DAYS="invalid"):
        assert "cannot start" in only_cause(stack, function)


def test_a_missing_log_subscription_is_named_although_the_read_function_remembers_the_refusal(stack):
    logs = stack.cloud.client("logs")
    (subscription,) = logs.describe_subscription_filters(logGroupName=stack.physical_id("ReadLogs"))["subscriptionFilters"]
    named = {key: subscription[key] for key in ("logGroupName", "filterName")}
    logs.delete_subscription_filter(**named)
    try:
        found = {name: check["detail"] for name, check in stack.doctor().items() if check["status"] in ("warning", "failed")}
    finally:
        logs.put_subscription_filter(**named, filterPattern=subscription["filterPattern"], destinationArn=subscription["destinationArn"])
    assert list(found) == ["refusals"] and "KeyUse" in found["refusals"], found
