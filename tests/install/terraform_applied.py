"""Validates the Terraform module, applies it to a mocked provider, and compares the result with template.yaml.

Then terraform_ui_key.py applies its secret to moto, and in a long run terraform_fence.py applies its API.
`tests/run packages -k terraform` installs the programs. Arguments are for `terraform init`.
"""
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

os.environ["AWS_DEFAULT_REGION"] = "us-east-1"
sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from deploy.stack import KEK_KEYS, KEYS, SECRET, STREAM, TOPIC, Stack
from install import terraform_fence, terraform_ui_key
from install.terraform_parsed import as_parameter, environment_of, parameter_name, routes_of, statements_of
from serve.checks import Checks
from serve.paths import ROOT

CODE = {"code_bucket": "bucket", "code_key_prefix": "v1/", "existing_table": "schemas"}
UI_KEY = SECRET + "-pages"
# As in mocks.tftest.hcl.
GENERATED_UI_KEY = "arn:aws:secretsmanager:us-east-1:111122223333:secret:generated"
QUEUE = "arn:aws:sqs:us-east-1:111122223333:changes"
RUNS = {
    "default": {},
    "private_iam": {"access": "iam", "vpc_endpoint_ids": ["vpce-0a", "vpce-0b"], "throttling_rate": 7},
    "secrets": {"allowed_cidrs": ["203.0.113.0/24", "10.0.0.0/8"], "secret_arns": [SECRET], "issuers": "[]", "anonymous_read": True,
                "kms_data_keys": KEYS["KmsDataKeys"], "kms_key_arn": KEYS["KmsKeyArn"], "kek_kms_key_arns": KEK_KEYS},
    "pages": {"ui": True, "ui_dashboard_url": "https://b.example/#c", "kek_kms_key_arns": KEK_KEYS},
    "changes": {"changes": True, "stream_arn": STREAM, "event_bus": "orders", "webhooks_secret": SECRET, "secret_arns": [SECRET + "2"],
                "alarm_topic_arn": TOPIC, "changes_source": "https://u:p@[::1]:8081/%C3%a9-._~?a=b&c#!$'()*+,;"},
    "pages_iam": {"ui": True, "ui_key_arn": UI_KEY, "ui_url": "https://a.example/ui", "access": "iam", "issuers": "[]"},
}
REFUSED = {"allowed_cidrs": [], "access": "open", "secret_arns": ["*"], "existing_table": "*", "ui_url": "http://a/ui",
           "ui_dashboard_url": "http://b"}
NO_SOURCES = ["my registry", "é", "100%"]
# Terraform does not validate ui_key_arn if secret_arns is invalid, so these have their own runs.
REFUSED_UI_KEYS = {"wildcard_ui_key": {"ui_key_arn": "arn:*"}, "shared_ui_key": {"ui_key_arn": UI_KEY, "secret_arns": [UI_KEY]}}
CAPPED = """assert {
condition = one(aws_dynamodb_table.this[0].on_demand_throughput) == { max_read_request_units = -1, max_write_request_units = 50 }
error_message = "The table has another cap."
}"""
checks = Checks()


def run_block(name, variables, *more):
    lines = ["%s = %s" % (key, json.dumps(value)) for key, value in (CODE | variables).items()]
    return "\n".join(['run "%s" {' % name, *more, "variables {", *lines, "}", "}", ""])


def prepare(folder):
    shutil.copytree(ROOT / "infra/terraform", folder, dirs_exist_ok=True)
    for command in (["fmt", "-check"], ["init", *sys.argv[1:]]):
        subprocess.run(["terraform", *command, "-no-color"], cwd=folder, check=True)
    # `init` has just computed the hashes. With them, every later command hashes the AWS provider again, which has up to 1.3 GB.
    lock = Path(folder, ".terraform.lock.hcl")
    lock.write_text(re.sub(r"hashes = \[[^]]*\]", "", lock.read_text()))
    subprocess.run(["terraform", "validate", "-no-color"], cwd=folder, check=True)


def applied(folder):
    """Returns the state after each run."""
    blocks = [Path(__file__).with_name("mocks.tftest.hcl").read_text(),
              run_block("own_table", {"existing_table": ""}, "command = plan"),
              run_block("own_stream", {"existing_table": "", "changes": True}, "command = plan"),
              run_block("no_stream", {"changes": True}, "command = plan", "expect_failures = [var.changes]"),
              run_block("refused", REFUSED, "command = plan", "expect_failures = [var.%s]" % ", var.".join(REFUSED)),
              *(run_block(*run, "command = plan", "expect_failures = [var.ui_key_arn]") for run in REFUSED_UI_KEYS.items()),
              *(run_block("no_source_%d" % at, {"changes_source": source}, "command = plan", "expect_failures = [var.changes_source]")
                for at, source in enumerate(NO_SOURCES)),
              run_block("capped", {"existing_table": "", "max_units": {"write": 50}}, "command = plan", CAPPED),
              run_block("cap_of_another_table", {"max_units": {"write": 50}}, "command = plan", "expect_failures = [var.max_units]"),
              *(run_block(*run) for run in RUNS.items())]
    Path(folder, "all.tftest.hcl").write_text("".join(blocks))
    done = subprocess.run(["terraform", "test", "-json", "-verbose"], cwd=folder, stdout=subprocess.PIPE)
    events = [json.loads(line) for line in done.stdout.splitlines()]
    checks.true(done.returncode == 0, "terraform test", str([event["diagnostic"] for event in events if "diagnostic" in event]))
    return {event["@testrun"]: event["test_state"] for event in events if "test_state" in event}


