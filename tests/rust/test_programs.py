"""The programs of `cargo test`, each as one test. The longest come first, so that they start on different workers."""
import os
import re
import subprocess
from pathlib import Path

import pytest

from runner import rust
from runner.environment import is_long

# The integration tests of these packages have the functions below. All other programs belong to `test_crate`.
OWN_TESTS = [f"{package}/it" for package in ("registrar", "registrar-crowd", "registrar-faults", "registrar-fuzzing", "registrar-races")]
# These tests have a twin over the embedded table. A run that is not long leaves them out.
SLOW_TWINS = {"registrar-pages/it": "", "registrar-registry/it": "bounded::"}
# One test after the other, so that the figures that they print do not mix.
IN_TURN = ["--quiet", "--show-output", "--test-threads=1"]
READS_A_PAGE = re.compile(r'\.md"\)|\("docs/\S+\.md"')

# At full size these compute for up to an hour each, and must also end on a machine that is half as fast and runs other tests.
takes_hours = pytest.mark.timeout(6 * 3600 if is_long() else 1800)


def crate_programs():
    for name, program in rust.compiled().items():
        if program.kind != "example" and name not in OWN_TESTS:
            sources = Path(program.package_folder, "tests" if program.kind == "test" else "src").rglob("*.rs")
            reads_docs = any(READS_A_PAGE.search(path.read_text()) for path in sources)
            yield pytest.param(name, marks=[pytest.mark.reads_docs] if reads_docs else [])


def skips(program):
    if is_long() or program not in SLOW_TWINS:
        return []
    listed = subprocess.check_output([rust.compiled()[program].path, "--list", "dynamodb::"], text=True).splitlines()
    return [f"--skip={line.removesuffix(': test')}" for line in listed if line.endswith(": test") and line.startswith(SLOW_TWINS[program])]


@takes_hours
def test_races(rust_test):
    rust_test("registrar-races/it", *IN_TURN)


@takes_hours
def test_fault_injection(rust_test):
    rust_test("registrar-faults/it", *IN_TURN)


def test_conformance(rust_test):
    rust_test("registrar/it", *IN_TURN, "--skip", "transcripts::")


def test_confluent_replay(rust_test):
    rust_test("registrar/it", *IN_TURN, "transcripts::")


def test_fuzz(rust_test):
    rust_test("registrar-fuzzing/it", *IN_TURN)


def test_contention(rust_test):
    rust_test("registrar-crowd/it", *IN_TURN, *filter(None, [os.environ.get("REGISTRAR_CROWD")]))


@pytest.mark.long
@pytest.mark.parametrize(("variable", "value"), [("START_SECONDS", "60"), ("FLEETS", "10")])
def test_contention_of_larger_fleets(rust_test, variable, value):
    rust_test("registrar-crowd/it", *IN_TURN, "a_fleet", env={f"REGISTRAR_CROWD_{variable}": value})


@pytest.mark.parametrize("program", list(crate_programs()))
def test_crate(rust_test, program):
    rust_test(program, *skips(program))


@pytest.mark.timeout(0)
def test_doctests(command):
    command(*rust.cargo("test", "--doc", "--no-fail-fast"), installs=True, runs_rust_tests=True)
