"""The manual is built as a site with search, and a broken link fails that build."""
import contextlib
import os
import re
import signal
import subprocess
import sys
import time
import urllib.request

import pytest

from serve.paths import ROOT, TARGET
from serve.ports import reserved_address

pytestmark = [pytest.mark.needs("mdbook"), pytest.mark.reads_docs]

BUILD = [sys.executable, ROOT / "infra/manual/build.py", "--mdbook", TARGET / "mdbook/bin/mdbook"]


def build(root, site):
    return subprocess.run([*BUILD, "--root", root, "--site", site], capture_output=True, text=True)


@pytest.fixture
def small(tmp_path):
    """A repository with a small manual, whose contents list two pages against the alphabet."""
    root = tmp_path / "clone"
    (root / "docs").mkdir(parents=True)
    (root / "tests").mkdir()
    # mdBook refuses settings for pages that do not exist.
    (root / "docs/internals").mkdir()
    (root / "docs/internals/architecture.md").write_text("# Architecture\n")
    (root / "tests/README.md").write_text("# Tests\n")
    links = "[A part](A.md#steps), [B](B.md), [A](A.md), [tests](../tests/README.md), [architecture](internals/architecture.md)"
    (root / "docs/README.md").write_text(f"# Manual\n\n## Start\n\n{links}.\n")
    (root / "docs" / "A.md").write_text("# Apples\n\n## Steps\n\n<!-- test: unseen -->\nRun it.\n")
    (root / "docs" / "B.md").write_text("# Bananas\n\n")
    return root


def test_the_manual_is_built_and_its_pages_can_be_searched(tmp_path):
    done = build(ROOT, tmp_path)

    assert done.returncode == 0 and "WARN" not in done.stderr, done.stdout + done.stderr
    (index,) = tmp_path.glob("searchindex*.js")
    indexed = set(re.findall(r'"([\w/-]+)\.html#', index.read_text()))
    pages = {str(page.relative_to(ROOT / "docs").with_suffix("")).replace("README", "index") for page in ROOT.glob("docs/**/*.md")}
    assert "start/tutorial" in pages and pages - indexed == {"internals/architecture"}


def test_the_pages_have_the_order_of_the_contents_and_no_hidden_steps(small, tmp_path):
    assert build(small, tmp_path / "site").returncode == 0

    assert re.findall(r'href="(\w)\.html"', (tmp_path / "site/toc.html").read_text()) == ["B", "A"]
    assert "unseen" not in (tmp_path / "site/A.html").read_text()


@pytest.mark.parametrize(("page", "text", "problem"), [
    ("B.md", "[gone](gone.md)", "B.html: gone.html does not exist"),
    ("B.md", "[gone](A.md#gone)", "B.html: A.html#gone names no section"),
    ("B.md", "[gone](#gone)", "B.html: #gone names no section"),
    ("B.md", "[gone](../gone.py)", "B.html: repository/gone.py.txt does not exist"),
    ("B.md", "![gone](gone.png)", "B.html: gone.png does not exist"),
    ("B.md", "![far](https://example.com/far.png)", "B.html: https://example.com/far.png is loaded from another host"),
    ("C.md", "", "C.md: docs/README.md does not list it"),
])
def test_a_fault_fails_the_build(small, tmp_path, page, text, problem):
    (small / "docs" / page).write_text(f"# Title\n\n{text}\n")

    done = build(small, tmp_path / "site")

    assert done.returncode == 1 and f"{problem}\n" in done.stdout, done.stdout + done.stderr


def test_a_folder_with_other_files_is_not_replaced(small):
    assert build(small, small / "docs").returncode == 2
    assert (small / "docs" / "A.md").exists()


def test_the_preview_shows_an_edit(small, tmp_path):
    address = reserved_address()

    def shows(text, seconds=120):
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline:
            with contextlib.suppress(OSError), urllib.request.urlopen(f"http://{address}/B.html") as response:
                if text in response.read().decode():
                    return True
            time.sleep(0.1)
        return False

    command = [*BUILD, "--root", small, "--preview", "--port", address.partition(":")[2]]
    with subprocess.Popen(command, env=os.environ | {"TMPDIR": str(tmp_path)}, start_new_session=True) as preview:
        try:
            assert shows("Bananas")
            # mdBook begins to watch its files only after it has begun to serve them, so the edit is repeated.
            for attempt in range(60):
                (small / "docs" / "B.md").write_text(f"# Cherries {attempt}\n")
                if shows("Cherries", seconds=3):
                    return
            pytest.fail("the preview does not show the edit")
        finally:
            os.killpg(preview.pid, signal.SIGKILL)
