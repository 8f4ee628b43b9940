"""The parameter `Ui`: the function of the pages, its paths, its rights and its secret. tests/front/pages.py sends requests."""
from fnmatch import fnmatchcase

from deploy.fronts import MODES, denies
from deploy.monitoring import rollouts, watched
from deploy.routes import PARAMETER, by_gateway, by_load_balancer, misrouted, operation_of, requests, route_table
from deploy.stack import APIS, KEK_KEYS, KEYS, OWN_AUTHORIZER, POOL, SECRET, TOPIC, UI, VARIANTS, Stack, on, refuses, same
from deploy.table import statements

TEMPLATES = ("default", "load-balancer", "function-url")
IAM = {"Access": "iam"}
PAGES = [(method, path) for method in ("GET", "HEAD", "POST") for path in ("/ui", "/ui/", "/ui/sign-in", "/ui/assets/a.css")]


def near_misses():
    """Requests that are not for the pages: other methods, similar paths, and each route with `ui` as each of its names."""
    yield from ((method, path) for method in ("PUT", "DELETE", "OPTIONS") for path in ("/ui", "/ui/subjects"))
    yield from ((method, path) for method in ("GET", "POST") for path in ("/uix", "/ui-x/a", "/x/ui", "/contexts/.c/ui/subjects"))
    for method, pattern, _ in route_table():
        for name in ("ui", "GET/ui", "prod/GET/ui/a"):
            yield method, PARAMETER.sub(name, pattern)
            yield method, PARAMETER.sub(name, "/contexts/{context}" + pattern)


def allows(stack, method, path):
    """Returns whether the resource policy has an Allow for a request."""
    resources = [s["Resource"] for s in stack.body["x-amazon-apigateway-policy"]["Statement"] if s["Effect"] == "Allow"]
    patterns = [pattern for each in resources for pattern in (each if isinstance(each, list) else [each])]
    return any(fnmatchcase("execute-api:/prod/%s%s" % (method, path), pattern) for pattern in patterns)


def rights(stack, name):
    return {statement["Sid"]: statement for statement in statements(stack, stack.all("Function")[name])}


def may_not_write(stack, partition_key):
    denial = rights(stack, "UiFunction")["NoKeysOrPolicy"]
    same((denial["Effect"], denial["Action"]), ("Deny", ["dynamodb:PutItem", "dynamodb:UpdateItem", "dynamodb:DeleteItem"]))
    same(denial["Resource"], rights(stack, "UiFunction")["ReadTable"]["Resource"])
    return any(fnmatchcase(partition_key, pattern) for pattern in denial["Condition"]["ForAnyValue:StringLike"]["dynamodb:LeadingKeys"])


@on(*VARIANTS)
def by_default_a_stack_has_nothing_of_the_pages(variant):
    stack = Stack(variant)
    same([name for name in [*stack.resources, *stack.outputs] if name.startswith(("Ui", "Pages"))], [])
    assert "/ui" not in str(stack.resources)


@on("default", "load-balancer")
def only_the_pages_reach_their_function(variant):
    stack, route = Stack(variant, **UI), by_gateway if variant in APIS else by_load_balancer
    same(misrouted(stack, variant, [*requests(), *((*page, "Ui") for page in PAGES)]), [])
    same([request for request in near_misses() if "<UiFunction" in route(stack, *request)], [])


@on("default", "private")
def the_pages_need_no_authorization_and_every_other_request_needs_what_it_did(variant):
    others = list(near_misses())
    for mode in MODES if variant == "default" else [IAM]:
        without, stack = Stack(variant, **mode), Stack(variant, **mode, **UI)
        assert "/ui" not in str(without.body)
        same([page for page in PAGES if operation_of(stack, *page)["security"] or not allows(stack, *page)], [])
        same(*([request for request in others if allows(each, *request)] for each in (stack, without)))
        same(*([operation_of(each, *request) for request in others] for each in (stack, without)))
        denies(stack, without.body["x-amazon-apigateway-policy"]["Statement"][0]["Condition"])


