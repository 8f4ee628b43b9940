"""The tables of the Terraform module, as python-hcl2 reads them, equal those of template.yaml. No expression is evaluated."""
import json
import re
import subprocess

from deploy.stack import KEK_KEYS, KEYS, SECRET, STREAM, Stack
from serve.paths import ROOT

OWN_VARIABLES = {"name", "code_bucket", "code_key_prefix", "concurrency", "max_units", "ui_key_arn"}
PARSE = "import hcl2, json, sys; json.dump(hcl2.load(sys.stdin), sys.stdout)"


def parameter_name(variable):
    return variable.title().replace("_", "")


def as_parameter(value):
    if isinstance(value, list):
        return ",".join(value)
    return value if isinstance(value, str) else json.dumps(value)


def routes_of(body):
    """Returns function and authorization, by path and method."""
    return {(path, method): (re.search(r"<(\w+)Function", call["x-amazon-apigateway-integration"]["uri"])[1].lower(), call["security"])
            for path, item in body["paths"].items() for method, call in item.items() if method != "parameters"}


def statements_of(stack, function):
    policies = stack.all("Role")[function.title() + "FunctionRole"]["Policies"]
    return {statement["Sid"]: statement for policy in policies for statement in policy["PolicyDocument"]["Statement"]}


def environment_of(stack, function):
    """The module publishes no versions, so it needs no STACK_PARAMETERS."""
    return {name: value for name, value in stack.variables(function).items() if value and name != "STACK_PARAMETERS"}


def merged(blocks):
    return {name: value for block in blocks for name, value in block.items()}


def filled(node, values):
    if isinstance(node, dict):
        return {key: filled(value, values) for key, value in node.items()}
    return values.get(node, node) if isinstance(node, str) else node


def check_tables(checks, local, defaults):
    stack = Stack("default", ExistingTable="schemas", SecretArns=SECRET, Grants="{}", Issuers="[]", IdRange="5-9", BasePath="/r", **KEYS,
                  KekKmsKeyArns=",".join(KEK_KEYS), Ui="true", UiUrl="https://a/ui", UiDashboardUrl="https://b",
                  Changes="true", StreamArn=STREAM, ExporterDestinations="https://c", Settings="REGISTRAR_GZIP=false")
    values = {"${var.%s}" % name: stack.values[parameter_name(name)] for name in defaults} | {
        "${var.secret_arns}": [SECRET], "${var.allowed_cidrs}": defaults["allowed_cidrs"], "${local.table_name}": "schemas",
        "${var.kek_kms_key_arns}": KEK_KEYS, '${join(",", var.kek_kms_key_arns)}': ",".join(KEK_KEYS),
        '${join(",", var.exporter_destinations)}': "https://c",
        "${local.ui_key_arn}": "<UiKey>", "${local.table_arn}": "arn:aws:dynamodb:us-east-1:111122223333:table/schemas"}
    local = filled(local, values)
    routes = {(path, *method) for group in local["routes"] + local["page_routes"]
              for path in group["paths"] for method in group["methods"].items()}
    checks.equal(routes ^ {(*call, to[0]) for call, to in routes_of(stack.body).items()}, set(), "terraform: the function of each route")
    checks.equal(local["environment"], environment_of(stack, "ReadFunction"), "terraform: environment")
    checks.equal(local["environment"] | local["page_environment"], environment_of(stack, "UiFunction"), "terraform: environment of the pages")
    # The rights of the function of changes are expressions, which terraform_applied.py compares.
    for function, sids in ((name, sids) for name, sids in local["table_rights"].items() if name != "changes"):
        sids = [*sids, *local["kek_rights"][function], "DecryptDataKeys", "ReadSecrets"]
        rights = {sid: {"Sid": sid, "Effect": "Allow"} | local["statements"][sid] for sid in sids}
        if function == "ui":
            rights |= {sid: {"Sid": sid} | statement for sid, statement in local["page_statements"].items()}
        checks.equal(rights, statements_of(stack, function), "terraform: rights of " + function)
    checks.equal(local["every_call"] | {"Effect": "Deny", "Condition": local["outsiders"]["REGIONAL"]},
                 stack.body["x-amazon-apigateway-policy"]["Statement"][0], "terraform: other addresses are denied")
    checks.equal(set(local["gateway_codes"]), set(stack.body["x-amazon-apigateway-gateway-responses"]), "terraform: answers of the gateway")


def check_resources(checks, blocks):
    def of(kind):
        return merged(block[kind] for block in blocks if kind in block)

    table, function, theirs = of("aws_dynamodb_table")["this"], of("aws_lambda_function")["this"], Stack("default").behind("<ReadFunction>")
    checks.equal([table["deletion_protection_enabled"], table["lifecycle"][0]["prevent_destroy"],
                  *(table[part][0]["enabled"] for part in ("point_in_time_recovery", "server_side_encryption", "ttl"))],
                 [True] * 5, "terraform: the table is protected")
    for name in ("runtime", "handler"):
        checks.equal(function[name], theirs[name.title()], "terraform: " + name)
    checks.equal({name: "source_arn" in permission for name, permission in of("aws_lambda_permission").items()},
                 {"api": True, "key_use": True, "changes": True}, "terraform: only named sources may invoke")


def run(checks, tools):
    text = "\n".join(file.read_text() for file in sorted(ROOT.glob("infra/terraform/*.tf")))
    module = json.loads(subprocess.check_output([tools / "python", "-c", PARSE], input=text, text=True))
    defaults = {name: variable["default"] for name, variable in merged(module["variable"]).items() if name not in OWN_VARIABLES}
    ours = {(parameter_name(name), as_parameter(value)) for name, value in defaults.items()}
    checks.equal(ours - Stack("default").values.items(), set(), "terraform: defaults")
    check_tables(checks, merged(module["locals"]), defaults)
    check_resources(checks, module["resource"])
