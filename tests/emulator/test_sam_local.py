"""infra/local/start.py, as the README and the guide run it. local_machine.py says what has a stand-in."""
import http.client
import json
import random
import re
import shlex
import socket
import statistics
import sys
import time

import pytest

from deploy.routes import requests
from emulator import clients
from emulator.cloud import SAM_CONFIG
from emulator.local_machine import Machine
from serve.http_client import Http
from serve.paths import ROOT
from serve.ports import reserved_port
from serve.receiver import eventually

pytestmark = pytest.mark.long
START = shlex.split(re.search(r"python3? infra/local/start\.py.*", (ROOT / "README.md").read_text())[0], comments=True)


@pytest.fixture(scope="module")
def machine(tmp_path_factory):
    return Machine(tmp_path_factory.mktemp("local"))


@pytest.fixture(scope="module")
def local(machine):
    """The URL and the key that the script prints."""
    with machine.started(START) as registry:
        yield registry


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


def test_every_name_works(local):
    chance = random.Random(1)
    parts = ["/", "//", "%", "%2F", "%25", "..", "?", "#", "+", " ", ";", "\\", "é", "versions", "1"]
    clients.check_names(*local, names=["a/b", "a/versions/1", *(f"n{''.join(chance.choices(parts, k=5))}{number}" for number in range(20))])


def test_the_functions_are_built_without_optimization(machine, local):
    builds = machine.cargo_calls("lambda build")
    assert len(builds) == 3 and not any("--release" in build for build in builds), builds


def test_the_doctor_passes(machine, local):
    done = machine.registrar(local, "doctor", "--write")
    assert done.returncode == 0 and re.findall(r"^(?:left out|warning) +(\w+)", done.stdout, re.M) == ["TLS", "feed", "idle"], done


def test_a_producer_and_a_consumer_exchange_a_record_with_an_import(local):
    clients.check_import(*local)


def test_a_real_tree_with_imports_is_pushed(machine, local, shared):
    root = shared / "real/opentelemetry"
    done = machine.registrar(local, "push", root)
    assert done.returncode == 0, done
    latest = [clients.client(*local).get_latest_version(str(file.relative_to(root))) for file in root.rglob("*.proto")]
    assert any(version.schema.references for version in latest)


def test_why_explains_a_refusal(machine, local):
    url, key = local
    for schema, status in (('"int"', 200), ('"string"', 409)):
        assert Http(url).post("/subjects/refused/versions", {"schema": schema}, headers={"X-API-Key": key}).status == status
    done = machine.registrar(local, "why", "refused")
    assert "key:admin" in done.stdout and "REGISTRAR_STORE_REFUSALS" not in done.stderr, done


def test_a_body_may_come_in_chunks(local):
    url, key = local
    connection = http.client.HTTPConnection(url.removeprefix("http://"), timeout=60)
    connection.request("POST", "/subjects/chunks/versions", iter([b'{"schema":', b'"\\"int\\""}']), {"X-API-Key": key})
    assert connection.getresponse().status == 200


def test_the_invocation_of_the_guide_reads_the_same_table(machine, local):
    url, key = local
    assert Http(url).post("/subjects/invoked/versions", {"schema": '"int"'}, headers={"X-API-Key": key}).status == 200
    blocks = re.findall(r"^```\w*\n(.*?)^```", (ROOT / "docs/operate/aws-local.md").read_text(), re.S | re.M)
    (commands,) = (block for block in blocks if "sam local invoke" in block)
    assert "invoked" in json.loads(json.loads(machine.run("bash", "-ec", commands, env={"REGISTRAR_API_KEY": key}))["body"])


def test_a_thousand_schemas_are_registered(local):
    url, key = local
    api, times = Http(url), []
    for number in range(1, 1006):
        schema = json.dumps({"type": "fixed", "name": "Many", "size": number})
        began = time.perf_counter()
        assert api.post(f"/subjects/many-{number}/versions", {"schema": schema}, headers={"X-API-Key": key}).status == 200
        times.append(time.perf_counter() - began)
    early, late = statistics.median(times[4:15]), statistics.median(times[-11:])
    print(f"around the 10th registration {early * 1000:.0f} ms, around the 1,000th {late * 1000:.0f} ms: {late / early:.2f} times")


def test_a_table_out_of_reach_ends_the_script_with_the_cure(machine, local):
    done = machine.attempt(*START, "--no-build", "--address", "127.0.0.1", "--port", reserved_port(),
                           env={"BLOCKED_ENDPOINT": f"http://127.0.0.1:{reserved_port()}"})
    cause, cure = done.stderr.splitlines()[-2:]
    assert done.returncode == 1 and "export" not in done.stdout and "cannot read the table" in cause and "--address" in cure, done


def test_all_that_is_missing_is_named_before_a_build(tmp_path):
    machine = Machine(tmp_path)
    machine.replace("docker", "echo 'Cannot connect to the Docker daemon' >&2; exit 1")
    with socket.create_server(("127.0.0.1", 0)) as taken:
        command = [sys.executable, *START[1:], "--port", taken.getsockname()[1]]
        bare, stopped = machine.attempt(*command, env={"PATH": str(tmp_path / "sam")}), machine.attempt(*command)
    assert re.findall(r"(\S+) is missing", bare.stderr) == ["cargo", "cargo-lambda", "docker", "sam"] and "--port" in bare.stderr
    assert "Docker daemon" in stopped.stderr and (bare.returncode, stopped.returncode) == (1, 1) and not (tmp_path / ".aws-sam").exists()


def test_watch_serves_the_local_table_on_loopback_with_every_name(machine):
    port = reserved_port()
    with machine.started([*START, "--watch", "--port", str(port)]) as (url, key):
        assert Http(url).get("/subjects").status == 401
        clients.check_names(url, key)
        with open("/proc/net/tcp") as sockets:
            assert f"0100007F:{port:04X} 00000000:0000 0A" in sockets.read()

        runs = len(machine.cargo_calls("run"))
        with (machine.folder / "shared/lambda/src/request.rs").open("a") as source:
            source.write("// changed\n")
        eventually(lambda: len(machine.cargo_calls("run")) > runs)
        assert clients.client(url, key).get_versions("a") == [1]
