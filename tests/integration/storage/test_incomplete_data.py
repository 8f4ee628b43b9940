"""A folder that lacks an acknowledged write is refused and can be salvaged, and no folder that has them all is refused."""
import contextlib
import os
import random
import shutil
import sqlite3

import pytest

from serve.process import NotReady
from support.copying import schema
from support.registry import Registry
from support.tables import Tables

ROUNDS = 20 if os.environ.get("REGISTRAR_LONG") == "1" else 1
LAST_ID = 5


@pytest.fixture
def killed(serve, registrar, tmp_path):
    """A folder with id 1 in its database and the later ids in its log. `backup` and the live copy `early` lack those."""
    data = tmp_path / "data"
    server = serve("--data", data)
    Registry(server.url).register("s1", schema(1))
    shutil.copytree(data, tmp_path / "early")
    server.stop()
    assert registrar("backup", "--data", data, "backup").returncode == 0
    server = serve("--data", data)
    for number in range(2, LAST_ID + 1):
        Registry(server.url).register(f"s{number}", schema(number))
    server.kill()
    return data


def test_a_log_that_is_cut_anywhere_is_refused_while_one_witness_is_left(killed, registrar, tmp_path):
    chance = random.Random(1)
    size = (killed / "items.db-wal").stat().st_size
    for length in [None, 31, size - 1, *(chance.randrange(size) for _ in range(ROUNDS))]:
        for removed in ("lock", "items.db-shm"):
            copy = shutil.copytree(killed, tmp_path / "copy")
            (copy / removed).unlink()
            if length is None:
                (copy / "items.db-wal").unlink()
            else:
                os.truncate(copy / "items.db-wal", length)
            for command in ("verify --data copy", "restore backup --data new --old copy", "upgrade --data copy"):
                done = registrar(*command.split())
                assert done.returncode == 1 and "were acknowledged" in done.stderr, (length, removed, done)
            shutil.rmtree(copy)


@pytest.mark.parametrize(("stray", "subjects"), [("backup/items.db", 1), ("early/items.db-wal", LAST_ID)])
def test_a_file_of_another_moment_is_refused_and_the_advice_saves_the_database(killed, serve, registrar, tmp_path, stray, subjects):
    serve("--data", killed).stop()
    shutil.copy(tmp_path / stray, killed)
    assert "restore FOLDER --data NEW --first-id ID" in registrar("verify", "--data", killed).stderr
    done = registrar("restore", killed, "--data", "new", "--first-id", 100)
    assert done.returncode == 0 and "are lost" in done.stderr, done
    registry = Registry(serve("--data", tmp_path / "new").url)
    assert (len(registry.get("/subjects")), registry.register("x", schema(9))["id"]) == (subjects, 100)
    with pytest.raises(NotReady):
        serve("--data", killed)


def test_unsynced_files_that_a_power_failure_has_left_refuse_nothing(killed, serve, tmp_path):
    earlier = [(name, (tmp_path / "early" / name).read_bytes()) for name in ("lock", "items.db-shm")]
    for number, (name, content) in enumerate([*earlier, ("lock", b""), ("lock", bytes(11)), ("lock", b"4711\n"), ("items.db-shm", b"")]):
        copy = shutil.copytree(killed, tmp_path / f"copy{number}")
        (copy / name).write_bytes(content)
        assert Registry(serve("--data", copy).url).register("x", schema(9))["id"] == LAST_ID + 1


def test_damage_that_verify_has_found_binds_the_next_server(killed, serve, registrar):
    database = killed / "items.db"
    serve("--data", killed).stop()
    with contextlib.closing(sqlite3.connect(database)) as connection:
        # The triggers would make the next start scan, and so find the damage by itself.
        connection.executescript("DROP TRIGGER other_writer_insert; INSERT INTO items VALUES ('!', '', zeroblob(40000))")
    data = bytearray(database.read_bytes())
    data[-5 * 4096:-4 * 4096] = b"\xff" * 4096
    database.write_bytes(data)
    assert "the database is damaged" in registrar("verify", "--data", killed).stderr
    registry = Registry(serve("--data", killed).url)
    status, error = registry.ask("POST", "/subjects/x/versions", {"schema": '"int"'})
    assert status == 500 and "damaged" in error["message"] and registry.get("/schemas/ids/1")


def test_a_table_that_lacks_its_counter_or_meta_is_not_taken_for_a_new_one(serve, registrar, dynamodb):
    tables = Tables(dynamodb)
    whole = tables.new()
    for subject in (":.other:a", "a"):
        Registry(serve(*tables.flags(whole)).url).register(subject, schema(1))
    items = tables.items(whole)
    no_meta, no_counter = (tables.flags(tables.new({key: item for key, item in items.items() if key[0] != lost})) for lost in ("META", "./N"))
    assert "lost its META item" in registrar("table", "create", *no_meta).stderr
    assert "lost its id counter" in registrar("serve", "--listen", "127.0.0.1:0", *no_counter).stderr
    assert registrar("restore", *no_counter, "--first-id", 950_000_000).returncode == 0
    assert Registry(serve(*no_counter).url).register("b", schema(2))["id"] == 950_000_000
