"""The pinned packages can be installed on each promised Python and system."""
import pytest


@pytest.mark.long
@pytest.mark.needs("python-lint")
def test_each_pin_has_a_wheel(script):
    script("requirements/pins.py", installs=True)
