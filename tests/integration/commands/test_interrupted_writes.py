"""Each command that writes files is killed at each of its writes, and each write fails as on a full disk.

Afterwards each file is the whole old or the whole new one, a folder is whole or refused as unfinished, success means a whole result, and
the same command completes the work. The default run takes a seeded sample of the writes, and a long run takes all.
"""
import json
import os
import random
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

import pytest

from runner.environment import is_long
from serve.process import Serve, binary, clean_env
from support.made_up import MADE_UP_AWS
from support.registry import Registry, record, reference

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="left out: the writes are interrupted with LD_PRELOAD")

SAMPLE = 6
NEVER = 1_000_000
MONEY = 'syntax = "proto3"; package shop; message Money { int64 units = 1; %s }'
INVOICE = 'syntax = "proto3"; package shop; import "shop/money.proto"; message Invoice { Money total = 1; %s }'
Files = dict[str, bytes | None]


class Case(NamedTuple):
    """Commands have the placeholders OLD, NEW and EMPTY for registries, and SOURCES for a folder with a backup and a bundle."""
    command: str
    before: tuple[str, ...] = ()
    # A command that reads the whole folder, and the words with which it refuses an unfinished one.
    readers: tuple[str, ...] = ()
    unfinished: str = ""


READ_EXPORT = ("import --from-folder out --dry-run --state SOURCES/state --url EMPTY", "apply out --dry-run --url EMPTY")
OLD_EXPORT = ("export --folder out --url OLD",)
CASES = {
    "a first export": Case("export --folder out --url NEW", (), READ_EXPORT, "is unfinished"),
    "a replacing export": Case("export --folder out --replace --url NEW", OLD_EXPORT, READ_EXPORT, "is unfinished"),
    "an export of a selection": Case("export --folder out --replace --only *-value --only money --url NEW", OLD_EXPORT, READ_EXPORT, "is unfinished"),
    "a bundle": Case("export --bundle all.jsonl --url NEW", ("export --bundle all.jsonl --url OLD",)),
    "a first pull": Case("pull * --to out --url NEW"),
    "a replacing pull": Case("pull * --to out --replace --url NEW", ("pull * --to out --url OLD",)),
    "a pull into a project": Case("pull * --to out --replace --url NEW", ("pull * --to out --url OLD", "init")),
    "a descriptor set": Case("pull invoices-value --descriptor-set set.pb --replace --url NEW", ("pull invoices-value --descriptor-set set.pb --url OLD",)),
    "a first init": Case("init", ("pull orders-value --to out --url NEW",)),
    "an init after two pulls": Case("init", ("pull o* --to one --url NEW", "pull i* --to two --url NEW")),
    "a fix": Case("check next.avsc --against first.avsc --fix"),
    "a backup": Case("backup --data SOURCES/backup out", (), ("verify --data out",), "has not ended"),
    "a restore": Case("restore SOURCES/backup --data out --first-id 5000", (), ("verify --data out",), "has not ended"),
    "an import": Case("import --from-bundle SOURCES/all.jsonl --url EMPTY"),
    "a cursor": Case("watch --cursor-file cursor --from oldest --once --url NEW"),
    "the man pages": Case("man out"),
}


def fill(registry: Registry, is_new: bool) -> None:
    """The new registry has further subjects and versions, and lacks a subject of the old one."""
    def proto(subject: str, text: str, *references: object) -> None:
        registry.do("POST", f"/subjects/{subject}/versions", {"schemaType": "PROTOBUF", "schema": text, "references": references})

    registry.do("PUT", "/config", {"compatibility": "NONE"})
    registry.register("orders-value", record("Order", "int"))
    proto("money", MONEY % "")
    proto("invoices-value", INVOICE % "", reference("shop/money.proto", "money"))
    if not is_new:
        registry.register("retired-value", record("Retired"))
        return
    registry.register("orders-value", record("Order", "long"))
    registry.register("views-value", {"type": "object", "title": "View"}, schemaType="JSON")
    proto("money", MONEY % "string currency = 2;")
    proto("invoices-value", INVOICE % "string note = 2;", reference("shop/money.proto", "money", 2))


class Lab:
    def __init__(self, sources: Path, old: Serve, new: Serve) -> None:
        self.sources, self.shim = sources, sources / "interrupt.so"
        self.names = {"OLD": old.url, "NEW": new.url, "SOURCES": str(sources)}

    def run(self, command: str, folder: Path, **env: str) -> subprocess.CompletedProcess[str]:
        for name, value in self.names.items():
            command = command.replace(name, value)
        return subprocess.run([os.path.abspath(binary()), *command.split()], cwd=folder, capture_output=True, text=True, timeout=300,
                              env=clean_env(MADE_UP_AWS | {"HOME": str(self.sources)} | env))

    def must(self, command: str, folder: Path) -> None:
        done = self.run(command, folder)
        assert done.returncode == 0, done

    def interrupted(self, command: str, folder: Path, blow: str, number: int) -> tuple[subprocess.CompletedProcess[str], list[str]]:
        """Returns the ended command, and the names of the calls with which it has changed files."""
        log = self.sources / "calls"
        log.write_text("")
        done = self.run(command, folder, LD_PRELOAD=str(self.shim), INTERRUPT_LOG=str(log), INTERRUPT_BY=blow, INTERRUPT_AT=str(number))
        return done, log.read_text().split()


