"""No restore or repair lets a lost id be assigned again."""
import base64
import json
import shlex
from pathlib import Path
from types import SimpleNamespace

import boto3
import pytest

from serve.process import binary
from serve.stub import Response, forward
from stand_in import OPEN, Function
from support.copying import schema
from support.registry import Registry, until
from support.tables import Tables

FROM_THE_CLOCK = range(32_313_600, 900_000_001)


def end(server):
    server.process.terminate()
    server.process.wait()


@pytest.fixture
def lost(serve, registrar, tmp_path):
    """The folder `data`, and its backup `monday`, which lacks id 2 and the context `.later`. Returns a cursor that both have had."""
    server = serve("--data", tmp_path / "data", env={"REGISTRAR_CHANGES": "true"})
    registry = Registry(server.url)
    registry.register("a", schema(1))
    cursor = registry.get("/x/changes")["cursor"]
    assert registrar("backup", "--data", "data", "monday").returncode == 0
    registry.register("b", schema(2))
    registry.register(":.later:c", schema(3))
    end(server)
    return cursor


@pytest.mark.parametrize(("flags", "first"), [(["--old", "data"], 3), (["--first-id", "500"], 500)])
def test_a_restored_folder_goes_on_above_the_lost_ids_in_every_context(lost, serve, registrar, tmp_path, flags, first):
    done = registrar("restore", "monday", "--data", "new", *flags)
    assert done.returncode == 0 and f"ids from {first}" in done.stdout, done
    registry, copy = Registry(serve("--data", tmp_path / "new").url), Registry(serve().url)
    assert registrar("import", "--from", registry.url, "--url", copy.url).returncode == 0
    assert [copy.register(name, schema(9))["id"] for name in ("x", ":.later:x")] == [first, first]
    assert [registry.register(name, schema(9))["id"] for name in ("x", ":.later:x")] == [first, first]
    assert registry.ask("GET", f"/x/changes?after={lost}")[0] == 410


@pytest.mark.usefixtures("lost")
def test_a_restore_that_cannot_know_the_next_id_leaves_no_data(registrar, tmp_path):
    for flags in ([], ["--old", "nowhere"], ["--old", "monday"], ["--first-id", "1"]):
        done = registrar("restore", "monday", "--data", "new", *flags)
        assert done.returncode in (1, 2) and "--first-id" in done.stderr and not list(tmp_path.glob("n*/*")), done
    done = registrar("restore", "monday", "--data", "data", "--first-id", "9")
    assert done.returncode == 1 and "not empty" in done.stderr and (tmp_path / "data/items.db").exists()


@pytest.mark.usefixtures("lost")
def test_a_backup_that_was_served_with_a_range(serve, registrar, tmp_path):
    end(serve("--data", tmp_path / "monday", env={"REGISTRAR_ID_RANGE": "1000-1999"}))
    assert registrar("restore", "monday", "--data", "new", "--old", "monday").returncode == 1
    assert registrar("restore", "monday", "--data", "new", "--first-id", "5000").returncode == 0
    assert Registry(serve("--data", tmp_path / "new").url).register("x", schema(9))["id"] == 5000


@pytest.mark.usefixtures("lost")
def test_a_backup_from_before_the_first_key_does_not_open_the_registry(serve, registrar, tmp_path):
    assert registrar("keys", "create", "--data", "data", "--principal", "admin", "--role", "administrator").returncode == 0
    done = registrar("restore", "monday", "--data", "new", "--old", "data")
    assert done.returncode == 0 and "keys create" in done.stdout, done
    assert Registry(serve("--data", tmp_path / "new").url).ask("GET", "/subjects")[0] == 401


def test_a_folder_remembers_its_range_and_a_table_does_not(serve, tmp_path, dynamodb):
    for place, remembers in ((["--data", tmp_path / "data"], True), (["--table", "ranges", "--endpoint", dynamodb, "--create-table"], False)):
        end(serve(*place, env={"REGISTRAR_ID_RANGE": "1000-1999"}))
        first = Registry(serve(*place).url).register("a", schema(1))["id"]
        assert first == 1000 if remembers else first in FROM_THE_CLOCK


