"""Size, start, invocations and memory of built functions, side by side (`docs/reference/performance.md`): `measure.py NAME=BOOTSTRAP...`.

The functions take turns, so that a busy machine slows them alike. One for another processor gets only its size.
"""
import collections
import io
import itertools
import json
import os
import ssl
import statistics
import subprocess
import sys
import zipfile
from pathlib import Path

from stand_in import OPEN, Function, create_table
from certificates import certificate, file
from serve.http_client import Http
from serve.process import Serve, binary, clean_env
from server import CREDENTIALS, Engine

STARTS, LATER = int(os.environ.get("REGISTRAR_STARTS", 30)), 10
NEW = itertools.count()


def record(name, fields=30, doc=""):
    """Returns the body with a record; 1 KB by default."""
    return {"schema": json.dumps({"type": "record", "name": name, "doc": doc,
                                  "fields": [{"name": "f%d" % n, "type": "long"} for n in range(fields)]})}


CALLS = {
    "by id": lambda: ("GET", "/schemas/ids/1"),
    "`GET /`, no table": lambda: ("GET", "/"),
    "lookup": lambda: ("POST", "/subjects/s", record("R")),
    "new schema": lambda: ("POST", "/subjects/s%d/versions" % next(NEW), record("R%d" % next(NEW))),
}
LARGE = {
    "`POST /` with 2 MB": ("POST", "/", {"text": "x" * 2_000_000}),
    "check of 3,000 fields": ("POST", "/compatibility/subjects/wide/versions/1", record("W", 3_000, "changed")),
}
POLICY = b'forbid (principal, action, resource is Subject) when { resource.name like "*salary*" };'
CLOSED = {"key": {}, "key and own policy": {"REGISTRAR_POLICY_FILE": file("own.cedar", POLICY)}}


def zipped_bytes(program):
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w", zipfile.ZIP_DEFLATED) as archive:
        archive.write(program, "bootstrap")
    return packed.tell()


def runs_here(program):
    """Compares the machine in the ELF header with that of this interpreter."""
    return Path(program).read_bytes()[18:20] == Path(sys.executable).read_bytes()[18:20]


def timed(function, row, call, headers=None):
    before = function.cpu_ms()
    status, answer = function.invoke(*call, headers=headers)
    assert status in (200, 405), (row, answer)
    return [(row, (function.ms, function.cpu_ms() - before))] if status == 200 else []


def one_life(program, engine, trust):
    """Yields rows with their figures."""
    with Function(program, engine, "measured", OPEN | trust) as function:
        yield "start to the first `/next`", (function.ms, function.cpu_ms())
        yield from timed(function, "first invocation: by id", CALLS["by id"]())
        for _, (name, call) in itertools.product(range(LATER), CALLS.items()):
            yield from timed(function, "later: " + name, call())
        yield "MB resident (not shared with files)", (function.megabytes("VmRSS"), function.megabytes("RssAnon"))
        for name, call in LARGE.items():
            yield from timed(function, name, call)


def closed_lives(program, engine, trust, key):
    """Yields the rows of functions that demand a key. A program without authentication ignores key and settings."""
    headers = {"x-api-key": key}
    for title, env in CLOSED.items():
        with Function(program, engine, "measured", env | trust) as function:
            yield title + ": start", (function.ms, function.cpu_ms())
            yield from timed(function, title + ": first by id", CALLS["by id"](), headers)
            for _, name in itertools.product(range(LATER), ("by id", "new schema")):
                yield from timed(function, "%s: later %s" % (title, name), CALLS[name](), headers)
            yield title + ": MB resident", (function.megabytes("VmRSS"), function.megabytes("RssAnon"))


def new_key(engine):
    command = [binary(), "keys", "create", "--table", "measured", "--endpoint", engine.url, "--region", "us-east-1",
               "--principal", "measure", "--role", "developer=s*"]
    return subprocess.run(command, env=clean_env(CREDENTIALS), capture_output=True, text=True, check=True).stdout.strip()


def measure(programs):
    own, tls = certificate("table")
    system = file("system", Path(ssl.get_default_verify_paths().cafile).read_bytes() + Path(own).read_bytes())
    figures = collections.defaultdict(lambda: collections.defaultdict(list))
    with Engine() as plain, Engine(tls=tls) as secure:
        create_table(plain, "measured")
        # The calls need the id 1.
        with Serve(*plain.arguments("measured"), env=CREDENTIALS | {"REGISTRAR_EXACT_CONFLUENT": "true"}) as server:
            Http(server.url).post("/subjects/s/versions", record("R"))
            Http(server.url).post("/subjects/wide/versions", record("W", 3_000))
        key, bundle = new_key(plain), {"AWS_CA_BUNDLE": own}
        others = {"start without TLS, default authorities": (plain, {}),
                  "start, certified by an authority of the system": (secure, {"SSL_CERT_FILE": system})}
        for _, (name, program) in itertools.product(range(STARTS), programs.items()):
            for row, (engine, trust) in others.items():
                with Function(program, engine, "measured", OPEN | trust) as function:
                    figures[row][name].append((function.ms, function.cpu_ms()))
            for row, figure in itertools.chain(one_life(program, secure, bundle), closed_lives(program, secure, bundle, key)):
                figures[row][name].append(figure)
    return figures


def main(arguments):
    programs = dict(argument.split("=", 1) for argument in arguments)
    print("| function | bytes | zipped |\n|---|---:|---:|")
    for name, program in programs.items():
        print("| {} | {:,} | {:,} |".format(name, os.path.getsize(program), zipped_bytes(program)))
    programs = {name: program for name, program in programs.items() if runs_here(program)}
    print("\n| median ms (of the processor) | %s |\n|---|%s" % (" | ".join(programs), "---:|" * len(programs)))
    for row, of in measure(programs).items():
        cell = lambda name: "%.2f (%.2f)" % tuple(map(statistics.median, zip(*of[name]))) if of[name] else "–"
        print("| %s | %s |" % (row, " | ".join(map(cell, programs))))


if __name__ == "__main__":
    main(sys.argv[1:] or sys.exit(__doc__))
