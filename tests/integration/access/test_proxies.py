"""Requests of commands and of the server through a proxy. All servers are on loopback, which is no exception, as with curl."""
import json
import socket
import time
import urllib.error
import urllib.request

import pytest
from joserfc import jwt
from joserfc.jwk import ECKey

from conformance.ministack.certificates import certificate
from serve.stub import Response
from support.loopback_proxy import Proxy
from support.made_up import ESCAPED_LOGIN, LOGIN, STS_ANSWER

pytestmark = pytest.mark.usefixtures("no_inherited_proxy")
DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))


@pytest.fixture
def origin(stub, tls):
    """Starts a server that answers every request with one body."""
    return lambda body, scheme="http": stub(lambda _: Response(body), tls[1] if scheme == "https" else None)


@pytest.fixture
def health(registrar, tls):
    def run(url, seconds=60, **env):
        return registrar("health", "--url", url, "--ca-file", tls[0], "--retries", 1, "--timeout", seconds, env=env)

    return run


def first_line(server, request):
    return f"CONNECT {server.address}" if server.url.startswith("https") else request.replace(" ", " " + server.url)


def status(url, **headers):
    try:
        with DIRECT.open(urllib.request.Request(url, headers=headers), timeout=60) as response:
            return response.status
    except urllib.error.HTTPError as error:
        return error.code


@pytest.mark.parametrize("case", [str.upper, str.lower])
@pytest.mark.parametrize("scheme", ["http", "https"])
@pytest.mark.parametrize("variable", ["http_proxy", "https_proxy", "all_proxy"])
def test_each_variable_holds_for_its_scheme(start, origin, health, variable, scheme, case):
    proxy, registry = start(Proxy()), origin([], scheme)
    done = health(registry.url, **{case(variable): proxy.url})
    assert (done.returncode, done.stdout) == (0, "healthy\n"), done.stderr
    assert proxy.seen == ([first_line(registry, "GET /subjects?limit=1")] if variable in ("all_proxy", scheme + "_proxy") else [])


@pytest.mark.parametrize("variable", ["NO_PROXY", "no_proxy"])
@pytest.mark.parametrize(("hosts", "requests"), [("*", 0), ("example.com, 127.0.0.1", 0), ("127.0.0.0/8", 0), ("127.0.0.1:1", 1)])
def test_exceptions(start, origin, health, variable, hosts, requests):
    proxy = start(Proxy())
    assert (health(origin([]).url, ALL_PROXY=proxy.url, **{variable: hosts}).returncode, len(proxy.seen)) == (0, requests)


@pytest.mark.parametrize("scheme", ["http", "https"])
@pytest.mark.parametrize("kind", ["http", "https", "socks5", "socks5h"])
def test_only_the_proxy_gets_its_credentials(start, origin, health, tls, kind, scheme):
    proxy, registry = start(Proxy(LOGIN, tls[1] if kind == "https" else None)), origin([], scheme)
    done = health(registry.url, ALL_PROXY=f"{kind}://{ESCAPED_LOGIN}@{proxy.address}", REGISTRAR_API_KEY="key")
    assert (done.returncode, done.stderr, len(proxy.seen)) == (0, "", 1)
    assert [(one.headers["Authorization"], one.headers["Proxy-Authorization"]) for one in registry.requests] == [("Bearer key", None)]


@pytest.mark.parametrize("scheme", ["http", "https"])
def test_errors_name_the_proxy_without_its_password(start, origin, health, closed, scheme):
    strict, lenient, registry = start(Proxy(LOGIN)), start(Proxy()), origin([], scheme)
    with socket.create_server(("127.0.0.1", 0)) as silent:
        for address, url, seconds, text in [
            (strict.address, registry.url, 60, "407"),
            (closed, registry.url, 60, "refused"),
            (lenient.address, f"{scheme}://{closed}", 60, "502" if scheme == "http" else "tunnel error"),
            (f"127.0.0.1:{silent.getsockname()[1]}", registry.url, 1, " in "),
        ]:
            done = health(url, seconds, ALL_PROXY=f"http://ann:hidden@{address}")
            assert done.returncode == 6 and f"the proxy http://{address} of ALL_PROXY" in done.stderr and text in done.stderr, done.stderr
            assert "hidden" not in done.stderr
    assert (len(strict.seen), len(lenient.seen), registry.requests) == (1, 2, []), "only an outage is tried again, and never directly"


def test_a_wrong_variable_is_refused_and_not_repeated(origin, health):
    registry = origin([])
    done = health(registry.url, http_proxy="ftp://ann:hidden@127.0.0.1:1")
    assert (done.returncode, registry.requests) == (2, [])
    assert "http_proxy is not" in done.stderr and "hidden" not in done.stderr


