"""What an operator sees of an outage of the table. tests/protocol/crowd has the promises to clients, in simulated time."""
import json
import random
import string
import sys
import threading
import time

import pytest

from serve.stub import Response, forward
from support.copying import schema
from support.registry import Registry, until


@pytest.mark.parametrize(("error", "status"), [("InternalServerError", 500), ("ExpiredTokenException", 400), ("ExpiredToken", 403)])
def test_the_log_the_probe_and_the_doctor_name_an_outage(serve, registrar, stub, dynamodb, tmp_path, error, status):
    faults = []
    table = stub(lambda request: faults[0] if faults else forward(dynamodb, request))
    with (tmp_path / "log").open("w") as log:
        registry = Registry(serve("--table", f"failing-{status}", "--endpoint", table.url, "--create-table", log=log).url)
    by_id = f"/schemas/ids/{registry.register('a', schema(1))['id']}"
    known = registry.get(by_id)
    before = len((tmp_path / "log").read_text())
    faults.append(Response({"__type": error}, status))
    assert [registry.get(by_id), registry.get("/ready")] == [known, {"status": "degraded"}]
    done = registrar("doctor", "--url", registry.url)
    assert done.returncode == 6 and "an outage" in done.stdout and "table failing" in done.stdout, done
    faults.clear()
    until(lambda: registry.get("/ready") == {"status": "UP"})
    began, ended = (tmp_path / "log").read_text()[before:].splitlines()
    assert "has begun" in began and error in began and "has ended" in ended


def test_failures_with_ever_new_texts_do_not_flood_the_log(serve, stub, dynamodb, tmp_path):
    chance, errors = random.Random(1), []

    def respond(request):
        message = "".join(chance.choices(string.ascii_letters, k=20))
        return Response({"__type": errors[0], "message": message}, 400) if errors else forward(dynamodb, request)

    with (tmp_path / "log").open("w") as log:
        registry = Registry(serve("--table", "flooding", "--endpoint", stub(respond).url, "--create-table", log=log).url)
    errors.append("AccessDeniedException")
    began = time.monotonic()
    assert {registry.ask("GET", "/subjects/a/versions")[0] for _ in range(80)} == {500}
    lines = [line for line in (tmp_path / "log").read_text().splitlines() if "/subjects/a/versions" in line]
    assert 25 <= len(lines) <= 26 + 5 * (time.monotonic() - began)


def test_credentials_are_renewed_however_long_that_takes_and_the_table_is_not_blamed(serve, stub, dynamodb, tmp_path):
    is_quick = threading.Event()
    is_quick.set()

    def respond(request):
        has_expired = float(request.headers["X-Amz-Security-Token"]) < time.time() and not is_quick.is_set()
        return Response({"__type": "ExpiredTokenException"}, 400) if has_expired else forward(dynamodb, request)

    def credentials(_):
        is_quick.wait(120)
        end = time.time() + 6
        expiry = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(end))
        return Response({"Version": 1, "AccessKeyId": "test", "SecretAccessKey": "test", "SessionToken": str(end), "Expiration": expiry})

    source = stub(credentials)
    (tmp_path / "source.py").write_text(f"from urllib.request import urlopen\nprint(urlopen({json.dumps(source.url)}).read().decode())\n")
    (tmp_path / "config").write_text(f"[default]\ncredential_process = {sys.executable} -S {tmp_path}/source.py\n")
    env = {"AWS_ACCESS_KEY_ID": "", "AWS_SECRET_ACCESS_KEY": "", "AWS_CONFIG_FILE": str(tmp_path / "config"), "no_proxy": "127.0.0.1"}
    with (tmp_path / "log").open("w") as log:
        registry = Registry(serve("--table", "renewing", "--endpoint", stub(respond).url, "--create-table", env=env, log=log).url)

    is_quick.clear()
    before = len(source.requests)
    until(lambda: registry.ask("GET", "/subjects")[0] == 503)
    time.sleep(3)
    assert len(source.requests) <= before + 1
    is_quick.set()
    until(lambda: registry.ask("GET", "/subjects")[0] == 200)
    logged = (tmp_path / "log").read_text()
    assert "an outage of the AWS credentials has begun" in logged and "outage of the table" not in logged, logged
