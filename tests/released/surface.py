"""The names that programs rely on, as lines `KIND NAME`. `surface.txt` has those of all releases. Run this in `tests/`:

    python3 -m released.surface add CHECKOUT PROGRAM RUSTDOC   adds the names of a release
    python3 -m released.surface library RUSTDOC                fails if the libraries lack a released item

RUSTDOC is the folder that `cargo doc --no-deps -p registrar-formats -p registrar-codecs` writes.
`tests/released/test_released_surface.py` checks the other kinds.
"""
import json
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

RELEASED = Path(__file__).with_name("surface.txt")
LIBRARIES = ("registrar_formats", "registrar_codecs")
VARIABLE = r"(?:REGISTRAR|SCHEMA_REGISTRY|OTEL|SOURCE)_[A-Z0-9_]*[A-Z0-9]"


def released(*kinds: str) -> set[str]:
    return {line for line in RELEASED.read_text().splitlines() if line.split(" ")[0] in kinds}


def commands(program: str, *words: str) -> Iterator[str]:
    """The commands below `words`, their flags, and the variables and properties that their help names."""
    text = subprocess.check_output([program, *words, "--help"], text=True, env={})
    name = " ".join(("registrar", *words))
    yield f"command {name}"
    for flags in re.findall(r"^ {2,6}((?:-\w, )?--[\w-]+)", text, re.M):
        yield from (f"flag {name} {flag}" for flag in flags.split(", "))
    yield from (f"variable {name}" for name in re.findall(rf"\b{VARIABLE}\b(?![_*])", text))
    yield from (f"property {name}" for name in re.findall(r"\[(?:Confluent: )?([a-z]+(?:\.[a-z]+)+)\]", text))
    listed = re.search(r"^Commands:\n(.*?)\n\n", text, re.M | re.S)
    groups = re.search(r"^More commands.*?\n(.*?)\n\n", text, re.M | re.S)
    grouped = re.findall(r" ([a-z][\w-]*)", groups[1] if groups else "")
    for command in re.findall(r"^  ([a-z][\w-]*)", listed[1] if listed else "", re.M) + grouped:
        if command != "help":
            yield from commands(program, *words, command)


def variables(checkout: Path) -> Iterator[str]:
    """The variables that the code of the program and the functions declares, or has as string literals."""
    for pattern in ("cli/src/**/*.rs", "shared/*/src/**/*.rs", "functions/*/src/**/*.rs"):
        for file in checkout.glob(pattern):
            code = "" if file.name == "tests.rs" else re.split(r"#\[cfg\(test\)\]\s*mod \w+ \{", file.read_text())[0]
            yield from (f"variable {name}" for name in re.findall(f'"({VARIABLE})"', code))
            yield from (f"variable {name}" for name in re.findall(f"^    ({VARIABLE}): ", code, re.M))


def api(openapi: str) -> Iterator[str]:
    """Routes, their query parameters, and error codes."""
    document = json.loads(openapi)
    for path, methods in document["paths"].items():
        for method, operation in methods.items():
            route = f"{method.upper()} {re.sub(r'{[^}]*}', '{}', path)}"
            yield f"route {route}"
            yield from (f"query {route} {one['name']}" for one in operation.get("parameters", []) if one.get("in") == "query")
    for codes in re.findall(r'"error_code":\s*\{\s*"enum":\s*\[([^]]*)\]', openapi):
        yield from (f"error {code}" for code in re.findall(r"\d+", codes))


def templates(checkout: Path) -> Iterator[str]:
    """Parameters and outputs of the templates and of the Terraform module."""
    for file in [checkout / "template.yaml", *checkout.glob("infra/*.yaml")]:
        for section, text in re.findall(r"^(Parameter|Output)s:\n(.*?)(?=^\w|\Z)", file.read_text(), re.M | re.S):
            yield from (f"{section.lower()} {file.relative_to(checkout)} {name}" for name in re.findall(r"^  (\w+):", text, re.M))
    for file in checkout.glob("infra/terraform/*.tf"):
        for block, name in re.findall(r'^(variable|output) "(\w+)"', file.read_text(), re.M):
            yield f"{'parameter' if block == 'variable' else 'output'} infra/terraform {name}"


def library(rustdoc: Path) -> Iterator[str]:
    """Public items with their variants, fields, constants and own methods."""
    for page in (page for name in LIBRARIES for page in (rustdoc / name).rglob("*.*.html")):
        text = page.read_text()
        if 'http-equiv="refresh"' in text:
            continue
        item = "::".join((*page.parent.relative_to(rustdoc).parts, page.name.split(".")[1]))
        yield f"item {item}"
        own = re.split(r'id="(?:trait-implementations|synthetic-implementations|implementors|deref-methods)', text)[0]
        members = re.findall(r'id="(?:variant|structfield|method|tymethod|associatedconstant)\.([\w.]+)"', own)
        yield from (f"item {item}::{member.replace('.field.', '::')}" for member in members)


def add(checkout: Path, program: str, rustdoc: Path) -> None:
    openapi = next(checkout.glob("docs/**/openapi.json")).read_text()
    names = {*commands(program), *variables(checkout), *api(openapi), *templates(checkout), *library(rustdoc)}
    RELEASED.write_text("".join(f"{name}\n" for name in sorted(names.union(RELEASED.read_text().splitlines()))))


def main() -> int:
    match sys.argv[1:]:
        case ["add", checkout, program, rustdoc]:
            add(Path(checkout), program, Path(rustdoc))
            return 0
        case ["library", rustdoc]:
            missing = sorted(released("item") - set(library(Path(rustdoc))))
            print(*missing, f"{len(released('item'))} released items of the libraries, {len(missing)} missing", sep="\n")
            return int(bool(missing))
        case _:
            print(__doc__, file=sys.stderr)
            return 2


if __name__ == "__main__":
    sys.exit(main())
