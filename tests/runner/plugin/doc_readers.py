"""Finds the tests that read the manual, which a long run repeats after an edit of a page.

A test counts if its file, a module of tests/ that it imports, or a script that it starts has a string that names a page or an image. That
also finds a few tests that only expect such a name in a message. Any other reader has the marker `reads_docs`.
"""
import ast
import functools
import inspect
import re
import textwrap
from collections.abc import Iterator
from pathlib import Path

import pytest

from runner.places import ROOT, TESTS

NAMES_A_PAGE = re.compile(r"\S*\.md|(\S*/)?docs(/\S*)?")
# Modules of these folders are also imported by their bare names.
IMPORT_ROOTS = [TESTS, TESTS / "lambda", TESTS / "tidy", TESTS / "transfer"]


def strings(tree: ast.AST) -> list[str]:
    return [node.value for node in ast.walk(tree) if isinstance(node, ast.Constant) and isinstance(node.value, str)]


def imported_names(tree: ast.AST) -> Iterator[str]:
    for node in ast.walk(tree):
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom) and node.module:
            yield node.module
            yield from (f"{node.module}.{alias.name}" for alias in node.names)


@functools.cache
def inspected(file: Path) -> tuple[bool, list[Path]]:
    """Returns whether a file names a page, and the modules of the tests that it imports. The runner only tells pages from code."""
    tree = ast.parse(file.read_text())
    paths = [root / f"{name.replace('.', '/')}.py" for name in imported_names(tree) for root in [file.parent, *IMPORT_ROOTS]]
    modules = [path for path in paths if path.is_file() and not path.is_relative_to(TESTS / "runner")]
    return any(map(NAMES_A_PAGE.fullmatch, strings(tree))), modules


@functools.cache
def names_a_page(file: Path) -> bool:
    files = [file]
    for one in files:
        is_named, modules = inspected(one)
        if is_named:
            return True
        files.extend(module for module in modules if module not in files)
    return False


def started_scripts(item: pytest.Function) -> list[Path]:
    """Returns the Python files that a test names in its body or its parameters."""
    (function,) = ast.parse(textwrap.dedent(inspect.getsource(item.function))).body
    assert isinstance(function, ast.FunctionDef)
    parameters = item.callspec.params.values() if hasattr(item, "callspec") else []
    words = [*(word for statement in function.body for word in strings(statement)), *parameters]

    names = [word for word in words if isinstance(word, str) and re.fullmatch(r"[\w/.-]+\.py", word)]
    return [folder / name for name in names for folder in (item.path.parent, TESTS, ROOT) if (folder / name).is_file()]


def reads_docs(item: pytest.Item) -> bool:
    conftests = [folder / "conftest.py" for folder in item.path.parents if (folder / "conftest.py").is_file()]
    scripts = started_scripts(item) if isinstance(item, pytest.Function) else []
    return bool(item.get_closest_marker("reads_docs")) or any(map(names_a_page, [item.path, *conftests, *scripts]))
