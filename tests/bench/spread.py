"""Compares the CPU time of registries for requests that are spread over many subjects: `docs/reference/performance.md`.

Each registry listens on loopback and is empty. Subjects are drawn uniformly, and every compatibility check has a new text. Before a read
is measured, it is sent for every subject. The registries take turns, and a figure is the median of three samples after one that warms
them. The ratio divides the first registry by the last.
"""
import argparse
import itertools
import json
import re
import statistics
from collections.abc import Iterator
from pathlib import Path

from access.callers import CONNECTIONS, Caller, fill
from speed import rows
from speed.sample import drawn, sample
from timed_registry import TimedRegistry

FIELDS = [{"name": f"column_{at}", "type": kind} for at, kind in enumerate(["long", "string", "int", "string", "double", "boolean", "long"])]


def record(optional: str) -> str:
    fields = [*FIELDS, {"name": optional, "type": ["null", "string"], "default": None}]
    return json.dumps({"type": "record", "name": rows.NAME, "namespace": "shop", "fields": fields})


NEW_SUBJECT = rows.NEW_SUBJECT._replace(schema=record("note"))
READS = {"id": rows.READS["by-id"], "latest": rows.READS["latest"], "existing": rows.READS["already-there"]._replace(schema=record("note"))}
KINDS = READS | {"check": rows.NEW_CHECK._replace(schema=record("note_^1^")), "new": NEW_SUBJECT}


class MeasuredServer:
    def __init__(self, registry: TimedRegistry, subjects: int) -> None:
        self.name, self.caller = registry.name, Caller(registry.address, registry.pid, {"Host": "localhost"})
        self.keys = fill(self.caller, subjects, NEW_SUBJECT)
        self.names: Iterator[str] = rows.names(subjects)

    def megabytes(self) -> int:
        return int(re.findall(r"VmRSS:\s+(\d+)", Path(f"/proc/{self.caller.pid}/status").read_text())[0]) // 1024

    def microseconds(self, kind: str, keys: list[str]) -> float:
        return sample(self.caller, KINDS[kind], keys, "once", CONNECTIONS)["cpu_us"]

    def keys_of_sample(self, kind: str, requests: int) -> list[str]:
        if kind == "new":
            # Fewer, so that the registry stays near its size.
            return list(itertools.islice(self.names, -(-requests // 10)))
        keys = drawn(self.keys, requests)
        return rows.with_new_texts(keys, self.names) if kind == "check" else keys


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("subjects", type=int)
    parser.add_argument("registries", nargs="+", type=TimedRegistry.parse, metavar="NAME:PORT:PID")
    parser.add_argument("--requests", type=int, default=20_000, help="requests of a sample; default 20,000")
    options = parser.parse_args()
    servers = [MeasuredServer(registry, options.subjects) for registry in options.registries]

    print(f"{options.subjects} subjects: CPU microseconds a request (resident MB)")
    for kind in KINDS:
        if kind in READS:
            for server in servers:
                server.microseconds(kind, server.keys)
        turns = [[server.microseconds(kind, server.keys_of_sample(kind, options.requests)) for server in servers] for _ in range(4)]
        medians = [statistics.median(samples) for samples in zip(*turns[1:], strict=True)]
        cells = [f"{server.name} {median:.0f} ({server.megabytes()})" for server, median in zip(servers, medians, strict=True)]
        if len(medians) > 1:
            cells.append(f"ratio {medians[0] / medians[-1]:.2f}")
        print(f"{kind:9}{'warm' if kind in READS else 'new text':10}" + "".join(f"{cell:24}" for cell in cells), flush=True)


if __name__ == "__main__":
    main()
