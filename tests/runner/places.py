"""The folders of a run."""
import os
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
TARGET = (ROOT / os.environ.get("CARGO_TARGET_DIR", "target")).resolve()
SHARED = Path(os.environ.get("REGISTRAR_SHARED") or ROOT.parent / "shared").resolve()
VENV = ROOT / "tests" / ".venv"
LOGS = TARGET / "test-logs"
# Hard links to the program and the functions. The stage `cargo-install` replaces the program.
PROGRAMS = TARGET / "programs"