def test_a_served_backup_starts_with_its_exporters_paused(serve, registrar, tmp_path):
    destination = Registry(serve().url)
    settings = {"REGISTRAR_EXPORTER_DESTINATIONS": destination.url}
    Registry(serve("--data", tmp_path / "data", env=settings).url).export(destination.url)
    registrar("backup", "--data", "data", "drill")
    read_only = serve("--data", tmp_path / "drill", env=settings)
    assert Registry(read_only.url).status()["state"] == "PAUSED"
    end(read_only)
    drill = Registry(serve("--data", tmp_path / "drill", env=settings | {"REGISTRAR_ID_RANGE": "1000-1999"}).url)
    assert drill.status()["state"] == "PAUSED"
    drill.register("a", schema(1))
    drill.do("PUT", "/exporters/copy/resume")
    until(lambda: destination.get("/subjects") == ["a"])


def test_a_table_with_a_missing_row_is_exported_in_part_then_repaired_and_restored(serve, registrar, dynamodb, tmp_path):
    place = ["--table", "torn", "--endpoint", dynamodb]
    server = serve(*place, "--create-table", env={"REGISTRAR_REQUEST_SECONDS": "3"})
    _, second, _ = (Registry(server.url).register(name, schema(mark))["id"] for mark, name in enumerate("aab"))
    client = boto3.client("dynamodb", endpoint_url=dynamodb, region_name="us-east-1", aws_access_key_id="x", aws_secret_access_key="x")
    client.delete_item(TableName="torn", Key={"pk": {"S": "./S/a"}, "sk": {"S": "V#0000000002"}})
    done = registrar("export", "--bundle", "part", "--url", server.url, "--retries", "0")
    assert done.returncode == 3 and "a: damaged" in done.stdout and '"subject":"b"' in (tmp_path / "part").read_text(), done
    end(server)
    assert registrar("verify", "--repair", "--dry-run", *place).returncode == 3
    done = registrar("verify", "--repair", "--output", "json", *place)
    assert done.returncode == 0 and json.loads(done.stdout)["repair"]["notes"] == [f"id {second} stays readable as a version 2"], done
    assert registrar("restore", *place, "--first-id", second + 70).returncode == 0
    for ids, first in (("1-999999999", second + 70), ("1000000000-1999999999", 1_000_000_000)):
        registry = Registry(serve(*place, env={"REGISTRAR_ID_RANGE": ids}).url)
        assert [registry.register("a", schema(mark))["id"] for mark in (1, ids)] == [second, first]


@pytest.mark.usefixtures("lost")
def test_a_refused_restore_removes_only_a_folder_that_it_has_made(registrar, tmp_path):
    (tmp_path / "mounted").mkdir()
    for name in ("new", "mounted"):
        assert registrar("restore", "monday", "--data", name, "--first-id", "1").returncode != 0
    assert not (tmp_path / "new").exists() and contents(tmp_path / "mounted") == {}


def contents(folder):
    return {path.name: path.read_bytes() for path in folder.iterdir() if not path.name.endswith("-shm")}


@pytest.mark.usefixtures("lost")
def test_reading_changes_no_byte(serve, registrar, tmp_path):
    crashed = serve("--data", tmp_path / "data")
    Registry(crashed.url).register("a", schema(4))
    crashed.kill()
    before = [contents(tmp_path / name) for name in ("data", "monday")]
    for command in ("verify --data data", "verify --data monday --repair --dry-run", "backup --data data one", "backup --data monday two",
                    "restore monday --data new --old data"):
        assert registrar(*command.split()).returncode == 0, command
    drill = serve("--data", tmp_path / "monday")
    status, refusal = Registry(drill.url).ask("POST", "/subjects/x/versions", {"schema": '"int"'})
    assert Registry(drill.url).get("/subjects") == ["a"] and status == 500 and "registrar restore" in refusal["message"]
    end(drill)
    assert [contents(tmp_path / name) for name in ("data", "monday")] == before
    restored = Registry(serve("--data", tmp_path / "new").url)
    assert restored.register("a", schema(5))["version"] == 3
    referrer = {"schema": '"R"', "references": [{"name": "R", "subject": "a", "version": 2}]}
    assert "lost in a restore" in restored.ask("POST", "/subjects/r/versions", referrer)[1]["message"]


@pytest.mark.usefixtures("lost")
def test_another_registry_with_the_same_schemas_is_no_successor(serve, registrar, tmp_path):
    other = serve("--data", tmp_path / "other")
    for mark in (1, 2, 3):
        Registry(other.url).register("a", schema(mark))
    end(other)
    done = registrar("restore", "monday", "--data", "new", "--old", "other")
    assert done.returncode == 1 and "another registry" in done.stderr and "--first-id" in done.stderr, done


