"""Finds Rust tests that Cargo would silently never run.

A crate without tests says `test = false`, since each test program takes time to compile and link. Its first test must remove that line.
"""
import re
import tomllib
from collections.abc import Iterator
from pathlib import Path
from typing import Any

TEST = re.compile(r"^\s*#\[(\w+::)*test\b", re.M)
FENCE = re.compile(r"//[/!] ```(.*)")
# The integration tests of a crate are one program, or two.
TEST_PROGRAMS = {"it", "durability"}


def targets(crate: Path) -> Iterator[tuple[str, dict[str, Any], list[Path]]]:
    """Yields the name, the section of the manifest and the source files of the library and of each program."""
    manifest = tomllib.loads((crate / "Cargo.toml").read_text())
    sections = {program["name"]: program for program in manifest.get("bin", [])}
    main, others = crate / "src/main.rs", list(crate.glob("src/bin/*.rs"))
    modules = [path for path in crate.glob("src/**/*.rs") if path not in (main, *others)]

    has_library = (crate / "src/lib.rs").exists()
    if has_library:
        yield "the library", manifest.get("lib", {}), modules
    if main.exists():
        own: dict[str, Any] = next((section for name, section in sections.items() if name not in [path.stem for path in others]), {})
        yield "the program", own, [main] if has_library else [main, *modules]
    for path in others:
        yield f"the program {path.stem}", sections.get(path.stem, {}), [path]


def switched_off(crate: Path) -> Iterator[str]:
    for name, section, files in targets(crate):
        source = "\n".join(path.read_text() for path in files)
        has_tests = bool(TEST.search(source))
        if has_tests and not section.get("test", True):
            yield f"the unit tests of {name} never run; remove `test = false`"
        if not has_tests and section.get("test", True):
            yield f"{name} has no unit test; add `test = false`, so that no empty test program is built"

        # Every second fence opens a block, and rustdoc does not run one that is marked as text.
        if not section.get("doctest", True) and set(FENCE.findall(source)[::2]) - {"text"}:
            yield f"the examples in the comments of {name} never run; remove `doctest = false`"


def is_declared(path: Path) -> bool:
    module = path.parent if path.name == "mod.rs" else path.with_suffix("")
    parents = [*(module.parent / name for name in ("lib.rs", "main.rs", "mod.rs")), module.parent.with_suffix(".rs")]
    return any(parent.exists() and f"mod {module.name};" in parent.read_text() for parent in parents)


def unreachable(crate: Path) -> Iterator[str]:
    for path in [*crate.glob("tests/*.rs"), *crate.glob("tests/*/main.rs")]:
        if path.parent.name not in TEST_PROGRAMS:
            yield f"{path.relative_to(crate)} would be a test program of its own; make it a module of tests/it/main.rs"

    for path in sorted(path for folder in ("src", "tests") for path in crate.glob(f"{folder}/**/*.rs")):
        is_root = path.name in ("lib.rs", "main.rs") or path.parent.name in ("bin", "tests")
        if not is_root and TEST.search(path.read_text()) and not is_declared(path):
            yield f"the tests of {path.relative_to(crate)} never run; declare the file with `mod`"


def problems(crate: Path) -> list[str]:
    return [*switched_off(crate), *unreachable(crate)]
