"""Webhooks: what a receiver gets, and that it gets everything whatever fails."""
import base64
import json
import random
import re
import subprocess
import sys
import threading
from datetime import datetime
from pathlib import Path

import pytest
import requests
from cloudevents.core.bindings.http import HTTPMessage, from_http_event
from standardwebhooks import Webhook, WebhookVerificationError

from serve.http_client import Http
from serve.receiver import SECRET, Receiver, eventually
from serve.stub import Response

OTHER_SECRET = "whsec_" + base64.b64encode(bytes(range(24))).decode()


@pytest.fixture
def receiver():
    with Receiver() as running:
        yield running


def hooks(*webhooks):
    return {"REGISTRAR_WEBHOOKS": json.dumps(webhooks)}


def register(wire, subject, number=0):
    schema = json.dumps({"type": "record", "name": "R", "doc": str(number), "fields": []})
    assert wire.post(f"/subjects/{subject}/versions", {"schema": schema}).status == 200


def state(wire, name):
    return next(webhook for webhook in wire.get("/x/webhooks").json if webhook["name"] == name)


def subjects(changes):
    return [change["subject"] for change in changes if change["type"] == "registrar.registered"]


def test_published_libraries_verify_the_request_with_either_secret(serve, receiver):
    wire = Http(serve(env=hooks(receiver.webhook("a", secrets=[OTHER_SECRET, SECRET]))).url)
    register(wire, "gr%C3%B6%C3%9Fe")
    eventually(lambda: receiver.taken("a"))
    (delivery,) = receiver.deliveries
    for secret in (SECRET, OTHER_SECRET):
        assert Webhook(secret).verify(delivery.body, delivery.headers) == wire.get("/x/changes").json["changes"][0]
    with pytest.raises(WebhookVerificationError):
        Webhook(SECRET).verify(delivery.body.replace(b"AVRO", b"JSON"), delivery.headers)
    event = from_http_event(HTTPMessage(delivery.headers, delivery.body))
    (audited,) = wire.get("/x/audit?subject=gr%C3%B6%C3%9Fe").json
    assert (event.get_type(), event.get_subject(), event.get_data()["version"]) == ("registrar.registered", "größe", 1)
    assert event.get_id() == delivery.headers["webhook-id"] == audited["eventId"]
    assert round(event.get_time().timestamp() * 1000) == audited["time"]


def test_a_filter_takes_subjects_and_types(serve, receiver):
    wire = Http(serve(env=hooks(receiver.webhook("a", subjects=["orders-*", ":.team:*"], types=["registrar.registered", "subject*"]))).url)
    for subject in ("wages", "orders-value", ":.other:orders-value", ":.team:x"):
        register(wire, subject)
    assert wire.put("/config/orders-value", {"compatibility": "NONE"}).status == wire.delete("/subjects/orders-value").status == 200
    eventually(lambda: wire.get("/x/changes") and state(wire, "a")["lag"] == 0)
    assert sorted((change["subject"], change["type"]) for change in receiver.taken("a")) == [
        (":.team:x", "registrar.registered"), ("orders-value", "registrar.registered"), ("orders-value", "registrar.subjectDeleted")]


def test_a_pattern_that_names_the_default_context_takes_no_other(serve, registrar, receiver):
    url = serve(env=hooks(receiver.webhook("a", subjects=[":.:*"]))).url
    wire = Http(url)
    for subject in (":.team:x", "x"):
        register(wire, subject)
    eventually(lambda: wire.get("/x/changes") and state(wire, "a")["lag"] == 0)
    assert subjects(receiver.taken("a")) == ["x"]
    for pattern in (":.:*", ":.:x"):
        printed = registrar("watch", "--url", url, "--once", "--from", "oldest", "--output", "json", "--subject", pattern).stdout
        assert subjects(map(json.loads, printed.splitlines())) == ["x"]


def test_a_webhook_is_not_shown_as_active_while_the_feed_is_off(serve, receiver):
    url = serve(env=hooks(receiver.webhook("a"))).url
    wire = Http(url)
    assert wire.put("/x/changes", {"enabled": False}).status == 200
    assert state(wire, "a")["state"] == "FEED_OFF" and b">feed off<" in wire.get("/ui/webhooks").body
    assert wire.put("/x/changes", {"enabled": True}).status == 200
    assert state(wire, "a")["state"] == "ACTIVE"


def test_a_receiver_that_hangs_holds_up_nobody(serve, receiver):
    released = threading.Event()
    receiver.answer = lambda delivery: 204 if delivery.path == "/quick" or released.wait(60) else None
    wire = Http(serve(env=hooks(receiver.webhook("slow", timeoutSeconds=30), receiver.webhook("quick"))).url)
    for number in range(5):
        register(wire, "a", number)
    eventually(lambda: len(receiver.taken("quick")) == 5)
    assert (receiver.taken("slow"), state(wire, "slow")["lag"], state(wire, "slow")["attempts"]) == ([], 5, 0)
    released.set()
    eventually(lambda: receiver.taken("slow") == receiver.taken("quick"))


