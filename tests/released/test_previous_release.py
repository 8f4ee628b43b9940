"""The integration tests of the last release and its manual's examples pass with this program, apart from those of expected_failures.tsv.

They run at their usual size, since this tree has their long forms too.
"""
import subprocess
import sys
from pathlib import Path
from xml.etree import ElementTree

import pytest

from released.last import LAST_RELEASE
from runner import processes
from runner.checkout import has_git
from runner.places import ROOT

pytestmark = [pytest.mark.long, pytest.mark.needs("git-checkout", "curl")]
NO_TEST_SELECTED = 5
# The other tests of tests/docs only read the pages.
EXAMPLES = [f"tests/docs/test_{name}.py" for name in ("availability", "operating_claims", "schema_claims", "scripts", "shop")]


def released_files():
    """Returns the release's test files. A shallow clone lacks them, and then gets one test that fails with Git's message."""
    command = ["git", "ls-tree", "-r", "--name-only", LAST_RELEASE, "tests/integration", *EXAMPLES]
    listed = subprocess.run(command, cwd=ROOT, capture_output=True, text=True).stdout if has_git() else ""
    return [name for name in listed.splitlines() if Path(name).match("test_*.py")] or ["tests/integration"]


def expected_failures():
    """Returns the reason for each test that must fail. A test without its parameters stands for at least one of its cases."""
    lines = Path(__file__).with_name("expected_failures.tsv").read_text().splitlines()
    return dict(line.split("\t") for line in lines if not line.startswith("#"))


def surprises(failed, expected):
    def is_named(test, name):
        return name in (test, test.partition("[")[0])

    unexpected = [f"{test} fails" for test in failed if not any(is_named(test, name) for name in expected)]
    return unexpected + [f"{name} was to fail" for name in expected if not any(is_named(test, name) for test in failed)]


@pytest.mark.parametrize("file", released_files())
def test_file(checkout, tmp_path, monkeypatch, file):
    monkeypatch.delenv("REGISTRAR_LONG", raising=False)
    monkeypatch.delenv("PYTEST_XDIST_WORKER", raising=False)
    # The logs of its pages would replace those of this tree's.
    monkeypatch.setenv("CARGO_TARGET_DIR", str(tmp_path))
    report = tmp_path / "report.xml"
    command = [sys.executable, "-m", "pytest", "-q", "--disable-plugin-autoload", "-m", "not long", f"--junit-xml={report}", file]
    assert processes.call(command, cwd=checkout) in (0, 1, NO_TEST_SELECTED)

    cases = list(ElementTree.parse(report).iter("testcase"))
    failed = [f"{file}::{case.get('name')}" for case in cases if case.find("failure") is not None or case.find("error") is not None]
    assert surprises(failed, [name for name in expected_failures() if name.startswith(f"{file}::")]) == []

    if reasons := {skip.get("message") for case in cases for skip in case.iter("skipped")}:
        pytest.skip("\n".join(sorted(reasons)))


def test_each_expected_failure_has_a_file_and_a_reason():
    files = released_files()
    assert [name for name, reason in expected_failures().items() if name.partition("::")[0] not in files or not reason] == []


def test_a_failure_and_a_pass_are_both_surprises():
    assert surprises(["f::a[1]", "f::b", "f::c[1]"], ["f::a", "f::c[2]", "f::d"]) == [
        "f::b fails", "f::c[1] fails", "f::c[2] was to fail", "f::d was to fail"]
