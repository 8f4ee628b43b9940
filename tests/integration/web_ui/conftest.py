"""A registry with keys, whose pages the tests visit as different people."""
import pytest

from support.browsing import Browser
from support.registry import Registry


class Office:
    """A server that requires keys. `admin` is the API as its administrator."""

    def __init__(self, url, key):
        self.url, self.admin_key, self.admin = url, key, Registry(url, {"X-API-Key": key})

    def key(self, name, *roles, **members):
        return self.admin.do("POST", "/x/keys", {"principal": name, "roles": list(roles), **members})["key"]

    def api(self, name, *roles):
        return Registry(self.url, {"X-API-Key": self.key(name, *roles)})

    def visitor(self, *roles):
        """Returns a browser that is signed in with these roles, or else as the administrator."""
        browser = Browser(self.url)
        browser.sign_in(self.key("visitor", *roles) if roles else self.admin_key)
        return browser


@pytest.fixture
def open_office(serve, registrar, tmp_path):
    """Starts a server over the test's data folder. A second call is a restart, if the first server is stopped."""
    key = registrar("keys", "create", "--data", "data", "--principal", "admin", "--role", "administrator").stdout.strip()

    def start(**env):
        server = serve("--data", tmp_path / "data", env=env)
        office = Office(server.url, key)
        office.stop = server.stop
        return office

    return start


@pytest.fixture
def office(open_office):
    return open_office()