def test_dead_letters_outlast_a_kill_and_are_sent_again(serve, registrar, receiver, tmp_path):
    receiver.answer = lambda delivery: 307 if delivery.change.get("subject") == "bad" else 204
    env = hooks(receiver.webhook("a", retrySeconds=[0.05, 0.2]))
    server = serve("--data", tmp_path / "data", env=env)
    wire = Http(server.url)
    register(wire, "bad")
    register(wire, "good")
    eventually(lambda: receiver.taken("a") and state(wire, "a")["lag"] == 0)
    first, second, third, _ = receiver.deliveries
    assert first.body == third.body and second.arrived - first.arrived >= 0.045 and third.arrived - second.arrived >= 0.195
    assert {delivery.path for delivery in receiver.deliveries} == {"/a"}
    server.kill()
    url = serve("--data", tmp_path / "data", env=env).url
    (letter,) = json.loads(registrar("webhooks", "dead-letters", "a", "--url", url, "--output", "json").stdout)
    assert (letter["change"], letter["error"]) == (first.change, "the receiver returned 307 Temporary Redirect; redirects are not followed")
    assert registrar("webhooks", "list", "--url", url).stdout.splitlines()[1].split()[:5] == ["a", receiver.url, "ACTIVE", "0", "1"]
    receiver.answer = lambda _: 204
    assert registrar("webhooks", "resend", "a", "--url", url).returncode == 0
    eventually(lambda: state(Http(url), "a")["deadLetters"] == 0)
    assert subjects(receiver.taken("a")) == ["good", "bad"]


def test_dead_letters_come_in_pages_and_can_be_forgotten(serve, registrar, receiver):
    receiver.answer = lambda _: 500
    url = serve(env=hooks(receiver.webhook("a", retrySeconds=[], types=["registered"]))).url
    wire = Http(url)
    for number in range(105):
        register(wire, f"s{number}")
    eventually(lambda: state(wire, "a")["deadLetters"] == 105)
    assert len(wire.get("/x/webhooks/a/dead-letters").json) == 100
    assert len(registrar("webhooks", "dead-letters", "a", "--url", url).stdout.splitlines()) == 105
    assert registrar("webhooks", "forget", "a", "--url", url).returncode == 0
    eventually(lambda: [webhook["deadLetters"] for webhook in wire.get("/x/webhooks").json] == [0])


def test_after_410_nothing_is_sent_until_the_web_ui_asks(serve, receiver):
    receiver.answer = lambda _: 410
    url = serve(env=hooks(receiver.webhook("chat", retrySeconds=[0, 0], types=["registered"]))).url
    wire = Http(url)
    register(wire, "a")
    eventually(lambda: state(wire, "chat")["state"] == "STOPPED")
    register(wire, "b")
    eventually(lambda: state(wire, "chat")["lag"] == 2)
    shown = requests.get(f"{url}/ui/webhooks", timeout=60)
    assert all(words in shown.text for words in (">stopped<", "the receiver returned 410 Gone", "Send again")), shown.text
    assert f"{receiver.url}/chat" not in shown.text and len(receiver.deliveries) == 1
    receiver.answer = lambda _: 204
    form = {"name": "chat", "token": re.search(r'name="token" value="([^"]+)"', shown.text)[1]}
    headers = {"Origin": url, "Cookie": shown.headers["set-cookie"].split(";")[0]}
    assert requests.post(f"{url}/ui/webhooks", form, headers=headers, allow_redirects=False, timeout=60).status_code == 303
    eventually(lambda: subjects(receiver.taken("chat")) == ["a", "b"])


@pytest.mark.parametrize(("wrong", "words"), [
    ({"secrets": SECRET}, "expected a sequence"),
    ({"secrets": ["whsec_c2hvcnQ="]}, "webhook 'a': secrets"),
    ({"url": "ftp://127.0.0.1/hidden"}, "webhook 'a': url"),
    ({"url": "http://user:hidden@127.0.0.1/"}, "webhook 'a': url"),
    ({"url": "http://127.0.0.1:99999/hidden"}, "webhook 'a': the port"),
    ({"subjects": ["*-value"]}, "not at its end"),
    ({"types": []}, "nothing would be sent"),
    ({"types": ["registered", "registerd"]}, "'registerd' in types: no change has this type"),
    ({"types": ["registrar.schema*"]}, "registered, registeredUnchecked, imported"),
    ({"types": ["feedSwitchedOff"]}, "no change has this type"),
    ({"retrySeconds": [-1]}, "retrySeconds"),
    ({"name": "a/b"}, "the name of webhook 1"),
    ({"subject": "x"}, "unknown field `subject`"),
])
def test_wrong_settings_are_named_without_their_secrets(wrong, words, registrar, receiver):
    refused = registrar("serve", "--in-memory", "--listen", "127.0.0.1:0", env=hooks(receiver.webhook("a") | wrong))
    assert refused.returncode != 0 and words in refused.stderr, refused
    assert SECRET[6:] not in refused.stderr and "hidden" not in refused.stderr


