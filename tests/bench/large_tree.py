"""Prints the CPU time of `check --git` and `lint --git` after one edit, in relation to `check --validate` and to `buf breaking`."""
import argparse
import json
import os
import resource
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from serve.paths import ROOT, SHARED
from serve.process import binary

BUF = ROOT / "tests/buf/node_modules/.bin/buf"
GOOGLEAPIS = SHARED / "real/googleapis"


def seconds(folder: Path, program: str, words: str, status: int = 0) -> float:
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    done = subprocess.run([program, *words.split()], cwd=folder, env={"PATH": os.environ["PATH"], "HOME": str(Path.home())},
                          stdout=subprocess.DEVNULL)
    if done.returncode != status:
        sys.exit(f"{words} has ended with {done.returncode}")
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def commit(folder: Path) -> None:
    for words in ("add .", "-c user.name=A -c user.email=a@example.com -c gc.auto=0 commit --no-gpg-sign -m Change"):
        seconds(folder, "git", words)


def write(folder: Path, number: int, kind: str) -> None:
    file = folder / f"{number // 100}/t{number}.avsc"
    file.parent.mkdir(exist_ok=True)
    file.write_text(json.dumps({"type": "record", "name": f"T{number}", "fields": [{"name": "a", "type": kind, "default": 0}]}))


def generated(folder: Path, program: str, files: int) -> None:
    seconds(folder, "git", "init -b main")
    (folder / "registrar.toml").write_text('roots = ["."]')
    for number in range(files):
        write(folder, number, "int")
    commit(folder)
    for unrelated in (0, 50):
        write(folder, 0, "int")
        for number in range(unrelated):
            write(folder, number + 1, "long")
            commit(folder)
        write(folder, 0, "long")
        alone = seconds(folder, program, "check --validate")
        for command in ("check", "lint"):
            ratio = seconds(folder, program, f"{command} --git main") / alone
            print(f"{files} files, {unrelated} unrelated commits: {command} --git takes {ratio:.1f} times the {alone:.2f} s of --validate")


def against_buf(folder: Path, program: str) -> None:
    shutil.copytree(GOOGLEAPIS, folder, dirs_exist_ok=True)
    seconds(folder, "git", "init -b main")
    commit(folder)
    file = max(folder.rglob("*.proto"))
    file.write_text(file.read_text() + "message Added {}")
    ours, theirs = seconds(folder, program, "check --git main"), seconds(folder, str(BUF), "breaking --against .git#branch=main")
    print(f"googleapis: check --git takes {ours / theirs:.1f} times the {theirs:.2f} s of buf breaking")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--files", type=int, default=5000)
    program = os.path.abspath(binary())
    with tempfile.TemporaryDirectory() as one, tempfile.TemporaryDirectory() as other:
        generated(Path(one), program, parser.parse_args().files)
        if BUF.exists() and GOOGLEAPIS.is_dir():
            against_buf(Path(other), program)
        else:
            print(f"left out: the comparison needs {BUF} and {GOOGLEAPIS}")


if __name__ == "__main__":
    main()
