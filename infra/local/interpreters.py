"""Finds a Python into which the pinned packages of tests/requirements can be installed. start.py and tests/run use it.

It must run on the Pythons that it turns down, from 3.8 on.
"""
from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
from collections.abc import Iterator
from typing import NamedTuple

# Minor versions of Python 3. tests/requirements/pins.py checks that each has a wheel of every pin.
FOR_TESTS = range(11, 15)
FOR_EMULATOR = range(11, 16)
# uv may have to download the interpreter.
PROBE_SECONDS = 300
PROBE = """
import importlib.util, json, os, sys, sysconfig
has_wheels = sys.implementation.name == "cpython" and not sysconfig.get_config_var("Py_GIL_DISABLED")
has_venv = all(importlib.util.find_spec(name) for name in ("venv", "ensurepip"))
print(json.dumps([os.path.realpath(sys.executable), sys.version_info[1], has_wheels, has_venv]))
"""


class NoPython(Exception):
    """Why no interpreter is suitable, and the cure."""


class Interpreter(NamedTuple):
    path: str
    minor: int
    has_wheels: bool
    has_venv: bool

    def fits(self, versions: range) -> bool:
        return self.minor in versions and self.has_wheels


def probe(command: list[str]) -> Interpreter | None:
    """A name on the PATH may be a version manager's shim that fails, so each candidate is run."""
    try:
        done = subprocess.run([*command, "-I", "-c", PROBE], stdin=subprocess.DEVNULL, capture_output=True, timeout=PROBE_SECONDS)
        return Interpreter(*json.loads(done.stdout)) if done.returncode == 0 else None
    except (OSError, ValueError, subprocess.TimeoutExpired):
        return None


def candidates(versions: range) -> Iterator[list[str]]:
    yield [sys.executable]

    for name in [*(f"python3.{minor}" for minor in reversed(versions)), "python3", "python"]:
        for folder in dict.fromkeys(os.get_exec_path()):
            if found := shutil.which(name, path=folder):
                yield [found]

    yield ["uv", "run", "--quiet", "--no-project", "--python", f"cpython>=3.{versions[0]},<3.{versions.stop}", "python"]


def choose(versions: range, commands: Iterator[list[str]]) -> str:
    """Returns the path of the first suitable interpreter."""
    fitting = []
    for interpreter in map(probe, commands):
        if interpreter and interpreter.fits(versions):
            if interpreter.has_venv:
                return interpreter.path
            fitting.append(interpreter)

    if fitting:
        package = f"python3.{fitting[0].minor}-venv"
        raise NoPython(f"{fitting[0].path} lacks the module venv or ensurepip. On Debian and Ubuntu, install the package {package}.")
    raise NoPython(f"The pinned packages need CPython 3.{versions[0]} to 3.{versions[-1]}, and not a free-threaded build. "
                   f"Put python3.{versions[-1]} on the PATH, or install uv, which fetches it.")


def find(versions: range) -> str:
    """Tries this interpreter, those of the PATH, and uv."""
    return choose(versions, candidates(versions))
