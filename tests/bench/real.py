"""Compares the CPU time of registries for real schemas: `docs/reference/performance.md`.

Each registry listens on loopback and is empty. A round registers every schema again, reads it by its id, checks a harmless edit, and
registers another one. Each edit has a new text, so no cache has its response. The registries take turns. A figure is the median of the
second half of the rounds, so that a JVM is warm. Only schemas whose edits every registry accepts count.
"""
import argparse
import functools
import statistics
from collections import defaultdict
from pathlib import Path
from typing import NamedTuple

from real_schemas import FORMATS, Schema, read_all
from timed_registry import TimedRegistry

# The requests of a round in their order, each with its title and the state of the cache. A new version outdates the cached response
# to a registration in its subject, and makes the server confirm the one by id with a read.
KINDS = {
    "existing": ("register an existing schema", "cold"),
    "id": ("schema by id", "warm"),
    "check": ("check a new text", "new text"),
    "version": ("register a new version", "new text"),
}


class Cost(NamedTuple):
    """The CPU milliseconds of a request, over the schemas of one format."""
    mean: float
    slowest: float


def accepts(registry: TimedRegistry, kind: str, schema: Schema, round_number: int) -> bool:
    if kind == "id":
        return registry.read_by_id(schema.subject)
    if kind == "check":
        return registry.check(schema.subject, schema.body(2 * round_number + 1), "latest")
    return registry.register(schema.subject, schema.body(0 if kind == "existing" else 2 * round_number + 2))


def accepted_by_all(registries: list[TimedRegistry], schemas: list[Schema]) -> list[Schema]:
    for registry in registries:
        registry.reconnect()
        schemas = [schema for schema in schemas if all(accepts(registry, kind, schema, 0) for kind in KINDS)]
    return schemas


def cost_of(registry: TimedRegistry, kind: str, schemas: list[Schema], round_number: int) -> Cost:
    registry.reconnect()
    times = [registry.milliseconds(functools.partial(accepts, registry, kind, schema, round_number), f"{kind} for {schema.subject}")
             for schema in schemas]
    return Cost(statistics.mean(times), max(times))


def measure(registries: list[TimedRegistry], schemas: list[Schema], rounds: int) -> dict[tuple[str, str], list[Cost]]:
    """Returns the cost for each registry, by the description of a format's schemas and the kind of request."""
    accepted = accepted_by_all(registries, schemas)
    if not accepted:
        raise SystemExit("no schema is accepted by every registry")
    by_format = {title: [schema for schema in accepted if schema.format == name] for name, title in FORMATS.items()}
    groups = {f"{title}, {len(group)} files": group for title, group in by_format.items() if group}

    samples: dict[tuple[str, str], list[list[Cost]]] = defaultdict(list)
    for round_number in range(1, rounds + 1):
        for title, group in groups.items():
            for kind in KINDS:
                samples[title, kind].append([cost_of(registry, kind, group, round_number) for registry in registries])
    return {row: [median_of(costs) for costs in zip(*each[rounds // 2:], strict=True)] for row, each in samples.items()}


def median_of(costs: tuple[Cost, ...]) -> Cost:
    return Cost(statistics.median(cost.mean for cost in costs), statistics.median(cost.slowest for cost in costs))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("schemas", type=Path, help="the folder of real schemas")
    parser.add_argument("rounds", type=int)
    parser.add_argument("registries", nargs="+", type=TimedRegistry.parse, metavar="NAME:PORT:PID")
    options = parser.parse_args()

    print("CPU milliseconds a request: mean (slowest schema)")
    for (title, kind), costs in measure(options.registries, read_all(options.schemas), options.rounds).items():
        cells = [f"{registry.name} {cost.mean:.2f} ({cost.slowest:.1f})" for registry, cost in zip(options.registries, costs, strict=True)]
        request, cache = KINDS[kind]
        print(f"{title:24}{request:30}{cache:10}" + "".join(f"{cell:30}" for cell in cells).rstrip())


if __name__ == "__main__":
    main()
