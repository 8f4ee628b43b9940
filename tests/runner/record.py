"""Remembers which stages of the long run have passed on a tree, so that the run can be made in parts."""
import hashlib
import os
from collections.abc import Mapping
from pathlib import Path

from checkout import listed_files
from environment import switches


def tree_hash(root: Path) -> str:
    digest = hashlib.sha256()
    for name in listed_files(root):
        digest.update(os.fsencode(name) + b"\0" + hashlib.sha256((root / name).read_bytes()).digest())
    return digest.hexdigest()[:16]


def narrowing(env: Mapping[str, str]) -> list[str]:
    """Returns the variables with which a stage that passes may not have passed whole."""
    return sorted(switches(env).keys() - {"REGISTRAR_LONG"})


class Record:
    """A folder for each tree, with a file for each stage that has passed."""

    def __init__(self, root: Path, logs: Path) -> None:
        self.root = root
        self.tree = tree_hash(root)
        self.folder = logs / "passed" / self.tree

    def passed(self) -> set[str]:
        return {path.name for path in self.folder.glob("*")}

    def note(self, stage: str, has_passed: bool) -> None:
        """A stage during which the tree has changed shows nothing about either tree."""
        if not has_passed:
            (self.folder / stage).unlink(missing_ok=True)
        elif tree_hash(self.root) == self.tree:
            self.folder.mkdir(parents=True, exist_ok=True)
            (self.folder / stage).touch()
