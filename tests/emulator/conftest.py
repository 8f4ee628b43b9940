"""Fixtures for tests that deploy with the real tools: cloud.py."""

import pytest

from emulator.cloud import Cloud


@pytest.fixture(scope="session")
def cloud(tmp_path_factory):
    """The emulator. Each `cloud.deploy` makes a stack of its own, with a table of its own."""
    made = Cloud(tmp_path_factory.mktemp("cloud"))
    with made.started():
        yield made
