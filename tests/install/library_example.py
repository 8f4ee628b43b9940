"""Builds and runs the example of registrar-local as a crate outside the workspace: `library_example.py TARGET_FOLDER`."""
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
LIBRARY = ROOT / "shared/local"


def main():
    with tempfile.TemporaryDirectory() as folder:
        crate = Path(shutil.copytree(LIBRARY / "example", Path(folder) / "example"))
        manifest = crate / "Cargo.toml"
        manifest.write_text(manifest.read_text().replace('path = ".."', f'path = "{LIBRARY}"'))
        # With the versions that the workspace is tested with.
        shutil.copy(ROOT / "Cargo.lock", crate)
        env = os.environ | {"CARGO_TARGET_DIR": sys.argv[1], "CARGO_PROFILE_DEV_DEBUG": "0"}
        printed = subprocess.check_output(["cargo", "run", "--quiet"], cwd=crate, env=env, text=True)
    assert printed.startswith("schema.registry.url=http://127.0.0.1:"), printed
    print("the example runs outside the workspace")


if __name__ == "__main__":
    main()
