"""infra/local/start.py with the real SAM CLI and cargo-lambda. No container engine runs, and no function is compiled."""
import re
import shlex
import shutil
import sys

import pytest

from deploy.routes import requests
from emulator import clients
from emulator.cloud import SAM_CONFIG, Clone, program, running
from serve.http_client import Http
from serve.paths import ROOT
from serve.ports import reserved_port

pytestmark = pytest.mark.long
# A user's own settings, which must reach nothing.
ACCOUNT = {"AWS_PROFILE": "production", "REGISTRAR_TABLE": "production", "REGISTRAR_ACCESS": "anonymous"}


def replace_command(clone, name, script):
    path = clone.folder / "bin" / name
    path.write_text(f"#!/bin/sh\n{script}\n")
    path.chmod(0o755)


def printed(log):
    return re.search(r"export SCHEMA_REGISTRY_URL=(\S+) REGISTRAR_API_KEY=(\S+)", log.read_text()).groups()


@pytest.fixture(scope="module")
def local(tmp_path_factory):
    """The URL and the key that the script prints."""
    clone, port = Clone(tmp_path_factory.mktemp("local")), reserved_port()
    clone.build("local")
    replace_command(clone, "sam", f'exec {shlex.join([sys.executable, str(ROOT / "tests/emulator/sam_without_containers.py")])} "$@"')
    command, log = [sys.executable, "infra/local/start.py", "--no-build", "--address", "127.0.0.1", "--port", str(port)], clone.folder / "log"
    with running(command, port, log, cwd=clone.folder, env=clone.env | ACCOUNT):
        yield printed(log)


def test_no_other_build_shares_the_folder_of_the_local_one():
    folders = [commands["build"]["parameters"]["build_dir"] for name, commands in SAM_CONFIG.items() if name != "version"]
    assert len(set(folders)) == len(folders)
    assert [name for name, commands in SAM_CONFIG.items() if name != "version" and "local_start_api" in commands] == ["local"]


def test_only_the_key_is_served(local):
    url, key = local
    assert Http(url).get("/subjects").status == 401
    clients.check_formats(url, key)
    clients.check_gzip(url, {"Authorization": "Bearer " + key})


def test_each_route_reaches_a_function_that_serves_it(local):
    """Only a function that has found the route, and may serve it, refuses the media type with 406."""
    url, key = local
    headers = {"Authorization": "Bearer " + key, "Accept": "image/png"}
    assert [(method, path) for method, path, _ in requests() if Http(url).send(method, path, headers=headers).status != 406] == []


@pytest.mark.parametrize("context", ["", "/contexts/.team"])
def test_the_codecs_are_on(local, context):
    url, key = local
    api, headers = Http(url + context), {"Authorization": "Bearer " + key}
    schema_id = api.post("/subjects/numbers/versions", {"schema": '"int"'}, headers=headers).json["id"]
    message = api.post("/x/encode", {"id": schema_id, "value": 21}, headers=headers).json["message"]
    assert api.post("/x/decode", {"message": message}, headers=headers).json["value"] == 21


def test_the_key_signs_in_to_the_web_ui_without_tls(local):
    url, key = local
    assert Http(url).post("/subjects/seen-in-the-ui/versions", {"schema": '"int"'}, headers={"X-API-Key": key}).status == 200
    assert "seen-in-the-ui" in clients.signed_in_page(url, key, "http")


def test_a_name_without_a_slash_is_decoded_only_once(local):
    clients.check_names(*local, names=["50%25 ?é", "a%2Fversions%2F1", "a+b#c", ":.team:orders"])


def test_watch_serves_the_local_table_on_loopback_with_every_name(tmp_path):
    clone, port = Clone(tmp_path), reserved_port()
    # The real `cargo lambda watch` with the script's arguments, but with a function that is compiled already.
    runtime = (f"AWS_LAMBDA_RUNTIME_API=http://127.0.0.1:{port}/.rt/registrar-write AWS_LAMBDA_FUNCTION_NAME=registrar-write "
               "AWS_LAMBDA_FUNCTION_VERSION=1 AWS_LAMBDA_FUNCTION_MEMORY_SIZE=512 REGISTRAR_FRONTS=function-url")
    function = f"until {runtime} {shlex.quote(str(program('registrar-write')))}; do sleep 1; done &"
    cargo = shlex.quote(shutil.which("cargo"))
    replace_command(clone, "cargo", f'[ "$1" = lambda ] || exec {cargo} "$@"\n{function}\nexec cargo-lambda "$@" --only-lambda-apis')
    command = [sys.executable, ROOT / "infra/local/start.py", "--watch", "--port", str(port)]
    with running(command, port, tmp_path / "log", env=clone.env | ACCOUNT):
        url, key = printed(tmp_path / "log")
        assert Http(url).get("/subjects").status == 401
        clients.check_names(url, key)
        with open("/proc/net/tcp") as sockets:
            assert f"0100007F:{port:04X} 00000000:0000 0A" in sockets.read()
