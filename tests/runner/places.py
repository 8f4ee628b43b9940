"""The folders of a run."""
import sys
from pathlib import Path

# For the package `serve`, and for the search for a Python that infra/local/start.py makes too.
sys.path += [str(Path(__file__).resolve().parents[2] / folder) for folder in ("tests", "infra/local")]

import interpreters  # noqa: E402

from serve.paths import ROOT, SHARED, TARGET  # noqa: E402

__all__ = ["LOGS", "PROGRAMS", "PYTHON_LINK", "ROOT", "SHARED", "TARGET", "VENV", "interpreters"]

VENV = ROOT / "tests" / ".venv"
LOGS = TARGET / "test-logs"
# Hard links to the program and the functions. The stage `cargo-install` replaces the program.
PROGRAMS = TARGET / "programs"
# The `python3` of the stages, whatever that name means on the user's PATH.
PYTHON_LINK = TARGET / "python" / "python3"