@pytest.fixture(scope="module")
def clock_offset(tmp_path_factory):
    """Returns the variables of a process whose clock is off by some seconds."""
    if sys.platform != "linux":
        pytest.skip("left out: the clock is moved with LD_PRELOAD")
    library = tmp_path_factory.mktemp("clock") / "offset.so"
    subprocess.run(["cc", "-shared", "-fPIC", "-o", library, Path(__file__).with_name("clock_offset.c"), "-ldl"], check=True)
    return lambda seconds: {"LD_PRELOAD": str(library), "CLOCK_OFFSET": str(seconds)}


@pytest.mark.parametrize(("kind", "count"), [
    ("folder", 120), ("table", 18),
    pytest.param("folder", 2_000, marks=pytest.mark.long), pytest.param("table", 150, marks=pytest.mark.long),
])
def test_no_change_is_missing_with_wrong_clocks_kills_and_a_failing_receiver(kind, count, serve, receiver, clock_offset, request, tmp_path):
    chance, answers = random.Random(count), random.Random(1)
    receiver.answer = lambda _: answers.choice([204, 204, 204, 200, 500, 429, None])
    env = hooks(receiver.webhook("a", retrySeconds=[0.01] * 60, timeoutSeconds=2))
    if kind == "folder":
        place, processes = ("--data", tmp_path / "data"), 1
    else:
        place, processes = ("--table", f"hooks-{count}", "--endpoint", request.getfixturevalue("dynamodb"), "--create-table"), 2
    offsets = iter([200, -200, 0] * count)

    def start():
        return serve(*place, env=env | clock_offset(next(offsets)))

    servers, made = [start() for _ in range(processes)], {}
    for number in range(count):
        at, subject = chance.randrange(processes), chance.choice("abc")
        register(Http(servers[at].url), subject, number)
        made[subject] = made.get(subject, 0) + 1
        if number % (count // 6) == 2:
            servers[at].kill()
            servers[at] = start()
    eventually(lambda: len(receiver.taken("a")) == count, 300)
    taken = receiver.taken("a")
    for subject, versions in made.items():
        assert [change["data"]["version"] for change in taken if change["subject"] == subject] == list(range(1, versions + 1))
    times = [datetime.fromisoformat(change["time"]).timestamp() for change in taken]
    assert max(earlier - later for earlier, later in zip(times, times[1:], strict=False)) > 120, "the clocks did not differ"
    assert state(Http(servers[0].url), "a")["deadLetters"] == 0


@pytest.mark.parametrize(("asked", "seconds"), [("600", 600), ("999999", 3600)])
def test_retry_after_lengthens_a_pause(serve, stub, asked, seconds):
    busy = stub(lambda _: Response("", 429, {"Retry-After": asked}))
    webhook = {"name": "a", "url": busy.url, "secrets": [SECRET], "retrySeconds": [0, 0], "headers": {"X-Token": "hidden"}}
    wire = Http(serve(env=hooks(webhook)).url)
    register(wire, "s")
    eventually(lambda: state(wire, "a")["attempts"])
    seen = state(wire, "a")
    assert seconds <= (seen["nextAttempt"] - seen["lastFailure"]) / 1000 < seconds + 60 and "hidden" not in str(seen)
    assert [request.headers["X-Token"] for request in busy.requests] == ["hidden"]


def test_one_command_tries_a_webhook(registrar, receiver, tmp_path):
    webhook = receiver.webhook("a", types=["registered"], headers={"Authorization": "Bearer hidden"})
    (tmp_path / "hooks.json").write_text(json.dumps([webhook]))
    (tmp_path / "hooks.json").chmod(0o600)
    assert registrar("webhooks", "test", "a", "--file", "hooks.json").returncode == 0
    (delivery,) = receiver.deliveries
    assert Webhook(SECRET).verify(delivery.body, delivery.headers)["type"] == "registrar.test"
    assert delivery.headers["authorization"] == "Bearer hidden"
    receiver.answer = lambda _: 401
    for name, text in (("a", "the receiver returned 401"), ("b", "no webhook 'b'")):
        done = registrar("webhooks", "test", name, env=hooks(webhook))
        assert done.returncode == 1 and text in done.stderr and "hidden" not in done.stderr
