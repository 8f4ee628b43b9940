"""What Git says about the source, which may also be an archive without `.git`."""
from __future__ import annotations

import hashlib
import os
import re
import shutil
import subprocess
from pathlib import Path
from typing import NamedTuple

from runner.places import ROOT

# The pages and images of the manual, and the raw results behind its figures. No program contains them.
MANUAL = re.compile(r"[^/]+\.md|tests/README\.md|docs/.+\.md|docs/images/.+|tests/bench/results/.+")


class TreeHashes(NamedTuple):
    """Hashes of the names and contents of all files: of the manual's, and of the others."""

    code: str
    manual: str


def has_git() -> bool:
    """An archive may lie inside the checkout of another project, so Git itself cannot be asked."""
    return (ROOT / ".git").exists() and shutil.which("git") is not None


def is_committed() -> bool:
    return has_git() and not subprocess.check_output(["git", "status", "--porcelain"], cwd=ROOT)


def listed_files(root: Path = ROOT) -> list[str]:
    """Returns every file that Git does not ignore, committed or not."""
    listed = subprocess.check_output(["git", "ls-files", "--cached", "--others", "--exclude-standard", "-z"], cwd=root)
    return sorted(name for name in set(os.fsdecode(listed).split("\0")) if (root / name).is_file())


def tree_hashes(root: Path = ROOT) -> TreeHashes:
    code, manual = hashlib.sha256(), hashlib.sha256()
    for name in listed_files(root):
        digest = manual if MANUAL.fullmatch(name) else code
        digest.update(os.fsencode(name) + b"\0" + hashlib.sha256((root / name).read_bytes()).digest())
    return TreeHashes(code.hexdigest()[:16], manual.hexdigest()[:16])
