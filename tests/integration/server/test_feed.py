"""The feed of changes and `registrar watch`: what they show to whom, and when a cursor ends."""
import contextlib
import json
import os
import re
import select
import signal
import subprocess

import pytest

from released import archive, contents
from serve.http_client import Http
from serve.paths import ROOT
from serve.ports import reserved_address
from serve.process import NotReady, Serve, binary, clean_env
from serve.raw_http import Wire, request

ON = {"REGISTRAR_CHANGES": "true"}


def register(wire, subject, number=0, **more):
    schema = json.dumps({"type": "record", "name": "R", "doc": str(number), "fields": []})
    answer = wire.post(f"/subjects/{subject}/versions", {"schema": schema}, **more)
    assert answer.status == 200, answer
    return answer.json


def read(wire, after="", **more):
    """Returns type and subject of all changes after a cursor, by pages of three."""
    seen = []
    while True:
        page = wire.get(f"/x/changes?limit=3&after={after}", **more).json
        seen += [(change["type"].removeprefix("registrar."), change.get("subject")) for change in page["changes"]]
        after = page["cursor"]
        if page["position"] == page["latest"]:
            return seen


def now(wire):
    return wire.get("/x/changes?after=now").json["cursor"]


def test_a_change_names_its_version_also_without_the_audit(serve):
    wire = Http(serve(env=ON | {"REGISTRAR_AUDIT_DAYS": "0", "REGISTRAR_CHANGES_SOURCE": "https://registry.example"}).url)
    registered = register(wire, ":.team:orders")
    register(wire, ":.team:orders")
    (change,) = wire.get("/x/changes").json["changes"]
    assert (change["source"], change["type"], change["subject"]) == ("https://registry.example", "registrar.registered", ":.team:orders")
    assert len(change["data"].pop("after")) == 64
    assert change["data"] == {"subject": ":.team:orders", "version": 1, "id": registered["id"], "guid": registered["guid"],
                              "schemaType": "AVRO", "principal": "anonymous"}
    assert wire.get("/x/audit").json == []


def test_the_switch_is_stored_and_outlasts_changes_of_the_settings(serve, registrar, tmp_path):
    data = tmp_path / "data"
    first = serve("--data", data)
    register(Http(first.url), "before")
    assert registrar("changes", "on", "--url", first.url).stdout == "the feed is on\n"
    first.kill()
    second = serve("--data", data)
    wire = Http(second.url)
    assert wire.put("/config", {"compatibility": "NONE"}).status == 200
    assert wire.delete("/config").status == 200
    assert wire.post("/subjects/a/drafts", {"schema": '"int"'}).status == 200
    assert wire.post("/subjects/a/drafts/1/approve", {}).status == 200
    assert wire.post("/contexts", {"name": ".team"}).status == 200
    assert wire.delete("/subjects/a").status == wire.delete("/subjects/a?permanent=true").status == 200
    changes, events = read(wire), [(event["outcome"], event["subject"] or None) for event in wire.get("/x/audit").json]
    assert sorted(changes, key=str) == sorted(events[2:], key=str)
    assert [kind for kind, subject in changes if subject == "a"] == [
        "draftCreated", "registered", "draftApproved", "subjectDeleted", "subjectDeletedPermanently"]
    second.stop()
    verified = registrar("verify", "--data", data)
    assert verified.returncode == 0, verified


def test_callers_see_what_they_may_read(serve, registrar, tmp_path):
    data = tmp_path / "data"

    def key(role):
        created = registrar("keys", "create", "--data", data, "--principal", "someone", "--role", role)
        return {"Authorization": "Bearer " + created.stdout.strip()}

    admin, orders, viewer = key("administrator"), key("viewer=orders-*"), key("viewer")
    wire = Http(serve("--data", data, env=ON).url)
    for subject in ("orders-value", "wages-value"):
        register(wire, subject, headers=admin)
        assert wire.put(f"/config/{subject}", {"compatibility": "NONE"}, headers=admin).status == 200
    for method, path, body in [("POST", "/x/keys", {"principal": "spare"}), ("PUT", "/x/policy", {"grants": {}}),
                               ("POST", "/dek-registry/v1/keks", {"name": "k", "kmsType": "other", "kmsKeyId": "id"})]:
        assert wire.send(method, path, body, admin).status == 200
    of_orders = {("registered", "orders-value"), ("configChanged", "orders-value")}
    of_subjects = of_orders | {("registered", "wages-value"), ("configChanged", "wages-value")}
    assert set(read(wire, headers=orders)) == of_orders
    assert set(read(wire, headers=viewer)) == of_subjects
    assert set(read(wire, headers=admin)) == of_subjects | {("keyCreated", None), ("policyChanged", None), ("kekCreated", None)}


