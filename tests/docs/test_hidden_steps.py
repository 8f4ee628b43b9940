"""A page must work for a reader, who does not see its `<!-- test: … -->` steps.

A hidden step may save a file that the page shows and names, start a server, wait, or assert. Every other step counts as an assertion, so
the page must print the same without it.
"""
import re
from pathlib import Path

import pytest

from docs.sessions import HIDDEN, STEP, check, command_of, has_commands, steps_of
from serve.paths import ROOT

PAGES = [page for page in [ROOT / "README.md", *sorted(ROOT.glob("docs/**/*.md"))] if has_commands(page)]
SAVE = re.compile(r"cat >>? (\S+)")
# A server may have settings in front. The stand-ins replace programs that a test cannot run, such as systemctl.
SERVER = re.compile(r"[^;&|]+ &|(\.|source) \S*stand-ins\.sh")
WAIT = re.compile(r"until [^;]+; do sleep [\d.]+; done|sleep [\d.]+|wait( \S+)?")
WRITES = re.compile(r"(?<![2&])>(?! ?/dev/null|&)|\btee |-X ?(POST|PUT|DELETE)|registrar (register|push|apply|import|delete|undelete|tag)\b")


def saved_file(step):
    found = SAVE.fullmatch(step[1])
    return found[1] if found and step[2] is not None else None


def is_assertion(step):
    return step.re is HIDDEN and not (saved_file(step) or SERVER.fullmatch(step[1]) or WAIT.fullmatch(step[1]))


def files_saved_without_a_name(page):
    """Files that a hidden step saves, although the section has not told the reader their name."""
    text = page.read_text()
    for step in HIDDEN.finditer(text):
        section = HIDDEN.sub("", text[:step.start()]).rpartition("\n## ")[2]
        if saved_file(step) and Path(saved_file(step)).name not in section:
            yield step[1]


def waits_that_write(page):
    """Waits that also write a file or change a registry."""
    return [step[1] for step in HIDDEN.finditer(page.read_text()) if WAIT.fullmatch(step[1]) and WRITES.search(step[1])]


def files_that_only_the_test_has(page):
    """Files of tests/docs/files that a visible command uses."""
    commands = "\n".join(command_of(step) for step in steps_of(page) if step.re is STEP)
    return [file.name for file in (Path(__file__).parent / "files" / page.stem).glob("*") if file.name in commands]


def works_without_assertions(page):
    steps = steps_of(page)
    last_visible = max((step.start() for step in steps if step.re is STEP), default=0)
    if not any(is_assertion(step) and step.start() < last_visible for step in steps):
        return True

    # The README starts its server with cargo, which a session does not run.
    before = ["registrar serve &"] if page == ROOT / "README.md" else []
    _, wrong = check(page, False, before, keep=lambda step: not is_assertion(step))
    return wrong == 0


@pytest.mark.parametrize("page", PAGES, ids=lambda page: str(page.relative_to(ROOT)))
def test_a_page_needs_nothing_that_its_reader_cannot_see(page):
    for hidden_help in (files_saved_without_a_name, waits_that_write, files_that_only_the_test_has):
        assert list(hidden_help(page)) == [], hidden_help.__doc__

    assert works_without_assertions(page), "a hidden step prepares a visible command; show that step to the reader"


@pytest.mark.parametrize(("hidden", "visible"), [
    ("echo 1 > count", "$ cat count\n1"),
    ("export COUNT=1", "$ echo $COUNT\n1"),
    ("echo '\"int\"' | registrar register counts - --type avro", "$ registrar subjects\ncounts"),
])
def test_a_hidden_step_that_prepares_a_visible_command_is_found(tmp_path, hidden, visible):
    page = tmp_path / "page"
    start = "```console\n$ registrar serve --in-memory &\n…\n$ export SCHEMA_REGISTRY_URL=http://127.0.0.1:8081\n```\n"
    page.write_text(f"{start}<!-- test: {hidden} -->\n```console\n{visible}\n```\n")

    assert check(page, False)[1] == 0
    assert not works_without_assertions(page)


@pytest.mark.parametrize(("hidden_help", "name", "text"), [
    (files_saved_without_a_name, "page", "Save `a.avsc`.\n\n## Next\n\nHere is a schema:\n\n<!-- test: cat > a.avsc -->\n```json\n1\n```\n"),
    (waits_that_write, "page", "<!-- test: until registrar push; do sleep 1; done -->\n"),
    (files_that_only_the_test_has, "serve", "```console\n$ cat stand-ins.sh\n```\n"),
])
def test_other_hidden_help_is_found(tmp_path, hidden_help, name, text):
    page = tmp_path / name
    page.write_text(text)

    assert len(list(hidden_help(page))) == 1
