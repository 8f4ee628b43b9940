"""Remembers which stages of the long run have passed on a tree, so that the run can be made in parts."""
import hashlib
import os
import subprocess
from collections.abc import Mapping
from pathlib import Path

# Any other variable of ours may choose a part of a stage, or another program.
HARMLESS = ("REGISTRAR_SHARED", "REGISTRAR_STAGE_SECONDS", "REGISTRAR_LONG")


def tree_hash(root: Path) -> str:
    """Covers every file that Git does not ignore, committed or not."""
    listed = subprocess.check_output(["git", "ls-files", "--cached", "--others", "--exclude-standard", "-z"], cwd=root)
    digest = hashlib.sha256()
    for name in sorted(set(listed.split(b"\0"))):
        path = root / os.fsdecode(name)
        if path.is_file():
            digest.update(name + b"\0" + hashlib.sha256(path.read_bytes()).digest())
    return digest.hexdigest()[:16]


def narrowing(env: Mapping[str, str]) -> list[str]:
    """Returns the variables with which a stage that passes may not have passed whole."""
    return sorted(name for name in env if name.startswith("REGISTRAR_") and name not in HARMLESS)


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
