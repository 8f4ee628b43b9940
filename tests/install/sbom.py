"""Checks the files that infra/release/sbom.sh has written into a folder: `sbom.py FOLDER`.

It is no stage of tests/run, since cargo-cyclonedx takes minutes to compile. The release workflow runs it.
"""
import json
import sys
import tomllib
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from serve.checks import Checks
from serve.paths import ROOT

PROGRAMS = ["registrar", "registrar-changes", "registrar-codec", "registrar-read", "registrar-ui", "registrar-write"]


def main():
    checks = Checks()
    locked = {(one["name"], one["version"]) for one in tomllib.loads((ROOT / "Cargo.lock").read_text())["package"]}
    for program in PROGRAMS:
        document = json.loads(Path(sys.argv[1], program + ".cdx.json").read_text())
        crates = {(one["name"], one["version"]) for one in document["components"]}
        checks.equal((document["bomFormat"], document["metadata"]["component"]["name"]), ("CycloneDX", program), program + " has its file")
        checks.equal(crates - locked, set(), "its %d crates are those of the lock file" % len(crates))
        checks.equal({"registrar-store", "aws-sdk-dynamodb", "ring"} - {name for name, _ in crates}, set(), "indirect crates are among them")
    checks.finish("sbom")


if __name__ == "__main__":
    main()
