"""With `--results FILE`: prints a line when a file or a script has ended, and writes each test's outcome to that file."""
import collections
import os
import time
from collections.abc import Generator, Sequence
from pathlib import Path

import pytest

from runner import results
from runner.plugin.needs import omission_of
from runner.plugin.selection import group_of


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--results", type=Path, metavar="FILE", help="append the outcome of each test to this file, and print the progress")


def pytest_configure(config: pytest.Config) -> None:
    if config.option.results:
        config.pluginmanager.register(CpuClock())
    if config.option.results and not hasattr(config, "workerinput"):
        config.pluginmanager.register(Progress(config))


class CpuClock:
    """Adds to each report the CPU time since the last one, with that of the processes that have ended."""

    def __init__(self) -> None:
        self.last = 0.0

    def pytest_collection_finish(self) -> None:
        self.last = sum(os.times()[:4])

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_makereport(self) -> Generator[None, pytest.TestReport, pytest.TestReport]:
        report = yield
        now = sum(os.times()[:4])
        report.__dict__["cpu_seconds"] = now - self.last
        self.last = now
        return report


def result_of(reports: Sequence[pytest.TestReport]) -> results.Result:
    """Returns the outcome of a test from the reports of its setup, its call and its teardown."""
    outcome = min((report.outcome for report in reports), key=["failed", "skipped", "passed"].index)
    omission = next(filter(None, map(omission_of, reports)), "")
    cpu_seconds = round(sum(getattr(report, "cpu_seconds", 0) for report in reports), 2)

    rust_tests: collections.Counter[str] = collections.Counter()
    for name, outcomes in reports[-1].user_properties:
        if name == results.RUST_TESTS and isinstance(outcomes, dict):
            rust_tests.update(outcomes)
    return results.Result(reports[0].nodeid, outcome, cpu_seconds, omission, dict(rust_tests))


def is_last(report: pytest.TestReport) -> bool:
    """A test whose worker has crashed has one report, of no known phase."""
    return report.when not in ("setup", "call")


class Progress:
    def __init__(self, config: pytest.Config) -> None:
        self.config, self.began = config, time.monotonic()
        self.sizes: collections.Counter[str] = collections.Counter()
        self.reports: dict[str, list[pytest.TestReport]] = collections.defaultdict(list)
        self.ended: dict[str, list[results.Result]] = collections.defaultdict(list)

    def pytest_collection_finish(self, session: pytest.Session) -> None:
        self.pytest_xdist_node_collection_finished([item.nodeid for item in session.items])

    def pytest_xdist_node_collection_finished(self, ids: Sequence[str]) -> None:
        self.sizes = collections.Counter(map(group_of, ids))

    @pytest.hookimpl(wrapper=True)
    def pytest_report_teststatus(self) -> Generator[None, tuple[str, str, str], tuple[str, str, str]]:
        """The lines replace pytest's dots."""
        category, _, word = yield
        return category, "", word

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        self.reports[report.nodeid].append(report)
        if not is_last(report):
            return

        result = result_of(self.reports.pop(report.nodeid))
        with self.config.option.results.open("a") as file:
            file.write(result.line())

        group = group_of(report.nodeid)
        self.ended[group].append(result)
        if len(self.ended[group]) == self.sizes[group]:
            self.print_end(group)

    def print_end(self, group: str) -> None:
        minutes, seconds = divmod(round(time.monotonic() - self.began), 60)
        percent = 100 * sum(map(len, self.ended.values())) // self.sizes.total()
        cpu_seconds = sum(result.cpu_seconds for result in self.ended[group])
        line = f"{minutes:3}:{seconds:02} {percent:3}% {group.removeprefix('tests/')}: {results.count(self.ended[group])}"
        writer = self.config.get_terminal_writer()
        writer.line(f"{line} ({cpu_seconds:.0f} s of CPU time)")
        writer.flush()
