"""The web UI works in Chromium."""
import pytest

pytestmark = [pytest.mark.timed, pytest.mark.needs("chromium", "node-browser", "curl")]


@pytest.mark.parametrize("parts", [
    "tour mouse defences",
    pytest.param("events hostile keyboard scriptless issuer", marks=pytest.mark.long),
    pytest.param("large", marks=pytest.mark.long),
])
def test_browser(script, parts):
    script("browser/run.py", *parts.split())
