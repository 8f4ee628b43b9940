"""Records the `accept` entries that a release prints for the changes in entries.json: `python -m released.entries NAME PROGRAM`."""
import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

from serve.process import Serve, clean_env
from support.approving import STEPS, Project, entries

FILE = Path(__file__).with_suffix(".json")


def record(program: str, change: dict[str, Any]) -> list[str]:
    with tempfile.TemporaryDirectory() as folder, Serve("--in-memory", "--listen", "127.0.0.1:0") as server:
        def run(*words: str) -> subprocess.CompletedProcess[str]:
            env = clean_env({"HOME": folder, "SCHEMA_REGISTRY_URL": server.url})
            return subprocess.run([program, *words], cwd=folder, env=env, capture_output=True, text=True)

        project = Project(run, Path(folder), change["old"], change["settings"])
        project.write(change["new"])
        for step in STEPS:
            project.accept(entries(run(*step, "--verbose")))
        return list(project.entries)


def main(name: str, program: str) -> None:
    os.environ["REGISTRAR_BIN"] = program = os.path.abspath(program)
    changes = json.loads(FILE.read_text())
    for change in changes.values():
        change["entries"][name] = record(program, change)
    FILE.write_text(json.dumps(changes, indent=1) + "\n")


if __name__ == "__main__":
    main(*sys.argv[1:])
