"""Runs the functions on this machine without an AWS account: docs/operate/aws-local.md.

It builds them, starts an emulator with a table and an API key, and runs `sam local start-api` until Ctrl-C. All data is lost then.
"""
from __future__ import annotations

import argparse
import contextlib
import http.client
import json
import os
import platform
import signal
import subprocess
import sys
import time

import path_proxy
import prerequisites
import table
from processes import LOOPBACK, ROOT, Failure, free_port, run, running, wait_for_port

ARCHITECTURE = "Architecture=" + ("arm64" if platform.machine() in ("arm64", "aarch64") else "x86_64")
# samconfig.toml names this file for `sam local invoke`.
INVOKE_VARIABLES = ROOT / ".aws-sam/local/variables.json"
# The first request pulls Lambda's image.
FIRST_REQUEST_SECONDS = 900
BUILD_CURE = "Correct the error above, and run this script again."


def forget_account() -> None:
    """No command that starts from here can reach an account, or a registry that the environment names."""
    for name in [name for name in os.environ if name.startswith(("AWS_", "REGISTRAR_", "SCHEMA_REGISTRY_"))]:
        del os.environ[name]
    os.environ.update(AWS_ACCESS_KEY_ID="test", AWS_SECRET_ACCESS_KEY="test", AWS_REGION=table.REGION,
                      AWS_DEFAULT_REGION=table.REGION, AWS_EC2_METADATA_DISABLED="true", AWS_CONFIG_FILE=os.devnull,
                      AWS_SHARED_CREDENTIALS_FILE=os.devnull)


def read_table(port: int, prefix: str, key: str, table_cure: str) -> None:
    """Sends a request that succeeds only if a function finds the key in the table."""
    function_cure = "The lines above say why. With Docker, check that it can pull Lambda's image and mount this folder."
    try:
        with contextlib.closing(http.client.HTTPConnection(LOOPBACK, port, timeout=FIRST_REQUEST_SECONDS)) as connection:
            connection.request("GET", f"{prefix}/subjects", headers={"Authorization": f"Bearer {key}"})
            response = connection.getresponse()
            body = response.read().decode(errors="replace").strip()
    except (OSError, http.client.HTTPException) as error:
        raise Failure(f"The function has not responded: {error}.\n{function_cure}") from error

    if response.status == 200:
        return
    if "error_code" in body:
        raise Failure(f"The function cannot read the table: {response.status} {body}\n{table_cure}")
    raise Failure(f"The function does not run: {response.status} {body}\n{function_cure}")


def announce_and_wait(url: str, key: str, note: str, gateway: subprocess.Popen[bytes], emulator: table.Emulator) -> None:
    # The log of the first request arrives after its response.
    time.sleep(1)
    print(f"\nThe registry is ready. {note}\nCtrl-C stops it and discards its data. In another terminal, run:\n")
    print(f"export SCHEMA_REGISTRY_URL={url} REGISTRAR_API_KEY={key}", flush=True)

    while gateway.poll() is None:
        emulator.check_running()
        time.sleep(0.2)
    if gateway.returncode != 0:
        raise Failure(f"The gateway has ended with status {gateway.returncode}. The lines above say why.")


def serve_in_containers(port: int, given_address: str | None, builds: bool) -> None:
    address, host = (given_address, given_address) if given_address else table.docker_addresses()
    if builds:
        print("Building three functions. The first build is silent for many minutes.", flush=True)
        # An optimized build takes 20 minutes after each change.
        os.environ["SAM_BUILD_MODE"] = "debug"
        run(["sam", "build", "--config-env", "local", "--parameter-overrides", ARCHITECTURE], BUILD_CURE)

    with table.started(address) as emulator:
        key = emulator.create_table_and_key()
        endpoint = f"http://{host}:{emulator.port}"
        ui_key_arn = emulator.create_ui_key()
        variables = {"REGISTRAR_ENDPOINT": endpoint, "REGISTRAR_SECRETS_ENDPOINT": endpoint, "REGISTRAR_UI_KEY_ARN": ui_key_arn}
        INVOKE_VARIABLES.write_text(json.dumps({"Parameters": variables}))

        sam_port = free_port(LOOPBACK)
        command = ["sam", "local", "start-api", "--config-env", "local", "--port", str(sam_port),
                   "--parameter-overrides", ARCHITECTURE, f"Endpoint={endpoint}", f"UiKeyArn={ui_key_arn}"]
        with path_proxy.serving(port, sam_port), running(command) as sam:
            wait_for_port(sam, LOOPBACK, sam_port, "`sam local` has not started. The lines above say why.")
            read_table(port, "", key, f"Containers must reach {endpoint}. Let this machine's firewall accept connections from "
                                      "Docker's bridge, or pass --address with an address of this machine that they can reach.")

            url = f"http://{LOOPBACK}:{port}"
            announce_and_wait(url, key, f"Its web UI is at {url}/ui. Do not use SAM's own port {sam_port}.", sam, emulator)


def serve_and_watch(port: int, address: str) -> None:
    # cargo-lambda would compile during the first request, and not end if that fails.
    run(["cargo", "build", "-p", "registrar-write"], BUILD_CURE)

    with table.started(address) as emulator:
        key = emulator.create_table_and_key()
        os.environ.update(REGISTRAR_TABLE=table.NAME, REGISTRAR_ENDPOINT=emulator.url, REGISTRAR_FRONTS="function-url",
                          REGISTRAR_STORE_REFUSALS="true")

        # It watches the folder that it runs in, which must contain shared/.
        prefix = "/lambda-url/registrar-write"
        with running(["cargo", "lambda", "watch", "-p", "registrar-write", "-A", LOOPBACK, "-P", str(port)]) as watch:
            wait_for_port(watch, LOOPBACK, port, "`cargo lambda watch` has not started. The lines above say why.")
            read_table(port, prefix, key, f"The function's log is above, and the emulator's is in {table.LOG}.")
            announce_and_wait(f"http://{LOOPBACK}:{port}{prefix}", key, "A change of the source rebuilds it.", watch, emulator)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--port", type=int, default=3000, help="port of the registry on 127.0.0.1")
    parser.add_argument("--watch", action="store_true", help="run the write function by `cargo lambda watch`, without containers")
    parser.add_argument("--no-build", action="store_true", help="use the last build of `sam build --config-env local`")
    parser.add_argument("--address", help="address of this machine at which containers reach the table; default: that of Docker")
    given = parser.parse_args()

    forget_account()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    try:
        python = prerequisites.check(given)
        table.install_emulator(python)
        if given.watch:
            serve_and_watch(given.port, given.address or LOOPBACK)
        else:
            serve_in_containers(given.port, given.address, builds=not given.no_build)
    except KeyboardInterrupt:
        print("Stopped.")
    except (Failure, OSError) as error:
        sys.exit(f"\n{error}")


if __name__ == "__main__":
    main()
