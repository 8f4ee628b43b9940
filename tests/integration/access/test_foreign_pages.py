"""An anonymous server on loopback takes no write from a web page whose name merely resolves to loopback."""
import pytest

from support.registry import Registry


def status_of_write(url, origin, **headers):
    """Writes as a browser does for a page that it takes for the server's own."""
    page = Registry(url, {"Origin": origin, "Host": origin.partition("://")[2], **headers})
    return page.ask("POST", "/subjects/a/versions", {"schema": '"int"'})[0]


@pytest.mark.parametrize("origin", ["http://rebound.example:8081", "http://localhost.example", "http://127.0.0.1.example"])
def test_a_page_with_a_dns_name_may_not_write(serve, origin):
    url = serve().url
    assert status_of_write(url, origin) == 403
    assert Registry(url).get("/subjects") == []

    # The cached response to a known schema is refused too.
    for _ in range(2):
        Registry(url).register("a", "int")
    assert status_of_write(url, origin, **{"Sec-Fetch-Site": "same-origin"}) == 403


def test_local_pages_and_pages_behind_tls_may_write(serve):
    url = serve().url
    for origin in "http://localhost:8081", "http://127.0.0.1:8081", "http://[::1]:8081", "https://registry.example":
        assert status_of_write(url, origin) == 200, origin


def test_an_allowed_origin_may_write(serve):
    url = serve(env={"REGISTRAR_ALLOWED_ORIGINS": "http://registry.test"}).url
    assert status_of_write(url, "http://registry.test") == 200


def test_a_server_with_keys_takes_its_own_pages_under_any_name(serve, registrar, tmp_path):
    key = registrar("keys", "create", "--data", "data", "--principal", "a", "--role", "developer").stdout.strip()
    url = serve("--data", tmp_path / "data").url
    assert status_of_write(url, "http://registry.test", Authorization=f"Bearer {key}") == 200
