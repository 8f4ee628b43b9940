"""Remembers which tests of the long run have passed on a tree, so that the run can be resumed."""
from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path

from runner.checkout import TreeHashes, hashes_by_test_file, tree_hashes
from runner.environment import switches

FAILED = "failed"
# In place of the manual's hash, for a test during which the manual has changed.
EDITED = "edited"


def narrowing(env: Mapping[str, str]) -> list[str]:
    """Returns the variables with which a test that passes may not have passed whole, or not with the installed program."""
    return sorted(switches(env).keys() - {"REGISTRAR_LONG", "REGISTRAR_OPTIMIZE"})


def file_of(test: str) -> str:
    return test.partition("::")[0]


class Record:
    """One file for each state of the code. A line has three parts.

    They are the hash of the manual with which a test has passed, or else FAILED, the hash of the test's file, and the test's id.
    """

    def __init__(self, root: Path, logs: Path, tree: TreeHashes) -> None:
        self.root, self.tree, self.files = root, tree, hashes_by_test_file(root)
        self.path = logs / "passed" / tree.code

    def passed(self) -> dict[str, bool]:
        """Returns the tests that have passed on this code, and for each whether it has seen the present manual."""
        lines = self.path.read_text().split("\n")[:-1] if self.path.exists() else []
        parts = (line.split(" ", 2) for line in lines)
        latest = {test: manual for manual, file, test in parts if file == self.files.get(file_of(test))}
        return {test: manual == self.tree.manual for test, manual in latest.items() if manual != FAILED}

    def note(self, has_passed: Mapping[str, bool]) -> None:
        """A test during which the code or its file has changed shows nothing about either state, so it is not noted."""
        now = tree_hashes(self.root)
        if now.code != self.tree.code:
            return

        manual = self.tree.manual if now.manual == self.tree.manual else EDITED
        unchanged = dict(self.files.items() & hashes_by_test_file(self.root).items())
        lines = [f"{manual if is_pass else FAILED} {unchanged[file_of(test)]} {test}\n"
                 for test, is_pass in has_passed.items() if file_of(test) in unchanged]

        self.path.parent.mkdir(parents=True, exist_ok=True)
        with self.path.open("a") as file:
            file.write("".join(lines))
