"""What Git says about the source, which may also be an archive without `.git`."""
import os
import shutil
import subprocess
from pathlib import Path

from places import ROOT


def has_git() -> bool:
    """An archive may lie inside the checkout of another project, so Git itself cannot be asked."""
    return (ROOT / ".git").exists() and shutil.which("git") is not None


def commit() -> str:
    return subprocess.check_output(["git", "rev-parse", "HEAD"], cwd=ROOT, text=True).strip() if has_git() else ""


def is_committed() -> bool:
    return has_git() and not subprocess.check_output(["git", "status", "--porcelain"], cwd=ROOT)


def listed_files(root: Path = ROOT) -> list[str]:
    """Returns every file that Git does not ignore, committed or not."""
    listed = subprocess.check_output(["git", "ls-files", "--cached", "--others", "--exclude-standard", "-z"], cwd=root)
    return sorted(name for name in set(os.fsdecode(listed).split("\0")) if (root / name).is_file())
