"""Pushes, producers and the keys of teams do not get in each other's way."""
import json
import re

import pytest

from support.approving import approval_in
from support.registry import Registry
from support.schema_trees import commit, record, said, write

MONEY = 'syntax = "proto3"; package shared; message Money { string currency = 2; int64 cents = 1; }'
ORDER = 'syntax = "proto3"; import "shared/money.proto"; message Order { shared.Money sum = 1; }'
SHARED = "/subjects/shared%2Fmoney.proto"
JAVA_STRING = {"type": "string", "avro.java.string": "String"}
GRANTS = {"admin": ["administrator"], "orders": ["operator=orders-*", "viewer=shared/*"], "alone": ["operator=orders-*"]}


@pytest.fixture
def keys(serve, registrar, tmp_path):
    """A client for each key, with `run` for commands. The shared file is pushed, with metadata of its owner."""
    secrets = {name: registrar("keys", "create", "--data=.data", "--principal", name, *(f"--role={one}" for one in roles)).stdout.strip()
               for name, roles in GRANTS.items()}
    url, clients = serve("--data", tmp_path / ".data").url, {}
    for name, key in secrets.items():
        clients[name] = Registry(url, {"X-API-Key": key})
        clients[name].run = lambda *words, key=key: registrar(*words, "--url", url, env={"REGISTRAR_API_KEY": key})
    write(tmp_path, {"vendor/shared/money.proto": MONEY, "registrar.toml": 'roots = ["vendor"]\nmetadata.properties.owner = "platform"'})
    said(clients["admin"].run("push"))
    write(tmp_path, {"own/order.proto": ORDER, "registrar.toml": 'roots = ["own"]\ninclude = ["vendor"]\nlevel = "FULL"\n'
                     'metadata.properties.owner = "orders"\n[[subjects]]\nfiles = "order.proto"\ntopic = "orders"'})
    return clients


def proto(text, **more):
    return {"schemaType": "PROTOBUF", "schema": text, **more}


def test_a_reader_gets_what_exists_and_writes_nothing(keys):
    for path in (SHARED + "/versions", SHARED):
        assert keys["orders"].do("POST", path, proto(MONEY))["version"] == 1
        status, answer = keys["alone"].ask("POST", path, proto(MONEY))
        assert status == 403 and "viewer=shared/money.proto" in answer["message"]
    for query, body in [("", proto(MONEY.replace("int64", "int32"))), ("", proto(MONEY, version=-1)), ("?force=true", proto(MONEY)),
                        ("", proto(MONEY, metadata={"properties": {"a": "b"}})), ("", proto("{")), ("", {})]:
        status, answer = keys["orders"].ask("POST", f"{SHARED}/versions{query}", body)
        assert status == 403 and "developer=shared/money.proto" in answer["message"]
    assert keys["admin"].get(SHARED + "/versions") == [1]


def test_the_settings_of_a_project_spare_its_copies(keys, tmp_path):
    keys["admin"].do("POST", SHARED + "/versions", proto(MONEY + "message Rate {}"))
    assert "viewer=shared/money.proto" in said(keys["alone"].run("push"), 5)
    assert "changes: 1," in said(keys["orders"].run("push"))
    assert "changes: 0," in said(keys["admin"].run("push"))
    assert keys["admin"].get("/config/orders-value")["compatibilityLevel"] == "FULL"
    write(tmp_path, {"vendor/shared/money.proto": MONEY + "message Rate {} message Tax {}"})
    approval = approval_in(said(keys["orders"].run("push"), 3))
    assert "developer=shared/money.proto" in said(keys["orders"].run("push", *approval), 5)


def test_a_reader_is_warned_of_a_file_that_only_a_producer_has_registered(keys, tmp_path):
    keys["admin"].register("shared/a", record("A", town=JAVA_STRING))
    write(tmp_path, {"a.avsc": record("A", town="string"), "registrar.toml": '[[subjects]]\nfiles = "a.avsc"\nsubject = "shared/a"'})
    assert "a lookup of a.avsc finds nothing" in said(keys["orders"].run("push", "a.avsc"))


def test_an_overtaken_file_is_told_who_and_when(keys):
    said(keys["orders"].run("push"))
    keys["admin"].do("POST", "/subjects/orders-value/versions", proto('syntax = "proto3"; message Order {}'))
    for words in (["push"], ["check", "own/order.proto", "--subject=orders-value"]):
        assert re.search(r"version 2 was registered at 20\S+Z by key:admin", said(keys["orders"].run(*words), 3))


@pytest.mark.parametrize("is_pushed_first", [True, False])
def test_the_strings_of_java_are_a_spelling(online, tmp_path, is_pushed_first):
    write(tmp_path, {"a.avsc": record("A", town="string")})
    if is_pushed_first:
        said(online("push"))
    said(online("register", "A", "-", "--type=avro", input=json.dumps(record("A", town=JAVA_STRING))))
    assert f"changes: {0 if is_pushed_first else 1}," in said(online("push"))
    said(online("lookup", "A", "a.avsc"))
    assert "changes: 0," in said(online("push"))
    said(online("diff", "subject:A", "a.avsc", "--exit-code"))


def test_a_break_that_git_accepts_is_pushed_after_a_producer(online, tmp_path):
    commit(tmp_path, {"a.avsc": record("A", town="string"), "registrar.toml": ""})
    said(online("push"))
    Registry(online.url).register("A", record("A", town=JAVA_STRING))
    write(tmp_path, {"a.avsc": record("A", town="int")})
    entry = re.search(r'\{file = .*reason = "', said(online("check", "--git=main"), 3))[0]
    write(tmp_path, {"registrar.toml": f'accept = [{entry}Unused"}}]'})
    assert "version 3" in said(online("push"))


def test_a_pull_after_a_producer_has_one_file_for_both_spellings(online, tmp_path):
    write(tmp_path, {"s/shared/money.proto": MONEY, "s/order.proto": ORDER})
    said(online("push", "s"))
    assert Registry(online.url).do("POST", SHARED + "/versions", proto(MONEY))["version"] == 2
    said(online("pull", "*", "--to=out"))
    assert "changes: 0," in said(online("push", "out"))


def test_options_that_the_latest_version_lacks_are_named(online, tmp_path):
    text = ('syntax = "proto3"; import "google/protobuf/descriptor.proto"; message M { string a = 1%s; }'
            "extend google.protobuf.FieldOptions { bool personal = 50001; }")
    for option, is_warned in [(" [(personal) = true]", False), ("", False), (" [(personal) = true]", True)]:
        write(tmp_path, {"m.proto": text % option})
        assert ("lacks its custom options" in said(online("push"))) == is_warned
    assert "personal" in said(online("diff", "subject:m.proto", "m.proto"))


def test_another_first_constant_is_no_spelling(online, tmp_path):
    text = 'syntax = "proto2"; enum E { %s } message M { optional E e = 1; }'
    write(tmp_path, {"m.proto": text % "A = 1; B = 2;"})
    said(online("push"))
    Registry(online.url).do("POST", "/subjects/m.proto/versions", proto(text % "B = 2; A = 1;"))
    assert "OLDER_VERSION" in said(online("push"), 3)
