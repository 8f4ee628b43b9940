"""Builds the examples of the serializers outside the workspace, and runs producer and consumer: `serializers_example.py TARGET_FOLDER`."""
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from serve.paths import ROOT
from serve.process import Serve

LIBRARY = ROOT / "shared/serializers"


def main() -> None:
    env = os.environ | {"CARGO_TARGET_DIR": sys.argv[1], "CARGO_PROFILE_DEV_DEBUG": "0"}
    with tempfile.TemporaryDirectory() as folder:
        crate = Path(shutil.copytree(LIBRARY / "example", Path(folder) / "example"))
        manifest = crate / "Cargo.toml"
        manifest.write_text(manifest.read_text().replace('path = ".."', f'path = "{LIBRARY}"'))
        shutil.copy(ROOT / "Cargo.lock", crate)
        subprocess.run(["cargo", "build", "--quiet"], cwd=crate, env=env, check=True)
    with Serve("--in-memory", "--listen", "127.0.0.1:0") as server:
        env["SCHEMA_REGISTRY_URL"] = server.url
        record = subprocess.check_output([f"{sys.argv[1]}/debug/producer"], env=env)
        printed = subprocess.check_output([f"{sys.argv[1]}/debug/consumer"], env=env, input=record)
    assert printed == b"order 21: None\n", printed
    print("the examples of the serializers run outside the workspace")


if __name__ == "__main__":
    main()
