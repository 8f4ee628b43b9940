"""The README's stack, from an empty account through real schemas to its deletion and return. The tests run in their order."""
import re
import shlex

import pytest

from emulator import clients
from emulator.cloud import SAM, Cloud, Stack
from serve.http_client import Http
from serve.paths import ROOT

pytestmark = pytest.mark.long
COMMANDS = re.search(r"## Run it on AWS\n.*?^```sh\n(.*?)^```", (ROOT / "README.md").read_text(), re.S | re.M)[1].splitlines()
*DEPLOY, CREATE_KEY, DOCTOR = (line.replace("YOUR_IP", "127.0.0.1") for line in COMMANDS)


def deploy(stack, commands):
    stack.cloud.run("bash", "-ec", SAM + "\n".join(commands))
    stack.read_outputs()


@pytest.fixture(scope="module")
def stack(tmp_path_factory):
    cloud = Cloud(tmp_path_factory.mktemp("readme"))
    (cloud.folder / "bin/aws").symlink_to((ROOT / "tests/.venv/awscli/bin/aws").resolve(strict=True))
    with cloud.started():
        cloud.build("default")
        stack = Stack(cloud, "default", "registrar")
        deploy(stack, DEPLOY)
        yield stack


def test_the_commands_end_with_a_doctor_that_passes(stack):
    script = CREATE_KEY.replace("TABLE_NAME", stack.outputs["TableName"]) + "\n" + DOCTOR.replace("URL", stack.url)
    report = stack.cloud.run("bash", "-ec", script)
    print(report)
    assert re.findall(r"^(?:left out|warning) +(\w+)", report, re.M) == ["TLS", "codecs", "feed", "idle"]
    assert "CodeDeploy" not in str(stack.cloud.client("cloudformation").list_stack_resources(StackName=stack.name))


@pytest.mark.parametrize("project", ["opentelemetry", "googleapis"])
def test_real_protobuf_files_are_pushed_and_read_back(stack, shared, project):
    root = shared / "real" / project
    env = {"SCHEMA_REGISTRY_URL": stack.url, "REGISTRAR_API_KEY": stack.key}
    stack.cloud.run("registrar", "push", root, env=env)
    client = clients.client(stack.url, stack.key)
    files = sorted(root.rglob("*.proto"))
    assert files
    for file in files:
        subject = str(file.relative_to(root))
        latest = client.get_latest_version(subject)
        declarations = [sorted(re.findall(r"^\s*(?:message|enum|service) (\w+) *\{", text, re.M))
                        for text in (file.read_text(), latest.schema.schema_str)]
        assert declarations[0] == declarations[1], subject
        original = clients.Schema(file.read_text(), "PROTOBUF", latest.schema.references)
        assert client.lookup_schema(subject, original, normalize_schemas=True).schema_id == latest.schema_id


def test_a_stack_that_is_deleted_and_deployed_again_is_led_back_to_its_ids(stack):
    def register(name):
        return Http(stack.url).post(f"/subjects/{name}/versions", {"schema": f'"{name}"'}, headers=stack.admin).json["id"]

    old_id = register("int")
    kept = stack.outputs["TableName"]
    stack.delete()
    deploy(stack, DEPLOY)
    assert stack.outputs["TableName"] != kept
    assert "ExistingTable" in stack.doctor()["credentials"]["likelyCause"]
    advice = stack.cloud.attempt(*shlex.split(stack.outputs["FirstKeyCommand"])).stderr
    deploy(stack, re.findall("run: (sam deploy .*)", advice))
    assert stack.outputs["TableName"] == kept
    assert Http(stack.url).get(f"/schemas/ids/{old_id}", headers=stack.admin).json["schema"] == '"int"'
    assert register("long") > old_id
