"""Fixtures for tests that deploy with the real tools: cloud.py. Tests marked `long` run only with REGISTRAR_LONG=1."""
import sys
from pathlib import Path

import pytest

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from emulator.cloud import Cloud  # noqa: E402
from integration.conftest import pytest_collection_modifyitems, pytest_configure, shared  # noqa: E402, F401


@pytest.fixture(scope="session")
def cloud(tmp_path_factory):
    """The emulator. Each `cloud.deploy` makes a stack of its own, with a table of its own."""
    made = Cloud(tmp_path_factory.mktemp("cloud"))
    with made.started():
        yield made
