"""The outcome of each test of a run, which the plugin writes and the runner sums up."""
from __future__ import annotations

import collections
import json
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple


class Result(NamedTuple):
    test: str
    # "passed", "failed" or "skipped".
    outcome: str
    cpu_seconds: float
    # What the test has left out, and why.
    omission: str

    def line(self) -> str:
        return json.dumps(self._asdict()) + "\n"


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
    counts = collections.Counter(result.outcome for result in results)
    skipped = f", {counts['skipped']} skipped" if counts["skipped"] else ""
    return f"{counts['passed']} passed, {counts['failed'] + other_failures} failed{skipped}"
