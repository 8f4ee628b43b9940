"""What Git says about the source, which may also be an archive without `.git`."""
from __future__ import annotations

import hashlib
import itertools
import os
import re
import shutil
import subprocess
from collections.abc import Iterable
from pathlib import Path
from typing import NamedTuple

from runner import suites
from runner.places import ROOT

# The pages and images of the manual, and the raw results behind its figures. No program contains them.
MANUAL = re.compile(r"[^/]+\.md|tests/README\.md|docs/.+\.md|docs/images/.+|tests/bench/results/.+")
# Nothing imports these files, so an edit changes only their own tests, and those that lint them.
TEST_FILE = re.compile(r"tests/.+/test_\w+\.py")
# Expected values, each with the one test file that reads it.
READ_BY = {
    "tests/bench/instructions.json": "tests/bench/test_scripts.py",
    "tests/released/expected_failures.tsv": "tests/released/test_previous_release.py",
}


class TreeHashes(NamedTuple):
    """Hashes of the names and contents of the manual's files, and of all others that do not belong to one test file."""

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


def hash_of(root: Path, names: Iterable[str]) -> str:
    digest = hashlib.sha256()
    for name in names:
        digest.update(os.fsencode(name) + b"\0" + hashlib.sha256((root / name).read_bytes()).digest())
    return digest.hexdigest()[:16]


def owning_test_file(name: str) -> str | None:
    return name if TEST_FILE.fullmatch(name) else READ_BY.get(name)


def tree_hashes(root: Path = ROOT) -> TreeHashes:
    names = [name for name in listed_files(root) if not owning_test_file(name)]
    code, manual = [name for name in names if not MANUAL.fullmatch(name)], filter(MANUAL.fullmatch, names)
    return TreeHashes(hash_of(root, code), hash_of(root, manual))


def hashes_by_test_file(root: Path = ROOT) -> dict[str, str]:
    """Returns for each test file a hash of it and its expected values. Some tests read all test files, so theirs covers all."""
    owned: dict[str, list[str]] = {}
    for name in listed_files(root):
        if owner := owning_test_file(name):
            owned.setdefault(owner, []).append(name)

    of_all = hash_of(root, itertools.chain(*owned.values()))
    return {file: of_all if suites.is_within(file.removeprefix("tests/"), suites.READ_TEST_FILES) else hash_of(root, names)
            for file, names in owned.items()}
