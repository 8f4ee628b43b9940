"""Replaces the environment of pytest by that of the tests, before any test file is imported."""
import contextlib
import os
import resource
import time
from typing import Any

import pytest

from runner import environment

INSTALLER_ENV = pytest.StashKey[dict[str, str]]()


@pytest.hookimpl(tryfirst=True)
def pytest_load_initial_conftests(early_config: pytest.Config) -> None:
    # A worker inherits the environment that its controller has made.
    if "PYTEST_XDIST_WORKER" in os.environ:
        return

    given = dict(os.environ)
    early_config.stash[INSTALLER_ENV] = environment.of_installer(given)
    cleanup = contextlib.ExitStack()
    early_config.add_cleanup(cleanup.close)
    isolated = cleanup.enter_context(environment.of_test(given))

    os.environ.clear()
    os.environ.update(isolated)
    time.tzset()

    # Some tests end a process with a signal that would leave a core file in the checkout.
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))


def pytest_configure(config: pytest.Config) -> None:
    if hasattr(config, "workerinput"):
        config.stash[INSTALLER_ENV] = config.workerinput["installer_env"]


def pytest_configure_node(node: Any) -> None:
    node.workerinput["installer_env"] = node.config.stash[INSTALLER_ENV]
