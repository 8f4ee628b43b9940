"""The server controls access, and survives a full disk and hostile input."""
import pytest

from runner.environment import is_long


@pytest.mark.needs("curl")
@pytest.mark.parametrize("path", [f"serve/access/{name}.py" for name in ("tls", "credentials", "commands", "audit", "pages")])
def test_access_control(script, path):
    script(path)


def test_full_disk(script):
    script("serve/durability/disk.py")


@pytest.mark.timed
def test_hostile_input(script):
    script("serve/hostile/run.py", *([] if is_long() else ["--untimed", "wrong types", "numbers", "paths", "framing"]))
