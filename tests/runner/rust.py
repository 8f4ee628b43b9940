"""Builds the workspace for the stages, and runs its test programs: `rust.py COMMAND [ARGUMENT...]`.

These are the programs of `cargo test`. They are run from here, because cargo would wait for the lock that another compilation holds.
"""
import json
import os
import subprocess
import sys
from collections.abc import Callable
from functools import partial
from pathlib import Path

import tools
from checkout import commit, is_committed
from places import PROGRAMS, ROOT, TARGET

# The integration tests of these packages have stages of their own. All other tests belong to the stage `unit`.
SIMULATIONS = ["registrar", "registrar-crowd", "registrar-faults", "registrar-fuzzing", "registrar-races"]
# These tests have a twin over the embedded table. A run that is not long leaves them out.
SLOW_TWINS = {"registrar-pages/it": "", "registrar-registry/it": "bounded::"}
# The path, the folder and the kind of each test program and example.
TESTS = TARGET / "tests.json"


def cargo(command: str, *arguments: str) -> int:
    return subprocess.call(words_of(command, *arguments), cwd=ROOT)


def words_of(command: str, *arguments: str) -> list[str]:
    """With `--target`, the build would share nothing with `cargo run` and `cargo test`."""
    return ["cargo", command, "--locked", "--workspace", *arguments]


def link_program(path: Path) -> None:
    """A later build replaces its file, and so leaves this one as it is."""
    PROGRAMS.mkdir(parents=True, exist_ok=True)
    (PROGRAMS / path.name).unlink(missing_ok=True)
    os.link(path, PROGRAMS / path.name)


def build() -> int:
    command = words_of("build", "--bins", "--tests", "--examples", "--message-format", "json-render-diagnostics")
    done = subprocess.run(command, cwd=ROOT, stdout=subprocess.PIPE)
    tests = {}
    for made in map(json.loads, done.stdout.splitlines()):
        if not made.get("executable"):
            continue
        kind = made["target"]["kind"][0]
        if kind == "bin" and not made["profile"]["test"]:
            link_program(Path(made["executable"]))
        else:
            package = made["package_id"].rpartition("#")[2].partition("@")[0]
            tests[f"{package}/{made['target']['name']}"] = [made["executable"], os.path.dirname(made["manifest_path"]), kind]
    TESTS.write_text(json.dumps(tests, indent=1, sort_keys=True))
    return done.returncode


def install() -> int:
    """Replaces the program under test by the one that a user installs: from Git, unless the tree has changes that Git lacks."""
    source = ["--git", ROOT.as_uri(), "registrar"] if is_committed() else ["--path", "cli"]
    target = ["--target-dir", str(TARGET / "install")]
    # Cargo assumes that the files of its Git checkouts never change, so it would link crates that were built from another commit.
    tools.once(TARGET / "install/source", f"{commit()} {source}", partial(tools.run, "cargo", "clean", "--release", "--workspace", *target))
    status = subprocess.call(["cargo", "install", "--locked", "--force", *source, "--root", str(TARGET / "installed"), *target], cwd=ROOT)
    if status == 0:
        link_program(TARGET / "installed/bin/registrar")
    return status


def compiled() -> dict[str, list[str]]:
    return dict(json.loads(TESTS.read_text()))


def run(program: str, *arguments: str) -> int:
    """Runs the test program or example PACKAGE/TARGET as cargo does."""
    path, folder, _ = compiled()[program]
    return subprocess.call([path, *arguments], cwd=folder, env=os.environ | {"CARGO_MANIFEST_DIR": folder})


def skips(program: str) -> list[str]:
    if os.environ.get("REGISTRAR_LONG") == "1" or program not in SLOW_TWINS:
        return []
    listed = subprocess.check_output([compiled()[program][0], "--list", "dynamodb::"], text=True).splitlines()
    return [f"--skip={line.removesuffix(': test')}" for line in listed if line.endswith(": test") and line.startswith(SLOW_TWINS[program])]


def unit() -> int:
    elsewhere = {f"{package}/it" for package in SIMULATIONS}
    programs = [program for program, (_, _, kind) in compiled().items() if kind != "example" and program not in elsewhere]
    failed = []
    for program in programs:
        print(f"== {program}", flush=True)
        if run(program, *skips(program)) != 0:
            failed.append(program)
    print(f"{len(programs)} test programs; failed: {' '.join(failed) or 'none'}")
    return int(bool(failed) or not programs)


COMMANDS: list[Callable[..., int]] = [cargo, build, install, run, unit]

if __name__ == "__main__":
    sys.exit({command.__name__: command for command in COMMANDS}[sys.argv[1]](*sys.argv[2:]))
