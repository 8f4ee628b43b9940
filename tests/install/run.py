"""`tests/run packages -k release_packages`. The argument is the folder with the programs of tests/requirements/install.txt."""
import os
import subprocess
import sys
from pathlib import Path

os.environ["AWS_DEFAULT_REGION"] = "us-east-1"
sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from install import artefacts, settings, terraform_parsed
from serve.checks import Checks
from serve.paths import ROOT


def main():
    checks, tools = Checks(), Path(sys.argv[1])
    checks.run(lambda: settings.run(checks), lambda: terraform_parsed.run(checks, tools), lambda: artefacts.run(checks))
    checks.equal(subprocess.call([tools / "kubernetes-validate", "--strict", ROOT / "infra/container/kubernetes.yaml"]), 0, "the manifest")
    checks.finish("install")


if __name__ == "__main__":
    main()
