"""The Rust code is formatted."""
import pytest


@pytest.mark.needs("rustfmt")
@pytest.mark.parametrize("selection", ["--all", "--manifest-path=tests/clients/rust/Cargo.toml"])
def test_rustfmt(command, selection):
    command("cargo", "fmt", "--check", selection)
