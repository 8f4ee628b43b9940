"""Fixtures that run a program as one test: an older script, a Rust test program or a tool."""
import functools
import os
import re
import signal
import subprocess
import sys

import pytest

from runner import processes, results
from runner.places import LOGS, ROOT, TESTS, VENV
from runner.plugin.isolation import INSTALLER_ENV
from runner.plugin.needs import OMISSION
from runner.tools import LEFT_OUT


def failure_of(lines):
    """A script goes on after a check has failed, so its last lines may not show the cause."""
    shown = [*(line for line in lines[:-40] if line.startswith("FAIL")), *lines[-40:]]
    return "\n".join(line[:600] for line in shown)


@pytest.fixture
def command(request):
    """Runs a command in the repository's root, requires the status 0, and returns its output, which is also in target/test-logs.

    A command that `installs` or compiles gets the user's proxies and caches. A command may print lines that begin with "left out:",
    and has skipped everything if its status is 77. If it `runs_rust_tests`, each of those is counted.
    """
    log = LOGS / (re.sub(r"[^\w.-]+", "_", request.node.nodeid.removeprefix("tests/"))[:200] + ".log")
    LOGS.mkdir(parents=True, exist_ok=True)
    log.unlink(missing_ok=True)

    def run(*words, env=None, installs=False, runs_rust_tests=False, stdin=subprocess.DEVNULL):
        base = request.config.stash[INSTALLER_ENV] | {"REGISTRAR_BIN": os.environ["REGISTRAR_BIN"]} if installs else os.environ
        # Another run may remove the log meanwhile, so it is not opened again.
        with log.open("a") as written, log.open(errors="replace") as printed:
            printed.seek(0, os.SEEK_END)
            # On SIGABRT Python prints its stack, which names the check that hangs.
            status = processes.call(words, signal.SIGABRT, cwd=ROOT, env=base | (env or {}), stdin=stdin, stdout=written, stderr=written)
            output = printed.read()

        if runs_rust_tests:
            request.node.user_properties.append((results.RUST_TESTS, results.rust_outcomes(output)))

        lines = output.splitlines()
        with (LOGS / "coverage").open("a") as coverage:
            coverage.writelines(line.removeprefix("proof: ") + "\n" for line in lines if line.startswith("proof: "))

        omissions = [line for line in lines if line.startswith("left out:")]
        if status == LEFT_OUT:
            pytest.skip("\n".join(omissions) or "left out")
        if status != 0:
            pytest.fail(f"{failure_of(lines)}\n`{' '.join(map(str, words))}` ended with status {status}; its log is {log}", pytrace=False)
        request.node.user_properties.extend((OMISSION, line) for line in omissions)
        print(output)
        return output

    return run


@pytest.fixture
def script(command):
    """Runs a Python script, whose path starts in tests/. `python` names another environment of tests/requirements."""

    def run(path, *arguments, python=None, **options):
        return command(VENV / python / "bin/python" if python else sys.executable, TESTS / path, *arguments, **options)

    return run


@pytest.fixture
def rust_test(command):
    """Runs the Rust test program or example PACKAGE/TARGET."""
    return functools.partial(command, sys.executable, "-m", "runner.rust", "run", runs_rust_tests=True)