def test_report_only_lets_no_stranger_turn_the_feed_off(serve, registrar, tmp_path):
    key = registrar("keys", "create", "--data", tmp_path / "data", "--principal", "someone", "--role", "operator").stdout.strip()
    wire = Http(serve("--data", tmp_path / "data", "--access", "report-only", env=ON).url)
    cursor = now(wire)
    assert wire.put("/x/changes", {"enabled": False}).status == 401
    register(wire, "a")
    assert read(wire, cursor) == [("registered", "a")]
    assert wire.put("/x/changes", {"enabled": False}, headers={"Authorization": f"Bearer {key}"}).status == 200


def test_a_filter_refuses_an_unknown_type_and_names_those_of_the_manual(serve, registrar):
    manual = (ROOT / "docs/security/audit.md").read_text().partition("The outcomes are:")[2].partition("##")[0]
    outcomes, url = re.findall(r"`(\w+)`", manual), serve(env=ON).url
    refused = registrar("watch", "--url", url, "--once", "--type", "registerd")
    assert refused.returncode == 2 and ", ".join(name for name in outcomes if not name.startswith("feed")) in refused.stderr, refused
    assert registrar("watch", "--url", url, "--once", "--type", "registrar.version*").returncode == 0
    for page, wrong, valid in [("audit?outcome", "registerd", outcomes), ("versions?language", "AVROO", ["AVRO", "JSON", "PROTOBUF"])]:
        answer = Http(url).get(f"/ui/{page}={wrong}")
        assert answer.status == 400 and all(name.encode() in answer.body for name in valid), page
        assert Http(url).get(f"/ui/{page}={valid[0]}").status == 200


def test_a_cursor_ends_when_the_feed_was_off(serve):
    wire = Http(serve(env=ON).url)
    cursors = [now(wire), register(wire, "a") and now(wire)]
    assert wire.put("/x/changes", {"enabled": False}).status == 200
    register(wire, "missed")
    assert wire.put("/x/changes", {"enabled": True}).status == 200
    register(wire, "b")
    assert [wire.get(f"/x/changes?after={cursor}").status for cursor in cursors] == [410, 410]
    assert read(wire) == [("registered", "b")]


def test_a_cursor_ends_when_a_restore_has_lost_a_change_before_it(serve, registrar, tmp_path):
    wire = Http(serve("--data", tmp_path / "data", env=ON).url)
    kept = register(wire, "a") and now(wire)
    assert registrar("backup", "--data", tmp_path / "data", "copy").returncode == 0
    lost = register(wire, "b") and now(wire)
    restored = Http(serve("--data", tmp_path / "copy", env={"REGISTRAR_ID_RANGE": "1000-1999"}).url)
    # The restored feed is first shorter than the cursor, then as long, then longer.
    for subject in "cde":
        assert restored.get(f"/x/changes?after={lost}").json["error_code"] == 41001
        register(restored, subject)
    assert read(restored, kept) == [("registered", subject) for subject in "cde"]


def test_a_held_request_ends_with_a_change_or_with_the_server(serve):
    server = serve(env=ON)
    wire = Http(server.url)
    host, _, port = server.address.rpartition(":")

    def changes_after(act):
        with contextlib.closing(Wire((host, int(port)))) as held:
            # The response to the first request shows that the server has read the second, which is in the same packet.
            held.send(request("GET", "/subjects") + request("GET", f"/x/changes?wait=20&after={now(wire)}"))
            assert held.answer()[0] == 200
            assert not held.rest and not select.select([held.socket], [], [], 0.3)[0]
            act()
            return [change["subject"] for change in json.loads(held.answer()[2])["changes"]]

    assert changes_after(lambda: register(wire, "a")) == ["a"]
    assert (changes_after(server.stop), server.process.returncode) == ([], 0)


