"""The program, its packages, its image and the Terraform module can be used."""
import os

import pytest

from runner.places import TARGET, VENV


def test_container_image(script):
    script("install/image.py")


@pytest.mark.long
@pytest.mark.timeout(0)
def test_cargo_run(command):
    """As in the README, without the flags that select a package or a program."""
    assert "registrar serve" in command("cargo", "run", "--", "serve", "--help", installs=True)


@pytest.mark.long
@pytest.mark.reads_docs
@pytest.mark.needs("python-install")
def test_release_packages(script):
    script("install/run.py", VENV / "install/bin")


@pytest.mark.long
@pytest.mark.needs("terraform")
def test_terraform(script):
    env = {"PATH": f"{TARGET}/terraform/bin{os.pathsep}{os.environ['PATH']}", "CHECKPOINT_DISABLE": "1"}
    script("install/terraform_applied.py", f"-plugin-dir={TARGET}/terraform/plugins", env=env)
