"""Runs the functions on this machine without an AWS account: docs/operate/aws-local.md.

It starts moto as DynamoDB, creates a table and an API key, and runs `sam local start-api` until Ctrl-C. All data is lost then.
"""
import argparse
import importlib.util
import logging
import os
import platform
import secrets
import shutil
import signal
import socket
import subprocess
import sys
import threading
from collections.abc import Iterable
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
LOOPBACK, REGION, TABLE = "127.0.0.1", "eu-west-1", "local"
SLASHES = """sam local decodes paths before a function sees them, so do not use subjects that contain a slash here:
DELETE /subjects/a%2Fversions%2F1 deletes version 1 of the subject a. With --watch, and on AWS, paths stay as they are."""


def forget_account() -> None:
    """No command that starts from here can reach an account, or a registry that the environment names."""
    for name in [name for name in os.environ if name.startswith(("AWS_", "REGISTRAR_"))]:
        del os.environ[name]
    os.environ.update(AWS_ACCESS_KEY_ID="test", AWS_SECRET_ACCESS_KEY="test", AWS_REGION=REGION, AWS_DEFAULT_REGION=REGION,
                      AWS_EC2_METADATA_DISABLED="true", AWS_CONFIG_FILE=os.devnull, AWS_SHARED_CREDENTIALS_FILE=os.devnull)


def addresses() -> tuple[str, str]:
    """Returns the address on which moto listens, and the host by which a container reaches it.

    Docker on Linux has a bridge with an address of this machine. In a virtual machine, it forwards a name to loopback.
    """
    inspect = ["docker", "network", "inspect", "bridge", "--format", "{{(index .IPAM.Config 0).Gateway}}"]
    gateway = subprocess.run(inspect, capture_output=True, text=True).stdout.strip() if shutil.which("docker") else ""
    with socket.socket() as probe:
        try:
            probe.bind((gateway or LOOPBACK, 0))
        except OSError:
            gateway = ""
    return (gateway, gateway) if gateway else (LOOPBACK, "host.docker.internal")


def start_moto(address: str) -> int:
    """Returns its port. It answers one request at a time, because it does not isolate transactions."""
    from moto.moto_server.werkzeug_app import DomainDispatcherApplication, create_backend_app
    from werkzeug.serving import make_server

    moto, lock = DomainDispatcherApplication(create_backend_app), threading.Lock()

    def one_at_a_time(environ: Any, start_response: Any) -> Iterable[bytes]:
        with lock:
            return list(moto(environ, start_response))

    logging.getLogger("werkzeug").setLevel(logging.ERROR)
    server = make_server(address, 0, one_at_a_time, threaded=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return int(server.server_port)


def first_key(endpoint: str) -> str:
    table = ["--table", TABLE, "--endpoint", endpoint]
    subprocess.run(["registrar", "table", "create", *table], check=True)
    create = ["registrar", "keys", "create", *table, "--principal", "admin", "--role", "administrator"]
    return subprocess.check_output(create, text=True).strip()


def ui_key_arn(endpoint: str) -> str:
    import boto3

    return str(boto3.client("secretsmanager", endpoint_url=endpoint).create_secret(Name="ui", SecretString=secrets.token_hex(32))["ARN"])


def serve(command: list[str], folder: Path) -> int:
    """Ctrl-C reaches the command by itself, and moto must stay until that has removed its containers."""
    with subprocess.Popen(command, cwd=folder) as process:
        signal.signal(signal.SIGINT, lambda *_: None)
        signal.signal(signal.SIGTERM, lambda *_: process.terminate())
        return process.wait()


def run(given: argparse.Namespace) -> int:
    architecture = "Architecture=" + ("arm64" if platform.machine() in ("arm64", "aarch64") else "x86_64")
    if not given.watch and not given.no_build:
        subprocess.run(["sam", "build", "--config-env", "local", "--parameter-overrides", architecture], cwd=ROOT, check=True)
    address = given.address or (LOOPBACK if given.watch else None)
    address, host = (address, address) if address else addresses()
    port = start_moto(address)
    endpoint = os.environ["AWS_ENDPOINT_URL"] = f"http://{address}:{port}"
    url = f"http://{LOOPBACK}:{given.port}" + ("/lambda-url/registrar-write" if given.watch else "")
    print(f"\nexport SCHEMA_REGISTRY_URL={url} REGISTRAR_API_KEY={first_key(endpoint)}\n", flush=True)
    if given.watch:
        os.environ.update(REGISTRAR_TABLE=TABLE, REGISTRAR_ENDPOINT=endpoint)
        return serve(["cargo", "lambda", "watch", "-A", LOOPBACK, "-P", str(given.port)], ROOT / "functions/write")
    print(f"The web UI is at {url}/ui.\n{SLASHES}\n", flush=True)
    parameters = [architecture, f"Endpoint=http://{host}:{port}", f"UiKeyArn={ui_key_arn(endpoint)}"]
    return serve(["sam", "local", "start-api", "--config-env", "local", "--port", str(given.port), "--parameter-overrides", *parameters], ROOT)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--port", type=int, default=3000, help="port of the registry on 127.0.0.1")
    parser.add_argument("--watch", action="store_true", help="run the write function by `cargo lambda watch`, without containers")
    parser.add_argument("--no-build", action="store_true", help="use the last build of `sam build --config-env local`")
    parser.add_argument("--address", help="address of this machine at which containers reach the table; default: that of Docker")
    given = parser.parse_args()
    tools = ["registrar", "cargo-lambda"] if given.watch else ["registrar", "sam"]
    missing = [tool for tool in tools if not shutil.which(tool)]
    missing += ["moto[server]"] * (not all(map(importlib.util.find_spec, ("moto", "flask_cors"))))
    if missing:
        sys.exit(f"Install {' and '.join(missing)} first: docs/operate/aws-local.md")
    forget_account()
    try:
        return run(given)
    except (subprocess.CalledProcessError, OSError) as error:
        sys.exit(str(error))


if __name__ == "__main__":
    sys.exit(main())
