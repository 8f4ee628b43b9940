"""Measures `registrar serve` with cached responses against its targets: `docs/reference/performance.md`.

Prints a table. A wrong response fails the run; a target that is not met does not.
"""
import argparse
import contextlib
import itertools
import os
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path

from access.callers import CONNECTIONS, UNREACHED_LIMIT, Caller, compare, fill, new_key, start
from speed import rows
from speed.sample import drawn, generator, sample

from bench import machine
from serve.counting_proxy import counting
from serve.http_client import Http
from serve.paths import ROOT
from serve.process import Serve, binary, clean_env

MADE_UP_AWS = {"AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "test", "AWS_REGION": "us-east-1", "AWS_EC2_METADATA_DISABLED": "true"}
READS = {name: rows.READS[name] for name in ("by-id", "latest")}
# moto takes long for each registration.
SUBJECTS_IN_A_TABLE = 32
# The requests of a sample of lists, and of a sample over moto.
LISTS, REQUESTS_TO_A_TABLE = 200, 2_000
# Longer than an epoch takes to settle.
SETTLING_SECONDS = 2.1
# Allows for the noise of two short samples.
AS_FAST = 1.05

# What is measured, its CPU µs and those of its base, the figure, and the most that the figure may be.
Row = tuple[str, float | None, float | None, float, float]


def cpu(caller: Caller, request: rows.Request, keys: list[str], count: int, connections: int = CONNECTIONS) -> Callable[[], float]:
    return lambda: float(sample(caller, request, drawn(keys, count), "once", connections)["cpu_us"])


def warm(caller: Caller, keys: list[str]) -> None:
    """Over one connection, because moto takes one call at a time and a crowd of cold requests would time out."""
    for request in READS.values():
        sample(caller, request, keys, "once", 1)


def bare_server(cleanup: contextlib.ExitStack, like: Caller, keys: list[str]) -> Caller:
    """Starts hyper alone, with the responses of a registry."""
    client = Http(f"http://{like.address}")
    with open("responses", "w") as file:
        for path in ["/", *(rows.filled(request.path, key) for request in READS.values() for key in keys)]:
            response = client.get(path, headers=like.headers)
            headers = [text for name, value in response.headers.items() if name not in ("date", "content-length") for text in (name, value)]
            print(path, response.body.decode(), *headers, sep="\t", file=file)
    process = cleanup.enter_context(subprocess.Popen([Path(generator()).with_name("registrar-bare"), "responses"], stdout=subprocess.PIPE))
    cleanup.callback(process.kill)
    assert process.stdout
    return like._replace(address=process.stdout.readline().decode().strip(), pid=process.pid)


def local(options: argparse.Namespace, cleanup: contextlib.ExitStack, with_key: bool) -> Iterator[Row]:
    headers = {"Authorization": f"Bearer {new_key('data', 'developer')}"} if with_key else {}
    caller, label = start(cleanup, "data").sending(headers), ", API key" if with_key else ""
    keys = fill(caller, options.subjects)
    bare = bare_server(cleanup, caller, keys)
    warm(caller, keys)
    for name, request in READS.items():
        found = compare(cpu(caller, request, keys, options.requests), cpu(bare, request, keys, options.requests), options.repeats)
        yield f"{rows.TITLES[name]}{label}, × bare hyper", found.cost, found.base, found.ratio, 1.7 if with_key else 1.4
    listed = statistics.median(cpu(caller, rows.LIST, keys, LISTS, 1)() for _ in range(options.repeats + 1))
    yield f"list of {len(keys):,} subjects{label}, CPU ms", listed, None, listed / 1_000, 2


def new_schemas(options: argparse.Namespace, cleanup: contextlib.ExitStack) -> Iterator[Row]:
    def registering(caller: Caller) -> Callable[[], float]:
        names, count = rows.names(), options.subjects // 10
        return lambda: float(sample(caller, rows.NEW_SUBJECT, itertools.islice(names, count), "once", CONNECTIONS)["cpu_us"])

    base = start(cleanup, "base", program=options.before, env=None if options.before else {"REGISTRAR_RESPONSE_CACHE_BYTES": "0"})
    found = compare(registering(start(cleanup, "data")), registering(base), options.repeats)
    yield f"new schema, × {'the older program' if options.before else 'without the cache'}", found.cost, found.base, found.ratio, AS_FAST


def table(options: argparse.Namespace, cleanup: contextlib.ExitStack) -> Iterator[Row]:
    command = [sys.executable, str(ROOT / "tests/conformance/moto/server.py")]
    moto = cleanup.enter_context(subprocess.Popen(command, env=clean_env(MADE_UP_AWS), stdout=subprocess.PIPE))
    cleanup.callback(moto.kill)
    assert moto.stdout
    proxy = cleanup.enter_context(counting(f"http://127.0.0.1:{int(moto.stdout.readline())}"))
    flags = ("--listen", "127.0.0.1:0", "--table", "bench", "--endpoint", proxy.url, "--create-table")
    server = cleanup.enter_context(Serve(*flags, env=MADE_UP_AWS | UNREACHED_LIMIT))
    caller, client = Caller(server.address, server.process.pid, {"Host": "localhost"}), Http(server.url)
    keys = [f"{name} {rows.NEW_SUBJECT.send(client, name).json['id']}" for name in itertools.islice(rows.names(), SUBJECTS_IN_A_TABLE)]
    time.sleep(SETTLING_SECONDS)
    warm(caller, keys)
    for name, request in READS.items():
        proxy.calls.clear()
        requests = sample(caller, request, drawn(keys, REQUESTS_TO_A_TABLE), "once", CONNECTIONS)["requests"]
        yield f"--table: {rows.TITLES[name]}, calls a request", None, None, len(proxy.calls) / requests, 0.1
    by_id = cpu(caller, READS["by-id"], keys, REQUESTS_TO_A_TABLE)
    found = compare(by_id, cpu(caller, rows.FLOOR, keys, options.requests), options.repeats)
    yield "--table: schema by id, × GET /", found.cost, found.base, found.ratio, 3


PARTS: dict[str, Callable[[argparse.Namespace, contextlib.ExitStack], Iterator[Row]]] = {
    "open": lambda options, cleanup: local(options, cleanup, False),
    "key": lambda options, cleanup: local(options, cleanup, True),
    "new": new_schemas,
    "table": table,
}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", nargs="+", choices=PARTS, default=list(PARTS), help="run only these parts")
    parser.add_argument("--before", metavar="BIN", type=os.path.abspath, help="compare new schemas with this older program")
    parser.add_argument("--repeats", type=int, default=9, help="samples for a median; default 9")
    parser.add_argument("--requests", type=int, default=20_000, help="requests of a sample; default 20,000")
    parser.add_argument("--subjects", type=int, default=10_000, help="the working set; default 10,000")
    options = parser.parse_args()
    # Both programs are found before a part changes the working folder.
    os.environ.update(REGISTRAR_BIN=os.path.abspath(binary()))
    generator()
    target = ROOT / os.environ.get("CARGO_TARGET_DIR", "target")
    target.mkdir(exist_ok=True)
    print(f"{machine()}. Medians of {options.repeats} samples, {CONNECTIONS} connections, a warm cache for all reads.\n")
    print("| | CPU µs | base, CPU µs | figure | at most | |\n|---|---:|---:|---:|---:|---|")
    for part in options.only:
        with tempfile.TemporaryDirectory(dir=target) as work, contextlib.chdir(work), contextlib.ExitStack() as cleanup:
            for what, cost, base, figure, most in PARTS[part](options, cleanup):
                times = " | ".join("" if micros is None else f"{micros:.1f}" for micros in (cost, base))
                print(f"| {what} | {times} | {figure:.2f} | {most} | {'met' if figure <= most else 'NOT MET'} |", flush=True)


if __name__ == "__main__":
    main()