@on(*TEMPLATES)
def the_function_has_the_environment_of_the_stack_and_three_settings(variant):
    given = {"UiUrl": "https://a.example/registry/ui", "UiDashboardUrl": "https://b.example/?a=b#c"}
    stack = Stack(variant, **UI, **given, Issuers="[]", Grants="{}", AuditLogGroup="audit")
    same(stack.variables("UiFunction"), stack.variables("PublicFunction" if variant == "function-url" else "ReadFunction") | {
        "REGISTRAR_UI_KEY_ARN": "<UiKey>", "REGISTRAR_UI_URL": given["UiUrl"], "REGISTRAR_UI_DASHBOARD_URL": given["UiDashboardUrl"]})
    same(stack.resources["UiFunction"]["Metadata"]["BuildProperties"]["Binary"], "registrar-ui")
    same(stack.outputs["PagesUrl"], given["UiUrl"])
    for value in ("http://a.example/ui", "https://a.example", "https://a.example/ui/", "https://a.example/?/ui", "https://a@b/ui"):
        assert refuses(variant, **UI, UiUrl=value), value
    for value in ("http://b.example", "javascript:alert(1)"):
        assert refuses(variant, **UI, UiDashboardUrl=value), value


@on("default")
def only_the_pages_allow_issuers_if_the_gateway_identifies(variant):
    for mode in (IAM, POOL, OWN_AUTHORIZER):
        variables = Stack(variant, **mode, **UI, Issuers="[]", Grants="{}").variables("UiFunction")
        same((variables["REGISTRAR_ISSUERS"], variables["REGISTRAR_GRANTS"]), ("[]", "{}"))
        assert refuses(variant, **mode, Issuers="[]") and refuses(variant, **mode, **UI, AnonymousRead="true")


@on(*VARIANTS)
def the_function_has_the_rights_of_a_writer_but_for_keys_and_policy(variant):
    stack = Stack(variant, **UI, **KEYS, SecretArns=SECRET, KekKmsKeyArns=",".join(KEK_KEYS))
    ours, writer = rights(stack, "UiFunction"), rights(stack, "PublicFunction" if variant == "function-url" else "WriteFunction")
    shared = ["ReadTable", "DecryptDataKeys", "ReadSecrets"] + ["WriteTable"] * (variant != "replica")
    same(set(ours), {*shared, "ReadUiKey", "NoKeysOrPolicy"})
    same([ours[sid] for sid in shared], [writer[sid] for sid in shared])
    same([key for key in ("KEY", "KEY/a/0", "POL", "POL/15", "KEK", "DEK/a", "EVC/logs") if not may_not_write(stack, key)], [])
    same([key for key in ("KEY/USE", "./S/KEY", ".POL/S/a", "N/KEK", "CFG//0", "EV/0", "META") if may_not_write(stack, key)], [])


@on("default")
def the_function_cannot_write_to_the_copy_of_the_audit(variant):
    stack = Stack(variant, **UI, AuditLogGroup="audit")
    same(rights(stack, "UiFunction")["NoAuditEvents"], rights(stack, "ReadFunction")["NoAuditEvents"])


@on(*TEMPLATES)
def the_secret_is_generated_and_only_its_function_knows_it(variant):
    stack = Stack(variant, **UI, Codecs="true")
    assert stack.one("Secret")["GenerateSecretString"]["PasswordLength"] >= 32 and "SecretString" not in stack.one("Secret")
    same({name for name, resource in stack.resources.items() if "<UiKey>" in str(resource)}, {"UiFunction", "UiFunctionRole"})
    same(rights(stack, "UiFunction")["ReadUiKey"],
         {"Sid": "ReadUiKey", "Effect": "Allow", "Action": "secretsmanager:GetSecretValue", "Resource": stack.outputs["UiKeyArn"]})


@on(*TEMPLATES)
def the_function_stops_with_the_writers_and_has_alarm_and_rollout(variant):
    stack = Stack(variant, **UI, WriterConcurrency=0, AlarmTopicArn=TOPIC)
    same(stack.all("Function")["UiFunction"]["ReservedConcurrentExecutions"], "0")
    assert ("Throttles", "<UiFunction>") in watched(stack.all("Alarm")["FunctionThrottleAlarm"])[0]
    same({group["DeploymentConfigName"] for group in rollouts(stack)}, {"CodeDeployDefault.LambdaCanary10Percent5Minutes"})


@on(*VARIANTS)
def an_output_has_the_address_of_the_pages(variant):
    outputs = Stack(variant, **UI).outputs
    # A function URL ends with a slash.
    same(outputs["PagesUrl"], "<UiFunctionUrl.FunctionUrl>ui" if variant == "function-url" else outputs["Url"] + "/ui")
