"""A registry as a tool meets it: without authentication, with an API key, and with a key behind a stage of API Gateway."""
import base64
import contextlib
import subprocess
from dataclasses import dataclass, replace

import pytest

from serve.http_client import Http
from serve.process import Serve, binary, clean_env
from serve.stub import Response, Stub, forward

GRANTS = {"viewer": "viewer", "developer": "developer", "operator": "operator", "ksql": "operator=_confluent-ksql-*"}


@dataclass
class Logins:
    """The URL of a registry, and an API key for each role."""

    url: str
    # ID:SECRET for each name of GRANTS. It is empty without authentication.
    keys: dict

    def client(self, role):
        """Returns a function that sends a request, checks its status, and returns its JSON."""
        headers = {"Accept": "application/json", "Content-Type": "application/json"}
        if self.keys:
            headers["Authorization"] = "Basic " + base64.b64encode(self.keys[role].encode()).decode()

        def call(method, path, body=None, status=200):
            response = Http(self.url).send(method, path, body, headers)
            assert response.status == status, (method, path, response)
            return response.json

        return call


def create_key(folder, principal, grant):
    command = [binary(), "keys", "create", "--data", folder, "--principal", principal, "--role", grant]
    return ":".join(subprocess.check_output(command, env=clean_env(), text=True).strip().split("_")[1:])


def through_stage(url, request):
    """A REST API serves only the paths below its stage, and renames the header with the challenge."""
    if not f"{request.path}/".startswith("/prod/"):
        return Response({"message": "Forbidden"}, 403)
    response = forward(url, replace(request, path=request.path.removeprefix("/prod") or "/"))
    renamed = {"www-authenticate": "x-amzn-Remapped-WWW-Authenticate"}
    return replace(response, headers={renamed.get(name.lower(), name): value for name, value in response.headers.items()})


@pytest.fixture(params=["anonymous", "key", "stage"])
def registry(request, tmp_path):
    folder = str(tmp_path / "data")
    grants = {} if request.param == "anonymous" else {"admin": "administrator"} | GRANTS
    keys = {name: create_key(folder, name, grant) for name, grant in grants.items()}
    with contextlib.ExitStack() as running:
        server = running.enter_context(Serve("--listen", "127.0.0.1:0", "--data", folder))
        url = server.url
        if request.param == "stage":
            url = running.enter_context(Stub(lambda sent: through_stage(server.url, sent))).url + "/prod"
        yield Logins(url, keys)
