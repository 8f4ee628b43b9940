"""`sam local start-api` with the real functions as processes, behind the proxy of infra/local/start.py, over ministack's DynamoDB."""
import contextlib
import subprocess
import sys
from dataclasses import dataclass

import boto3
import path_proxy
import pytest
from samcli.yamlhelper import yaml_dump, yaml_parse

from emulator.cloud import REGION, Clone, binary_of, program, running
from serve.paths import ROOT
from serve.ports import reserved_port
from support.made_up import MADE_UP_AWS

# The local template saves the build of this function, which serves the reads and lookups of a stack.
READ_FUNCTION = """
Type: AWS::Serverless::Function
Metadata: { BuildProperties: { Binary: registrar-read } }
Properties:
  Events:
    Schemas: { Type: Api, Properties: { Method: get, Path: "/schemas/{proxy+}" } }
    Versions: { Type: Api, Properties: { Method: get, Path: "/subjects/{subject}/versions/{version}" } }
    Lookups: { Type: Api, Properties: { Method: post, Path: "/subjects/{subject}" } }
"""


@dataclass
class Login:
    """The URL of a registry, and the two parts of an API key."""

    url: str
    user: str
    password: str

    @property
    def user_info(self):
        return f"{self.user}:{self.password}"

    @property
    def url_with_key(self):
        return self.url.replace("//", f"//{self.user_info}@")


class SamGateway(Clone):
    def __init__(self, folder, endpoint):
        super().__init__(folder)
        self.endpoint = endpoint
        self.port = reserved_port()
        self.built = folder / ".aws-sam/local"
        self.env |= MADE_UP_AWS | {"AWS_REGION": REGION, "AWS_DEFAULT_REGION": REGION, "AWS_ENDPOINT_URL": endpoint}

        template = yaml_parse((ROOT / "infra/local/template.yaml").read_text())
        template["Resources"]["ReadFunction"] = yaml_parse(READ_FUNCTION)
        for logical_id, resource in template["Resources"].items():
            (self.built / logical_id).mkdir(parents=True)
            (self.built / logical_id / "bootstrap").symlink_to(program(binary_of(resource)))
            resource["Properties"]["CodeUri"] = logical_id
        (self.built / "template.yaml").write_text(yaml_dump(template))

    @contextlib.contextmanager
    def started(self):
        sam_port = reserved_port()
        command = [sys.executable, ROOT / "tests/emulator/sam_without_containers.py", "local", "start-api", "--config-env", "local",
                   "--port", str(sam_port), "--parameter-overrides", f"Endpoint={self.endpoint}"]
        with running(command, sam_port, self.folder / "sam.log", cwd=self.folder, env=self.env), path_proxy.serving(self.port, sam_port):
            yield self

    @contextlib.contextmanager
    def empty_registry(self):
        """SAM starts slowly, so only the table and the functions' processes are new."""
        for function in self.built.glob("*Function"):
            function.touch()

        table = ["--table", "local", "--endpoint", self.endpoint]
        self.run("registrar", "table", "create", *table)
        key = self.run("registrar", "keys", "create", *table, "--principal", "admin", "--role", "administrator")
        yield Login(f"http://127.0.0.1:{self.port}", *key.strip().split("_")[1:])

        dynamodb = boto3.client("dynamodb", REGION, endpoint_url=self.endpoint, aws_access_key_id="test", aws_secret_access_key="test")
        dynamodb.update_table(TableName="local", DeletionProtectionEnabled=False)
        dynamodb.delete_table(TableName="local")


@pytest.fixture(scope="session")
def gateway(tmp_path_factory):
    command = [ROOT / "tests/.venv/ministack/bin/python", ROOT / "tests/conformance/ministack/server.py"]
    with subprocess.Popen(command, stdout=subprocess.PIPE) as dynamodb:
        try:
            endpoint = f"http://127.0.0.1:{int(dynamodb.stdout.readline())}"
            with SamGateway(tmp_path_factory.mktemp("sam"), endpoint).started() as started:
                yield started
        finally:
            dynamodb.kill()


@pytest.fixture
def registry(gateway):
    """An empty registry that requires a key."""
    with gateway.empty_registry() as empty:
        yield empty
