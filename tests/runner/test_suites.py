"""The suites of this repository reach every test, and the map names them."""
import ast
import re
import subprocess
import tomllib

import pytest

from runner import suites, tools
from runner.checkout import listed_files
from runner.places import ROOT, TESTS

MEMBERS = tomllib.loads((ROOT / "Cargo.toml").read_text())["workspace"]["members"]


@pytest.fixture(scope="module")
def files():
    """The files below tests/, with paths that start there."""
    return [name.removeprefix("tests/") for name in listed_files() if name.startswith("tests/")]


@pytest.fixture(scope="module")
def newer_files(files):
    exempt = (TESTS / "lint/exempt.txt").read_text().splitlines()
    return {name: (TESTS / name).read_text() for name in files if name.endswith(".py") and f"tests/{name}" not in exempt}


def is_test_file(name):
    return re.fullmatch(r"(.*/)?test_\w+\.py", name)


def needed_tools(text):
    calls = [node for node in ast.walk(ast.parse(text)) if isinstance(node, ast.Call) and getattr(node.func, "attr", "") == "needs"]
    return [argument.value for call in calls for argument in call.args if isinstance(argument, ast.Constant)]


@pytest.mark.needs("git-checkout")
def test_each_test_file_is_in_one_suite(files):
    folders = suites.folders(suites.SUITES)
    assert [name for name in files if is_test_file(name) and sum(suites.is_within(name, [folder]) for folder in folders) != 1] == []


@pytest.mark.needs("git-checkout")
def test_the_tables_and_markers_name_only_what_exists(newer_files):
    paths = [*suites.folders(suites.SUITES), *suites.DEFAULT, *suites.QUICK, *suites.NEEDS, *suites.LONG_NEEDS, *suites.NEED_OWN_BUILD]
    assert [path for path in paths if not (TESTS / path.partition("::")[0]).exists()] == []

    named = [*suites.NEEDS.values(), *suites.LONG_NEEDS.values(), *map(needed_tools, newer_files.values())]
    assert {tool for some in named for tool in some} <= tools.TOOLS.keys()


@pytest.mark.needs("git-checkout")
def test_the_default_run_needs_only_rust_git_and_python(newer_files):
    needed = {tool for name, text in newer_files.items() if suites.is_within(name, suites.DEFAULT) for tool in needed_tools(text)}
    of_long_tests = {"arm64", "python-checkov"}
    assert needed - of_long_tests == {"git", "git-checkout", "linux", "python-ministack", "rustfmt", "sam-build"}
    assert not any(suites.is_within(path, suites.NEEDS) for path in suites.DEFAULT)


@pytest.mark.needs("git-checkout")
def test_newer_files_patch_no_path_and_import_no_test_file(newer_files):
    patch, test_import = r"sys\.path\b", r"^\s*(from|import) ([\w.]+\.)?(test_\w+|conftest)\b"
    assert [name for name, text in newer_files.items() if re.search(f"{patch}|{test_import}", text, re.M)] == []


@pytest.mark.needs("git-checkout")
def test_the_map_names_each_folder_and_suite(files):
    page = (TESTS / "README.md").read_text()
    names = {name.split("/")[0] + "/" for name in files if "/" in name} | suites.SUITES.keys()
    assert [name for name in names if f"`{name}`" not in page] == []


def test_a_script_gets_the_names_of_the_suites():
    assert subprocess.check_output([TESTS / "run", "--list"], text=True).split() == list(suites.SUITES)


def test_cargo_run_at_the_root_has_one_default_program():
    # With a second default in any member, Cargo refuses the README's first command.
    packages = [tomllib.loads((ROOT / member / "Cargo.toml").read_text())["package"] for member in MEMBERS]
    assert [package["default-run"] for package in packages if "default-run" in package] == ["registrar"]


def test_a_download_with_another_checksum_is_refused(tmp_path):
    folder, pins = tmp_path / "jars", tmp_path / "jars.sha256"
    folder.mkdir()
    (folder / "a.jar").write_text("first")
    pins.write_bytes(subprocess.check_output(["sha256sum", "a.jar"], cwd=folder))
    tools.check_sums(folder, pins)
    (folder / "a.jar").write_text("second")
    with pytest.raises(tools.Unpinned, match=r"a\.jar"):
        tools.check_sums(folder, pins)
