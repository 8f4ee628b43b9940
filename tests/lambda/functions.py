"""The functions as processes: a replica, the log, and the authorities of the system. They are beside the program under test."""
import json
import os
import re
import tempfile
from pathlib import Path

from stand_in import INVOCATION, OPEN, Function, create_table
from certificates import certificate, work
from serve.checks import Checks
from serve.http_client import Http
from serve.paths import ROOT
from serve.process import Serve, binary
from server import CREDENTIALS, Engine

READ, WRITE = (str(Path(binary()).with_name("registrar-" + name)) for name in ("read", "write"))
REPLICA, SCHEMA = {"REGISTRAR_REPLICA": "true"}, {"schema": '"int"'}
READS = {"GetItem", "BatchGetItem", "Query", "Scan"}
checks = Checks()


def calls():
    """Yields every call of the API, and whether it writes: the function that reads answers these with 405."""
    for path, methods in json.loads((ROOT / "docs/reference/openapi.json").read_text())["paths"].items():
        for method, operation in methods.items():
            yield method.upper(), re.sub(r"{\w+}", "1", path), "405" in operation["responses"]


def refuses_every_write(who, ask):
    wrong = []
    for method, path, writes in calls():
        status, body = ask(method, path, SCHEMA if method in ("POST", "PUT") else None)
        if writes != (status == 422 and body["error_code"] == 42205 and "replica" in body["message"]) or status >= 500:
            wrong.append((method, path, status))
    checks.equal(wrong, [], "%s of a replica refuses exactly the writes" % who)


def a_replica_writes_nothing():
    with Engine() as engine:
        create_table(engine, "empty")
        with Serve(*engine.arguments("filled"), env=CREDENTIALS) as home:
            Http(home.url).post("/subjects/1/versions", SCHEMA)
        engine.calls.clear()
        for table, subjects in [("empty", []), ("filled", ["1"])]:
            for program in (READ, WRITE):
                with Function(program, engine, table, OPEN | REPLICA) as function:
                    refuses_every_write(Path(program).name, function.invoke)
                    checks.equal(function.invoke("GET", "/subjects"), (200, subjects), "it reads")
            arguments = [word for word in engine.arguments(table) if word != "--create-table"]
            with Serve(*arguments, env={**CREDENTIALS, **REPLICA}) as server:
                refuses_every_write("serve", lambda *call: ((answer := Http(server.url).send(*call)).status, answer.json))
        checks.equal(set(engine.calls), READS, "the table gets no write, not even the layout")


def a_loss_is_logged_and_the_preset_refuses_it():
    before, after = ({"schema": json.dumps({"type": "long", "logicalType": "timestamp-" + unit})} for unit in ("millis", "micros"))
    narrower = [{"schema": json.dumps({"type": "bytes", "logicalType": "decimal", "precision": digits})} for digits in (9, 4)]
    with Engine() as engine, tempfile.TemporaryFile() as log:
        create_table(engine, "losses")
        with Function(WRITE, engine, "losses", OPEN, log=log) as function:
            function.invoke("POST", "/config/validation/rules", {"preset": "evolution-lint", "subjects": ["guarded"]})
            statuses = [function.invoke("POST", f"/subjects/{name}/versions", body)[0] for name in ("free", "guarded") for body in narrower]
            units = [function.invoke("POST", "/subjects/time/versions", body)[0] for body in (before, after)]
        checks.equal(statuses, [200, 200, 200, 422], "only the chosen subject refuses a smaller precision")
        checks.equal(units, [200, 409], "every subject refuses another unit")
        log.seek(0)
        checks.equal(log.read().count(b"can lose or misread data"), 1, "the accepted loss is logged")
        with Function(READ, engine, "losses", OPEN) as function:
            checks.equal(function.invoke("POST", "/compatibility/subjects/guarded/versions", narrower[1]), (200, {"is_compatible": False}), "a check agrees")


def a_line_of_the_log_has_plain_ids():
    with Engine() as engine, tempfile.TemporaryFile() as log:
        with Function(READ, engine, "missing", OPEN, log=log) as function:
            function.invoke("GET", "/subjects", headers={"x-request-id": "abc"})
        log.seek(0)
        line = json.loads(log.readlines()[-1])
    checks.equal((line["fields"]["request_id"], line["span"]["requestId"]), ("abc", INVOCATION), "request ids have no quotes")
    checks.true("spans" not in line, "there is no list of spans", repr(line))


def the_authorities_of_the_system_are_read_late():
    own, tls = certificate("system")
    # A process that opens this pipe waits for ever.
    pipe = os.path.join(work.name, "pipe")
    os.mkfifo(pipe)
    with Engine() as plain, Engine(tls=tls) as secure:
        create_table(plain, "roots")
        for what, engine, env, connections in [
            ("not at the start", plain, {"SSL_CERT_FILE": pipe}, 1),
            ("not with a bundle", secure, {"SSL_CERT_FILE": pipe, "AWS_CA_BUNDLE": own}, 1),
            ("once, after a certificate that is not Amazon's", secure, {"SSL_CERT_FILE": own}, 2),
        ]:
            engine.connections = 0
            with Function(READ, engine, "roots", OPEN | env) as function:
                checks.equal((function.invoke("GET", "/mode")[0], engine.connections), (200, connections), "they are read " + what)


if __name__ == "__main__":
    checks.run(a_replica_writes_nothing, a_loss_is_logged_and_the_preset_refuses_it,
               a_line_of_the_log_has_plain_ids, the_authorities_of_the_system_are_read_late)
    checks.finish("functions")
