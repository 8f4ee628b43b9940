"""Remembers which tests of the long run have passed on a tree, so that the run can be resumed."""
from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path

from runner.checkout import TreeHashes, tree_hashes
from runner.environment import switches

FAILED = "failed"
# In place of the manual's hash, for a test during which the manual has changed.
EDITED = "edited"


def narrowing(env: Mapping[str, str]) -> list[str]:
    """Returns the variables with which a test that passes may not have passed whole, or not with the installed program."""
    return sorted(switches(env).keys() - {"REGISTRAR_LONG", "REGISTRAR_OPTIMIZE"})


class Record:
    """One file for each state of the code. A line has a test's id after the hash of the manual with which it passed, or after FAILED."""

    def __init__(self, root: Path, logs: Path, tree: TreeHashes) -> None:
        self.root, self.tree = root, tree
        self.path = logs / "passed" / tree.code

    def passed(self) -> dict[str, bool]:
        """Returns the tests that have passed on this code, and for each whether it has seen the present manual."""
        lines = self.path.read_text().split("\n")[:-1] if self.path.exists() else []
        latest = {test: manual for manual, _, test in (line.partition(" ") for line in lines)}
        return {test: manual == self.tree.manual for test, manual in latest.items() if manual != FAILED}

    def note(self, has_passed: Mapping[str, bool]) -> None:
        """A test during which the code has changed shows nothing about either state, so it is not noted."""
        now = tree_hashes(self.root)
        if now.code != self.tree.code:
            return

        manual = self.tree.manual if now.manual == self.tree.manual else EDITED
        self.path.parent.mkdir(parents=True, exist_ok=True)
        with self.path.open("a") as file:
            file.write("".join(f"{manual if is_pass else FAILED} {test}\n" for test, is_pass in has_passed.items()))
