"""Checks that each promised Python has a wheel of every pin, on each promised system: `pins.py`. It asks the index, and installs nothing."""
import os
import subprocess
import sys
import tempfile
from pathlib import Path

from runner.places import ROOT, VENV
from runner.tools import interpreters, pip_options

PLATFORMS = ("x86_64-manylinux_2_34", "aarch64-manylinux_2_34", "aarch64-apple-darwin")
# uv has its own list of authorities, which lacks that of a company's proxy.
SETTINGS = {"MACOSX_DEPLOYMENT_TARGET": "15.0", "UV_SYSTEM_CERTS": "true"}


def problem(requirements: Path, minor: int, platform: str) -> str:
    with tempfile.TemporaryDirectory() as empty:
        target = ["--python", sys.executable, "--python-version", f"3.{minor}", "--python-platform", platform, "--target", empty]
        options = ["--dry-run", "--quiet", *target, *pip_options("darwin" in platform)]
        command = [f"{VENV}/lint/bin/uv", "pip", "install", *options, "-r", str(requirements)]
        done = subprocess.run(command, env=SETTINGS | dict(os.environ), capture_output=True, text=True)
    return f"{requirements.name}, Python 3.{minor}, {platform}: {done.stderr}" if done.returncode else ""


def main() -> int:
    files = sorted((ROOT / "tests/requirements").glob("*.txt"))
    versions = {file: interpreters.FOR_EMULATOR if file.stem == "ministack" else interpreters.FOR_TESTS for file in files}
    results = [problem(file, minor, platform) for file in files for minor in versions[file] for platform in PLATFORMS]

    problems = [result for result in results if result]
    print(*problems, f"{len(results)} combinations of file, Python and system; {len(problems)} cannot be installed", sep="\n")
    return int(bool(problems) or not results)


if __name__ == "__main__":
    sys.exit(main())
