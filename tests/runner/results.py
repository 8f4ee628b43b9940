"""The outcome of each test of a run, which the plugin writes and the runner sums up."""
from __future__ import annotations

import collections
import json
import re
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

# The name of the property by which a test reports the outcomes of the Rust tests that it has started.
RUST_TESTS = "Rust tests"
RUST_SUMMARY = re.compile(r"^test result: \w+\. (?P<passed>\d+) passed; (?P<failed>\d+) failed; (?P<skipped>\d+) ignored;", re.M)


class Result(NamedTuple):
    """The outcome of one test of pytest."""

    test: str
    # "passed", "failed" or "skipped".
    outcome: str
    cpu_seconds: float
    # What the test has left out, and why.
    omission: str
    # How many of the Rust tests that it has started had each outcome. It is empty for any other test.
    rust_tests: dict[str, int]

    def counts(self) -> collections.Counter[str]:
        """Returns the number of tests with each outcome. A Rust program can also fail outside its tests, as in a crash."""
        counts = collections.Counter(self.rust_tests or [self.outcome])
        if self.outcome == "failed":
            counts["failed"] = max(counts["failed"], 1)
        return counts

    def line(self) -> str:
        return json.dumps(self._asdict()) + "\n"


def rust_outcomes(output: str) -> dict[str, int]:
    """Returns the sums of the summary lines that Rust's test programs have printed. A program with its own harness prints none."""
    counts: collections.Counter[str] = collections.Counter()
    for summary in RUST_SUMMARY.finditer(output):
        counts.update({outcome: int(number) for outcome, number in summary.groupdict().items()})
    return dict(counts)


def read(path: Path) -> list[Result]:
    return [Result(**json.loads(line)) for line in path.read_text().splitlines()] if path.exists() else []


def by_file(tests: Sequence[str]) -> str:
    """Returns the files of these tests, each with their number."""
    counts = collections.Counter(test.partition("::")[0] for test in tests)
    return ", ".join(f"{file} ({count})" for file, count in counts.items())


def omissions(results: Sequence[Result]) -> list[str]:
    """One missing tool can leave out many tests, so each reason has one paragraph."""
    tests = collections.defaultdict(list)
    for result in results:
        if result.omission:
            tests[result.omission].append(result.test)
    return [f"{reason}\n  in {by_file(affected)}" for reason, affected in tests.items()]


def count(results: Sequence[Result], other_failures: int = 0) -> str:
    """Returns the last line of a run. `other_failures` are those outside any test, such as a failed build."""
    counts = sum((result.counts() for result in results), collections.Counter[str]())
    skipped = f", {counts['skipped']} skipped" if counts["skipped"] else ""
    return f"{counts['passed']} passed, {counts['failed'] + other_failures} failed{skipped}"
