"""A newcomer's usual guesses work, or their messages lead to what works."""
import base64
import json
import re

import pytest

from serve.stub import Response
from support.schema_trees import closed, commit, record, said, write

ORDER = record("shop.Order", id="int")
PROTO = 'syntax = "proto3"; '
UNAUTHORIZED = Response({"error_code": 401, "message": "Unauthorized"}, 401)


def warnings(done):
    return [line for line in said(done).splitlines() if "warning" in line]


def write_private(path, text):
    path.write_bytes(text.encode())
    path.chmod(0o600)


@pytest.mark.parametrize(("subject", "project"), [("orders-value", ""), ("orders@eu", ""), ("orders-value", 'context = "shop"')])
def test_diff_takes_the_latest_version_of_a_subject_as_the_old_side(online, tmp_path, subject, project):
    for kind in ["int", "long"]:
        write(tmp_path, {"order.avsc": record("Order", id=kind), "registrar.toml": project})
        said(online("register", subject, "order.avsc"))
    said(online("diff", "order.avsc", "--subject", subject, "--exit-code"))

    write(tmp_path, {"order.avsc": record("Order", id="double")})
    assert "long -> double" in said(online("diff", f"--subject={subject}", "order.avsc", "--exit-code"), 3)
    assert "int -> double" in said(online("diff", "order.avsc", "--subject", f"{subject}@1"))
    said(online("diff", "order.avsc", "--subject", "absent"), 4)
    said(online("diff", "order.avsc", "order.avsc", "--subject", subject), 2)
    said(online("diff", "order.avsc"), 2)


@pytest.mark.parametrize("words", [["order.avsc", "--subject", "orders-value"], ["--subject=orders-value", "order.avsc"]])
def test_push_with_a_subject_points_to_register(registrar, words):
    message = said(registrar("push", *words), 2)
    assert "registrar register SUBJECT FILE" in message and "--project" not in message


@pytest.mark.parametrize("command", ["check", "lint"])
def test_against_with_a_revision_points_to_git(registrar, tmp_path, command):
    commit(tmp_path, {"a/order.avsc": ORDER, "b/bill.avsc": record("Bill")})
    for revision in ["main", "origin/main", "HEAD~1", "v1.2.0", "main...HEAD", ".git#branch=main"]:
        assert "give --git" in said(registrar(command, "--against", revision), 1)
    assert "give --git" in said(registrar(command, "a", "b", "--against", "main"), 2)
    said(registrar(command, "a", "b", "--git", "main"))

    for file in ["absent.avsc", "a/order.avsc#shop.Absent"]:
        assert "--git" not in said(registrar(command, "a/order.avsc", "--against", file), 1)


def test_a_401_names_the_settings_of_the_side_that_has_sent_it(online, registrar, stub, tmp_path):
    locked = stub(lambda _: UNAUTHORIZED)
    variable = re.search(r"SOURCE_\w+USER_INFO", said(online("import", "--from", locked.url), 5))[0]
    said(registrar("import", "--from", locked.url, "--url", online.url, env={variable: "ann:example"}), 5)
    assert locked.requests[-1].headers["Authorization"] == "Basic " + base64.b64encode(b"ann:example").decode()
    assert "SOURCE_" not in said(registrar("import", "--from", online.url, "--url", locked.url), 5)

    write_private(tmp_path / "profiles", f'[old]\nurl = "{locked.url}"')
    message = said(registrar("import", "--from-profile", "old", "--url", online.url, env={"REGISTRAR_PROFILES_FILE": "profiles"}), 5)
    assert "the profile old" in message and "SOURCE_" not in message


@pytest.mark.parametrize("password", ["example", "example "])
def test_a_password_loses_blank_lines_and_keeps_its_spaces(registrar, stub, tmp_path, password):
    locked = stub(lambda _: UNAUTHORIZED)
    for ending in ["", "\n", "\n  \n", "\r\n\t\r\n\r\n", "\n\n "]:
        write_private(tmp_path / "password", f"ann:{password}{ending}")
        message = said(registrar("subjects", "--url", locked.url, env={"REGISTRAR_BASIC_AUTH_FILE": "password"}), 5)

        assert base64.b64decode(locked.requests[-1].headers["Authorization"].split()[1]).decode() == f"ann:{password}"
        assert ("ends with a space" in message) == password.endswith(" ")
        assert "example" not in message


