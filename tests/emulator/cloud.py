"""An imitation of AWS with IAM enforced (infra/local/emulator.py), and the real tools that deploy to it. conftest.py has the fixtures.

    stack = cloud.deploy(Codecs="true")                    # sam deploy, in the environment `emulator` of samconfig.toml
    Http(stack.url).get("/subjects", headers=stack.admin)  # with the first key, which the output FirstKeyCommand makes
    stack.update(AnonymousRead="true")                     # sam deploy once more; read `stack.url` again afterwards
    cloud.client("sqs")                                    # boto3

The functions are those that `sam build` has packed for the tests. REGISTRAR_FUNCTIONS names a folder with other programs, such as `registrar-write`, and
REGISTRAR_MINISTACK another Python with the packages of tests/requirements/ministack.txt.
"""
import contextlib
import functools
import itertools
import json
import os
import shlex
import shutil
import signal
import socket
import subprocess
import time
import tomllib
from pathlib import Path
from urllib.parse import urlsplit

import boto3
from samcli.yamlhelper import yaml_dump, yaml_parse

from serve.paths import ROOT
from serve.ports import reserved_port
from serve.process import binary, clean_env

REGION = "eu-west-1"
# A shell function for the manual's commands. The functions are built already, for this machine, and nobody is there to confirm.
SAM = 'sam() { [ "$1" = build ] || command sam "$@" Architecture=x86_64 --no-confirm-changeset; }\n'
SAM_BUILD = ROOT / os.environ.get("CARGO_TARGET_DIR", "target") / "sam"
SAM_CONFIG = tomllib.loads((ROOT / "samconfig.toml").read_text())
SECONDS = 600


def program(name):
    """Returns the program of a function, such as `registrar-write`."""
    if "REGISTRAR_FUNCTIONS" in os.environ:
        return Path(os.environ["REGISTRAR_FUNCTIONS"]).resolve() / name
    resources = yaml_parse((ROOT / "template.yaml").read_text())["Resources"]
    (logical_id,) = (key for key, resource in resources.items() if binary_of(resource) == name)
    return SAM_BUILD / logical_id / "bootstrap"


def binary_of(resource):
    return resource.get("Metadata", {}).get("BuildProperties", {}).get("Binary")


@contextlib.contextmanager
def running(command, port, log, **options):
    """A process that listens on a port of loopback. It ends with all that it has started."""
    with log.open("wb") as file:
        process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=file, stderr=file, start_new_session=True, **options)
    try:
        end = time.monotonic() + SECONDS
        while not listens(port):
            assert process.poll() is None and time.monotonic() < end, f"{command} did not start:\n{log.read_text()}"
            time.sleep(0.1)
        yield process
    finally:
        process.terminate()
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(5)
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        process.wait()


