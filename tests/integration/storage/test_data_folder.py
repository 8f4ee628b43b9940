"""A data folder has exact counts and a complete search after a crash, a restore or an upgrade, and only its owner can read it."""
import contextlib
import itertools
import json
import os
import shutil
import sqlite3
import subprocess
import threading

import pytest

from serve.derived import wrong_counts, wrong_search
from serve.http_client import Http
from serve.paths import ROOT
from serve.process import Serve, binary, clean_env

FIRST_FORMAT = ROOT / "shared/embedded/tests/fixtures/0.1.0"


@contextlib.contextmanager
def killed(data, env=None):
    """Yields a client of a server that ends with kill -9. `has_scanned` tells whether its start has read the whole folder."""
    log = data.with_suffix(".log")
    with log.open("w") as file, Serve("--listen", "127.0.0.1:0", "--data", data, log=file, env={"RUST_LOG": "info", **(env or {})}) as server:
        wire = Http(server.url)
        wire.has_scanned = any(words in log.read_text() for words in ("counting subjects", "search hints"))
        yield wire


def run(*arguments):
    return subprocess.run([binary(), *arguments], env=clean_env(), check=True, capture_output=True, text=True, timeout=60).stdout


def register(wire, number):
    schema = json.dumps({"type": "record", "name": "Order", "fields": [{"name": f"f{number}", "type": "int"}]})
    assert wire.post(f"/subjects/s{number}/versions", {"schema": schema}).status == 200


def edit(data, script):
    with contextlib.closing(sqlite3.connect(data / "items.db")) as database:
        database.executescript(script)


def assert_exact(data, has_scanned):
    """After the start that `has_scanned` is about, and after another one, which reads only a few items."""
    for expected in (has_scanned, False):
        with killed(data) as wire:
            assert (wrong_counts(wire), wrong_search(wire), wire.has_scanned) == ([], [], expected)
    assert json.loads(run("verify", "--data", data, "--output", "json"))["searchHints"]["missing"] == 0


@pytest.fixture
def data(tmp_path):
    """The folder of a server that was killed right after its last answer."""
    with killed(tmp_path / "data") as wire:
        for number in range(20):
            register(wire, number)
        assert wire.delete("/subjects/s0").status == 200
    return tmp_path / "data"


@pytest.fixture
def usual_umask():
    before = os.umask(0o022)
    yield
    os.umask(before)


def test_a_crash_needs_no_scan(data):
    assert_exact(data, has_scanned=False)


def test_a_backup_beside_a_writer_is_exact(data, tmp_path):
    done = threading.Event()

    def write(wire):
        for number in itertools.takewhile(lambda _: not done.is_set(), itertools.count(100)):
            register(wire, number)

    with killed(data) as wire:
        writer = threading.Thread(target=write, args=[wire])
        writer.start()
        try:
            run("backup", "--data", data, tmp_path / "copy")
        finally:
            done.set()
            writer.join()
    assert_exact(tmp_path / "copy", has_scanned=False)


def test_a_folder_of_the_first_format_is_counted_and_indexed(tmp_path):
    data = shutil.copytree(FIRST_FORMAT, tmp_path / "data")
    assert_exact(data, has_scanned=True)
    with killed(data) as wire:
        before = wire.get("/stats").json["schemas"]
        for subject in wire.get("/subjects?deleted=true").json:
            for query in ("", "?permanent=true"):
                wire.delete(f"/subjects/{subject}{query}")
        assert wire.get("/stats").json["schemas"] != before
        assert wrong_counts(wire) == []


def test_a_folder_that_an_earlier_release_has_left_is_healed(data):
    """Such a folder has no triggers and no counters, and may lack hints."""
    triggers = "".join(f"DROP TRIGGER other_writer_{event};" for event in ("insert", "update", "delete"))
    edit(data, triggers + "DELETE FROM items WHERE pk LIKE 'CNT/%' OR pk = './T/1'")
    assert_exact(data, has_scanned=True)


@pytest.mark.parametrize("write", [
    "DELETE FROM items WHERE pk = './T/1'",
    "UPDATE items SET attributes = x'' WHERE pk = 'CNT/1'",
    "INSERT INTO items SELECT pk, 'C#255', attributes FROM items WHERE pk = 'CNT/3' LIMIT 1 ON CONFLICT DO UPDATE SET attributes = x''",
])
def test_the_write_of_another_program_is_noticed(data, write):
    edit(data, write)
    assert_exact(data, has_scanned=True)


def test_versions_of_a_time_without_search_are_found(data):
    with killed(data, {"REGISTRAR_SEARCH": "false"}) as wire:
        register(wire, 100)
    assert_exact(data, has_scanned=True)


def test_upgrade_rebuilds_data_that_have_the_layout(data):
    edit(data, "DELETE FROM items WHERE pk LIKE 'CNT/%' OR pk LIKE './T/%'")
    assert "20 search hints written or removed; the counts are exact" in run("upgrade", "--data", data)
    assert_exact(data, has_scanned=False)


def modes(folder):
    return folder.stat().st_mode & 0o777, {file.stat().st_mode & 0o777 for file in folder.iterdir()}


@pytest.mark.usefixtures("usual_umask")
@pytest.mark.parametrize("exists", [False, True])
def test_new_folders_and_backups_are_private(tmp_path, exists):
    data, copy = tmp_path / "data", tmp_path / "copy"
    if exists:
        data.mkdir()
        copy.mkdir()
    with killed(data) as wire:
        register(wire, 1)
        run("backup", "--data", data, copy)
        assert (data / "items.db-wal").exists()
        assert modes(data) == modes(copy) == (0o700, {0o600})


@pytest.mark.usefixtures("usual_umask")
def test_a_takeover_makes_a_private_database(tmp_path):
    data = shutil.copytree(FIRST_FORMAT, tmp_path / "data")
    with killed(data):
        assert {file.stat().st_mode & 0o777 for file in data.glob("items.db*")} == {0o600}
