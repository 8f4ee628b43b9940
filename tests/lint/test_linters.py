"""The usual linter of each language finds nothing, and neither does its type checker."""
import pytest

from lint import linters
from runner.places import ROOT


@pytest.mark.timeout(0)
@pytest.mark.needs("clippy")
def test_clippy(command):
    """Lints are warnings in the workspace, so that a build never stops on one."""
    command("cargo", "clippy", "--locked", "--workspace", "--lib", "--bins", "--tests", "--examples", "--", "-D", "warnings", installs=True)


@pytest.mark.needs("git-checkout")
@pytest.mark.parametrize("language", [pytest.param(language, marks=pytest.mark.needs(tool)) for language, tool in (
    ("python", "python-lint"), ("shell", "shellcheck"), ("javascript", "node-lint"))])
def test_linter(command, language):
    names = linters.files(language)
    assert names
    for words in linters.commands(language, names):
        command(*words)


def test_each_exempt_file_exists():
    lines = (ROOT / "tests/lint/exempt.txt").read_text().splitlines()
    assert [name for name in lines if not name.startswith("#") and not (ROOT / name).is_file()] == []


@pytest.mark.needs("git-checkout")
def test_new_files_are_linted_and_old_ones_are_not():
    assert "tests/lint/linters.py" in linters.files("python") and "tests/tidy/tidy.py" not in linters.files("python")
    assert "tests/run" in linters.files("shell") and "infra/release/program.sh" not in linters.files("shell")
    assert "tests/lint/eslint.config.mjs" in linters.files("javascript")
    assert linters.is_test("tests/conftest.py") and not linters.is_test("infra/new.py") and not linters.is_test("tests/runner/tools.py")


@pytest.mark.needs("git-checkout")
def test_the_types_of_the_web_ui_s_new_scripts_are_checked():
    _, compiler = linters.commands("javascript", linters.files("javascript"))
    assert "shared/pages/assets/editor.js" in compiler and "shared/pages/assets/script.js" not in compiler
