"""Decides which tests a run has, how long each may take, and which of them share a worker."""
import argparse
import re
from collections.abc import Callable, Generator
from typing import Any

import pytest
from xdist.scheduler import LoadFileScheduling

from runner import environment, suites

# The time limits of one test. A test that compiles or simulates for longer has its own marker `timeout`.
SECONDS, LONG_SECONDS = 1800, 7200


def part(text: str) -> tuple[int, int]:
    numbers = re.fullmatch(r"(\d+)/(\d+)", text)
    if not numbers or not 1 <= int(numbers[1]) <= int(numbers[2]):
        raise argparse.ArgumentTypeError(f"{text} is not a part such as 1/4")
    return int(numbers[1]), int(numbers[2])


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--part", type=part, metavar="N/M", help="run only the Nth of M parts")
    parser.addoption("--timed", choices=["no", "only"], help="leave out the tests that judge times, or run only those")


@pytest.hookimpl(tryfirst=True)
def pytest_configure(config: pytest.Config) -> None:
    if config.option.timeout is None:
        config.option.timeout = LONG_SECONDS if environment.is_long() else SECONDS
    config.option.loadscopereorder = False
    # A new worker would get the test that has ended the last one, so a crash ends the run.
    config.option.maxworkerrestart = "0"


def group_of(test: str) -> str:
    """Returns the name of the tests that run one after the other, on one worker, because they share costly fixtures."""
    path = test.partition("::")[0].removeprefix("tests/")
    if suites.is_within(path, ["emulator"]):
        return "emulator"
    # Each of these tests starts a program of its own.
    is_adapter = path.endswith("/test_scripts.py") or suites.is_within(path, ["rust", "released/test_previous_release.py"])
    return test if is_adapter else path


class GroupScheduling(LoadFileScheduling):  # type: ignore[misc]
    def _split_scope(self, nodeid: str) -> str:
        return group_of(nodeid)


def pytest_xdist_make_scheduler(config: pytest.Config, log: Any) -> GroupScheduling:
    return GroupScheduling(config, log)


def keep(config: pytest.Config, items: list[pytest.Item], is_kept: Callable[[pytest.Item], object]) -> None:
    config.hook.pytest_deselected(items=[item for item in items if not is_kept(item)])
    items[:] = filter(is_kept, items)


@pytest.hookimpl(wrapper=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> Generator[None, None, None]:
    yield

    # Whoever selects only long tests means them.
    if not environment.is_long() and not all(item.get_closest_marker("long") for item in items):
        keep(config, items, lambda item: not item.get_closest_marker("long"))

    # The groups are dealt out in turn, because slow ones stand together.
    if config.option.part:
        number, parts = config.option.part
        groups = set(list(dict.fromkeys(group_of(item.nodeid) for item in items))[number - 1::parts])
        keep(config, items, lambda item: group_of(item.nodeid) in groups)

    if config.option.timed:
        keep(config, items, lambda item: bool(item.get_closest_marker("timed")) == (config.option.timed == "only"))
