"""However many idle connections have died, and in whichever way, the next request gets a fresh response."""
import base64
import itertools
import json
import signal
import threading
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from types import SimpleNamespace

import pytest

from serve.purging_proxy import PurgingProxy
from serve.receiver import Receiver, eventually
from serve.stub import Response, forward
from support.copying import schema
from support.lambda_function import function
from support.registry import Registry
from support.tables import Tables

DEATHS = ["reset", "close", "silence"]


def purge_while_frozen(process, proxy, death):
    process.send_signal(signal.SIGSTOP)
    proxy.purge(death)
    process.send_signal(signal.SIGCONT)


def fill_pool(proxy, call):
    """A list reads side by side, which opens many connections."""
    proxy.replay_until_purge()
    others = set(proxy.connections)
    eventually(lambda: call("GET", "/schemas")[0] == 200 and len(proxy.connections - others) >= 7)


def test_the_functions_and_a_server_reach_a_healthy_table(serve, dynamodb, tmp_path):
    tables = Tables(dynamodb)
    table = tables.new()
    direct = Registry(serve(*tables.flags(table)).url)
    for number in range(16):
        for mark in range(2):
            direct.register(f"s{number}", schema(mark))
    with (PurgingProxy(dynamodb) as proxy, (tmp_path / "log").open("a") as log,
          function("read", proxy, table, log=log) as read, function("write", proxy, table, log=log) as write):
        server = serve("--table", table, "--endpoint", proxy.url, log=log)
        for process, call in ((read.process, read.invoke), (write.process, write.invoke), (server.process, Registry(server.url).ask)):
            for death in DEATHS:
                assert call("GET", "/subjects/s0/versions/latest")[0] == 200
                fill_pool(proxy, call)
                purge_while_frozen(process, proxy, death)
                new = {"schema": json.dumps(schema(f"{process.pid} {death}"))}
                status, written = (call if process is write.process else direct.ask)("POST", "/subjects/s0/versions", new)
                assert status == 200, written
                assert call("GET", "/subjects/s0/versions/latest")[1].get("id") == written["id"], death
    assert "outage" not in (tmp_path / "log").read_text()


def test_one_silent_call_is_repeated_and_costs_no_other_connection(serve, stub, dynamodb):
    threads, responses, has_ended = [], {}, threading.Event()

    def respond(request):
        # Each connection has a thread of its own.
        threads.append(threading.current_thread())
        if b"silent" in request.body and next(silent_calls) == 0:
            has_ended.wait(60)
        # On a busy machine the emulator can stall, and a table that is silent as a whole rightly loses its connections.
        if request.body not in responses:
            responses[request.body] = replace(forward(dynamodb, request), headers={})
        return responses[request.body]

    name = Tables(dynamodb).new()
    serve(*Tables(dynamodb).flags(name)).stop()
    silent_calls, table = itertools.count(), stub(respond)
    table.RequestHandlerClass = type("KeepAlive", (table.RequestHandlerClass,), {"protocol_version": "HTTP/1.1"})
    registry = Registry(serve("--table", name, "--endpoint", table.url).url)
    registry.get("/subjects")
    threads.clear()
    with ThreadPoolExecutor() as pool:
        silent = pool.submit(registry.ask, "GET", "/subjects/silent/versions")
        while not silent.done():
            registry.get("/subjects")
    assert silent.result()[0] == 404 and all(thread.is_alive() for thread in threads)
    has_ended.set()


def test_a_function_reaches_kms(dynamodb, stub):
    arn = "arn:aws:kms:us-east-1:111122223333:key/11111111-1111-1111-1111-111111111111"
    material = base64.b64encode(bytes(32)).decode()
    kms = stub(lambda _: Response({"KeyId": arn, "CiphertextBlob": material, "Plaintext": material}))
    with PurgingProxy(kms.url) as proxy:
        settings = {"REGISTRAR_KMS_ENDPOINT": proxy.url, "REGISTRAR_KEK_KMS_KEY_ARNS": arn}
        with function("write", SimpleNamespace(url=dynamodb), Tables(dynamodb).new(), settings) as write:
            kek = {"name": "k", "kmsType": "aws-kms", "kmsKeyId": arn, "shared": True}
            assert write.invoke("POST", "/dek-registry/v1/keks", kek)[0] == 200
            for number, death in enumerate(["reset", *DEATHS]):
                purge_while_frozen(write.process, proxy, death)
                kms.requests.clear()
                status, dek = write.invoke("POST", "/dek-registry/v1/keks/k/deks", {"subject": f"s{number}"})
                assert status == 200 and kms.requests, dek


@pytest.mark.parametrize("death", DEATHS)
def test_a_webhook_without_retries_gets_each_change(serve, death):
    with Receiver() as receiver, PurgingProxy(receiver.url) as proxy:
        webhook = receiver.webhook("a") | {"url": f"{proxy.url}/a", "retrySeconds": []}
        registry = Registry(serve(env={"REGISTRAR_WEBHOOKS": json.dumps([webhook])}).url)
        registry.register("first", schema(1))
        eventually(lambda: receiver.taken("a"))
        assert proxy.purge(death) == 1
        registry.register("second", schema(2))
        eventually(lambda: len(receiver.taken("a")) == 2)
