"""Installs the tools that a test needs, and decides what CI may leave out."""
import os
import subprocess
import sys
from collections.abc import Generator

import pytest

from runner import suites
from runner.places import SHARED, TESTS
from runner.plugin.isolation import INSTALLER_ENV
from runner.tools import LEFT_OUT

NEEDS_ROOT = "left out: only root can run the program as another user"
# The name of the property by which a test that passes says what it has not checked.
OMISSION = "left out"

installations: dict[str, subprocess.CompletedProcess[str]] = {}


def tools_of(item: pytest.Item) -> list[str]:
    tables = [suites.NEEDS, *([suites.LONG_NEEDS] if item.get_closest_marker("long") else [])]
    path = item.nodeid.removeprefix("tests/")
    of_folders = [tool for table in tables for folder, tools in table.items() if suites.is_within(path, [folder]) for tool in tools]
    return [*of_folders, *(tool for marker in item.iter_markers("needs") for tool in marker.args)]


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_protocol(item: pytest.Item) -> Generator[None, object, object]:
    """This runs before the time limit begins, since a download or a compilation takes long on a slow machine."""
    for tool in tools_of(item):
        if tool not in installations:
            installations[tool] = subprocess.run([sys.executable, "-m", "runner.tools", tool], cwd=TESTS, env=item.config.stash[INSTALLER_ENV],
                                                 stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        if installations[tool].returncode != 0:
            break
    return (yield)


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item: pytest.Item) -> None:
    for tool in tools_of(item):
        done = installations[tool]
        if done.returncode == LEFT_OUT:
            pytest.skip(done.stdout.splitlines()[-1])
        if done.returncode != 0:
            pytest.fail(done.stdout[-5000:], pytrace=False)


def omission_of(report: pytest.TestReport) -> str:
    """Returns what a test has left out, and why, or else an empty text."""
    if report.skipped and isinstance(report.longrepr, tuple):
        return report.longrepr[2].removeprefix("Skipped: ")
    return "\n".join(str(value) for name, value in report.user_properties if name == OMISSION)


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_makereport() -> Generator[None, pytest.TestReport, pytest.TestReport]:
    """CI may leave out only what needs the data beside the repository, and what needs root if it runs as another user."""
    report = yield
    forbidden = [line for line in omission_of(report).splitlines() if str(SHARED) not in line and line != NEEDS_ROOT]
    if forbidden and os.environ.get("CI") == "true" and report.when != "teardown" and not report.failed:
        report.outcome = "failed"
        report.longrepr = f"A test must leave nothing out with CI=true, and this one says: {forbidden[0]}"
    return report