def test_the_certificate_is_checked_within_a_tunnel(start, origin, registrar):
    proxy, registry = start(Proxy()), origin([], "https")
    done = registrar("health", "--url", registry.url, "--ca-file", certificate("other")[0], env={"HTTPS_PROXY": proxy.url})
    assert (done.returncode, len(proxy.seen), registry.requests) == (6, 1, [])
    assert "--ca-file" in done.stderr


def test_oauth(start, origin, health):
    proxy, issuer, registry = start(Proxy()), origin({"access_token": "issued"}, "https"), origin([])
    client = {"REGISTRAR_OAUTH_TOKEN_URL": issuer.url, "REGISTRAR_OAUTH_CLIENT_ID": "a", "REGISTRAR_OAUTH_CLIENT_SECRET": "b"}
    assert health(registry.url, HTTPS_PROXY=proxy.url, **client).returncode == 0
    assert (proxy.seen, registry.requests[0].headers["Authorization"]) == ([f"CONNECT {issuer.address}"], "Bearer issued")


def test_glue_and_the_role_that_reads_it(start, origin, registrar, serve, tls, tmp_path):
    proxy, sts, glue = start(Proxy()), origin(STS_ANSWER, "https"), origin({"Schemas": []}, "https")
    (tmp_path / "token").write_text("token")
    env = {
        "HTTPS_PROXY": proxy.url, "AWS_CA_BUNDLE": tls[0], "AWS_ENDPOINT_URL": sts.url, "AWS_ENDPOINT_URL_GLUE": glue.url,
        "AWS_ACCESS_KEY_ID": "", "AWS_SECRET_ACCESS_KEY": "", "AWS_WEB_IDENTITY_TOKEN_FILE": "token",
        "AWS_ROLE_ARN": "arn:aws:iam::123456789012:role/reader",
    }
    done = registrar("import", "--from-glue", "old", "--id-table", "ids.csv", "--url", serve().url, env=env)
    assert done.returncode == 0, done.stderr
    assert proxy.seen == [f"CONNECT {sts.address}", f"CONNECT {glue.address}"]
    assert "Credential=ASSUMED/" in glue.requests[0].headers["Authorization"]


def test_an_import_reaches_source_and_target(start, registrar, serve, tmp_path):
    proxy, source, target = start(Proxy()), serve(), serve()
    (tmp_path / "a.avsc").write_text('"int"')
    assert registrar("register", "a", "a.avsc", "--url", source.url).returncode == 0
    done = registrar("import", "--from", source.url, "--url", target.url, env={"HTTP_PROXY": proxy.url})
    assert done.returncode == 0, done.stderr
    assert {f"GET {source.url}/subjects", f"POST {target.url}/subjects/a/versions"} <= {one.split("?")[0] for one in proxy.seen}


def test_key_sets(start, origin, serve, tls):
    key = ECKey.generate_key("P-256")
    proxy, issuer = start(Proxy(LOGIN)), origin({"keys": [key.as_dict(private=False)]}, "https")
    issuers = json.dumps([{"name": "a", "issuer": "a", "audience": "registry", "jwksUrl": issuer.url + "/keys", "caFile": tls[0]}])
    token = jwt.encode({"alg": "ES256"}, {"iss": "a", "aud": "registry", "sub": "ann", "exp": int(time.time()) + 600}, key)
    for login, expected in [(ESCAPED_LOGIN, 200), ("ann:wrong", 503)]:
        server = serve(env={"REGISTRAR_ISSUERS": issuers, "https_proxy": f"http://{login}@{proxy.address}"})
        assert status(server.url + "/x/explain?action=readServer", Authorization="Bearer " + token) == expected
    assert (proxy.seen, len(issuer.requests)) == ([f"CONNECT {issuer.address}"] * 2, 1)


def test_traces(start, origin, serve):
    proxy, collector = start(Proxy()), origin({})
    server = serve(env={"OTEL_EXPORTER_OTLP_ENDPOINT": collector.url, "HTTP_PROXY": proxy.url})
    assert (status(server.url + "/subjects"), server.stop()) == (200, 0)
    assert (proxy.seen, len(collector.requests)) == ([f"POST {collector.url}/v1/traces"], 1)


def test_the_probe_uses_no_proxy(start, registrar, serve):
    proxy = start(Proxy())
    done = registrar("serve", "--probe", "--listen", serve().address, env={"ALL_PROXY": proxy.url, "http_proxy": proxy.url})
    assert (done.returncode, proxy.seen) == (0, [])