@pytest.mark.usefixtures("lost")
def test_a_restored_drill_is_no_successor(registrar):
    assert registrar("restore", "monday", "--data", "drill", "--old", "data").returncode == 0
    done = registrar("restore", "monday", "--data", "new", "--old", "drill")
    assert done.returncode == 1 and "--first-id" in done.stderr, done


@pytest.mark.usefixtures("lost")
@pytest.mark.parametrize("harm", [Path.unlink, lambda log: log.write_bytes(b""), lambda log: log.write_bytes(bytes(log.stat().st_size))])
def test_a_log_that_is_gone_is_refused(serve, registrar, tmp_path, harm):
    server = serve("--data", tmp_path / "data")
    Registry(server.url).register("a", schema(4))
    server.kill()
    harm(tmp_path / "data/items.db-wal")
    for command in ("verify", "serve --listen 127.0.0.1:0"):
        assert "--first-id" in registrar(*command.split(), "--data", "data").stderr


def test_a_damaged_log_is_refused_and_the_advice_saves_what_precedes_it(serve, registrar, tmp_path):
    server, log = serve("--data", tmp_path / "data"), tmp_path / "data/items.db-wal"
    Registry(server.url).register("a", schema(1))
    sound = log.stat().st_size
    for name in "bc":
        Registry(server.url).register(name, schema(name))
    server.kill()
    log.write_bytes(log.read_bytes()[:sound] + bytes(4096) + log.read_bytes()[sound + 4096:])
    for command in ("serve --listen 127.0.0.1:0", "verify", "backup copy", "upgrade"):
        done = registrar(*command.split(), "--data", "data")
        assert done.returncode == 1 and "restore FOLDER --data NEW --first-id ID" in done.stderr, done
    done = registrar("restore", "data", "--data", "new", "--first-id", "9")
    assert done.returncode == 0 and "after the damage are lost" in done.stderr, done
    assert Registry(serve("--data", tmp_path / "new").url).get("/subjects") == ["a"]


@pytest.mark.usefixtures("lost")
@pytest.mark.parametrize("form", ["bundle", "folder"])
def test_an_import_of_an_export_leaves_a_gap_for_later_ids(serve, registrar, tmp_path, form):
    registrar("restore", "monday", "--data", "new", "--first-id", "500")
    source, copy = Registry(serve("--data", tmp_path / "new").url), Registry(serve().url)
    source.register("b", schema(7))
    assert registrar("export", f"--{form}", "saved", "--url", source.url).returncode == 0
    load = ["import", f"--from-{form}", "saved", "--only", "a", "--url", copy.url]
    assert registrar(*load, "--first-id", "500").returncode == 2 and copy.get("/subjects") == []
    done = registrar(*load)
    assert done.returncode == 0 and "version numbers that were assigned after the export" in done.stderr, done
    assert [copy.register(name, schema(9))["id"] for name in ("x", ":.later:x")] == [100_500, 100_500]
    assert registrar(*load, "--first-id", "900000").returncode == 0 and copy.register("y", schema(10))["id"] == 900_000


def test_a_running_server_gives_no_id_from_an_emptied_table_or_below_a_floor(serve, registrar, dynamodb):
    tables = Tables(dynamodb)
    table = tables.new()
    registry = Registry(serve(*tables.flags(table), env={"REGISTRAR_ID_RANGE": "1000-1999"}).url)

    def refusal():
        return registry.ask("POST", "/subjects/x/versions", {"schema": '"int"'})[1]["message"]

    registry.register("a", schema(1))
    assert "too low" in registrar("restore", *tables.flags(table), "--first-id", "500").stderr
    tables.remove(table, [key for key in tables.items(table) if key[0] == "./N"])
    assert "too low" in registrar("restore", *tables.flags(table), "--first-id", "1000").stderr
    tables.remove(table, tables.items(table))
    assert "--first-id" in refusal()
    assert "--first-id" in registrar("upgrade", *tables.flags(table)).stdout and not tables.items(table)
    assert registrar("restore", *tables.flags(table), "--first-id", "1500").returncode == 0
    assert registry.register("a", schema(2))["id"] == 1500
    assert registrar("restore", *tables.flags(table), "--first-id", "5000").returncode == 0
    assert "REGISTRAR_ID_RANGE" in refusal()


