"""Every REGISTRAR_* variable that the product or its deployment names is declared in shared/settings."""
import re
from collections.abc import Callable, Iterator

from rust_source import before_tests

DECLARATIONS = "shared/settings/src/declared/"
DECLARATION = re.compile(r"^    (REGISTRAR_\w+): ", re.M)
NAME = re.compile(r"REGISTRAR_[A-Z0-9_]*[A-Z0-9]\b")
# Generated pages name the variable with which their test writes them.
OF_TESTS = {"REGISTRAR_WRITE_DOCS"}
SOURCE = re.compile(r"(cli|functions|shared)/.*\.rs$|template\.yaml$|infra/(?!release/).*\.(yaml|tf)$")


def check(files: list[str], text_of: Callable[[str], str], is_test: Callable[[str], bool]) -> Iterator[tuple[str, str]]:
    """Yields the place and the text of each problem."""
    declared = {name for file in files if file.startswith(DECLARATIONS) for name in DECLARATION.findall(text_of(file))}
    if not declared:
        yield DECLARATIONS, "no setting found by tests/tidy/setting_names.py"
    for file in files:
        if not SOURCE.match(file) or is_test(file):
            continue
        for number, line in before_tests(text_of(file)):
            for name in sorted(set(NAME.findall(line)) - declared - OF_TESTS):
                yield f"{file}:{number}", f"{name} is not declared in {DECLARATIONS}"
