"""However low the limit of open files is, idle clients do not make a healthy table unavailable."""
import contextlib
import http.client
import json
import re
import resource
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from serve.process import binary
from serve.stub import forward
from support.tables import Tables

WRITERS = 16


@pytest.fixture(autouse=True)
def many_files():
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (max(soft, 2048), hard))
    yield
    resource.setrlimit(resource.RLIMIT_NOFILE, (soft, hard))


def status_of(client):
    response = client.getresponse()
    response.read()
    return response.status


def register(number, client):
    schema = json.dumps({"type": "fixed", "name": "Code", "size": number + 1})
    client.request("POST", f"/subjects/code-{number}/versions", json.dumps({"schema": schema}), {"Content-Type": "application/json"})
    return status_of(client)


@pytest.mark.parametrize(("limit", "admitted"), [("-Sn 1024", 1000), ("-n 1024", 768), ("-n 128", 32)])
def test_idle_clients_leave_room_for_the_table(limit, admitted, serve, stub, dynamodb, tmp_path):
    distant = stub(lambda request: time.sleep(0.02) or forward(dynamodb, request))
    with (tmp_path / "log").open("w") as log:
        server = serve("--table", Tables(dynamodb).new(), "--endpoint", distant.url, log=log,
                       env={"REGISTRAR_REQUEST_SECONDS": "120"}, command=["sh", "-c", f'ulimit {limit} && exec "$@"', "sh", binary()])
    warned = re.findall(r"admits (\d+) connections instead of 1000", (tmp_path / "log").read_text())
    assert warned == ([] if admitted == 1000 else [str(admitted)])

    with contextlib.ExitStack() as stack, ThreadPoolExecutor(WRITERS) as pool:
        clients = [stack.enter_context(contextlib.closing(http.client.HTTPConnection(server.address, timeout=120)))
                   for _ in range(admitted + 100)]
        for number, client in enumerate(clients):
            client.request("GET", "/live")
            assert number >= admitted or status_of(client) == 200
        assert list(pool.map(register, range(WRITERS), clients[admitted - WRITERS:])) == [200] * WRITERS

        clients[0].close()
        assert status_of(clients[admitted]) == 200
