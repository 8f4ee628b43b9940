"""Checks of the licences, the workflows, and the workspaces that no other test builds."""
import pytest

from runner.places import ROOT


def test_licences(command):
    command("cargo-deny", "--locked", "--log-level", "warn", "check", "--hide-inclusion-graph", "licenses", "bans", "sources", installs=True)


@pytest.mark.needs("go")
def test_workflows(command):
    workflows = sorted([*ROOT.glob(".github/workflows/*.yml"), *ROOT.glob("infra/release/*.yml")])
    command("go", "run", "github.com/rhysd/actionlint/cmd/actionlint@v1.7.12", *workflows, env={"CGO_ENABLED": "0"}, installs=True)


@pytest.mark.parametrize("name", ["formats", "server"])
def test_the_lock_file_of_libfuzzer_is_current(command, name):
    command("cargo", "tree", "--locked", "--depth=0", f"--manifest-path=tests/fuzz/libfuzzer_{name}/Cargo.toml", installs=True)


@pytest.mark.long
@pytest.mark.timeout(0)
def test_the_targets_of_libfuzzer_compile(command):
    """They are not linked, which would take a C++ compiler."""
    command("cargo", "check", "--locked", "--quiet", "--bins", "--no-default-features",
            "--manifest-path=tests/fuzz/libfuzzer_formats/Cargo.toml", installs=True)
