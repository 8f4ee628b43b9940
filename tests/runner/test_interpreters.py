"""tests/run on machines with another Python. A script that reports a version stands in for an interpreter."""
import json
import os
import shutil
import subprocess
import sys

import pytest

from runner.places import ROOT
from runner.tools import interpreters

VERSIONS = range(11, 15)
PYTHON = os.path.realpath(sys.executable)


def script(path, text):
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o755)


def fake(folder, name, minor, has_wheels=True, has_venv=True):
    script(folder / name, f"echo '{json.dumps([name, minor, has_wheels, has_venv])}'")


@pytest.fixture
def find(tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setattr(sys, "executable", str(tmp_path / "python3"))
    return lambda: interpreters.find(VERSIONS)


def test_the_running_python_comes_first_then_the_path_then_uv(tmp_path, find):
    for name, minor in [("python3", 11), ("python3.12", 12), ("python3.14", 14), ("uv", 13)]:
        fake(tmp_path, name, minor)
    assert find() == "python3"
    fake(tmp_path, "python3", 15)
    assert find() == "python3.14"
    fake(tmp_path, "python3.14", 14, has_wheels=False)
    assert find() == "python3.12"
    script(tmp_path / "python3.12", "echo 'a shim without its version' >&2; exit 127")
    assert find() == "uv"


@pytest.mark.parametrize(("minor", "has_venv", "cure"), [(10, True, "3.11 to 3.14"), (15, True, "install uv"), (12, False, "python3.12-venv")])
def test_the_error_has_the_cure(tmp_path, find, minor, has_venv, cure):
    fake(tmp_path, "python3", minor, has_venv=has_venv)
    with pytest.raises(interpreters.NoPython, match=cure):
        find()


def test_the_docs_name_the_versions():
    for page, versions in [("CONTRIBUTING.md", interpreters.FOR_TESTS), ("tests/README.md", interpreters.FOR_TESTS),
                           ("docs/operate/aws-local.md", interpreters.FOR_EMULATOR)]:
        assert f"3.{versions[0]} to 3.{versions[-1]}" in (ROOT / page).read_text(), page


@pytest.fixture
def archive(tmp_path):
    """Runs the test command of a copy without `.git`, on a machine whose `cargo` succeeds and which has no Python."""
    for name in ("tests/runner", "tests/serve", "tests/requirements", "infra/local"):
        shutil.copytree(ROOT / name, tmp_path / name)
    shutil.copy(ROOT / "tests/run", tmp_path / "tests")
    (tmp_path / "bin").mkdir()
    for name in ("bash", "dirname", "git"):
        (tmp_path / "bin" / name).symlink_to(shutil.which(name))
    script(tmp_path / "bin/cargo", 'echo "cargo $1 has run"')

    def run(*words, **env):
        done = subprocess.run([tmp_path / "tests/run", *words], env={"PATH": str(tmp_path / "bin"), **env}, capture_output=True, text=True)
        return done.returncode, done.stdout + done.stderr

    return run


def test_with_a_python_that_is_too_new_the_rust_tests_run(archive, tmp_path):
    (tmp_path / "bin/python3").symlink_to(PYTHON)
    with (tmp_path / "infra/local/interpreters.py").open("a") as module:
        module.write("FOR_TESTS = range(5, 7)\n")

    status, printed = archive()
    assert status == 0 and printed.startswith("cargo test has run\nleft out: ") and "Put python3.6 on the PATH" in printed, printed
    status, printed = archive(CI="true")
    assert status == 1 and "has run" not in printed and "Put python3.6 on the PATH" in printed, printed


def test_without_any_python_cargo_runs_its_tests(archive):
    status, printed = archive()
    assert status == 0 and printed.startswith("cargo test has run\nleft out: ") and "uv" in printed, printed
    assert archive(CI="true")[0] == 1
