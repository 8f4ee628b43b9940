"""A revoked key, a replaced secret and an ended session stay ended. A team sees only its own content rules."""
import re
from urllib.parse import urlencode

import pytest

from serve.http_client import Http
from support.registry import Registry
from support.schema_trees import said


def new_key(registrar, name, role, place=("--data", "data")):
    return registrar("keys", "create", *place, "--principal", name, "--role", role).stdout.strip()


def client(server, key):
    return Registry(server.url, {"Authorization": f"Bearer {key}"})


def end_two_keys(admin):
    """Revokes the key of `leaver`, and returns the new secret of `rotator`."""
    ids = {key["principal"].removeprefix("key:"): key["id"] for key in admin.get("/x/keys")}
    admin.do("DELETE", f"/x/keys/{ids['leaver']}")
    return admin.do("POST", f"/x/keys/{ids['rotator']}/rotate", {"graceSeconds": 0})["key"]


@pytest.fixture
def keys(registrar):
    return [new_key(registrar, name, "administrator") for name in ("admin", "leaver", "rotator")]


def statuses(server, keys):
    return [client(server, key).ask("GET", "/subjects")[0] for key in keys]


def test_a_restore_with_the_old_data_revives_no_key(serve, registrar, tmp_path, keys):
    said(registrar("backup", "--data", "data", "monday"))
    server = serve("--data", tmp_path / "data")
    rotated = end_two_keys(client(server, keys[0]))
    server.stop()

    said(registrar("restore", "monday", "--data", "restored", "--old", "data"))
    said(registrar("verify", "--data", "restored"))
    assert statuses(serve("--data", tmp_path / "restored"), [*keys, rotated]) == [200, 401, 401, 200]


def test_an_import_revives_no_key(serve, registrar, tmp_path, keys):
    server = serve("--data", tmp_path / "data")
    env = {"SCHEMA_REGISTRY_URL": server.url, "REGISTRAR_API_KEY": keys[0]}
    said(registrar("export", "--complete", "--bundle", "all.jsonl", env=env))
    rotated = end_two_keys(client(server, keys[0]))

    def imported():
        result = registrar("import", "--complete", "--from-bundle", "all.jsonl", env=env)
        assert result.returncode != 0
        return result.stdout + result.stderr

    assert "the target has another one" in imported()
    assert statuses(server, [*keys, rotated]) == [200, 401, 401, 200]

    client(server, keys[0]).do("DELETE", f"/x/keys/{rotated.split('_')[1]}")
    assert "stays revoked" in imported()
    assert statuses(server, [*keys, rotated]) == [200, 401, 401, 401]


def post_form(url, cookie, page, action, **fields):
    """Sends a form of `page`, and returns the session's next cookie with the response."""
    headers = {"Cookie": cookie, "Origin": url, "Content-Type": "application/x-www-form-urlencoded"}
    token = re.search(r'name="token" value="([^"]+)"', Http(url).get(f"/ui/{page}", headers=headers).body.decode())[1]
    connection = Http(url).connection
    connection.request("POST", f"/ui/{action}", urlencode({"token": token, **fields}), headers)
    response = connection.getresponse()
    return response.headers["set-cookie"].partition(";")[0], response


def sign_in(url, key):
    anonymous = Http(url).get("/ui/sign-in").headers["set-cookie"].partition(";")[0]
    return post_form(url, anonymous, "sign-in", "sign-in", secret=key)[0]


def test_signing_out_ends_that_session_on_every_server(serve, registrar, dynamodb, tmp_path):
    place = ("--table", "sessions", "--endpoint", dynamodb)
    serve(*place, "--create-table").stop()
    key = new_key(registrar, "admin", "administrator", place)
    (tmp_path / "ui.key").write_text("0123456789abcdef" * 4)
    (tmp_path / "ui.key").chmod(0o600)
    env = {"REGISTRAR_UI_KEY_FILE": str(tmp_path / "ui.key")}
    first = serve(*place, env=env).url
    env["REGISTRAR_UI_URL"] = f"{first}/ui"
    second, replica = (serve(*place, env=env | more).url for more in ({}, {"REGISTRAR_REPLICA": "true"}))

    def is_signed_in(cookie):
        return [Http(url).get("/ui/keys", headers={"Cookie": cookie}).status == 200 for url in (first, second, replica)]

    ended, other = sign_in(first, key), sign_in(first, key)
    assert is_signed_in(ended) == [True] * 3
    post_form(first, ended, "keys", "sign-out")
    assert (is_signed_in(ended), is_signed_in(other)) == ([False] * 3, [True] * 3)


def test_a_replica_says_that_it_cannot_end_a_session(serve, tmp_path, keys):
    url = serve("--data", tmp_path / "data", env={"REGISTRAR_REPLICA": "true"}).url
    cookie, response = post_form(url, sign_in(url, keys[0]), "keys", "sign-out")
    assert b"in this browser only" in Http(url).get(response.headers["location"].removeprefix(url), headers={"Cookie": cookie}).body


def test_a_team_sees_only_the_rules_that_can_apply_to_its_subjects(serve, registrar, tmp_path):
    keys = new_key(registrar, "admin", "administrator"), new_key(registrar, "orders", "developer=orders-*")
    server = serve("--data", tmp_path / "data")
    admin, team = (client(server, key) for key in keys)
    shown = {"all": [], "any-context": [":*:orders-eu"], "suffix": ["*-value"], "wider": ["or*"]}
    hidden = {"merger": ["merger-*"], "other-context": [":.hr:*"], "shorter": ["orders"]}
    for name, subjects in (shown | hidden).items():
        admin.do("PUT", f"/config/validation/rules/{name}", {"rule_type": "MaxSize", "config": {"max_bytes": 9000}, "subjects": subjects})

    assert [rule["name"] for rule in team.get("/config/validation/rules")] == list(shown)
    assert team.ask("GET", "/config/validation/rules/merger")[0] == 404
    assert len(admin.get("/config/validation/rules")) == len(shown | hidden)
