"""The parameter `Access`, and what belongs to it: authorizers, secrets, the last use of keys, the copy of the audit."""
from deploy.stack import APIS, OWN_AUTHORIZER, POOL, SECRET, VARIANTS, Stack, on, refuses, same
from deploy.table import statements

PROBES = ["/live", "/health", "/ready"]
IAM = {"Access": "iam"}


def added_rights(variant, **parameters):
    plain, stack = Stack(variant), Stack(variant, **parameters)
    return {name: [(s["Effect"], s["Action"], s["Resource"]) for s in statements(stack, function) if s not in statements(plain, function)]
            for name, function in stack.all("Function").items()}


@on(*VARIANTS)
def the_default_is_closed(variant):
    stack = Stack(variant)
    for variables in map(stack.variables, stack.all("Function")):
        same([variables["REGISTRAR_" + name] for name in ("ACCESS", "ANONYMOUS_READ", "GRANTS", "ACCESS_CACHE_SECONDS")],
             ["keys", "false", "", "0"])


@on("default", "private")
def every_method_but_the_probes_has_the_authorization_of_the_mode(variant):
    for given, security in [({}, []), (IAM, [{"iam": []}]), (OWN_AUTHORIZER, [{"own": []}]), (POOL, [{"pool": []}]),
                            (POOL | {"UserPoolScopes": "a,b"}, [{"pool": ["a", "b"]}])]:
        body = Stack(variant, **given).body
        same(list(body["components"]["securitySchemes"]), [name for scheme in security for name in scheme])
        for path, methods in body["paths"].items():
            for method in methods.keys() - {"parameters"}:
                is_open = path in PROBES and method == "get" and given != IAM
                same((method, path, methods[method]["security"]), (method, path, [] if is_open else security))


@on("default", "private")
def the_resource_policy_allows_nothing_in_the_place_of_iam_or_an_own_authorizer(variant):
    for given, allowed in [({}, ["execute-api:/*"]), (POOL, ["execute-api:/*"]), (IAM, []),
                           (OWN_AUTHORIZER, [["execute-api:/prod/GET" + path for path in PROBES]])]:
        policy = Stack(variant, **given).body["x-amazon-apigateway-policy"]
        same([s["Resource"] for s in policy["Statement"] if s["Effect"] != "Deny"], allowed)


@on("default")
def an_own_authorizer_is_asked_each_time_by_this_api(variant):
    stack, arn = Stack(variant, **OWN_AUTHORIZER), OWN_AUTHORIZER["AuthorizerArn"]
    authorizer = stack.body["components"]["securitySchemes"]["own"]["x-amazon-apigateway-authorizer"]
    same((authorizer["authorizerResultTtlInSeconds"], authorizer["authorizerUri"].split("/")[-2]), (0, arn))
    same([each["SourceArn"] for each in stack.all("Permission").values() if each["FunctionName"] == arn],
         ["arn:aws:execute-api:us-east-1:111122223333:<Api>/authorizers/*"])


@on("default")
def settings_that_contradict_each_other_are_refused(variant):
    for given in [{"Access": ""}, {"Access": "authorizer"}, POOL | OWN_AUTHORIZER, POOL | IAM, OWN_AUTHORIZER | {"Access": "anonymous"},
                  IAM | {"AnonymousRead": "true"}, IAM | {"CertificateRules": "DEFAULT"}, POOL | {"Issuers": "[]"},
                  {"Replica": "true", "AuditLogGroup": "audit"}]:
        assert refuses(variant, **given), given
    assert refuses("load-balancer", **IAM) and refuses("load-balancer", **POOL)


@on(*APIS)
def the_401_and_403_of_the_gateway_have_a_challenge(variant):
    for given, challenge in [({}, "'Bearer realm=\"registrar\"'"), (IAM, "'AWS4-HMAC-SHA256'")]:
        answers = Stack(variant, **given).body["x-amazon-apigateway-gateway-responses"].values()
        same({(answer["statusCode"], answer["responseParameters"]["gatewayresponse.header.WWW-Authenticate"])
              for answer in answers if answer.get("statusCode") in ("401", "403")}, {("401", challenge), ("403", challenge)})


@on(*VARIANTS)
def secrets_add_only_the_right_to_read_them(variant):
    arns = [SECRET, SECRET + "2"]
    for rights in added_rights(variant, SecretArns=",".join(arns)).values():
        same(rights, [("Allow", "secretsmanager:GetSecretValue", arns)])
    for value in ("*", SECRET + "*", SECRET + ",*", SECRET + ",", "a secret in clear"):
        assert refuses(variant, SecretArns=value), value


@on("default", "load-balancer")
def the_use_of_keys_goes_from_the_log_of_the_reader_to_the_writer(variant):
    for stack in (Stack(variant), Stack(variant, Access="report-only"),
                  *([Stack(variant, Access="anonymous", Usage="true")] if variant == "default" else [])):
        same(stack.one("SubscriptionFilter"), {"LogGroupName": "<ReadLogs>", "DestinationArn": "<WriteFunctionAliaslive>",
                                               "FilterPattern": '{ $.target = "registrar::key_use" }'})
        same(stack.all("Permission")[stack.resources["KeyUse"]["DependsOn"]]["Principal"], "logs.amazonaws.com")
    for given in ({"Replica": "true"}, {"Access": "anonymous"}):
        same(Stack(variant, **given).all("SubscriptionFilter"), {})


@on("default")
def only_the_writer_copies_the_audit_and_only_if_asked(variant):
    same(Stack(variant).all("Rule"), {})
    same(Stack(variant, AuditLogGroup="audit").one("Rule")["Targets"], [{"Id": "write", "Arn": "<WriteFunctionAliaslive>"}])
    right = ["logs:CreateLogStream", "logs:PutLogEvents"], "arn:aws:logs:us-east-1:111122223333:log-group:audit:*"
    same(added_rights(variant, AuditLogGroup="audit"), {"ReadFunction": [("Deny", *right)], "WriteFunction": [("Allow", *right)]})
