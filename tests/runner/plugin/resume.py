"""With `--record HASHES`: leaves out the tests that have passed on this tree, and records those that pass now."""
import collections
import time
from collections.abc import Generator
from typing import Any

import pytest

from runner.checkout import TreeHashes
from runner.places import LOGS, ROOT
from runner.plugin.doc_readers import reads_docs
from runner.plugin.progress import is_last, result_of
from runner.plugin.selection import keep
from runner.record import Record

# Each write of the record hashes the whole tree, so results wait this long for others.
WRITE_SECONDS = 10


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--record", metavar="CODE-MANUAL", help="the hashes of the tree from which `tests/run --long` has built the programs")


def pytest_configure(config: pytest.Config) -> None:
    if not config.option.record:
        return

    # All workers must leave out the same tests, also one that starts later.
    if hasattr(config, "workerinput"):
        config.pluginmanager.register(Resumption(config.workerinput["passed"]))
    else:
        record = Record(ROOT, LOGS, TreeHashes(*config.option.record.split("-")))
        config.pluginmanager.register(Resumption(record.passed()))
        config.pluginmanager.register(Recording(record))


class Resumption:
    def __init__(self, passed: dict[str, bool]) -> None:
        self.passed = passed

    def pytest_configure_node(self, node: Any) -> None:
        node.workerinput["passed"] = self.passed

    def is_left(self, item: pytest.Item) -> bool:
        if item.nodeid not in self.passed:
            return True
        has_seen_present_manual = self.passed[item.nodeid]
        return not has_seen_present_manual and reads_docs(item)

    @pytest.hookimpl(wrapper=True, tryfirst=True)
    def pytest_collection_modifyitems(self, config: pytest.Config, items: list[pytest.Item]) -> Generator[None, None, None]:
        """This comes after the division into parts, so that a part stays the same from one run to the next."""
        yield
        keep(config, items, self.is_left)


class Recording:
    def __init__(self, record: Record) -> None:
        self.record, self.written = record, 0.0
        self.reports: dict[str, list[pytest.TestReport]] = collections.defaultdict(list)
        self.unwritten: dict[str, bool] = {}

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        self.reports[report.nodeid].append(report)
        if is_last(report):
            self.unwritten[report.nodeid] = result_of(self.reports.pop(report.nodeid)).outcome == "passed"
            if time.monotonic() - self.written > WRITE_SECONDS:
                self.write()

    def pytest_sessionfinish(self) -> None:
        self.write()

    def write(self) -> None:
        if self.unwritten:
            self.record.note(self.unwritten)
        self.unwritten, self.written = {}, time.monotonic()