@pytest.fixture(scope="module")
def lab(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Lab]:
    sources = tmp_path_factory.mktemp("sources")
    with (Serve("--listen", "127.0.0.1:0", "--in-memory") as old,
          Serve("--listen", "127.0.0.1:0", "--data", str(sources / "data"), env={"REGISTRAR_CHANGES": "true"}) as new):
        fill(Registry(old.url), is_new=False)
        fill(Registry(new.url), is_new=True)
        made = Lab(sources, old, new)
        subprocess.run(["cc", "-shared", "-fPIC", "-o", made.shim, Path(__file__).with_name("interrupt.c"), "-ldl"], check=True)
        made.must("backup --data data backup", sources)
        made.must("export --bundle all.jsonl --url NEW", sources)
        yield made


def files_in(folder: Path) -> Files:
    """Returns the content of each file, and None for each folder. A database counts as present, since it records times."""
    def content(path: Path) -> bytes | None:
        return None if path.is_dir() else b"" if path.name in ("items.db", "lock") else path.read_bytes()

    return {str(path.relative_to(folder)): content(path) for path in folder.rglob("*") if not path.name.endswith(("-wal", "-shm"))}


def is_scaffolding(name: str) -> bool:
    """Returns whether a file belongs to unfinished work, and is no part of any result."""
    return Path(name).name.startswith((".registrar-", "registrar-import.json", "items.db-journal", "export-unfinished.json", "restoring"))


def only_files(files: Files) -> Files:
    return {name: content for name, content in files.items() if content is not None and not is_scaffolding(name)}


def check_remains(lab: Lab, case: Case, folder: Path, old: Files, new: Files) -> bool:
    """Checks what an interrupted command has left, and returns whether its work is done."""
    left = files_in(folder)
    for name in only_files(left | old):
        assert left.get(name) in (old.get(name), new.get(name)), f"{name} is neither the old nor the new file"

    is_done = only_files(left) == only_files(new)
    for reader in case.readers if only_files(left) != only_files(old) else ():
        read = lab.run(reader, folder)
        is_refused = read.returncode != 0 and case.unfinished in read.stderr
        assert is_refused or (is_done and read.returncode == 0), read
        is_done &= not is_refused
    return is_done


@pytest.mark.parametrize("blow", ["kill", "full"])
@pytest.mark.parametrize("name", CASES)
def test_an_interrupted_command_leaves_whole_files_and_can_be_repeated(lab: Lab, tmp_path: Path, name: str, blow: str) -> None:
    case, start, work = CASES[name], tmp_path / "start", tmp_path / "work"
    (start / ".git").mkdir(parents=True)
    (start / ".git/HEAD").write_text("ref: refs/heads/main\n")
    if name == "a fix":
        (start / "first.avsc").write_text(json.dumps(record("Order", "int")))
        (start / "next.avsc").write_text(json.dumps(record("Order", "int", ["null", "int"])))
    for command in case.before:
        lab.must(command, start)
    old = files_in(start)

    def trial(number: int) -> Iterator[tuple[subprocess.CompletedProcess[str], list[str]]]:
        shutil.rmtree(work, ignore_errors=True)
        shutil.copytree(start, work)
        with Serve("--listen", "127.0.0.1:0", "--in-memory") as empty:
            lab.names["EMPTY"] = empty.url
            yield lab.interrupted(case.command, work, blow, number)

    ((undisturbed, calls),) = trial(NEVER)
    new = files_in(work)
    assert undisturbed.returncode == 0 and {"open", "fsync"} <= set(calls), undisturbed

    numbers = list(range(1, len(calls) + 1))
    if not is_long() or name == "the man pages":
        numbers = sorted(random.Random(f"{name} {blow}").sample(numbers, min(len(numbers), SAMPLE)))
    for number in numbers:
        for struck, _ in trial(number):
            print(f"{blow} at call {number} of {len(calls)}, {calls[number - 1]}: exit {struck.returncode} {struck.stderr}")
            assert struck.returncode == -9 if blow == "kill" else struck.returncode in (0, 1, 6), struck
            is_done = check_remains(lab, case, work, old, new)
            assert is_done or struck.returncode != 0, "success is reported for a part"
            assert blow == "kill" or not list(work.rglob(".registrar-*")), "a temporary file stays"

            # A command that has done its work may refuse to do it again, as it does without an interruption.
            repeated = lab.run(case.command, work)
            assert repeated.returncode == 0 or is_done, repeated
            assert files_in(work) == new
