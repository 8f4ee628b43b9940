"""SQLite without a registry, through Python's `sqlite3`, over a copy of the items that the server wrote (`docs/internals/storage.md`)."""
import contextlib
import itertools
import os
import random
import shutil
import sqlite3
import tempfile
import time
from pathlib import Path

from bench import say
from speed.sample import medians

ITEM = "SELECT attributes FROM items WHERE pk = ? AND sk = ?"
RANGE = "SELECT sk, attributes FROM items WHERE pk = ?1 AND sk >= ?2 AND sk < ?2 || '~'"
# The commits of one sample.
COMMITS = 32


def measure(folder, keys, options):
    """Returns figures for reads and writes. The server of the folder must be stopped."""
    if not (folder / "items.db").exists():
        say("SQLite alone is left out: the folder has no items.db")
        return []
    with copy_of(folder) as database:
        return [*reads(database, keys, options), *writes(database, len(keys), options)]


@contextlib.contextmanager
def copy_of(folder):
    with tempfile.TemporaryDirectory(dir=folder.parent) as work:
        for path in folder.glob("items.db*"):
            with open(shutil.copy(path, work), "rb") as file:
                os.fsync(file.fileno())
        with contextlib.closing(sqlite3.connect(Path(work) / "items.db")) as database:
            database.executescript("PRAGMA journal_mode=WAL; PRAGMA synchronous=FULL")
            yield database


@contextlib.contextmanager
def timed(samples, operations):
    began, cpu = time.perf_counter(), time.process_time()
    yield
    samples.append({"per_second": operations / (time.perf_counter() - began),
                    "cpu_us": (time.process_time() - cpu) * 1e6 / operations})


def statements(key):
    """Returns the statements that read the items of each kind of request."""
    name, number, guid = key.split()
    subject = "./S/bench-%s-value" % name
    schema, head, version = (ITEM, ("./I/" + number, "#")), (ITEM, (subject, "!")), (ITEM, (subject, "V#0000000001"))
    return {"a statement without a table (Python's share)": [("SELECT ? = ?", (subject, "!"))],
            "by id: schema": [schema],
            "by guid: guid, schema": [(RANGE, ("G/" + guid, "")), schema],
            "latest, version, check: head, version": [head, version],
            "lookup, already there: head, lookup, version": [head, (RANGE, (subject, "L#")), version]}


def reads(database, keys, options):
    found = {}
    for _ in range(options.repeats):
        drawn = [statements(key) for key in random.choices(keys, k=2000)]
        for what in drawn[0]:
            with timed(found.setdefault(what, []), len(drawn)):
                read(database, (statement for each in drawn for statement in each[what]))
        with timed(found.setdefault("list of all subjects: directory", []), 1):
            read(database, [(RANGE, ("./D/%d" % part, "=")) for part in range(4)])
    return [{"what": what, **medians(samples)} for what, samples in found.items()]


def read(database, queries):
    cursor = database.cursor()
    for text, values in queries:
        if not cursor.execute(text, values).fetchall():
            raise SystemExit("items.db has no item at %r" % (values,))


def writes(database, subjects, options):
    """Inserts the server's items again, in its order, each beside its original. A commit has one subject for each connection."""
    each = round(database.execute("SELECT count(*) FROM items").fetchone()[0] / subjects)
    needed = each * COMMITS * options.repeats * sum(options.connections)
    items = database.execute("SELECT pk, sk, attributes FROM items ORDER BY rowid LIMIT ?", (needed,)).fetchall()
    copies = ((pk, "%s+%d" % (sk, turn), attributes) for turn in itertools.count() for pk, sk, attributes in items)
    for group in options.connections:
        samples = []
        for _ in range(options.repeats):
            commits = [list(itertools.islice(copies, each * group)) for _ in range(COMMITS)]
            with timed(samples, COMMITS * group):
                for commit in commits:
                    database.executemany("INSERT INTO items VALUES (?, ?, ?)", commit)
                    database.commit()
        yield {"what": "new subject: %d items, %d a sync" % (each, group), **medians(samples)}