def compare(run, state):
    def equal(got, want, what):
        checks.equal(got, want, "%s: %s" % (run, what))

    def with_ui_key(part):
        """Puts the module's secret and queue in the place of the template's."""
        text = json.dumps(part).replace("<UiKey>", RUNS[run].get("ui_key_arn", GENERATED_UI_KEY))
        return json.loads(text.replace("<ChangesQueue.Arn>", QUEUE))

    made = {resource["address"]: resource["values"] for resource in state["root_module"]["resources"]}
    stack = Stack("default", **{parameter_name(key): as_parameter(value) for key, value in (CODE | RUNS[run]).items()})
    equal("aws_secretsmanager_secret.ui_key[0]" in made, "ui" in RUNS[run] and "ui_key_arn" not in RUNS[run], "whether a secret is generated")
    api = made["aws_api_gateway_rest_api.this"]
    body = json.loads(api["body"])
    equal(routes_of(body), routes_of(stack.body), "function and authorization of each route")
    equal(*({path: item.get("parameters", []) for path, item in each["paths"].items()} for each in (body, stack.body)), "parameters")
    extensions = ("policy", "gateway-responses", "binary-media-types")
    for member in ("components", *("x-amazon-apigateway-" + end for end in extensions)):
        equal(body[member], stack.body[member], member)
    equal(api["endpoint_configuration"][0]["types"], stack.one("RestApi")["EndpointConfiguration"]["Types"], "endpoint")
    equal(str(made["aws_api_gateway_method_settings.this"]["settings"][0]["throttling_rate_limit"]), stack.values["ThrottlingRate"], "rate")
    equal(sorted(values["principal"] for address, values in made.items() if address.startswith("aws_lambda_permission")),
          sorted(permission["Principal"] for permission in stack.all("Permission").values()), "who may invoke")
    for key in (name.removesuffix("Function").lower() for name in stack.all("Function")):
        variables = with_ui_key(environment_of(stack, key.title() + "Function"))
        equal(made['aws_lambda_function.this["%s"]' % key]["environment"][0]["variables"], variables, "environment of " + key)
        equal(made[f'aws_lambda_function.this["{key}"]']["timeout"], stack.behind(f"<{key.title()}Function>")["Timeout"], "timeout of " + key)
        rights = {one["Sid"]: one for one in json.loads(made['aws_iam_role_policy.this["%s"]' % key]["policy"])["Statement"]}
        equal(rights.pop("WriteOwnLog")["Resource"], made['aws_cloudwatch_log_group.this["%s"]' % key]["arn"] + ":*", "log of " + key)
        equal(rights, with_ui_key(statements_of(stack, key)), "rights of " + key)
    for key in ("function", "gateway") if "alarm_topic_arn" in RUNS[run] else ():
        ours, theirs = made[f'aws_cloudwatch_metric_alarm.throttles["{key}"]'], stack.all("Alarm")[key.title() + "ThrottleAlarm"]
        for name in ("threshold", "comparison_operator", "evaluation_periods", "datapoints_to_alarm", "alarm_actions", "alarm_description"):
            equal(ours[name], theirs[parameter_name(name)], f"{name} of the {key} alarm")
        equal(sorted(one["expression"] or "{metric_name} {stat}".format(**one["metric"][0]) for one in ours["metric_query"]),
              sorted(one.get("Expression") or "{Metric[MetricName]} {Stat}".format(**one["MetricStat"]) for one in theirs["Metrics"]),
              f"metrics of the {key} alarm")
    for theirs in stack.all("EventSourceMapping").values():
        ours = made["aws_lambda_event_source_mapping.changes[0]"]
        for name in ("event_source_arn", "starting_position", "batch_size", "maximum_retry_attempts", "function_response_types"):
            equal(ours[name], theirs[parameter_name(name)], name)
        patterns = ours["filter_criteria"][0]["filter"][0]["pattern"], theirs["FilterCriteria"]["Filters"][0]["Pattern"]
        equal(*map(json.loads, patterns), "filter")
        equal(made["aws_cloudwatch_metric_alarm.changes[0]"]["alarm_actions"], stack.all("Alarm")["ChangesAlarm"]["AlarmActions"], "alarm")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as module:
        prepare(module)
        states = applied(module)
        for name in RUNS:
            compare(name, states[name])
        checks.run(lambda: terraform_ui_key.run(checks, Path(module), CODE))
        if os.environ.get("REGISTRAR_LONG") == "1":
            checks.run(lambda: terraform_fence.run(checks, Path(module), CODE))
    checks.finish("terraform")
