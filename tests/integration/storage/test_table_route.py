"""`--table` behind a proxy: the table is reached directly if that works, and the source of credentials through the proxy."""
import socket
import subprocess
import sys
from pathlib import Path

import pytest

from serve.stub import Response, forward
from support import loopback_proxy
from support.copying import schema
from support.loopback_proxy import Proxy
from support.made_up import ESCAPED_LOGIN, LOGIN, STS_ANSWER
from support.registry import Registry, until
from support.tables import Tables

pytestmark = pytest.mark.usefixtures("no_inherited_proxy")
NOTICE = "the table cannot be reached directly, so this process uses the proxy"


@pytest.fixture
def silent():
    """An address whose connections get no byte, as behind a firewall that drops them."""
    with socket.create_server(("127.0.0.1", 0)) as own:
        yield f"127.0.0.1:{own.getsockname()[1]}"


class Network:
    """A table behind TLS, and a proxy that leads to it whichever port is asked for."""

    def __init__(self, front, proxy, bundle, table):
        self.front, self.proxy, self.table = front, proxy, table
        self.env = {"HTTPS_PROXY": f"http://{ESCAPED_LOGIN}@{proxy.address}", "AWS_CA_BUNDLE": bundle}

    def flags(self, address):
        return "--table", self.table, "--endpoint", f"https://{address}"


@pytest.fixture
def network(tls, start, stub, dynamodb, monkeypatch):
    bundle, context = tls
    front = stub(lambda call: forward(dynamodb, call), context)
    monkeypatch.setattr(loopback_proxy, "connect", lambda *_: socket.create_connection(front.server_address))
    return Network(front, start(Proxy(LOGIN)), bundle, Tables(dynamodb).new())


@pytest.mark.parametrize("block", ["closed", "silent"])
def test_the_first_key_is_made_through_the_proxy(network, registrar, request, block):
    address = request.getfixturevalue(block)
    for command in (["table", "create"], ["keys", "create", "--principal", "admin", "--role", "administrator"]):
        done = registrar(*command, *network.flags(address), env=network.env)
        assert done.returncode == 0 and done.stderr.count(NOTICE) == 1 and "cr%40et" not in done.stderr, done
    assert done.stdout.startswith("rk_") and set(network.proxy.seen) == {f"CONNECT {address}"}


@pytest.mark.skipif(sys.platform != "linux", reason="left out: the lookup is delayed with LD_PRELOAD")
def test_a_slow_name_lookup_is_given_up_only_for_a_proxy(network, dynamodb, registrar, tmp_path):
    subprocess.run(["cc", "-shared", "-fPIC", "-o", tmp_path / "slow.so", Path(__file__).with_name("slow_lookup.c"), "-ldl"], check=True)
    slow, command = {"LD_PRELOAD": str(tmp_path / "slow.so")}, ("keys", "create", "--principal", "admin", "--table", network.table, "--endpoint")

    done = registrar(*command, dynamodb.replace("127.0.0.1", "localhost"), env=slow)
    assert done.returncode == 0, done
    done = registrar(*command, network.front.url.replace("127.0.0.1", "localhost"), env=network.env | slow)
    assert network.proxy.seen, done


def test_a_server_keeps_the_proxy_when_its_connections_are_replaced(network, serve, silent, tmp_path):
    with (tmp_path / "log").open("w") as log:
        registry = Registry(serve(*network.flags(silent), env=network.env, log=log).url)
    registry.register("a", schema(1))

    healthy, network.front.answer = network.front.answer, lambda _: Response({"__type": "InternalServerError"}, 500)
    until(lambda: registry.ask("GET", "/subjects")[0] == 503 and "an outage of the table has begun" in (tmp_path / "log").read_text())
    network.front.answer = healthy
    until(lambda: registry.ask("GET", "/subjects")[0] == 200)
    assert (tmp_path / "log").read_text().count(NOTICE) == 1


def test_a_server_that_has_reached_the_table_directly_never_uses_the_proxy(network, serve):
    registry = Registry(serve(*network.flags(network.front.address), env=network.env).url)
    registry.register("a", schema(1))

    network.front.shutdown()
    network.front.server_close()
    assert (registry.ask("GET", "/subjects")[0], network.proxy.seen) == (503, [])


@pytest.mark.parametrize(("scheme", "more"), [("https", {"NO_PROXY": "127.0.0.1"}), ("http", {})])
def test_an_exception_and_plain_http_get_no_proxy(network, registrar, closed, scheme, more):
    env = network.env | {"HTTP_PROXY": network.env["HTTPS_PROXY"]} | more
    done = registrar("table", "create", "--table", network.table, "--endpoint", f"{scheme}://{closed}", env=env)
    assert done.returncode != 0 and "refused" in done.stderr and network.proxy.seen == [], done


@pytest.mark.parametrize(("setting", "cause"), [("http://ann:wrong@{}", "returned 407"), ("ftp://ann:wrong@{}", "HTTPS_PROXY is not")])
def test_the_error_names_both_routes(network, registrar, closed, setting, cause):
    env = network.env | {"HTTPS_PROXY": setting.format(network.proxy.address)}
    done = registrar("table", "create", *network.flags(closed), env=env)
    error = done.stderr.splitlines()[-1]
    assert done.returncode != 0 and "directly: " in error and cause in error and "wrong" not in error and "{" not in error, done
    assert len(network.proxy.seen) <= 1


def test_a_wrong_password_is_named_at_once_and_at_the_end(network, registrar, silent):
    done = registrar("keys", "list", *network.flags(silent), env=network.env | {"HTTPS_PROXY": f"http://ann:wrong@{network.proxy.address}"})
    warning, error = done.stderr.splitlines()
    assert all(silent in line and "returned 407" in line for line in (warning, error)) and len(network.proxy.seen) == 1, done


def test_the_certificate_is_checked_behind_the_proxy(network, registrar, closed):
    flags = network.flags(closed)
    done = registrar("keys", "list", *flags, env=network.env | {"AWS_CA_BUNDLE": None})
    assert done.returncode != 0 and "AWS_CA_BUNDLE" in done.stderr and (len(network.proxy.seen), network.front.requests) == (1, []), done


def test_a_role_is_assumed_through_the_proxy(tls, start, serve, stub, dynamodb, tmp_path):
    (bundle, context), proxy = tls, start(Proxy())
    sts, table = stub(lambda _: Response(STS_ANSWER), context), stub(lambda call: forward(dynamodb, call), context)
    (tmp_path / "token").write_text("token")
    env = {"HTTPS_PROXY": proxy.url, "AWS_CA_BUNDLE": bundle, "AWS_ENDPOINT_URL": sts.url, "AWS_ACCESS_KEY_ID": "", "AWS_SECRET_ACCESS_KEY": "",
           "AWS_WEB_IDENTITY_TOKEN_FILE": str(tmp_path / "token"), "AWS_ROLE_ARN": "arn:aws:iam::123456789012:role/schemas"}
    Registry(serve("--table", Tables(dynamodb).new(), "--endpoint", table.url, env=env).url).register("a", schema(1))
    assert proxy.seen == [f"CONNECT {sts.address}"] and "Credential=ASSUMED/" in table.requests[0].headers["Authorization"]
