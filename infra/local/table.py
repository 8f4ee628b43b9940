"""The table of start.py: DynamoDB and Secrets Manager in ministack, at an address that containers reach."""
from __future__ import annotations

import contextlib
import http.client
import ipaddress
import json
import os
import secrets
import shutil
import subprocess
from collections.abc import Iterator
from dataclasses import dataclass

from processes import LOOPBACK, ROOT, Failure, can_listen, free_port, run, running, wait_for_port

from emulator import NO_OTHER_PORTS_OR_CONTAINERS

NAME, REGION = "local", "eu-west-1"
# ministack and SAM pin different versions of botocore.
ENVIRONMENT = ROOT / ".aws-sam/ministack"
PYTHON = str(ENVIRONMENT / "bin/python")
REQUIREMENTS = ROOT / "tests/requirements/ministack.txt"
LOG = ROOT / ".aws-sam/ministack.log"
ENDED = f"The table's emulator does not run; {LOG} says why.\nTo install it again, delete {ENVIRONMENT}."


def install_emulator(python: str) -> None:
    stamp = ENVIRONMENT / "installed"
    wanted = python + REQUIREMENTS.read_text()
    if stamp.exists() and stamp.read_text() == wanted:
        return

    print(f"Installing the table's emulator, ministack, into {ENVIRONMENT}.", flush=True)
    run([python, "-m", "venv", "--clear", str(ENVIRONMENT)], "Correct the error above, and run this script again.")
    run([PYTHON, "-m", "pip", "install", "--quiet", "--disable-pip-version-check", "--no-compile", "--no-deps", "--require-hashes",
         "-r", str(REQUIREMENTS)], "Check that pip reaches its package index, and run this script again.")
    stamp.write_text(wanted)


def docker_addresses() -> tuple[str, str]:
    """Returns the address on which the emulator listens, and the host by which a container reaches it.

    Docker on Linux has a bridge with an address of this machine. In a virtual machine, it forwards a name to loopback.
    """
    inspected = subprocess.run(["docker", "network", "inspect", "bridge"], capture_output=True, text=True)
    bridge = json.loads(inspected.stdout)[0] if inspected.returncode == 0 else {}
    for config in bridge.get("IPAM", {}).get("Config") or []:
        # After its first start, the engine names no gateway, and has the subnet's first address.
        gateway = config.get("Gateway") or str(ipaddress.ip_network(config["Subnet"], strict=False)[1])
        if can_listen(gateway):
            return gateway, gateway
    return LOOPBACK, "host.docker.internal"


@dataclass
class Emulator:
    process: subprocess.Popen[bytes]
    address: str
    port: int

    @property
    def url(self) -> str:
        return f"http://{self.address}:{self.port}"

    def check_running(self) -> None:
        if self.process.poll() is not None:
            raise Failure(ENDED)

    def create_table_and_key(self) -> str:
        registrar = ["registrar"] if shutil.which("registrar") else ["cargo", "run", "--"]
        table = ["--table", NAME, "--endpoint", self.url]
        cure = f"An installed registrar must be of this release. The emulator's log is in {LOG}."
        run([*registrar, "table", "create", *table], cure)

        # Its notes are about stacks on AWS.
        command = [*registrar, "keys", "create", *table, "--principal", "admin", "--role", "administrator"]
        created = subprocess.run(command, cwd=ROOT, capture_output=True, text=True)
        if created.returncode != 0:
            raise Failure(f"The API key was not created: {created.stderr.strip()}\n{cure}")
        return created.stdout.strip()

    def create_ui_key(self) -> str:
        """Returns the ARN of the secret that signs sessions."""
        scope = f"test/20260101/{REGION}/secretsmanager/aws4_request"
        headers = {"X-Amz-Target": "secretsmanager.CreateSecret", "Content-Type": "application/x-amz-json-1.1",
                   "Authorization": f"AWS4-HMAC-SHA256 Credential={scope}, SignedHeaders=host, Signature=0"}
        with contextlib.closing(http.client.HTTPConnection(self.address, self.port, timeout=60)) as connection:
            connection.request("POST", "/", json.dumps({"Name": "ui", "SecretString": secrets.token_hex(32)}), headers)
            response = connection.getresponse()
            if response.status != 200:
                raise Failure(f"The emulator has refused the web UI's secret with {response.status}; {LOG} says why.")
            return str(json.load(response)["ARN"])


@contextlib.contextmanager
def started(address: str) -> Iterator[Emulator]:
    port = free_port(address)
    os.environ["AWS_ENDPOINT_URL"] = f"http://{address}:{port}"
    settings = {"SERVICES": "dynamodb,secretsmanager", "BIND_HOST": address, "GATEWAY_PORT": str(port), "MINISTACK_REGION": REGION}
    environment = {**os.environ, **NO_OTHER_PORTS_OR_CONTAINERS, **settings}

    with LOG.open("w") as log, running([PYTHON, "-m", "ministack"], env=environment, stdout=log, stderr=log) as process:
        wait_for_port(process, address, port, ENDED)
        yield Emulator(process, address, port)
