"""sessions.py follows only the steps that it can see. These tests find the steps of a guide that it would miss."""
import re

import pytest

from docs.sessions import HIDDEN, STEP, command_of, steps_of
from serve.paths import ROOT

GUIDES = sorted([*ROOT.glob("docs/guides/*.md"), *ROOT.glob("docs/start/*.md")])
FENCED = re.compile(r"^ *```(\w*)\n(.*?)^ *```", re.S | re.M)
# A session has no broker and no AWS Glue.
NEEDS_MORE_THAN_A_SESSION = re.compile(r"kcat |kafka-console-consumer |--from-glue ")


def blocks_that_never_run(page):
    """Commands of registrar outside `console` blocks, and TOML that no `test:` comment takes as its input."""
    for language, block in FENCED.findall(HIDDEN.sub("", page.read_text())):
        has_command = language in ("", "sh", "bash", "shell") and re.search(r"(?<![\w/])registrar [a-z]", block)
        if (has_command or language == "toml") and not NEEDS_MORE_THAN_A_SESSION.search(block):
            yield block


def tables_only_in_prose(page):
    """Tables of TOML that a sentence names before a block has added them. A name in capitals is a placeholder."""
    text = page.read_text()
    for found in re.finditer(r"`(\[[a-z]+(\.[a-z]+)*\])`", text):
        if found[1] not in text[:found.start()].splitlines():
            yield found[1]


def changes_without_lint(page):
    """Changes that the page shows as harmless, but never gives to `lint`, as the reader's CI may."""
    steps = steps_of(page)
    commands = "\n".join(map(command_of, steps))
    for step in steps:
        command = command_of(step)
        is_shown_check = step.re is STEP and command.startswith("registrar check ")
        if is_shown_check and ": compatible" in step[2] and "warning" not in step[2]:
            if command.replace("check", "lint", 1) not in commands:
                yield command


@pytest.mark.parametrize("missed_steps", [blocks_that_never_run, tables_only_in_prose, changes_without_lint])
def test_the_sessions_follow_each_step_of_the_guides(missed_steps):
    assert GUIDES
    assert [(page.name, step) for page in GUIDES for step in missed_steps(page)] == [], missed_steps.__doc__


@pytest.mark.parametrize(("missed_steps", "text"), [
    (blocks_that_never_run, "```sh\nregistrar import --from $OLD\n```\n"),
    (blocks_that_never_run, "```toml\nroots = []\n```\n"),
    (tables_only_in_prose, "Add `[environments.production]`.\n\n```toml\n[environments.production]\n```\n"),
    (changes_without_lint, "```console\n$ registrar check b.proto --against a.proto\nb.proto: compatible (FULL)\n```\n"),
])
def test_a_missed_step_is_found(tmp_path, missed_steps, text):
    page = tmp_path / "page"
    page.write_text(text)

    assert len(list(missed_steps(page))) == 1
