"""`tests/run --long` goes on with what has not passed, and an edit of a test file or the manual repeats only its readers."""
import ast
import re
from pathlib import Path

import pytest

from runner.checkout import MANUAL, TEST_FILE, listed_files, tree_hashes
from runner.places import ROOT
from runner.plugin.doc_readers import imported_names
from runner.record import Record, narrowing

DONE = "All tests of --long have passed"
TESTS = {
    "tests/cli/test_scripts.py": """
        import os, pytest
        def test_code(): assert os.environ["REGISTRAR_BIN"].endswith("installed/bin/registrar")
        def test_flaky(): assert os.path.exists("target/mended")
        @pytest.mark.reads_docs
        def test_marked(): pass
        @pytest.mark.parametrize("path", ["cli/reader.py", "cli/other.py"])
        def test_script(script, path): script(path)
    """,
    "tests/cli/reader.py": "import pages",
    "tests/cli/pages.py": "open('docs/README.md')",
    "tests/cli/other.py": '"""See docs/README.md for more."""',
    "tests/sso/test_page.py": "def test_page(): open('docs/README.md')",
    "tests/tidy/test_files.py": "def test_sizes(): pass",
    "docs/README.md": "first",
}


def test_a_long_run_repeats_only_what_a_change_can_affect(repository):
    def tests_of_a_run():
        printed = repository.run("--long").stdout
        return {name.removeprefix("test_") for name in repository.outcomes()}, printed

    for name, text in TESTS.items():
        repository.write(name, text)
    everything, printed = tests_of_a_run()
    assert len(everything) == 7 and "1 tests of --long are left: tests/cli/test_scripts.py (1)" in printed, printed

    repository.write("target/mended", "")
    tests, printed = tests_of_a_run()
    assert tests == {"flaky"} and DONE in printed

    repository.write("docs/README.md", "second")
    tests, printed = tests_of_a_run()
    assert tests == {"marked", "script[cli/reader.py]", "page"} and DONE in printed
    assert repository.cargo_commands().count("install") == 1

    repository.write("tests/sso/test_page.py", "def test_page(): pass")
    tests, printed = tests_of_a_run()
    assert tests == {"page", "sizes"} and DONE in printed
    assert repository.cargo_commands().count("install") == 1

    repository.write("tests/cli/other.py", "")
    assert tests_of_a_run()[0] == everything

    repository.write("docs/reference/openapi.json", "{}")
    assert tests_of_a_run()[0] == everything
    assert repository.cargo_commands().count("install") == 3


def test_the_parts_have_each_test_once_also_when_they_are_resumed(repository):
    repository.write("tests/cli/test_scripts.py", "import pytest\n@pytest.mark.parametrize('n', range(5))\ndef test_n(n): pass")
    seen = []
    for part in ("1/2", "1/2", "2/2"):
        printed = repository.run("--long", "--part", part).stdout
        seen.append([name[-2] for name in repository.outcomes()])
    assert seen == [["0", "2", "4"], [], ["1", "3"]] and DONE in printed


def test_a_timed_test_runs_after_all_others(repository):
    repository.write("tests/cli/test_scripts.py", "import pytest\n@pytest.mark.timed\ndef test_timed(): pass\ndef test_other(): pass")
    repository.run("--long")
    assert list(repository.outcomes()) == ["test_other", "test_timed"]


def test_a_narrowed_run_is_not_recorded(repository):
    repository.write("tests/cli/test_scripts.py", "def test_one(): pass")
    assert "not recorded, because REGISTRAR_CASES is set" in repository.run("--long", REGISTRAR_CASES="rg-").stdout
    assert not (repository.root / "target/test-logs/passed").exists()
    assert narrowing({"REGISTRAR_CASES": "rg-", "REGISTRAR_SHARED": "x", "CI": "true"}) == ["REGISTRAR_CASES"]


def test_a_test_has_passed_only_on_the_tree_that_it_saw(repository, tmp_path):
    def record():
        return Record(repository.root, tmp_path, tree_hashes(repository.root))

    def write(text, *names):
        for name in names:
            repository.write(name, text)

    one, other = "tests/cli/test_scripts.py", "tests/bench/test_scripts.py"
    write("first", "code", "README.md", one, other, "tests/bench/instructions.json")
    first = record()
    first.note({f"{one}::good": True, f"{one}::flaky": True, f"{one}::bad": False, f"{other}::good": True})
    first.note({f"{one}::flaky": False})
    write("second", "tests/bench/instructions.json")
    first.note({f"{other}::during an edit of its values": True})
    assert record().passed() == {f"{one}::good": True}

    write("second", "README.md")
    first.note({f"{one}::during an edit of the manual": True})
    write("second", "code")
    first.note({f"{one}::during a change": True})
    assert record().passed() == {}

    write("first", "code", "README.md", "tests/bench/instructions.json")
    assert record().passed() == {f"{one}::good": True, f"{other}::good": True, f"{one}::during an edit of the manual": False}


@pytest.mark.needs("git-checkout")
def test_nothing_imports_a_test_file():
    """Otherwise an edit of that file would change tests that a long run does not repeat."""
    trees = {name: ast.parse((ROOT / name).read_text()) for name in listed_files() if re.fullmatch(r"tests/.+\.py", name)}
    stems = {Path(name).stem for name in trees if TEST_FILE.fullmatch(name)}
    assert "test_long_run" in stems
    assert [name for name, tree in trees.items() if any(stems & set(module.split(".")) for module in imported_names(tree))] == []


@pytest.mark.parametrize(("name", "is_manual"), [
    ("CHANGELOG.md", True), ("docs/guides/ci.md", True), ("docs/images/ui/dark.png", True), ("tests/bench/results/speed.json", True),
    ("docs/reference/openapi.json", False), ("tests/spec/rest-api.md", False), ("examples/shop/produce.py", False),
])
def test_only_pages_images_and_figures_are_the_manual(name, is_manual):
    assert bool(MANUAL.fullmatch(name)) == is_manual
