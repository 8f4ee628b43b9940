"""The tree and the program of the last release."""
import shutil
import subprocess
import tempfile

import pytest

from runner import processes
from runner.places import ROOT, TARGET, VENV

LAST_RELEASE = "1b5c7041"


@pytest.fixture(scope="session")
def checkout(tmp_path_factory):
    """The tree of the release, with the tools that this tree has installed."""
    folder = tmp_path_factory.mktemp("release")
    with tempfile.NamedTemporaryFile(suffix=".tar") as archive:
        subprocess.run(["git", "archive", "--output", archive.name, LAST_RELEASE], cwd=ROOT, check=True)
        shutil.unpack_archive(archive.name, folder)
    (folder / "tests/.venv").symlink_to(VENV)
    (folder / "target").symlink_to(TARGET)
    return folder


@pytest.fixture(scope="session")
def released_program(checkout):
    """The program of the release. It has a target folder of its own, because its crates have the names of this tree's."""
    target = TARGET / f"release-{LAST_RELEASE}"
    assert processes.call(["cargo", "build", "--locked", "--bin", "registrar", "--target-dir", str(target)], cwd=checkout) == 0
    return str(target / "debug/registrar")
