"""The folders of a run."""
from serve.paths import ROOT, SHARED, TARGET

__all__ = ["INSTALLED", "LOGS", "PROGRAMS", "ROOT", "SHARED", "TARGET", "TESTS", "VENV"]

TESTS = ROOT / "tests"
VENV = TESTS / ".venv"
LOGS = TARGET / "test-logs"
# The program and the functions under test. They are hard links, so a later build leaves them as they are.
PROGRAMS = TARGET / "programs"
# The folder of the program that `cargo install` has built for a long run, with the same functions.
INSTALLED = TARGET / "installed/bin"
