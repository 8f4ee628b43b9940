"""What SQLite's own tools make of a data folder is served or restored whole, or else refused."""
import contextlib
import json
import sqlite3
import time

import pytest

from support.registry import Registry


@pytest.fixture
def server(serve, tmp_path):
    running = serve("--data", tmp_path / "data")
    Registry(running.url).register("kept", "int")
    return running


@pytest.fixture(params=["backup", "vacuum"])
def copy(request, server, tmp_path):
    file = tmp_path / "saved/items.db"
    file.parent.mkdir()
    with contextlib.closing(sqlite3.connect(f"file:{tmp_path}/data/items.db?mode=ro", uri=True)) as source:
        if request.param == "vacuum":
            source.execute("VACUUM INTO ?", [str(file)])
        else:
            with contextlib.closing(sqlite3.connect(file)) as target:
                source.backup(target)
    return file


def test_a_lone_database_is_restored_by_its_folder_or_its_name(copy, server, serve, registrar, tmp_path):
    Registry(server.url).register("lost", "long")
    server.stop()
    assert "registrar restore" in registrar("verify", "--data", "saved").stderr
    (tmp_path / "monday #1?.sqlite").write_bytes(before := copy.read_bytes())
    for source, flags, next_id in (("saved", ["--first-id", 50], 50), ("monday #1?.sqlite", ["--old", "data"], 3)):
        done = registrar("restore", source, "--data", next_id, *flags)
        assert done.returncode == 0, done
        restored = Registry(serve("--data", tmp_path / str(next_id)).url)
        assert (restored.get("/subjects"), restored.register("later", "string")["id"]) == (["kept"], next_id)
    assert (list(copy.parent.iterdir()), copy.read_bytes()) == ([copy], before)


def test_a_database_that_may_be_incomplete_is_refused(copy, registrar, tmp_path):
    def refusal(source):
        done = registrar("restore", source, "--data", "new", "--first-id", 50)
        assert done.returncode == 1 and not (tmp_path / "new").exists(), done
        return done.stderr

    assert "name that folder" in refusal("data/items.db")
    for beside, cause in (("items.db-wal", "has a log"), ("backup", "no format file")):
        copy.with_name(beside).write_text("x")
        assert cause in refusal("saved")
        copy.with_name(beside).unlink()
    whole = copy.read_bytes()
    for length in (len(whole) - 1, len(whole) - 4096, 200, 0):
        copy.write_bytes(whole[:length])
        assert ("cut short" if length else "nor a SQLite database") in refusal("saved")
    with contextlib.closing(sqlite3.connect(copy)) as other:
        other.execute("CREATE TABLE orders (id)")
    assert "holds no data" in refusal("saved")


def test_an_index_that_has_outlived_its_log_is_no_damage(server, serve, tmp_path):
    server.kill()
    with contextlib.closing(sqlite3.connect(tmp_path / "data/items.db")) as database:
        database.executescript("PRAGMA locking_mode = EXCLUSIVE; SELECT count(*) FROM items")
    assert sorted(file.name for file in (tmp_path / "data").glob("items.db*")) == ["items.db", "items.db-shm"]
    assert Registry(serve("--data", tmp_path / "data").url).get("/subjects") == ["kept"]


def test_a_restore_says_how_much_a_lone_database_has(copy, server, registrar):
    written = Registry(server.url).get("/subjects/kept/versions/1")["ts"]
    done = registrar("restore", copy, "--data", "new", "--first-id", 50, "--output", "json")
    result = json.loads(done.stdout)
    assert result["subjects"] == 1 and written <= result["lastChange"] <= time.time() * 1000
    assert "lacks the newest writes" in done.stderr
