"""Compares the CPU time of registries for a transitive check after a long history of harmless edits: `docs/reference/performance.md`.

Each registry listens on loopback, and they take turns. Every check has a new text. The first one meets cold caches of the stored versions,
and is printed in brackets. The figure before it is the median of the others.
"""
import argparse
import functools
import statistics
from pathlib import Path
from typing import NamedTuple

from real_schemas import Schema, read_all, with_imports
from timed_registry import TimedRegistry

CHECKS = 10
LEVEL = "BACKWARD_TRANSITIVE"


class Cost(NamedTuple):
    """The CPU milliseconds of a check."""
    first: float
    warm: float


def register_history(registry: TimedRegistry, subject: str, files: list[Schema], versions: int, level: str) -> None:
    """Registers edits of the last of the `files`, after the others, which are its imports."""
    *imports, schema = files
    registry.reconnect()
    for imported in imports:
        registry.require(registry.register(imported.subject, imported.body(0)), imported.subject)
    registry.require(registry.set_level(subject, "NONE"), "the level NONE")
    for edit in range(1, versions + 1):
        registry.require(registry.register(subject, schema.body(edit)), f"version {edit} of {subject}")
    registry.require(registry.set_level(subject, level), f"the level {level}")


def measure(registries: list[TimedRegistry], schemas: list[Schema], name: str, versions: int, level: str = LEVEL) -> list[Cost]:
    """Returns the cost for each registry. `name` is that of one of the `schemas`."""
    files = with_imports([schema for schema in schemas if schema.subject == name], schemas)
    if not files:
        raise SystemExit(f"the folder has no schema {name}")
    subject = f"history-{name}-{versions}-{level}"
    for registry in registries:
        register_history(registry, subject, files, versions, level)

    def check(registry: TimedRegistry, edit: int) -> float:
        registry.reconnect()
        return registry.milliseconds(functools.partial(registry.check, subject, files[-1].body(edit)), f"a harmless edit of {name}")

    turns = [[check(registry, versions + 1 + number) for registry in registries] for number in range(CHECKS)]
    return [Cost(times[0], statistics.median(times[1:])) for times in zip(*turns, strict=True)]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("schemas", type=Path, help="the folder of real schemas")
    parser.add_argument("name", help="a file's name, such as shoes.avro; for Protobuf, its import path")
    parser.add_argument("versions", type=int)
    parser.add_argument("registries", nargs="+", type=TimedRegistry.parse, metavar="NAME:PORT:PID")
    parser.add_argument("--level", default=LEVEL, help=f"default {LEVEL}")
    options = parser.parse_args()

    costs = measure(options.registries, read_all(options.schemas), options.name, options.versions, options.level)
    cells = [f"{registry.name} {cost.warm:.1f} ({cost.first:.1f})" for registry, cost in zip(options.registries, costs, strict=True)]
    print(f"{options.name}, {options.versions} versions, {options.level}, CPU milliseconds:", ", ".join(cells))


if __name__ == "__main__":
    main()
