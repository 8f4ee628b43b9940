"""Large schemas and answers of `serve --table` over ministack: what is stored, what is refused, and how often it is read."""
import base64
import json
import random
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
from serve.checks import Checks
from serve.http_client import Http
from serve.process import Serve
from server import CREDENTIALS, Engine, error

# As in docs/reference/limits.md.
MEMORY_MB = 256
checks = Checks()


def schema(doc):
    return {"schema": json.dumps({"type": "record", "name": "R", "doc": doc, "fields": []}, separators=(",", ":"))}


def crowd(server, path, clients):
    """Returns the statuses that so many clients get, who ask at the same time."""
    with ThreadPoolExecutor(clients) as pool:
        return set(pool.map(lambda _: Http(server.url, timeout=300).get(path).status, range(clients)))


def a_schema_that_compresses_badly_is_stored():
    large = schema(base64.b64encode(random.Random(1).randbytes(3_200_000)).decode())
    with Engine() as engine, Serve(*engine.arguments("stored"), env=CREDENTIALS) as server:
        answer = Http(server.url).post("/subjects/large/versions", large)
        with Serve(*engine.arguments("stored"), env=CREDENTIALS) as other:
            read = Http(other.url).get("/subjects/large/versions/1").json.get("schema")
    checks.true(answer.status == 200 and read == large["schema"], "3.2 MB after compression are stored and read", repr(answer))


def a_refusal_for_size_is_42209():
    texts = ["Transaction request exceeds the 4MB transaction size limit", "Transaction request cannot be larger than 4 MB"]
    for refusal in [error(400, "ValidationException", text) for text in texts] + [(413, b"")]:
        with Engine() as engine, Serve(*engine.arguments("refused"), env=CREDENTIALS) as server:
            engine.around = lambda action, carry_out: refusal if action == "TransactWriteItems" else carry_out()
            answer = Http(server.url).post("/subjects/s/versions", schema(""))
            checks.equal(answer.json.get("error_code"), 42209, "the table answers %d %s" % (refusal[0], refusal[1][-50:].decode()))


def a_long_answer_is_read_once():
    """Both texts compress to a few bytes, so they have the same items. Only the second answer has more than 32 KB."""
    paths = ["/schemas/ids/1", "/schemas/ids/1/schema", "/subjects/s/versions/1", "/subjects/s/versions/latest",
             "/subjects/s/versions/1?format=resolved", "/schemas"]
    calls, cold = {}, {**CREDENTIALS, "REGISTRAR_RESPONSE_CACHE_BYTES": "0"}
    for length in (30_000, 100_000):
        with Engine() as engine, Serve(*engine.arguments("once-%d" % length), env=cold) as server:
            # The paths need the id 1.
            with Serve(*engine.arguments("once-%d" % length), env={**CREDENTIALS, "REGISTRAR_EXACT_CONFLUENT": "true"}) as writer:
                Http(writer.url).post("/subjects/s/versions", schema("x" * length))
            for path in paths:
                for clients in (1, 32):
                    engine.calls.clear()
                    engine.different.clear()
                    statuses = crowd(server, path, clients)
                    once, queries = calls.setdefault(path, (len(engine.different), engine.calls.count("Query")))
                    # Clients may share a read of single items, but never a query.
                    is_within = once <= len(engine.calls) <= once * clients
                    checks.equal((statuses, is_within, engine.calls.count("Query")), ({200}, True, queries * clients),
                                 "%s, %d bytes, %d clients: at most %d calls each" % (path, length, clients, once))


def readers_that_wait_hold_bounded_memory():
    """Without a bound, each of the two crowds would hold 400 MB."""
    long = "x" * 4_000_000
    bodies = {"text": schema(long), "metadata": {**schema("x" * 40_000), "metadata": {"properties": {"p": long}}}}
    env = {**CREDENTIALS, "TOKIO_WORKER_THREADS": "2", "REGISTRAR_REQUEST_SECONDS": "300"}
    for name, body in bodies.items():
        with Engine() as engine, Serve(*engine.arguments(name), env=env) as server:
            Http(server.url).post("/subjects/s/versions", body)
            statuses, (_, peak) = crowd(server, "/subjects/s/versions/1", 100), server.memory()
        checks.true(statuses - {429} == {200} and peak <= MEMORY_MB, "100 readers of 4 MB of %s: %d MB" % (name, peak), repr(statuses))


if __name__ == "__main__":
    checks.run(a_schema_that_compresses_badly_is_stored, a_refusal_for_size_is_42209, a_long_answer_is_read_once,
               readers_that_wait_hold_bounded_memory)
    checks.finish("large")
