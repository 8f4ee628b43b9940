"""The commands of each language's linters, for every file that exempt.txt does not list."""
import itertools
import os
import re
from pathlib import Path

from runner.checkout import listed_files
from runner.places import ROOT, TARGET, VENV

SUFFIXES = {".py": "python", ".sh": "shell", ".js": "javascript", ".mjs": "javascript", ".cjs": "javascript"}
# Programs below tests/ that are no tests.
TOOLS = ("tests/runner/", "tests/tidy/", "tests/bench/", "tests/lint/", "tests/requirements/")
NODE_TOOLS = "tests/lint/node_modules/.bin"
TSC = [f"{NODE_TOOLS}/tsc", "--allowJs", "--checkJs", "--noEmit", "--strict", "--target", "es2023", "--lib", "es2023,dom,dom.iterable"]


def language(path: Path) -> str | None:
    if path.suffix:
        return SUFFIXES.get(path.suffix)
    with path.open("rb") as file:
        interpreter = re.match(rb"#!.*\b(python3?|sh|bash)$", file.readline(100).rstrip())
    return None if not interpreter else "python" if interpreter[1].startswith(b"python") else "shell"


def files(wanted: str) -> list[str]:
    exempt = set((ROOT / "tests/lint/exempt.txt").read_text().splitlines())
    names = (name for name in listed_files() if name not in exempt and not name.startswith("tests/fuzz/corpus/"))
    return sorted(name for name in names if language(ROOT / name) == wanted)


def is_test(name: str) -> bool:
    return Path(name).name.startswith(("test_", "conftest")) or ("tests" in Path(name).parts and not name.startswith(TOOLS))


def commands(wanted: str, names: list[str]) -> list[list[str]]:
    if wanted == "shell":
        return [["shellcheck", *names]]
    if wanted == "javascript":
        eslint = [f"{NODE_TOOLS}/eslint", "--config", "tests/lint/eslint.config.mjs", "--max-warnings", "0", *names]
        typed = [name for name in names if not is_test(name) and not name.startswith("tests/")]
        return [eslint, *([[*TSC, *typed]] if typed else [])]
    mypy = [f"{VENV}/lint/bin/mypy", "--config-file", "tests/lint/mypy.ini", "--cache-dir", f"{TARGET}/mypy",
            "--python-executable", f"{VENV}/bin/python"]
    # Scripts import their neighbours by name, and two folders may have a module of the same name.
    folders = itertools.groupby(sorted((name for name in names if not is_test(name)), key=os.path.dirname), os.path.dirname)
    return [[f"{VENV}/lint/bin/ruff", "check", "--no-cache", *names], *([*mypy, *typed] for _, typed in folders)]
