"""Where the repository and the folder of shared test data are."""
import os
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
# The folder that REGISTRAR_SHARED names, or else `shared` beside the repository. It may be absent.
SHARED = Path(os.environ.get("REGISTRAR_SHARED") or ROOT.parent / "shared").resolve()
TARGET = (ROOT / os.environ.get("CARGO_TARGET_DIR", "target")).resolve()