def test_a_function_writes_nothing_to_a_half_copied_table(serve, dynamodb):
    tables = Tables(dynamodb)
    whole = tables.new()
    Registry(serve(*tables.flags(whole)).url).register("a", schema(1))
    for arrived in (("./I/",), ("./S/", "./I/", "./N", "CFG/")):
        items = {key: item for key, item in tables.items(whole).items() if key[0].startswith(arrived)}
        half = tables.new(items)
        settings = OPEN | {"AWS_EC2_METADATA_DISABLED": "true"}
        with Function(Path(binary()).with_name("registrar-write"), SimpleNamespace(url=dynamodb), half, settings) as function:
            for request in (("POST", "/subjects/b/versions", {"schema": '"int"'}), ("PUT", "/config/a", {"compatibility": "NONE"})):
                assert "--first-id" in function.invoke(*request)[1]["message"]
        assert tables.items(half) == items


def test_a_role_that_may_not_scan_starts_a_new_table_with_a_warning(serve, stub, dynamodb, tmp_path):
    denied = Response({"__type": "AccessDeniedException"}, 400)
    proxy = stub(lambda request: denied if request.headers["X-Amz-Target"].endswith("Scan") else forward(dynamodb, request))
    with (tmp_path / "log").open("w") as log:
        registry = Registry(serve("--table", Tables(dynamodb).new(), "--endpoint", proxy.url, log=log).url)
    assert registry.register("a", schema(1))["id"] in FROM_THE_CLOCK and "dynamodb:Scan" in (tmp_path / "log").read_text()


def test_commands_decrypt_the_data_keys_of_a_stack(serve, registrar, stub, dynamodb):
    tables, kms = Tables(dynamodb), stub(lambda _: Response({"Plaintext": base64.b64encode(bytes(range(32))).decode()}))
    place, stack = tables.flags(tables.new()), {"REGISTRAR_KMS_DATA_KEYS": "winter:d3JhcHBlZA==", "REGISTRAR_KMS_ENDPOINT": kms.url}
    server = serve(*place, env=stack)
    Registry(server.url).register("a", schema(1), metadata={"properties": {"token": "swordfish"}, "sensitive": ["token"]})
    end(server)
    assert "REGISTRAR_KMS_DATA_KEYS" in registrar("verify", *place).stderr
    for command in ("restore --first-id 950000000", "verify --repair", "upgrade"):
        assert registrar(*command.split(), *place, env=stack).returncode == 0, command


@pytest.mark.long
def test_a_repair_does_not_take_a_failed_read_for_a_lost_reference(serve, registrar, stub, dynamodb):
    tables = Tables(dynamodb)
    table = tables.new()
    server = serve(*tables.flags(table))
    Registry(server.url).register("a", schema(1))
    Registry(server.url).register("b", ["null", "R"], references=[{"name": "R", "subject": "a", "version": 1}])
    end(server)
    tables.remove(table, [("./S/b", "V#0000000001")])
    throttled = Response({"__type": "ThrottlingException"}, 400)
    proxy = stub(lambda request: throttled if b"./S/a" in request.body else forward(dynamodb, request))
    before = tables.items(table)
    assert registrar("verify", "--repair", "--table", table, "--endpoint", proxy.url).returncode == 1
    assert tables.items(table) == before


@pytest.mark.usefixtures("lost")
def test_a_deleted_subject_comes_back_from_a_served_backup(serve, registrar, tmp_path):
    registry = Registry(serve("--data", tmp_path / "data").url)
    registry.do("DELETE", "/subjects/a")
    assert registry.register("a", schema(1))["id"] == 1
    for query in ("", "?permanent=true"):
        registry.do("DELETE", "/subjects/a" + query)
    done = registrar("import", "--from", serve("--data", tmp_path / "monday").url, "--only", "a", "--keep-mode", "a", "--url", registry.url)
    assert done.returncode == 0 and registry.get("/subjects/a/versions/1")["id"] == 1, done
    assert registry.register("a", schema(9))["id"] == 3


@pytest.mark.usefixtures("lost")
@pytest.mark.parametrize("wrong", [["--old", "monday"], ["--old", "nowhere"], ["--first-id", "1"]])
def test_the_command_in_a_refusal_restores(registrar, tmp_path, wrong):
    advised = registrar("restore", "monday", "--data", "new one", *wrong).stderr.split("`")[-2]
    done = registrar(*shlex.split(advised.replace(" ID", " 500"))[1:])
    assert done.returncode == 0 and (tmp_path / "new one/items.db").exists(), done
