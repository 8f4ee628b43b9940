"""The credentials of `--table` while their source changes or fails. The table alone decides whether they still hold."""
import time

import pytest

from serve.stub import Response, forward
from support.copying import schema
from support.registry import Registry, until
from support.tables import Tables

NO_KEYS = {"AWS_ACCESS_KEY_ID": "", "AWS_SECRET_ACCESS_KEY": ""}


class Table:
    """Refuses the session tokens in `errors`, and notes the token of each call."""

    def __init__(self, stub, dynamodb):
        self.dynamodb, self.errors, self.tokens, self.on_refusal = dynamodb, {}, [], lambda: None
        self.flags = "--table", Tables(dynamodb).new(), "--endpoint", stub(self.respond).url

    def respond(self, request):
        self.tokens.append(token := request.headers["X-Amz-Security-Token"])
        if token not in self.errors:
            return forward(self.dynamodb, request)
        self.on_refusal()
        return Response({"__type": self.errors[token]}, 400)


class CredentialsFile:
    def __init__(self, path):
        self.path, self.env = path, NO_KEYS | {"AWS_SHARED_CREDENTIALS_FILE": str(path)}
        self.rotate("morning")

    def rotate(self, token):
        self.path.write_text(f"[default]\naws_access_key_id = test\naws_secret_access_key = test\naws_session_token = {token}\n")


@pytest.fixture
def table(stub, dynamodb):
    return Table(stub, dynamodb)


@pytest.fixture
def file(tmp_path):
    return CredentialsFile(tmp_path / "credentials")


def role(token, seconds):
    expiry = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + seconds))
    return Response({"AccessKeyId": "test", "SecretAccessKey": "test", "Token": token, "Expiration": expiry})


def status(registry):
    return registry.ask("GET", "/subjects")[0]


@pytest.mark.parametrize("error", ["ExpiredTokenException", "UnrecognizedClientException"])
def test_a_server_reads_a_rotated_file_again(serve, table, file, error):
    registry = Registry(serve(*table.flags, env=file.env).url)
    file.rotate("noon")
    table.errors["morning"] = error
    until(lambda: status(registry) == 200)
    registry.register("a", schema(1))
    assert table.tokens[-1] == "noon"


def test_a_command_outlasts_a_rotation_and_ends_without_one(registrar, table, file):
    table.errors["morning"] = "ExpiredTokenException"
    done = registrar("keys", "create", "--principal", "admin", *table.flags, env=file.env)
    assert done.returncode != 0 and "the table refused: ExpiredTokenException" in done.stderr, done

    table.on_refusal = lambda: file.rotate("noon")
    done = registrar("keys", "create", "--principal", "admin", *table.flags, env=file.env)
    assert done.returncode == 0 and table.tokens[-1] == "noon" and "aws_config" not in done.stderr, done


def test_a_missing_file_does_not_change_the_identity(serve, stub, table, file, tmp_path):
    env = file.env | {"AWS_CONTAINER_CREDENTIALS_FULL_URI": stub(lambda _: role("container", 3600)).url}
    with (tmp_path / "log").open("w") as log:
        registry = Registry(serve(*table.flags, env=env, log=log).url)
    file.path.unlink()
    table.errors["morning"] = "ExpiredTokenException"
    until(lambda: status(registry) == 503 and "were not renewed" in (tmp_path / "log").read_text())

    file.rotate("noon")
    until(lambda: status(registry) == 200)
    assert set(table.tokens) == {"morning", "noon"}


def test_the_last_credentials_are_used_while_their_source_is_down(serve, stub, table, tmp_path):
    source = stub(lambda _: role("last", 2))
    with (tmp_path / "log").open("w") as log:
        registry = Registry(serve(*table.flags, env=NO_KEYS | {"AWS_CONTAINER_CREDENTIALS_FULL_URI": source.url}, log=log).url)
    source.answer = lambda _: Response("", 503)
    until(lambda: "were not renewed" in (tmp_path / "log").read_text())
    time.sleep(4)
    registry.register("a", schema(1))

    table.errors["last"] = "ExpiredTokenException"
    until(lambda: status(registry) == 503)
    source.answer = lambda _: role("next", 3600)
    until(lambda: status(registry) == 200)
    assert "aws_smithy" not in (tmp_path / "log").read_text()


def test_credentials_that_are_always_refused_do_not_flood_their_source(serve, stub, table):
    source = stub(lambda _: role("same", 3600))
    began = time.monotonic()
    registry = Registry(serve(*table.flags, env=NO_KEYS | {"AWS_CONTAINER_CREDENTIALS_FULL_URI": source.url}).url)
    table.errors["same"] = "UnrecognizedClientException"
    until(lambda: status(registry) == 500 and len(source.requests) >= 3)
    assert len(source.requests) <= 1 + (time.monotonic() - began) / 2
