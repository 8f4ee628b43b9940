"""Measures `registrar serve --table` under load during an outage of its table: `docs/operate/run-books.md#outages`.

Nine of ten requests ask for a schema that the server has sent before, and the tenth for one that it has not.
"""
import argparse
import contextlib
import json
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor

from serve.http_client import Http
from serve.paths import ROOT
from serve.process import Serve, clean_env
from serve.stub import Request, Response, Stub, forward

MADE_UP_AWS = {"AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "test", "AWS_REGION": "us-east-1", "AWS_EC2_METADATA_DISABLED": "true"}
FAULTS = {"500": Response({"__type": "InternalServerError"}, 500), "throttle": Response({"__type": "ThrottlingException"}, 400),
          "hang": Response({}, 500)}
SCHEMAS = 20
CLIENTS = 8
PAUSE_SECONDS = 0.05


class FailingTable:
    def __init__(self, imitation: str) -> None:
        self.proxy = Stub(self.respond)
        # The server closes the connections of calls that hang, which is no error here.
        self.proxy.handle_error = lambda *_: None
        self.imitation, self.fault = imitation, ""

    def respond(self, request: Request) -> Response:
        fault = self.fault
        time.sleep(6 if fault == "hang" else 0)
        return FAULTS[fault] if fault else forward(self.imitation, request)


def client(url: str, end: float) -> list[tuple[bool, int, float]]:
    """Returns for each request whether the server knew its schema, its status and its seconds."""
    http = Http(url)
    results: list[tuple[bool, int, float]] = []
    while (began := time.monotonic()) < end:
        is_known = len(results) % 10 != 9
        status = http.get(f"/schemas/ids/{1 + len(results) % SCHEMAS if is_known else 999}").status
        results.append((is_known, status, time.monotonic() - began))
        time.sleep(PAUSE_SECONDS)
    return results


def measure(url: str, table: FailingTable, fault: str, seconds: float) -> None:
    table.fault = fault
    table.proxy.requests.clear()
    began = time.monotonic()
    with ThreadPoolExecutor(CLIENTS) as pool:
        results = [result for each in pool.map(client, [url] * CLIENTS, [began + seconds] * CLIENTS) for result in each]
    rate = len(table.proxy.requests) / (time.monotonic() - began)
    table.fault = ""
    returned = time.monotonic()
    while Http(url).get("/subjects").status != 200:
        if time.monotonic() > returned + 60:
            sys.exit("the server has not recovered")
        time.sleep(PAUSE_SECONDS)
    times = sorted(1000 * taken for _, _, taken in results)
    answered = sum(status == 200 for _, status, _ in results)
    known = sum(is_known for is_known, _, _ in results)
    print(f"| {fault} | {len(results)} | {answered / len(results):.0%} | {answered / known:.0%} | {times[len(times) * 99 // 100]:.0f} ms "
          f"| {times[-1]:.0f} ms | {rate:.1f} | {time.monotonic() - returned:.1f} s |", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seconds", type=float, default=60, help="the length of each outage")
    seconds = parser.parse_args().seconds
    with contextlib.ExitStack() as cleanup:
        command = [sys.executable, str(ROOT / "tests/conformance/moto/server.py")]
        moto = cleanup.enter_context(subprocess.Popen(command, env=clean_env(MADE_UP_AWS), stdout=subprocess.PIPE))
        cleanup.callback(moto.kill)
        assert moto.stdout
        table = FailingTable(f"http://127.0.0.1:{int(moto.stdout.readline())}")
        cleanup.enter_context(table.proxy)
        flags = ["--listen", "127.0.0.1:0", "--table", "outage", "--endpoint", table.proxy.url, "--create-table"]
        # The clients count ids from 1.
        url = cleanup.enter_context(Serve(*flags, env=MADE_UP_AWS | {"REGISTRAR_EXACT_CONFLUENT": "true"})).url
        for size in range(1, SCHEMAS + 1):
            made = Http(url).post(f"/subjects/s{size}/versions", {"schema": json.dumps({"type": "fixed", "name": "F", "size": size})})
            assert Http(url).get(f"/schemas/ids/{made.json['id']}").status == 200
        print("| Fault | Requests | Answered | Of the known | 99th percentile | Slowest | Table calls a second | Recovery |\n" + "|---" * 8 + "|")
        for fault in FAULTS:
            measure(url, table, fault, seconds)


if __name__ == "__main__":
    main()
