"""Which folders make a suite, and which files make the default and the quick run. Paths start in tests/."""
from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple


class Suite(NamedTuple):
    about: str
    folders: str


# Suites with long single tests come first, so that no processor is idle at the end of a run.
SUITES = {
    "rust": Suite("the Rust tests: each crate, the conformance cases and the simulations", "rust"),
    "lint": Suite("the linters, the type checker and the repository's own rules", "lint tidy requirements"),
    "aws": Suite("the templates and the functions, against imitations of AWS", "conformance emulator deploy lambda front"),
    "browser": Suite("the web UI in Chromium", "browser"),
    "packages": Suite("the packages, the image, the Helm chart, the Terraform module and the libraries", "install kubernetes"),
    "clients": Suite("other people's clients and tools", "clients sso buf codecs"),
    "bench": Suite("the cost tables and the instruction counts", "bench"),
    "program": Suite("the server, the commands and the manual's examples, from outside",
                     "serve cli docs metrics messages transfer released integration runner"),
}

# These need only Rust, a C compiler, Git and Python.
DEFAULT = """rust lint/test_rustfmt.py tidy deploy/test_templates.py lambda/test_packed_functions.py conformance/test_ministack.py
    clients/python serve/test_durability.py cli""".split()
QUICK = """rust/test_programs.py::test_conformance rust/test_programs.py::test_crate rust/test_programs.py::test_doctests
    lint/test_rustfmt.py lint/test_linters.py tidy""".split()

# The tools of whole folders. A file or a test names further ones with the marker `needs`.
NEEDS = {
    "clients/advice": ["java-generator", "java-avro-7.9.5"],
    "clients/gateway": ["python-ministack", "go-confluent", "sam-build"],
    "docs": ["curl"],
    "emulator": ["python-ministack", "python-awscli", "sam-build"],
    "integration": ["curl"],
    "transfer": ["jq"],
}
# The further tools of the long tests in these folders.
LONG_NEEDS = {
    "clients/advice": ["java-rules-7.7.0"],
    "clients/gateway": ["curl", "node-clients", "go-client", "java-client", "java-avro-7.9.5", "java-rules-7.7.0", "rust-client"],
}
# These tests start Rust test programs or pack the functions, so they need the build even if REGISTRAR_BIN names the program.
NEED_OWN_BUILD = "rust conformance emulator lambda bench clients/serializers clients/gateway".split()
# These tests read or collect the other test files.
READ_TEST_FILES = "lint tidy requirements runner/test_long_run.py runner/test_suites.py".split()


def folders(names: Iterable[str]) -> list[str]:
    """Returns the folders of these suites, in the order of a run."""
    return [folder for name, suite in SUITES.items() if name in names for folder in suite.folders.split()]


def is_within(path: str, places: Iterable[str]) -> bool:
    """Returns whether a file, a folder or a test's id is one of these places, or inside one."""
    return any(f"{path.partition('::')[0].rstrip('/')}/".startswith(f"{place}/") for place in places)


def needs_build(paths: Iterable[str], is_program_given: bool) -> bool:
    if is_program_given:
        return any(is_within(path, NEED_OWN_BUILD) or any(is_within(own, [path]) for own in NEED_OWN_BUILD) for path in paths)
    return not all(is_within(path, folders(["lint"])) for path in paths)
