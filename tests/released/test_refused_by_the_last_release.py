"""The last release refuses what this one has stored in a new form, and never acts on a misreading of it."""
import os

import pytest

from released.users import Commands
from serve.process import binary
from support.registry import Registry
from support.tables import Tables

pytestmark = [pytest.mark.long, pytest.mark.needs("git-checkout")]

# The level FULL refuses it after "int". The last release would take BACKWARD for a subject whose configuration has no level.
WIDER = {"schema": '"long"'}


def fill(url):
    registry = Registry(url)
    registry.do("PUT", "/config", {"compatibility": "FULL"})
    registry.register("orders", "int")
    return registry


def assert_refused(old, place):
    for words in (["serve", "--listen", "127.0.0.1:0"], ["upgrade"], ["keys", "create", "--principal", "a", "--role", "viewer"]):
        done = old(*words, *place)
        assert done.returncode != 0 and "layout 4" in done.stderr, done


@pytest.mark.parametrize("step", ["serve", "upgrade"])
def test_an_upgraded_folder_is_refused_and_its_backup_leads_back(released_program, serve, tmp_path, step):
    old, place = Commands(released_program, tmp_path), ["--data", tmp_path / "data"]
    server = serve(*place, command=[released_program])
    versions = fill(server.url).versions()
    old.must("backup", *place, "backup")
    assert server.stop() == 0
    if step == "serve":
        assert serve(*place).stop() == 0
    else:
        assert "has layout 4 now" in Commands(os.path.abspath(binary()), tmp_path).must("upgrade", *place)

    assert_refused(old, place)

    assert Registry(serve(*place).url).versions() == versions
    assert Registry(serve("--data", tmp_path / "backup", command=[released_program]).url).versions() == versions


@pytest.mark.parametrize("step", ["configure", "upgrade"])
def test_a_forgotten_server_writes_nothing_to_an_upgraded_table(released_program, serve, dynamodb, tmp_path, step):
    tables = Tables(dynamodb)
    table = tables.new()
    place = tables.flags(table)
    forgotten = fill(serve(*place, command=[released_program]).url)
    new = Registry(serve(*place).url)
    assert forgotten.ask("POST", "/subjects/orders/versions", WIDER)[0] == 409
    versions = new.versions()

    if step == "upgrade":
        Commands(os.path.abspath(binary()), tmp_path).must("upgrade", *place)
    new.do("PUT", "/config/orders", {"normalize": True})

    for request in (("POST", "/subjects/orders/versions", WIDER), ("POST", "/compatibility/subjects/orders/versions", WIDER),
                    ("GET", "/config/orders?defaultToGlobal=true"), ("PUT", "/config/orders", {"validateFields": True}),
                    ("PUT", "/config", {"normalize": True}), ("POST", "/subjects/other/versions", WIDER)):
        status, answer = forgotten.ask(*request)
        assert status >= 500, (request, answer)
    assert new.versions() == versions
    assert new.get("/config/orders?defaultToGlobal=true") == {"compatibilityLevel": "FULL", "normalize": True}

    items = tables.items(table)
    assert_refused(Commands(released_program, tmp_path), place)
    assert tables.items(table) == items


@pytest.mark.parametrize(("written", "read"), [("--bundle", "--from-bundle"), ("--folder", "--from-folder")])
def test_an_export_that_it_would_misread_is_refused(released_program, serve, tmp_path, written, read):
    source, target = fill(serve().url), Registry(serve(command=[released_program]).url)
    source.do("PUT", "/config/orders", {"normalize": True})
    Commands(os.path.abspath(binary()), tmp_path, source.url).must("export", written, "exported")

    done = Commands(released_program, tmp_path, target.url)("import", read, "exported")

    assert done.returncode != 0 and target.versions() == {}, done
    Commands(os.path.abspath(binary()), tmp_path, serve().url).must("import", read, "exported")
