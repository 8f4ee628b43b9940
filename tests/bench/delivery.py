"""Prints the delay from a registration to its webhook, and to a held request of the feed, in `registrar serve` (REGISTRAR_BIN).

The times begin when the registration is sent, so they include its own commit. The aim is under 100 ms.
"""
import argparse
import json
import statistics
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor

from serve.http_client import Http
from serve.process import Serve
from serve.receiver import Receiver, eventually


def arrival(wire: Http, cursor: str) -> tuple[float, str]:
    page = wire.get(f"/x/changes?wait=20&after={cursor}").json
    assert len(page["changes"]) == 1, page
    return time.monotonic(), page["cursor"]


def measure(place: list[str], count: int) -> dict[str, list[float]]:
    """Returns seconds by what was waited for."""
    times: dict[str, list[float]] = {"response": [], "webhook": [], "held request": []}
    with Receiver() as receiver, ThreadPoolExecutor(1) as pool:
        env = {"REGISTRAR_WEBHOOKS": json.dumps([receiver.webhook("bench")])}
        with Serve("--listen", "127.0.0.1:0", *place, env=env) as server:
            writer, reader = Http(server.url), Http(server.url)
            cursor = reader.get("/x/changes?after=now").json["cursor"]
            for number in range(count):
                held = pool.submit(arrival, reader, cursor)
                time.sleep(0.01)
                schema = json.dumps({"type": "record", "name": f"R{number}", "fields": []})
                began = time.monotonic()
                assert writer.post(f"/subjects/s{number}/versions", {"schema": schema}).status == 200
                times["response"].append(time.monotonic() - began)
                arrived, cursor = held.result()
                times["held request"].append(arrived - began)
                delivery = eventually(lambda: receiver.deliveries and receiver.deliveries.pop())
                assert delivery.change["subject"] == f"s{number}"
                times["webhook"].append(delivery.arrived - began)
    return times


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--changes", type=int, default=300, help="registrations for each kind of data (default 300)")
    count = max(2, parser.parse_args().changes)
    print("| Data | Until the | Median, ms | 99th percentile, ms |\n|---|---|---|---|")
    with tempfile.TemporaryDirectory() as folder:
        for name, place in [("folder", ["--data", f"{folder}/data"]), ("memory", ["--in-memory"])]:
            for what, seconds in measure(place, count).items():
                highest = statistics.quantiles(seconds, n=100, method="inclusive")[-1]
                print(f"| {name} | {what} | {statistics.median(seconds) * 1000:.1f} | {highest * 1000:.1f} |")


if __name__ == "__main__":
    main()
