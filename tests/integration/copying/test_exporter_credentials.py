"""An exporter signs in at its destination with a token, or with the tokens of an OAuth server."""
import base64
import json
import time

import pytest
from joserfc import jwt
from joserfc.jwk import OctKey

from serve.stub import Response
from support.registry import Registry, key_file, until

SIGNING_SECRET = "thirty-two bytes that are made up"
CLIENT_SECRET = "a-made-up-client-secret"


def token():
    claims = {"iss": "corp", "aud": "registry", "sub": "source", "exp": int(time.time()) + 3600}
    return jwt.encode({"alg": "HS256"}, claims, OctKey.import_key(SIGNING_SECRET))


@pytest.fixture
def issuer(stub):
    """The client credentials grant for one client. A test may change `status` and `lifetime`, and finds the issued `tokens`."""

    def answer(request):
        if request.headers["authorization"] != "Basic " + base64.b64encode(f"source:{CLIENT_SECRET}".encode()).decode():
            return Response({"error": "invalid_client"}, 401)
        if (status := server.status) != 200:
            return Response({"error": "try_later"}, status)
        server.tokens.append(issued := token())
        return Response({"access_token": issued, "token_type": "Bearer", "expires_in": server.lifetime})

    server = stub(answer)
    server.status, server.lifetime, server.tokens = 200, 3600, []
    return server


@pytest.fixture
def pair(serve, issuer, tmp_path):
    """A source with one subject, and a destination that accepts only tokens."""
    secret = tmp_path / "signing"
    secret.touch(0o600)
    secret.write_text(SIGNING_SECRET)
    issuers = [{"name": "corp", "issuer": "corp", "audience": "registry", "secretFile": str(secret)}]
    url = serve(env={"REGISTRAR_ISSUERS": json.dumps(issuers), "REGISTRAR_GRANTS": json.dumps({"jwt:corp:source": ["operator"]})}).url
    env = {"REGISTRAR_EXPORTER_DESTINATIONS": f"{url},{issuer.url}/token", "RUST_LOG": "debug"}
    with (tmp_path / "log").open("w") as log:
        source = Registry(serve("--key-file", key_file(tmp_path), env=env, log=log).url)
    source.register("orders", "string")
    return source, Registry(url, {"Authorization": f"Bearer {token()}"})


def oauth(issuer, secret=CLIENT_SECRET):
    return {"bearer.auth.credentials.source": "OAUTHBEARER", "bearer.auth.issuer.endpoint.url": issuer.url + "/token",
            "bearer.auth.client.id": "source", "bearer.auth.client.secret": secret, "bearer.auth.scope": "copy"}


def all_that_is_shown(source, tmp_path):
    answers = [source.get(path) for path in ("/exporters/copy", "/exporters/copy/config", "/exporters/copy/status", "/x/audit", "/x/changes")]
    return json.dumps(answers) + source.page("exporters") + (tmp_path / "log").read_text()


def test_a_token_is_used_and_never_shown(pair, tmp_path):
    (source, destination), wrong, right = pair, token()[:-8] + "AAAAAAAA", token()
    source.export(destination.url, config={"bearer.auth.credentials.source": "STATIC_TOKEN", "bearer.auth.token": wrong})
    assert "401" in source.paused()
    source.do("PUT", "/exporters/copy/config", {"bearer.auth.token": right})
    source.do("PUT", "/exporters/copy/resume")
    source.settle()
    assert destination.versions() == source.versions()
    shown = all_that_is_shown(source, tmp_path)
    assert "[hidden]" in shown and wrong not in shown and right not in shown


@pytest.mark.parametrize("setting", ["bearer.auth.token", "bearer.auth.client.secret"])
def test_a_secret_that_would_not_be_used_is_refused(pair, setting):
    source, destination = pair
    status, answer = source.ask("POST", "/exporters", {"name": "copy", "config": {"schema.registry.url": destination.url, setting: "made-up"}})
    assert (status, answer.get("message")) == (409, f"Invalid exporter: {setting} needs bearer.auth.credentials.source")


def test_a_wrong_client_secret_pauses_and_no_secret_is_shown(pair, issuer, tmp_path):
    source, destination = pair
    source.export(destination.url, config=oauth(issuer, "a-mistyped-secret"))
    assert "invalid_client" in source.paused()
    source.do("PUT", "/exporters/copy/config", {"bearer.auth.client.secret": CLIENT_SECRET})
    source.do("PUT", "/exporters/copy/resume")
    source.settle()
    assert destination.versions() == source.versions()
    assert {request.body for request in issuer.requests} == {b"grant_type=client_credentials&scope=copy"}
    shown = all_that_is_shown(source, tmp_path)
    assert not any(secret in shown for secret in ["a-mistyped-secret", CLIENT_SECRET, *issuer.tokens])


@pytest.mark.parametrize(("lifetime", "is_kept"), [(3600, True), (0, False)])
def test_a_token_serves_many_changes_until_it_expires(pair, issuer, lifetime, is_kept):
    (source, destination), issuer.lifetime = pair, lifetime
    source.export(destination.url, config=oauth(issuer))
    for number in range(3):
        source.settle()
        source.register(f"s{number}", "int")
    source.settle()
    assert destination.versions() == source.versions()
    assert (len(issuer.tokens) == 1) == is_kept, len(issuer.tokens)


@pytest.mark.parametrize("status", [429, 503])
def test_a_busy_oauth_server_is_asked_again(pair, issuer, status):
    (source, destination), issuer.status = pair, status
    source.export(destination.url, config=oauth(issuer))
    until(lambda: "try_later" in source.status().get("trace", ""), source.status)
    issuer.status = 200
    source.settle()
    assert destination.versions() == source.versions()


def test_a_password_in_the_list_of_destinations_is_refused_and_not_repeated(registrar):
    refused = registrar("serve", "--in-memory", "--listen", "127.0.0.1:0", env={"REGISTRAR_EXPORTER_DESTINATIONS": "http://u:hunter2@127.0.0.1:0"})
    assert refused.returncode == 2 and "entry 1" in refused.stderr and "hunter2" not in refused.stderr, refused
