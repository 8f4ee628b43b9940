"""The manual's commands print what it shows."""
import sys

import pytest

from docs.sessions import has_commands
from serve.paths import ROOT

PAGES = [str(page.relative_to(ROOT)) for page in sorted(ROOT.glob("docs/**/*.md")) if has_commands(page)]


@pytest.mark.parametrize("page", PAGES)
def test_page(command, page):
    command(sys.executable, "tests/docs/sessions.py", page)


def test_readme(script):
    script("clients/readme.py")


def test_commands_outside_sessions(command):
    assert PAGES
    command(sys.executable, "tests/docs/mentions.py")
