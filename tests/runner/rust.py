"""Builds the workspace for the tests, and installs the program for a long run.

`python -m runner.rust run PACKAGE/TARGET [ARGUMENT...]` runs a test program or example as Cargo does. The tests do not call `cargo test`,
because it would wait for the lock that another compilation holds.
"""
from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
from collections.abc import Mapping
from pathlib import Path
from typing import NamedTuple

from runner import processes, tools
from runner.checkout import has_git, is_committed, tree_hashes
from runner.places import INSTALLED, PROGRAMS, ROOT, TARGET

COMPILED = TARGET / "tests.json"


class TestProgram(NamedTuple):
    """A compiled test program or example."""

    path: str
    package_folder: str
    kind: str


def profile_options() -> list[str]:
    """Returns the options that all builds of a run must share, so that no crate is compiled twice."""
    if os.environ.get("REGISTRAR_OPTIMIZE") == "0":
        return []
    return ["--config", str(ROOT / ".cargo/optimized.toml")]


def cargo(command: str, *arguments: str) -> list[str]:
    """With `--target`, the build would share nothing with `cargo run` and `cargo test`."""
    return ["cargo", command, *profile_options(), "--locked", "--workspace", *arguments]


def link(program: Path, folder: Path) -> None:
    folder.mkdir(parents=True, exist_ok=True)
    (folder / program.name).unlink(missing_ok=True)
    if program.stat().st_dev == folder.stat().st_dev:
        os.link(program, folder / program.name)
    else:
        shutil.copy2(program, folder)


def build(env: Mapping[str, str]) -> bool:
    """Builds the program, the functions and all test programs. Returns whether that has worked."""
    messages = TARGET / "build.jsonl"
    with messages.open("w") as file:
        command = cargo("build", "--bins", "--tests", "--examples", "--message-format", "json-render-diagnostics")
        if processes.call(command, cwd=ROOT, env=env, stdout=file) != 0:
            return False

    tests = {}
    for made in map(json.loads, messages.read_text().splitlines()):
        if not made.get("executable"):
            continue
        kind = made["target"]["kind"][0]
        if kind == "bin" and not made["profile"]["test"]:
            link(Path(made["executable"]), PROGRAMS)
        else:
            package = made["package_id"].rpartition("#")[2].partition("@")[0]
            tests[f"{package}/{made['target']['name']}"] = TestProgram(made["executable"], os.path.dirname(made["manifest_path"]), kind)
    COMPILED.write_text(json.dumps(tests, indent=1, sort_keys=True))
    return True


def install(env: Mapping[str, str]) -> bool:
    """Installs the program as a user does: from Git, unless the tree has changes that Git lacks. A change of the manual keeps it."""
    source = ["--git", ROOT.as_uri(), "registrar"] if is_committed() else ["--path", "cli"]
    target = ["--target-dir", str(TARGET / "install")]
    # Cargo assumes that the files of its Git checkouts never change, so it would link crates that were built from another commit.
    commands = [["clean", "--release", "--workspace"], ["install", "--locked", *source, "--root", str(INSTALLED.parent)]]

    def build_anew() -> None:
        for command in commands:
            if status := processes.call(["cargo", *command, *target], cwd=ROOT, env=env):
                raise subprocess.CalledProcessError(status, command)

    try:
        tools.once(INSTALLED.parent, tree_hashes().code if has_git() else os.urandom(8).hex(), build_anew)
    except subprocess.CalledProcessError:
        return False

    # Some tests look for the functions beside the program.
    for program in PROGRAMS.glob("registrar-*"):
        link(program, INSTALLED)
    return True


def compiled() -> dict[str, TestProgram]:
    """Returns the test programs and examples of the last build, by PACKAGE/TARGET."""
    if not COMPILED.exists():
        raise FileNotFoundError(f"There is no {COMPILED}. Run `tests/run --prepare`, which builds the Rust tests.")
    return {name: TestProgram(*program) for name, program in json.loads(COMPILED.read_text()).items()}


if __name__ == "__main__":
    if sys.argv[1:2] != ["run"] or len(sys.argv) < 3:
        sys.exit(__doc__)
    chosen = compiled()[sys.argv[2]]
    os.chdir(chosen.package_folder)
    os.execve(chosen.path, [chosen.path, *sys.argv[3:]], os.environ | {"CARGO_MANIFEST_DIR": chosen.package_folder})
