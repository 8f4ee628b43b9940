"""Installs what the tests need, builds the programs, and starts pytest. tests/README.md is the map of the tests.

Without arguments it needs only Rust, a C compiler, Git and Python. A test that lacks a tool is left out. With CI=true the tool is
installed, or the test fails. Further arguments go to pytest, such as `-k NAME`, `-x` or `--collect-only`. Paths start at the repository's root.

  REGISTRAR_BIN      the program under test, if it is not the one that the run builds
  REGISTRAR_SHARED   a folder with more test data (../shared); the run says what it has left out without it
"""
from __future__ import annotations

import argparse
import itertools
import os
import re
import signal
import subprocess
import sys
import time
from collections.abc import Mapping, Sequence

from runner import environment, processes, results, rust, suites, tools
from runner.checkout import has_git, tree_hashes
from runner.places import INSTALLED, LOGS, ROOT, TESTS, VENV
from runner.record import narrowing

PYTEST = [str(VENV / "bin/python"), "-m", "pytest"]
RESULTS = LOGS / "results.jsonl"
# One more than there are processors, because many tests mostly wait. More than four would only wait for each other's compilations.
WORKERS = min((os.cpu_count() or 1) + 1, 4)
NO_TEST_SELECTED = 5
REST_NOTE = "Left out: `tests/run --rest` runs the linters, the commands, more clients, the browser and the emulator, which need more tools."
LONG_NOTE = "Left out: `tests/run --long` adds the slow tests, and runs every sample at its full size."


def arguments(words: Sequence[str]) -> argparse.Namespace:
    """Returns the kind of run, its `paths` below tests/, and the `more` arguments for pytest."""
    listed = "\n".join(f"  {name:<9} {suite.about}" for name, suite in suites.SUITES.items())
    parser = argparse.ArgumentParser("tests/run", "tests/run [--quick | --rest | --long] [SUITE | PATH]... [PYTEST ARGUMENT]...", __doc__,
                                     f"suites:\n{listed}", formatter_class=argparse.RawDescriptionHelpFormatter, allow_abbrev=False)
    kinds = parser.add_mutually_exclusive_group()
    for kind, text in (
        ("quick", "the linters, the unit tests and the conformance cases"),
        ("rest", "what CI runs after the default run"),
        ("long", "the test of a release: everything at full size, on the installed program; it goes on with what has not passed"),
        ("prepare", "only install the Python packages and build, for plain pytest"),
        ("list", "print the names of the suites"),
    ):
        kinds.add_argument(f"--{kind}", dest="kind", action="store_const", const=kind, default="default", help=text)
    given, more = parser.parse_known_args(words)

    names = list(itertools.takewhile(lambda word: not word.startswith("-"), more))
    given.more = more[len(names):]
    paths = [name.removeprefix("tests/") for name in names if name not in suites.SUITES]
    for path in paths:
        if f"tests/{path}" not in names or not (TESTS / path.partition("::")[0]).exists():
            parser.error(f"{path} is no suite, and no path that begins with tests/; the suites are: {' '.join(suites.SUITES)}")

    whole = {"default": suites.DEFAULT, "quick": suites.QUICK}.get(given.kind, suites.folders(suites.SUITES))
    given.is_whole = not names
    given.paths = whole if given.is_whole else [*suites.folders(names), *paths]
    if given.kind == "rest":
        given.paths = [path for path in given.paths if not suites.is_within(path, suites.DEFAULT)]
    if not given.paths:
        parser.error("the default run has all of these tests, so --rest has none")
    return given


def prepare(given: argparse.Namespace, env: dict[str, str]) -> list[str]:
    """Installs the Python packages beside the build. Returns what has failed, and sets REGISTRAR_BIN for a long run."""
    is_program_given = "REGISTRAR_BIN" in env
    builds = suites.needs_build(given.paths, is_program_given)
    print("Installing the Python packages" + (", and building the programs, which can take many minutes." if builds else "."), flush=True)
    with subprocess.Popen([sys.executable, "-m", "runner.tools", "python"], cwd=TESTS, env=env) as installer:
        failures = [] if not builds or rust.build(env) else ["the build"]
    if installer.returncode != 0:
        failures.append("the installation of the Python packages")

    if builds and not failures and given.kind == "long" and not is_program_given:
        env["REGISTRAR_BIN"] = str(INSTALLED / "registrar")
        return [] if rust.install(env) else ["cargo install"]
    return failures


