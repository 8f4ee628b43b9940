"""What an operator sees of an outage of the table. tests/protocol/crowd has the promises to clients, in simulated time."""
import random
import string
import time

import pytest

from copying import schema
from exporting import Registry, until
from serve.stub import Response, forward


@pytest.mark.parametrize(("error", "status"), [("InternalServerError", 500), ("ExpiredTokenException", 400), ("ExpiredToken", 403)])
def test_the_log_the_probe_and_the_doctor_name_an_outage(serve, registrar, stub, dynamodb, tmp_path, error, status):
    faults = []
    table = stub(lambda request: faults[0] if faults else forward(dynamodb, request))
    with (tmp_path / "log").open("w") as log:
        registry = Registry(serve("--table", f"failing-{status}", "--endpoint", table.url, "--create-table", log=log).url)
    registry.register("a", schema(1))
    known = registry.get("/schemas/ids/1")
    before = len((tmp_path / "log").read_text())
    faults.append(Response({"__type": error}, status))
    assert [registry.get("/schemas/ids/1"), registry.get("/ready")] == [known, {"status": "degraded"}]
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