def test_one_warning_leads_from_files_named_like_subjects_to_init(online, tmp_path):
    files = {"orders-value.avsc": ORDER, "bills-key.proto": PROTO + "message Bill {}", "visits-value.schema.json": closed()}
    write(tmp_path, files)
    for flags in [["--dry-run"], []]:
        [warning] = warnings(online("push", *flags))
        assert all(name in warning for name in [*files, "`registrar init`"])
    assert set(online("subjects").stdout.split()) == {"shop.Order", "bills-key.proto", "visits-value.schema.json"}

    said(online("init"))
    assert not warnings(online("push"))
    assert set(online("subjects").stdout.split()) >= {"orders-value", "bills-key", "visits-value"}

    write(tmp_path, {"carts-value.proto": PROTO + "message Cart {}"})
    [warning] = warnings(online("push"))
    assert "carts-value.proto" in warning and "init --dry-run" in warning
    assert '"*-value.proto"' in said(online("init", "--dry-run"))


@pytest.mark.parametrize("files", [
    {"order.avsc": ORDER, "order-key.avsc": record("OrderKey")},
    {"orders-value.avsc": ORDER, "registrar.toml": '[[subjects]]\nfiles = "*.avsc"\nstrategy = "record"'},
])
def test_a_chosen_subject_and_the_key_of_another_file_get_no_warning(online, tmp_path, files):
    write(tmp_path, files)
    assert not warnings(online("push"))


UNIT = {"type": "enum", "name": "Unit", "symbols": ["WATT"]}
READING = record("Reading", unit="Unit")
ALARM = record("Alarm", cause="Reading")


@pytest.mark.parametrize("files", [
    {"unit.avsc": UNIT, "reading.avsc": READING, "alarm.avsc": ALARM},
    {"all.avdl": "protocol P { enum Unit { WATT } record Reading { Unit unit; } record Alarm { Reading cause; } }"},
    {"unit.json": {"type": "string"}, "reading.json": closed(unit={"$ref": "unit.json"}), "alarm.json": closed(cause={"$ref": "reading.json"})},
    {"unit.proto": PROTO + "enum Unit { WATT = 0; }",
     "reading.proto": PROTO + 'import "unit.proto"; message Reading { Unit unit = 1; }',
     "alarm.proto": PROTO + 'import "reading.proto"; message Alarm { Reading cause = 1; }'},
])
def test_init_offers_a_rule_for_a_contained_event_and_none_for_an_enum(online, tmp_path, files):
    def uncommented(rule):
        topic = re.search("unit|reading|alarm", rule[0].lower())[0]
        return re.sub("(?m)^# ", "", rule[0]).replace("TOPIC", topic)

    write(tmp_path, files)
    said(online("init"))
    project = tmp_path / "registrar.toml"
    project.write_text(re.sub(r"# \[\[subjects]]\n# files.*\n# topics.*\n", uncommented, project.read_text()))

    said(online("push"))
    assert re.findall(r"\w+-value", online("subjects").stdout) == ["alarm-value", "reading-value"]


def test_init_counts_the_files_of_other_languages_in_one_line(registrar, tmp_path):
    write(tmp_path, {f"soap/type{number}.xsd": "<schema/>" for number in range(11)})
    write(tmp_path, {"order.avsc": ORDER, "rpc.thrift": "struct A {}", "bill.avsc.j2": "{{ record }}"})
    output = said(registrar("init"))

    [line] = re.findall(".*(?:xsd|thrift).*", output)
    assert "other schema languages: 12" in line
    assert "bill.avsc.j2 is not read" in output


@pytest.mark.parametrize("project", [{}, {"registrar.toml": ""}])
def test_pull_names_the_files_that_it_keeps_outside_the_selection(online, tmp_path, project):
    money = PROTO + "message Money { int64 cents = 1; }"
    order = PROTO + 'import "money.proto"; message Order { Money sum = 1; }'
    write(tmp_path, {"money.proto": money, "order.proto": order} | project)
    said(online("push"))
    edits = {"money.proto": money + " message Unpushed {}", "order.proto": order + " message Draft {}"}

    write(tmp_path, edits)
    done = online("pull", "order.proto", "--replace", "--json")
    [warning] = warnings(done)
    assert "money.proto stays as it is" in warning and json.loads(done.stdout)
    assert "Unpushed" in (tmp_path / "money.proto").read_text() and "Draft" not in (tmp_path / "order.proto").read_text()
    assert not warnings(online("pull", "order.proto", "money.proto", "--replace"))
    assert "Unpushed" not in (tmp_path / "money.proto").read_text()

    write(tmp_path, edits)
    assert not warnings(online("pull", "order.proto", "money.proto", "--replace"))
