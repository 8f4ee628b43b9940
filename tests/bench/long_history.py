"""Prints the server's CPU time for one registration under the preset evolution-lint, in large subjects. REGISTRAR_BIN names the program.

It fails unless the preset accepts each harmless change and names each loss. `--small` leaves out the largest size of each kind.
"""
import json
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

from serve.http_client import Http
from serve.process import Serve

Body = dict[str, Any]
# Takes the size, the number of the version, and whether it harms the field `fee`.
Maker = Callable[[int, int, bool], Body]
FIELDS = "".join(f" string customs_declaration_{number} = {number};" for number in range(1, 11))
IMPORT = 'syntax = "proto3";' + "".join(f"message Cargo{number} {{{FIELDS} }}" for number in range(315))
REPEATS = 5


def importer(_: int, version: int, is_harmful: bool) -> Body:
    notes = "".join(f" string note_{number} = {number + 3};" for number in range(version))
    text = f'syntax = "proto3"; import "cargo.proto"; message Trip {{ Cargo0 cargo = 1; int{32 if is_harmful else 64} fee = 2;{notes} }}'
    return {"schemaType": "PROTOBUF", "schema": text, "references": [{"name": "cargo.proto", "subject": "cargo.proto", "version": 1}]}


def table(size: int, version: int, is_harmful: bool) -> Body:
    columns = [{"name": f"column_{number}", "type": ["null", "string"], "default": None} for number in range(size + version)]
    fee = {"name": "fee", "type": "float" if is_harmful else "long"}
    return {"schema": json.dumps({"type": "record", "name": "Row", "fields": [fee, *columns]})}


def json_fee(is_harmful: bool) -> Body:
    return {"type": "string"} | ({"format": "date"} if is_harmful else {})


def codes(size: int, version: int, is_harmful: bool) -> Body:
    branches = [{"const": f"P{number}", "title": f"Port {number}"} for number in range(-version, size)]
    schema = {"type": "object", "properties": {"port": {"oneOf": branches}, "fee": json_fee(is_harmful)}}
    return {"schemaType": "JSON", "schema": json.dumps(schema)}


def events(size: int, version: int, is_harmful: bool) -> Body:
    branches = [{"type": "object", "required": ["kind"], "properties": {"kind": {"const": f"E{kind}"}, "fee": json_fee(is_harmful and kind == 7)}}
                for kind in range(-version, size)]
    return {"schemaType": "JSON", "schema": json.dumps({"oneOf": branches})}


# Each with its sizes and numbers of versions.
SUBJECTS: list[tuple[str, Maker, list[tuple[int, int]]]] = [
    ("KB of imports", importer, [(120, 10), (120, 100), (120, 1000)]),
    ("columns", table, [(100, 300), (1000, 300)]),
    ("constants", codes, [(200, 15), (2000, 15)]),
    ("event types", events, [(50, 15), (500, 15)]),
]


def cpu_milliseconds(pid: int) -> float:
    return sum(int(task.read_text().split()[0]) for task in Path(f"/proc/{pid}/task").glob("*/schedstat")) / 1e6


def measure(make: Maker, size: int, versions: int) -> tuple[float, float]:
    with Serve("--in-memory", "--listen", "127.0.0.1:0") as server:
        http = Http(server.url)

        def post(path: str, body: Body, status: int = 200) -> tuple[float, str]:
            before = cpu_milliseconds(server.process.pid)
            response = http.post(path, body)
            if response.status != status or "warnings" in response.json or response.headers.get("warning"):
                sys.exit(f"{path} gives {response.status}: {response.headers.get('warning')} {response.body[-400:]!r}")
            return cpu_milliseconds(server.process.pid) - before, response.body.decode()

        post("/subjects/cargo.proto/versions", {"schemaType": "PROTOBUF", "schema": IMPORT})
        for version in range(versions):
            post("/subjects/large/versions?force=true", make(size, version, False))
        post("/config/validation/rules", {"preset": "evolution-lint"})

        harmful, refusal = post("/subjects/large/versions", make(size, versions, True), 422)
        if "fee" not in refusal:
            sys.exit(f"the loss is not named: {refusal}")
        harmless = sorted(post("/subjects/large/versions", make(size, versions + more, False))[0] for more in range(REPEATS))
        return harmless[REPEATS // 2], harmful


def main() -> None:
    print("| Subject | Versions | An addition, ms | Ratio to the row above | A refused loss, ms |\n|---|---:|---:|---:|---:|")
    for unit, make, sizes in SUBJECTS:
        previous = None
        for size, versions in sizes[:-1] if "--small" in sys.argv else sizes:
            harmless, harmful = measure(make, size, versions)
            ratio = f"{harmless / previous:.1f}" if previous else ""
            print(f"| {size:,} {unit} | {versions:,} | {harmless:.0f} | {ratio} | {harmful:.0f} |", flush=True)
            previous = harmless


if __name__ == "__main__":
    main()