def listens(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


class Clone:
    """The files of the repository that the tools read, and the environment of a user who has no AWS account."""

    def __init__(self, folder):
        self.folder = folder
        for name in ("infra", "functions"):
            shutil.copytree(ROOT / name, folder / name)
        for name in ("template.yaml", "samconfig.toml"):
            shutil.copy(ROOT / name, folder)
        # Otherwise SAM asks PyPI for its latest version.
        (folder / "sam").mkdir()
        (folder / "sam/metadata.json").write_text(json.dumps({"lastVersionCheck": time.time()}))
        (folder / "bin").mkdir()
        (folder / "bin/registrar").symlink_to(Path(binary()).resolve())
        self.env = {name: value for name, value in clean_env().items() if not name.startswith(("AWS_", "CARGO_LAMBDA_"))} | {
            "AWS_EC2_METADATA_DISABLED": "true", "AWS_CONFIG_FILE": os.devnull, "AWS_SHARED_CREDENTIALS_FILE": os.devnull,
            "SAM_CLI_TELEMETRY": "0", "__SAM_CLI_APP_DIR": str(folder / "sam"), "SAM_CLI_POLL_DELAY": "0.2",
            "PATH": f"{folder / 'bin'}{os.pathsep}{os.environ['PATH']}", "TMPDIR": str(folder), "XDG_CONFIG_HOME": str(folder)}

    def attempt(self, *words, env=None, cwd="."):
        """Runs a command, such as `registrar` or `sam`, and returns the finished process."""
        return subprocess.run([str(word) for word in words], cwd=self.folder / cwd, env=self.env | (env or {}), stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, timeout=SECONDS)

    def run(self, *words, **options):
        """Runs a command that must succeed, and returns what it prints."""
        done = self.attempt(*words, **options)
        assert done.returncode == 0, f"{words}: status {done.returncode}\n{done.stdout[-6000:]}\n{done.stderr[-6000:]}"
        return done.stdout

    def build(self, config_env):
        """Fills the build folder of an environment of samconfig.toml as `sam build` does, with functions that are compiled already."""
        wanted = SAM_CONFIG[config_env]["build"]["parameters"]
        built = self.folder / wanted["build_dir"]
        if built.exists():
            return
        if wanted["template_file"] == "template.yaml" and "REGISTRAR_FUNCTIONS" not in os.environ:
            shutil.copytree(SAM_BUILD, built)
            return
        template = json.loads(json.dumps(yaml_parse((ROOT / wanted["template_file"]).read_text())))
        for logical_id, resource in template["Resources"].items():
            if name := binary_of(resource):
                (built / logical_id).mkdir(parents=True)
                shutil.copy(program(name), built / logical_id / "bootstrap")
                resource["Properties"]["CodeUri"] = logical_id
        (built / "template.yaml").write_text(yaml_dump(template))


class Cloud(Clone):
    """A clone whose commands reach the emulator. `log` is the emulator's own."""

    def __init__(self, folder):
        super().__init__(folder)
        self.port, self.log, self.numbers = reserved_port(), folder / "emulator.log", itertools.count()
        self.url = f"http://127.0.0.1:{self.port}"
        self.env |= {"AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "test", "AWS_REGION": REGION, "AWS_DEFAULT_REGION": REGION,
                     "AWS_ENDPOINT_URL": self.url, "REGISTRAR_ENDPOINT": self.url}

    def started(self):
        python = os.environ.get("REGISTRAR_MINISTACK", ROOT / "tests/.venv/ministack/bin/python")
        command = [python, "infra/local/emulator.py", "--port", str(self.port), "--region", REGION]
        return running(command, self.port, self.log, cwd=self.folder, env=self.env)

    def client(self, service, role=None):
        """Returns a client of boto3, with every permission or with those of a role."""
        keys = {"AccessKeyId": "test", "SecretAccessKey": "test", "SessionToken": None}
        if role:
            keys = self.client("sts").assume_role(RoleArn=role, RoleSessionName="test")["Credentials"]
        return boto3.client(service, REGION, endpoint_url=self.url, aws_access_key_id=keys["AccessKeyId"],
                            aws_secret_access_key=keys["SecretAccessKey"], aws_session_token=keys["SessionToken"])

    def deploy(self, config_env="emulator", **parameters):
        """Deploys a new stack. A REST API admits loopback, unless `AllowedCidrs` is given."""
        self.build(config_env)
        stack = Stack(self, config_env, f"registrar{next(self.numbers)}")
        # The flag `--parameter-overrides` replaces this entry.
        given = SAM_CONFIG["emulator"]["deploy"]["parameters"]["parameter_overrides"]
        stack.update(**dict(pair.split("=") for pair in given.split()) | parameters)
        return stack

    def function_url(self, url):
        """Returns the address at which the emulator serves a function URL."""
        return f"{self.url}/_aws/lambda-url/{urlsplit(url).hostname.split('.')[0]}"

    def logs(self, group):
        """Returns all lines of a log group."""
        return "\n".join(event["message"] for event in self.client("logs").filter_log_events(logGroupName=group)["events"])


class Stack:
    """A deployed stack. `outputs` are those of its last deployment, and `printed` is what `sam deploy` has printed."""

    def __init__(self, cloud, config_env, name):
        self.cloud, self.config_env, self.name = cloud, config_env, name

    def update(self, **parameters):
        """The other parameters keep their values. The emulator gives the API a new id if its body changes."""
        overrides = [f"{name}='{value}'" if '"' in str(value) else f'{name}="{value}"' for name, value in parameters.items()]
        self.printed = self.cloud.run("sam", "deploy", "--config-env", self.config_env, "--stack-name", self.name,
                                      "--no-confirm-changeset", "--parameter-overrides", *overrides)
        self.read_outputs()

    def read_outputs(self):
        (described,) = self.cloud.client("cloudformation").describe_stacks(StackName=self.name)["Stacks"]
        self.outputs = {output["OutputKey"]: output["OutputValue"] for output in described["Outputs"]}

    def doctor(self):
        """Runs the output DoctorCommand with the first key, and returns the checks by name."""
        done = self.cloud.attempt(*shlex.split(self.outputs["DoctorCommand"]), "--json", "--retries", 0, env={"REGISTRAR_API_KEY": self.key})
        checks = {check["check"]: check for check in json.loads(done.stdout)}
        assert bool(done.returncode) == any(check["status"] == "failed" for check in checks.values()), done
        return checks

    def delete(self):
        self.cloud.run("sam", "delete", "--config-env", self.config_env, "--stack-name", self.name, "--no-prompts")

    def physical_id(self, logical_id):
        described = self.cloud.client("cloudformation").describe_stack_resource(StackName=self.name, LogicalResourceId=logical_id)
        return described["StackResourceDetail"]["PhysicalResourceId"]

    @property
    def url(self):
        if self.config_env == "function-url":
            return self.cloud.function_url(self.outputs["Url"])
        if self.config_env == "load-balancer":
            return f"{self.cloud.url}/_alb/{self.physical_id('LoadBalancer').split('/')[-2]}"
        assert self.outputs["Url"].startswith(self.cloud.url), self.outputs["Url"]
        return self.outputs["Url"]

    @functools.cached_property
    def key(self):
        """The key of an administrator."""
        return self.cloud.run(*shlex.split(self.outputs["FirstKeyCommand"])).strip()

    @property
    def admin(self):
        return {"Authorization": "Bearer " + self.key}