def test_the_switch_binds_a_process_that_started_before_it(serve, dynamodb):
    place = ("--table", "feed-switch", "--endpoint", dynamodb, "--create-table")
    earlier = Http(serve(*place).url)
    later = Http(serve(*place, env=ON).url)
    # This change reads no settings, so only the condition of its commit can tell it of the switch.
    assert earlier.post("/dek-registry/v1/keks", {"name": "k", "kmsType": "other", "kmsKeyId": "id"}).status == 200
    register(earlier, "a")
    assert set(read(later)) == {("kekCreated", None), ("registered", "a")}


def test_layout_2_is_refused_until_the_upgrade(serve, registrar, dynamodb, tmp_path):
    items = (archive.unpack("f71c3dc", tmp_path) / "table.jsonl").read_text().splitlines()
    of_layout = [item for item in items if json.loads(item)["pk"]["S"].startswith(("META", "CFG//"))]
    archive.load_table(dynamodb, "feed-layout", "\n".join(of_layout))
    (tmp_path / "keys").write_text(contents.METADATA_KEY)
    place = ("--table", "feed-layout", "--endpoint", dynamodb)
    flags = (*place, "--access", "anonymous", "--key-file", tmp_path / "keys")
    with (tmp_path / "log").open("w") as log, pytest.raises(NotReady):
        serve(*flags, env=ON, log=log)
    assert "run `registrar upgrade`" in (tmp_path / "log").read_text()
    wire = Http(serve(*flags).url)
    assert wire.put("/x/changes", {"enabled": True}).json["error_code"] == 42205
    assert registrar("upgrade", *place).returncode == 0
    assert wire.put("/x/changes", {"enabled": True}).status == 200


def test_watch_resumes_from_its_file(serve, registrar, tmp_path):
    url = serve(env=ON).url
    wire = Http(url)

    def watch(*more):
        done = registrar("watch", "--url", url, "--once", "--cursor-file", "cursor", "--output", "json", *more)
        assert done.returncode == 0, done
        return [json.loads(line)["subject"] for line in done.stdout.splitlines()]

    register(wire, "before")
    assert watch() == []
    for subject in ("orders-key", "wages", "orders-value"):
        register(wire, subject)
    assert wire.delete("/subjects/orders-key").status == 200
    assert sorted(watch("--subject", "orders-*", "--type", "registered")) == ["orders-key", "orders-value"]
    assert watch() == []
    assert "  registered  before  version 1  id 1  by anonymous\n" in registrar("watch", "--url", url, "--once", "--from", "oldest").stdout
    for content, words in [("1-0000000000000000", "Changes after this cursor are missing"), ("my notes", "holds no cursor")]:
        (tmp_path / "cursor").write_text(content)
        refused = registrar("watch", "--url", url, "--cursor-file", "cursor")
        assert (refused.returncode, words in refused.stderr, (tmp_path / "cursor").read_text()) == (1, True, content)


def test_watch_goes_on_after_a_restart_of_the_server(serve, tmp_path):
    server = serve("--data", tmp_path / "data", env=ON, listen=reserved_address())
    register(Http(server.url), "a")
    command = [os.path.abspath(binary()), "watch", "--url", server.url, "--from", "oldest", "--output", "json"]
    with subprocess.Popen(command, env=clean_env({"HOME": str(tmp_path)}), stdout=subprocess.PIPE, text=True) as watch:
        try:
            assert json.loads(watch.stdout.readline())["subject"] == "a"
            server.kill()
            with Serve("--listen", server.address, "--data", tmp_path / "data") as again:
                register(Http(again.url), "b")
                assert json.loads(watch.stdout.readline())["subject"] == "b"
                watch.send_signal(signal.SIGINT)
                assert watch.wait(30) == 0
        finally:
            watch.kill()