def run_pytest(given: argparse.Namespace, env: Mapping[str, str], record: Sequence[str]) -> list[str]:
    """Returns what has failed outside any test, such as the collection."""
    words = [*PYTEST, "-q", f"--results={RESULTS}", *record, *(f"tests/{path}" for path in given.paths)]
    if given.kind == "rest":
        words += [f"--ignore=tests/{path}" for path in suites.DEFAULT]

    passes = [[f"-n{WORKERS}", "--timed=no"], ["-n0", "--timed=only"]] if given.kind == "long" else [[f"-n{WORKERS}"]]
    statuses = {processes.call([*words, *options, *given.more], cwd=ROOT, env=env) for options in passes}
    if statuses == {NO_TEST_SELECTED} and not record:
        return ["the selection, which has no test"]

    has_failed_test = any(result.outcome == "failed" for result in results.read(RESULTS))
    return [f"pytest, with status {status}" for status in statuses - {0, NO_TEST_SELECTED} if not (status == 1 and has_failed_test)]


def what_is_left(env: Mapping[str, str], record: Sequence[str]) -> str:
    """Asks pytest for all the tests that the record lacks, whichever this run has selected."""
    if not record:
        causes = [f"{name} is set" for name in narrowing(os.environ)] or ["that needs a Git checkout"]
        return f"This run is not recorded, because {causes[0]}."

    listed = subprocess.run([*PYTEST, "-q", "--collect-only", *record], cwd=ROOT, env=env, capture_output=True, text=True)
    if listed.returncode not in (0, NO_TEST_SELECTED):
        return f"It is unknown which tests are left, because pytest cannot list them:\n{listed.stdout}{listed.stderr}"
    if left := re.findall(r"^tests/.*::.*", listed.stdout, re.M):
        return f"{len(left)} tests of --long are left: {results.by_file(left)}"
    return f"All tests of --long have passed on this tree. To run them again, remove {LOGS / 'passed'}."


def run_only_cargo(given: argparse.Namespace, env: Mapping[str, str], cause: Exception) -> int:
    """Without a Python for the pinned packages, the default run has at least the Rust tests."""
    if env.get("CI") == "true" or given.kind != "default" or not given.is_whole:
        print(f"tests/run cannot do this, because there is no {cause}", file=sys.stderr)
        return 1
    status = processes.call(rust.cargo("test", "--no-fail-fast"), cwd=ROOT, env=env)
    print(f"left out: all tests but those of `cargo test`, because there is no {cause}")
    return status


def print_summary(began: float, failures: Sequence[str], notes: Sequence[str]) -> None:
    found = results.read(RESULTS)
    minutes, seconds = divmod(round(time.monotonic() - began), 60)
    print(f"\nThe run took {minutes}:{seconds:02} minutes, and {sum(os.times()[:4]):.0f} s of CPU time. Its logs are in {LOGS}.")
    for line in [*results.omissions(found), *notes, *(f"Failed: {failure}." for failure in failures)]:
        print(line)
    print(results.count(found, len(failures)))


def main() -> int:
    given, began = arguments(sys.argv[1:]), time.monotonic()
    if given.kind == "list":
        print(*suites.SUITES, sep="\n")
        return 0

    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda received, _: sys.exit(128 + received))
    env = environment.of_installer({**os.environ, **({"REGISTRAR_LONG": "1"} if given.kind == "long" else {})})
    try:
        tools.suitable_python()
    except tools.Missing as missing:
        return run_only_cargo(given, env, missing)

    # The tree is hashed before the build, so that an edit during the build is noticed too.
    is_recorded = given.kind == "long" and has_git() and not narrowing(os.environ)
    record = [f"--record={'-'.join(tree_hashes())}"] if is_recorded else []
    LOGS.mkdir(parents=True, exist_ok=True)
    for of_last_run in (RESULTS, LOGS / "coverage"):
        of_last_run.unlink(missing_ok=True)
    failures = prepare(given, env)
    if given.kind == "prepare":
        return int(bool(failures))
    failures = failures or run_pytest(given, env, record)

    notes = {"default": [REST_NOTE, LONG_NOTE], "rest": [LONG_NOTE]}.get(given.kind, []) if given.is_whole else []
    print_summary(began, failures, [what_is_left(env, record)] if given.kind == "long" and not failures else notes)
    return int(bool(failures) or any(result.outcome == "failed" for result in results.read(RESULTS)))


if __name__ == "__main__":
    sys.exit(main())
