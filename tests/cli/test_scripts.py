"""The commands connect to a registry, and handle schemas."""
import pytest


@pytest.mark.needs("git")
@pytest.mark.parametrize("path", ["cli/connections.py", "cli/schemas.py"])
def test_script(script, path):
    script(path)
