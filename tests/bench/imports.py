"""Copies one local registrar into another, and prints the rate and the peak memory of the import: `docs/reference/performance.md`."""
import argparse
import json
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from serve.paths import ROOT
from serve.process import Serve, binary

TARGET_RATE = 2_000


def write_dump(path: Path, versions: int, per_subject: int, fields: int) -> int:
    """Returns the bytes of all texts."""
    total = 0
    with path.open("w") as dump:
        for number in range(versions):
            subject, version = f"topic-{number // per_subject}-value", number % per_subject + 1
            listed = [{"name": f"field_{one}", "type": "long", "default": 0} for one in range(fields + version)]
            text = json.dumps({"type": "record", "name": f"R{number // per_subject}", "fields": listed}, separators=(",", ":"))
            key = {"keytype": "SCHEMA", "subject": subject, "version": version}
            dump.write(f"{json.dumps(key)}\t{json.dumps({'subject': subject, 'version': version, 'id': number + 1, 'schema': text})}\n")
            total += len(text)
    return total


def imported(work: Path, url: str, *source: str) -> tuple[float, float]:
    """Returns the seconds of the whole command, with its preflight and comparison, and its peak memory in MB."""
    began = time.monotonic()
    with (work / "log").open("w") as log:
        process = subprocess.Popen([os.path.abspath(binary()), "import", "--url", url, *source], cwd=work, env={}, stdout=log, stderr=log)
        _, status, usage = os.wait4(process.pid, 0)
    if status:
        sys.exit((work / "log").read_text())
    return time.monotonic() - began, usage.ru_maxrss / 1024


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--versions", type=int, default=20_000)
    parser.add_argument("--fields", type=int, default=20, help="of each schema; default 20")
    options = parser.parse_args()
    folder = ROOT / os.environ.get("CARGO_TARGET_DIR", "target")
    folder.mkdir(parents=True, exist_ok=True)
    print(f"| {options.versions} versions | target | versions a second | of {TARGET_RATE} | peak MB | MB of texts |\n|---|---|---:|---:|---:|---:|")
    for per_subject in (1, 10):
        # Not the system's temporary folder: it is often in memory, where a sync costs nothing.
        with tempfile.TemporaryDirectory(dir=folder) as name, Serve("--in-memory", "--listen", "127.0.0.1:0") as source:
            work = Path(name)
            texts = write_dump(work / "dump", options.versions, per_subject, options.fields) / 2**20
            imported(work, source.url, "--from-topic-dump", "dump")
            for kind, place in (("in memory", ["--in-memory"]), ("data folder", ["--data", str(work / "data")])):
                with Serve(*place, "--listen", "127.0.0.1:0") as target:
                    seconds, peak = imported(work, target.url, "--from", source.url)
                rate = options.versions / seconds
                print(f"| {per_subject} a subject | {kind} | {rate:.0f} | {rate / TARGET_RATE:.2f} | {peak:.0f} | {texts:.0f} |", flush=True)


if __name__ == "__main__":
    main()
