"""The commands of docs/operate/aws-variants.md by the real cargo-lambda, and what a function says that lacks something."""
import json
import re
import shutil

import pytest

from emulator import clients
from emulator.cloud import program
from serve.http_client import Http
from serve.paths import ROOT

pytestmark = pytest.mark.long
FOLDER = ROOT / "functions/write"


@pytest.fixture(scope="module")
def built(cloud):
    """The environment in which cargo-lambda finds the function where its build puts it."""
    target = cloud.folder / "target"
    (target / "lambda/registrar-write").mkdir(parents=True)
    shutil.copy(program("registrar-write"), target / "lambda/registrar-write/bootstrap")
    return {"CARGO_TARGET_DIR": str(target)}


def url_of(cloud, function):
    return cloud.function_url(cloud.client("lambda").get_function_url_config(FunctionName=function)["FunctionUrl"])


def test_four_commands_lead_to_a_url_that_needs_a_key(cloud, built):
    page = (ROOT / "docs/operate/aws-variants.md").read_text()
    commands = re.search(r"^cd functions/write && cargo lambda build .*?\n(.*?)^```", page, re.S | re.M)[1]
    *commands, doctor = commands.splitlines()
    assert len(commands) == 4
    key = cloud.run("bash", "-ec", "\n".join([*commands, "printenv REGISTRAR_API_KEY"]), env=built, cwd=FOLDER).split()[-1]
    url = url_of(cloud, "registrar-write")
    assert [Http(url).get(path).status for path in ("/ready", "/subjects")] == [200, 401]
    cloud.run("bash", "-ec", doctor.replace("URL", url), env={"REGISTRAR_API_KEY": key})
    clients.check_formats(url, key)
    clients.check_names(url, key)
    settings = cloud.client("lambda").get_function_configuration(FunctionName="registrar-write")
    assert (settings["MemorySize"], settings["Timeout"]) == (512, 25)


def test_a_function_names_each_thing_that_it_lacks(cloud, built):
    functions = cloud.client("lambda")
    cloud.run("registrar", "table", "create", "--table", "permitted")
    cloud.run("registrar", "table", "create", "--table", "forbidden")
    role = cloud.run("registrar", "table", "role", "--table", "permitted", "--function", "lacking", "--create").strip()
    cloud.run("cargo", "lambda", "deploy", "--role", role, "lacking", env=built, cwd=FOLDER)
    api = Http(url_of(cloud, "lacking"))

    def check(path, status, code, advice, **variables):
        if variables:
            functions.update_function_configuration(FunctionName="lacking", Environment={"Variables": variables})
        answer = api.get(path)
        assert (answer.status, answer.json["error_code"]) == (status, code) and advice in answer.json["message"]
        assert not re.search("arn:|forbidden|permitted|[0-9]{12}", answer.json["message"])
        assert advice in cloud.logs("/aws/lambda/lacking")

    anonymous = {"REGISTRAR_FRONTS": "function-url", "REGISTRAR_ACCESS": "anonymous"}
    check("/ready", 503, 503, "set its variable REGISTRAR_TABLE")
    check("/ready", 403, 403, "add function-url to that variable", REGISTRAR_TABLE="permitted")
    check("/ready", 503, 503, "`registrar table role` prints the policy", REGISTRAR_TABLE="forbidden", **anonymous)
    check("/subjects", 500, 50001, "`registrar table role` prints the policy")
    cloud.client("dynamodb").update_table(TableName="permitted", DeletionProtectionEnabled=False)
    cloud.client("dynamodb").delete_table(TableName="permitted")
    check("/subjects", 500, 50001, "run `registrar table create`", REGISTRAR_TABLE="permitted", **anonymous)
    cloud.run("registrar", "table", "create", "--table", "permitted")
    assert api.get("/subjects").json == []


def test_the_role_has_the_printed_policy_and_can_be_made_again(cloud):
    cloud.run("registrar", "table", "create", "--table", "twice")
    role = ["registrar", "table", "role", "--table", "twice", "--function", "twice"]
    runs = [cloud.attempt(*role, "--create") for _ in range(2)]
    assert [(done.returncode, "so that Lambda can assume" in done.stderr) for done in runs] == [(0, True), (0, False)]
    (arn,) = {done.stdout.strip() for done in runs}
    stored = cloud.client("iam").get_role_policy(RoleName=arn.split("/")[-1], PolicyName="registrar")["PolicyDocument"]
    assert stored == json.loads(cloud.run(*role))
