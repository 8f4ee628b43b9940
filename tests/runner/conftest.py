"""A small repository with the real runner, and tests of its own."""
import os
import shutil
import subprocess
import textwrap

import pytest

from runner import results, suites
from runner.places import ROOT, VENV

# It builds nothing, and `cargo install` makes a script.
CARGO = """#!/bin/sh
echo "$1 $2" >>"$CARGO_TARGET_DIR/commands"
[ -e "$CARGO_TARGET_DIR/broken" ] && exit 101
[ "$1" = install ] && mkdir -p "$CARGO_TARGET_DIR/installed/bin" && touch "$CARGO_TARGET_DIR/installed/bin/registrar"
exit 0
"""


class Repository:
    def __init__(self, root):
        self.root = root
        shutil.copytree(ROOT / "tests/runner", root / "tests/runner", ignore=shutil.ignore_patterns("test_*", "conftest.py"))
        for name in (".pytest.ini", "tests/run", "tests/serve/paths.py", "tests/support/adapters.py", "infra/local/interpreters.py"):
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / name, root / name)
        for name in [*suites.folders(suites.SUITES), *suites.DEFAULT]:
            self.write(f"tests/{name}" if name.endswith(".py") else f"tests/{name}/.keep", "")
        for package in ("serve", "support"):
            self.write(f"tests/{package}/__init__.py", "")
        self.write("tests/conftest.py", "from support.adapters import command, script\n")
        self.write(".gitignore", "/target/\n/bin/\n/tests/.venv\n__pycache__/\n")

        # The packages are those of this run, so they count as installed.
        (root / "tests/.venv").symlink_to(VENV)
        tools = root / "tests/runner/tools.py"
        tools.write_text(tools.read_text().replace('partial(python, "main")', "lambda: None"))
        self.write("bin/cargo", CARGO).chmod(0o755)
        subprocess.run(["git", "init", "--quiet"], cwd=root, check=True)

    def write(self, name, text):
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(textwrap.dedent(text))
        return path

    def env(self, **variables):
        """The environment of a user, who has not named a program."""
        return {"PATH": f"{self.root}/bin:{os.environ['PATH']}", "HOME": os.environ["HOME"], **variables}

    def run(self, *words, workers=0, **variables):
        command = [self.root / "tests/run", *words, f"-n{workers}"]
        return subprocess.run(command, env=self.env(**variables), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=600)

    def outcomes(self):
        """The outcome of each test of the last run, by its name."""
        return {one.test.rpartition("::")[2]: one.outcome for one in results.read(self.root / "target/test-logs/results.jsonl")}

    def cargo_commands(self):
        path = self.root / "target/commands"
        return path.read_text().split() if path.exists() else []


@pytest.fixture
def repository(tmp_path):
    return Repository(tmp_path / "repository")
