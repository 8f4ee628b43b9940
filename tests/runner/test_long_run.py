"""`tests/run --long` goes on with what has not passed, and an edit of the manual repeats only its readers."""
import pytest

from runner.checkout import MANUAL, tree_hashes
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
    "docs/README.md": "first",
}


def test_a_long_run_repeats_only_what_a_change_can_affect(repository):
    def tests_of_a_run():
        printed = repository.run("--long").stdout
        return {name.removeprefix("test_") for name in repository.outcomes()}, printed

    for name, text in TESTS.items():
        repository.write(name, text)
    everything, printed = tests_of_a_run()
    assert len(everything) == 6 and "1 tests of --long are left: tests/cli/test_scripts.py (1)" in printed, printed

    repository.write("target/mended", "")
    tests, printed = tests_of_a_run()
    assert tests == {"flaky"} and DONE in printed

    repository.write("docs/README.md", "second")
    tests, printed = tests_of_a_run()
    assert tests == {"marked", "script[cli/reader.py]", "page"} and DONE in printed
    assert repository.cargo_commands().count("install") == 1

    repository.write("docs/reference/openapi.json", "{}")
    assert tests_of_a_run()[0] == everything
    assert repository.cargo_commands().count("install") == 2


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

    repository.write("code", "first")
    repository.write("README.md", "first")
    first = record()
    first.note({"good": True, "flaky": True, "bad": False})
    first.note({"flaky": False})
    repository.write("README.md", "second")
    first.note({"during an edit of the manual": True})
    repository.write("code", "second")
    first.note({"during a change": True})
    assert record().passed() == {}

    repository.write("code", "first")
    repository.write("README.md", "first")
    assert record().passed() == {"good": True, "during an edit of the manual": False}


@pytest.mark.parametrize(("name", "is_manual"), [
    ("CHANGELOG.md", True), ("docs/guides/ci.md", True), ("docs/images/ui/dark.png", True), ("tests/bench/results/speed.json", True),
    ("docs/reference/openapi.json", False), ("tests/spec/rest-api.md", False), ("examples/shop/produce.py", False),
])
def test_only_pages_images_and_figures_are_the_manual(name, is_manual):
    assert bool(MANUAL.fullmatch(name)) == is_manual
