"""What a script relies on: the exit status, JSON on stdout, and that a command which has no effect says so."""
import json
from urllib.parse import parse_qs, urlsplit

import pytest

from serve.http_client import Http
from serve.receiver import Receiver, eventually
from serve.stub import Response, forward


@pytest.mark.parametrize(("timeout", "wait"), [("10", "5"), ("19", "9"), ("60", "10")])
def test_watch_is_held_for_less_than_its_timeout(timeout, wait, registrar, stub):
    page = {"changes": [], "cursor": "0-0000000000000000", "position": 0, "latest": 0}
    server = stub(lambda request: Response({"error_code": 401}, 401) if "wait=" in request.path else Response(page))
    assert registrar("watch", "--url", server.url, "--timeout", timeout).returncode == 5
    assert parse_qs(urlsplit(server.requests[-1].path).query)["wait"] == [wait]


def test_a_feed_that_is_off_is_not_a_missing_subject(online):
    done = online("watch", "--once")
    assert done.returncode == 7 and "registrar changes on" in done.stderr, done


@pytest.mark.parametrize("flag", [("--from", ""), ("--from", "yesterday"), ("--subject", "")])
def test_watch_refuses_a_value_that_names_nothing(flag, online):
    assert online("changes", "on").returncode == 0
    done = online("watch", "--once", *flag)
    assert done.returncode == 2 and flag[0] in done.stderr, done


def test_watch_says_how_to_replace_a_cursor_that_is_gone(online, tmp_path):
    watch = ("watch", "--once", "--cursor-file", "saved")
    for words in [("changes", "on"), watch, ("changes", "off"), ("changes", "on")]:
        assert online(*words).returncode == 0
    cursor = (tmp_path / "saved").read_text().strip()
    done = online(*watch, "--from", "now")
    assert done.returncode == 1 and "delete saved" in done.stderr, done
    (tmp_path / "saved").unlink()
    done = online(*watch, "--from", cursor)
    assert done.returncode == 1 and "are missing" in done.stderr and "delete saved" not in done.stderr, done
    assert online(*watch).returncode == 0


@pytest.mark.parametrize(("command", "member"), [("resend", "resending"), ("forget", "forgotten")])
def test_a_change_of_a_webhook_prints_json(command, member, serve, registrar):
    with Receiver() as receiver:
        url = serve(env={"REGISTRAR_WEBHOOKS": json.dumps([receiver.webhook("a")])}).url
        eventually(lambda: Http(url).get("/x/webhooks").json)
        done = registrar("webhooks", command, "a", "--url", url, "--output", "json")
    assert json.loads(done.stdout) == {"name": "a", member: True}


def test_revoking_a_key_prints_json(registrar):
    flags = ("--data", "data", "--output", "json")
    key = json.loads(registrar("keys", "create", "--principal", "ann", *flags).stdout)["id"]
    assert json.loads(registrar("keys", "revoke", key, *flags).stdout) == {"id": key, "revoked": True}


def test_a_broken_content_rule_is_a_finding_of_each_command(online, tmp_path):
    (tmp_path / "a.avsc").write_text('{"type": "record", "name": "A", "fields": []}')
    for line in ("drafts create a a.avsc", "rules add --preset documented"):
        assert online(*line.split()).returncode == 0
    for line, status in {"validate a a.avsc": 3, "register a a.avsc": 3, "drafts approve a 1": 3}.items():
        done = online(*line.split())
        assert done.returncode == status and "documented" in done.stdout + done.stderr, done


def test_an_unknown_guid_is_not_found(online):
    done = online("locate", "--guid", "e3f5cf27-8900-7df1-485d-ff8892f3fde5")
    assert done.returncode == 4 and "e3f5cf27" in done.stderr, done


@pytest.mark.parametrize("option", ["normalise=true", "compatibility_level=FULL"])
def test_an_option_that_the_registry_ignores_is_named(option, online, stub):
    """The options of another product are unknown, so they cannot be refused in advance."""
    other = stub(lambda request: Response({}, 404) if request.path.startswith("/x/") else forward(online.url, request))
    done = online("config", "--set", option, "--set", "validateFields=true", "--url", other.url)
    assert done.returncode == 2 and f"ignored {option.split('=')[0]}, so" in done.stderr and "other options are set" in done.stderr, done
    assert Http(online.url).get("/config").json["validateFields"] is True


def test_a_mistyped_policy_does_not_remove_the_policy(online):
    def policy_after(value, status):
        assert online("config", "--set", f"compatibilityPolicy={value}").returncode == status
        return Http(online.url).get("/config").json.get("compatibilityPolicy")

    assert [policy_after("lenient", 0), policy_after("lenint", 2), policy_after("", 0)] == ["LENIENT", "LENIENT", None]


@pytest.mark.parametrize("line", ["rules add --preset documented --subject", "webhooks resend", "webhooks forget", "webhooks dead-letters"])
def test_an_empty_name_from_an_unset_variable_is_refused(line, online):
    done = online(*line.split(), "")
    assert done.returncode == 2 and "not a name" in done.stderr, done
