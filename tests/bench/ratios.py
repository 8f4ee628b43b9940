"""Compares the CPU time and the peak memory of two builds of registrar in one run: `docs/reference/performance.md`.

The new build is REGISTRAR_BIN, or the release build. Both use default settings and a data folder, and take turns. Each part starts servers
of its own. A wrong response fails the run, and no ratio does.
"""
import argparse
import contextlib
import functools
import itertools
import json
import os
import shutil
import tempfile
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import NamedTuple

import histories
import large_tree
import real
from access.callers import CONNECTIONS, compare, fill
from real_schemas import read_all
from speed import rows
from speed.sample import drawn, generator, sample
from speed.servers import Program
from timed_registry import TimedRegistry

from bench import machine
from serve.paths import TARGET
from serve.process import binary

ROUNDS, REPEATS = 10, 5


class Row(NamedTuple):
    """What is measured, the state of the caches, and the CPU milliseconds of each build."""
    title: str
    cache: str
    new: float
    old: float


@dataclass(frozen=True)
class Part:
    """The two servers of one part of the run, which it starts if it needs them."""
    new: Program
    old: Program
    schemas: Path
    shrink: int

    def size(self, count: int) -> int:
        return max(2, count // self.shrink)

    def start(self) -> list[TimedRegistry]:
        registries = []
        for server in self.new, self.old:
            server.restart()
            assert server.address and server.pid
            registries.append(TimedRegistry(server.label, server.address, server.pid))
        return registries

    def start_with_subjects(self, count: int) -> list[str]:
        """Starts both servers over copies of one folder, which the old build has filled. Returns each subject's name and id."""
        self.old.restart()
        keys = fill(self.old, count)
        self.old.stop()
        shutil.copytree(self.old.folder, self.new.folder)
        self.start()
        return keys

    def load(self, request: rows.Request, keys_of_sample: Callable[[], list[str]]) -> tuple[float, float]:
        """Returns the median CPU milliseconds of a request for the new and the old build."""
        def take(server: Program) -> float:
            return sample(server, request, keys_of_sample(), "once", CONNECTIONS)["cpu_us"] / 1000

        found = compare(lambda: take(self.new), lambda: take(self.old), REPEATS)
        return found.cost, found.base


def real_schemas(format_name: str, part: Part) -> Iterator[Row]:
    schemas = [schema for schema in read_all(part.schemas) if schema.format == format_name]
    for (title, kind), (new, old) in real.measure(part.start(), schemas, part.size(ROUNDS)).items():
        request, cache = real.KINDS[kind]
        yield Row(f"{title}: {request}", cache, new.mean, old.mean)


def transitive(part: Part) -> Iterator[Row]:
    versions = part.size(200)
    new, old = histories.measure(part.start(), read_all(part.schemas), "shoes.avro", versions)
    yield Row(f"transitive check, {versions} versions of shoes.avro", "new text", new.warm, old.warm)
    yield Row("the first such check", "cold", new.first, old.first)


def by_id(part: Part) -> Iterator[Row]:
    request, keys = rows.READS["by-id"], part.start_with_subjects(part.size(100_000))
    for server in part.new, part.old:
        sample(server, request, keys, "once", CONNECTIONS)
    yield Row(f"schema by id, {len(keys):,} subjects", "warm", *part.load(request, lambda: drawn(keys, part.size(20_000))))


def small_check(part: Part) -> Iterator[Row]:
    keys, names = part.start_with_subjects(part.size(1_000)), rows.names()
    costs = part.load(rows.NEW_CHECK, lambda: rows.with_new_texts(drawn(keys, part.size(5_000)), names))
    yield Row(f"small Avro check with a logical type, {len(keys):,} subjects", "new text", *costs)


def git_history(part: Part) -> Iterator[Row]:
    """Each commit adds an optional field, and so does the edit that is checked. The time includes that of Git."""
    folder, commits = part.new.folder, part.size(300)
    folder.mkdir()
    large_tree.seconds(folder, "git", "init -b main")
    added = [{"name": f"note_{number}", "type": ["null", "string"], "default": None} for number in range(commits + 1)]
    for count, fields in enumerate(itertools.accumulate([field] for field in added)):
        (folder / "order.avsc").write_text(json.dumps({"type": "record", "name": "Order", "fields": fields}, indent=2))
        if count < commits:
            large_tree.commit(folder)

    def take(server: Program) -> float:
        return large_tree.seconds(folder, server.path, "check --git main .") * 1000

    found = compare(lambda: take(part.new), lambda: take(part.old), REPEATS)
    yield Row(f"check --git after {commits} Avro commits", "new process", found.cost, found.base)


PARTS: dict[str, Callable[[Part], Iterator[Row]]] = {
    **{name.lower(): functools.partial(real_schemas, name) for name in ("AVRO", "JSON", "PROTOBUF")},
    "transitive": transitive,
    "by-id": by_id,
    "small-check": small_check,
    "git": git_history,
}


def run_part(name: str, options: argparse.Namespace) -> None:
    # Not the system's temporary folder: it is often in memory, where a sync costs nothing.
    with tempfile.TemporaryDirectory(dir=TARGET) as work, contextlib.ExitStack() as cleanup:
        new, old = Program("new", os.path.abspath(binary()), Path(work, "new")), Program("old", options.against, Path(work, "old"))
        cleanup.callback(new.stop)
        cleanup.callback(old.stop)
        for row in PARTS[name](Part(new, old, options.schemas, options.shrink)):
            peaks = " | ".join(f"{server.serve.memory()[1]:.0f}" if server.serve else "" for server in (new, old))
            print(f"| {row.title} | {row.cache} | {row.new:.3f} | {row.old:.3f} | {row.new / row.old:.2f} | {peaks} |", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("schemas", type=Path, help="the folder of real schemas")
    parser.add_argument("--against", required=True, metavar="OLD_PROGRAM", type=os.path.abspath, help="the build to compare with")
    parser.add_argument("--only", nargs="+", choices=PARTS, default=list(PARTS), help="run only these parts")
    parser.add_argument("--shrink", type=int, default=1, metavar="N", help="divide all sizes by N, for a trial")
    options = parser.parse_args()
    if {"by-id", "small-check"} & set(options.only):
        generator()
    TARGET.mkdir(exist_ok=True)

    print(f"{machine()}.{' A trial with smaller sizes.' if options.shrink > 1 else ''}\n")
    print("| | cache | new, CPU ms | old, CPU ms | ratio | new, peak MB | old, peak MB |\n|---|---|---:|---:|---:|---:|---:|")
    for name in options.only:
        run_part(name, options)


if __name__ == "__main__":
    main()
