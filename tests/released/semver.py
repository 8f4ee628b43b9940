"""Compares the public libraries with the last release, using cargo-semver-checks: `semver.py WORK_FOLDER`.

The tool could build each library by itself, but it would compile the dependencies once for each, and ignore our lock file. So it is given
rustdoc's JSON, which one command writes for all of them.
"""
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
LAST_RELEASE = "8aaf0e44"
PUBLIC = ["formats", "codecs", "serializers", "local"]
# The tool does not follow a re-export into another crate.
REEXPORTED = ["api", "client", "model", "net"]
# Some checks need the private items, for example to tell whether a user could write a struct literal.
RUSTDOC = "-Z unstable-options --output-format json --document-private-items --document-hidden-items --cap-lints allow"


def write_rustdoc(checkout: Path, target: Path, destination: Path) -> None:
    env = os.environ | {"RUSTC_BOOTSTRAP": "1", "RUSTDOCFLAGS": RUSTDOC, "CARGO_TARGET_DIR": str(target)}
    packages = [f"--package=registrar-{name}" for name in PUBLIC + REEXPORTED]
    # Both checkouts share the dependencies. Cargo goes by the times of files, so it would share our own crates, too.
    for command in (["clean", "--workspace"], ["doc", "--no-deps", "--lib", "--all-features", *packages]):
        subprocess.run(["cargo", *command, "--locked", "--quiet"], cwd=checkout, env=env, check=True)
    shutil.move(target / "doc", destination)


def is_compatible(name: str, folder: Path) -> bool:
    print(f"== registrar-{name}", flush=True)
    # Before 1.0, the version numbers would permit any break.
    return subprocess.call(["cargo", "semver-checks", "--release-type", "minor", "--baseline-rustdoc", folder / f"old/registrar_{name}.json",
                            "--current-rustdoc", folder / f"new/registrar_{name}.json"]) == 0


def main(target: Path) -> int:
    with tempfile.TemporaryDirectory() as temporary:
        folder = Path(temporary)
        archive = subprocess.check_output(["git", "archive", "--prefix=release/", LAST_RELEASE], cwd=ROOT)
        subprocess.run(["tar", "-x", "-C", folder], input=archive, check=True)
        write_rustdoc(folder / "release", target, folder / "old")
        write_rustdoc(ROOT, target, folder / "new")
        broken = [name for name in PUBLIC + REEXPORTED if not is_compatible(name, folder)]
    print(f"not compatible with {LAST_RELEASE}: {', '.join(broken) or 'none'}")
    return int(bool(broken))


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1]).resolve()))
