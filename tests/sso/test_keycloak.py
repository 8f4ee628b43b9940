"""A real Keycloak, set up as the manual says, and a registry behind an nginx with its default buffers."""
import contextlib
import html
import json
import os
import re
import ssl
import time
import uuid
import zipfile

import httpx
import pytest

from emulator.cloud import running
from serve.access.workplace import Certificate, bearer
from serve.paths import TARGET
from serve.ports import reserved_port
from serve.receiver import eventually

pytestmark = [pytest.mark.long, pytest.mark.needs("java-keycloak", "nginx")]

GROUPS = [*(str(uuid.uuid5(uuid.NAMESPACE_OID, str(number))) for number in range(199)), "orders"]
# Only root reads `user`, whose default names a group that Debian lacks.
NGINX = """user root; daemon off; master_process off; pid nginx.pid; events {}
http {
    access_log off; client_body_temp_path body; proxy_temp_path proxy;
    fastcgi_temp_path fastcgi; uwsgi_temp_path uwsgi; scgi_temp_path scgi;
    server { listen 127.0.0.1:%d; location / { proxy_pass %s; } }
}"""


def mapper(kind, config):
    return {"name": kind, "protocol": "openid-connect", "protocolMapper": f"oidc-{kind}-mapper", "config": config}


class Keycloak:
    def __init__(self, url, ca_file):
        self.url, self.ca_file, self.proxy_port = url, str(ca_file), reserved_port()
        self.registry = f"http://127.0.0.1:{self.proxy_port}"
        self.http = self.browser()

    def browser(self):
        return httpx.Client(verify=ssl.create_default_context(cafile=self.ca_file), trust_env=False, timeout=300, follow_redirects=True)

    def token(self, realm, **form):
        return self.http.post(f"{self.url}/realms/{realm}/protocol/openid-connect/token", data=form).json()["access_token"]

    def producer_token(self, **more):
        return self.token("corp", grant_type="client_credentials", client_id="producer", client_secret="example", **more)

    def create(self, path, body):
        token = self.token("master", grant_type="password", client_id="admin-cli", username="admin", password="example")
        self.http.post(f"{self.url}/admin/realms{path}", json=body, headers=bearer(token)).raise_for_status()

    def create_realm(self):
        user = {"username": "ann", "enabled": True, "email": "ann@example.com", "firstName": "Ann", "lastName": "Example", "groups": GROUPS,
                "credentials": [{"type": "password", "value": "example"}]}
        self.create("", {"realm": "corp", "enabled": True, "groups": [{"name": name} for name in GROUPS], "users": [user]})
        audience = mapper("audience", {"included.custom.audience": "registry", "access.token.claim": "true"})
        self.create("/corp/client-scopes", {"name": "registry:write", "protocol": "openid-connect", "protocolMappers": [audience]})
        self.create("/corp/clients", {"clientId": "producer", "secret": "example", "serviceAccountsEnabled": True,
                                      "defaultClientScopes": ["basic", "profile", "roles"], "optionalClientScopes": ["registry:write"]})
        groups = mapper("group-membership", {"claim.name": "groups", "id.token.claim": "true", "full.path": "false"})
        self.create("/corp/clients", {"clientId": "registry-ui", "secret": "example", "protocolMappers": [groups],
                                      "redirectUris": [f"{self.registry}/ui/callback"]})

    def sign_in(self):
        """Returns the page on which the browser ends."""
        with self.browser() as browser:
            page = browser.get(f"{self.registry}/ui/authorize?issuer=corp")
            if str(page.url).startswith(self.registry):
                return page
            action = html.unescape(re.search(r'action="([^"]+)"', page.text)[1])
            return browser.post(action, data={"username": "ann", "password": "example"})


@pytest.fixture(scope="module")
def keycloak(tmp_path_factory):
    folder, port = tmp_path_factory.mktemp("keycloak"), reserved_port()
    with contextlib.chdir(folder), zipfile.ZipFile(*(TARGET / "jars/keycloak").glob("*.zip")) as archive:
        archive.extractall()
        Certificate("server", Certificate("ca"))
    (script,) = folder.glob("*/bin/kc.sh")
    script.chmod(0o755)
    command = [script, "start-dev", "--cache=local", "--http-host=127.0.0.1", f"--http-port={reserved_port()}", f"--https-port={port}",
               f"--https-certificate-file={folder}/server.pem", f"--https-certificate-key-file={folder}/server.key",
               "--spi-storage--sssd--enabled=false"]
    # It would look for SSSD on the system's D-Bus.
    env = os.environ | {"KC_BOOTSTRAP_ADMIN_USERNAME": "admin", "KC_BOOTSTRAP_ADMIN_PASSWORD": "example",
                        "JAVA_OPTS_APPEND": "-XX:TieredStopAtLevel=1", "DBUS_SYSTEM_BUS_ADDRESS": f"unix:path={folder}/no-bus"}
    with running(command, port, folder / "log", env=env):
        started = Keycloak(f"https://127.0.0.1:{port}", folder / "ca.pem")
        eventually(lambda: started.http.get(f"{started.url}/realms/master").is_success, seconds=300)
        started.create_realm()
        yield started


@pytest.fixture
def registry(keycloak, documented, serve, tmp_path):
    @contextlib.contextmanager
    def behind_nginx(**sign_in):
        issuer = documented("Keycloak", keycloak.url) | {"caFile": keycloak.ca_file}
        issuer["signIn"] |= sign_in
        server = serve(env={"REGISTRAR_ISSUERS": json.dumps([issuer]), "REGISTRAR_UI_URL": f"{keycloak.registry}/ui",
                            "REGISTRAR_GRANTS": json.dumps({"group:jwt:corp:orders": ["developer"]})})
        (tmp_path / "nginx.conf").write_text(NGINX % (keycloak.proxy_port, server.url))
        command = [TARGET / "nginx/sbin/nginx", "-p", tmp_path, "-c", "nginx.conf", "-e", "stderr"]
        with running(command, keycloak.proxy_port, tmp_path / "log"):
            yield keycloak.registry

    return behind_nginx


def test_a_producer_registers_and_somebody_in_200_groups_sees_it(keycloak, registry):
    with registry() as url:
        headers = bearer(keycloak.producer_token(scope="registry:write"))
        keycloak.http.post(f"{url}/subjects/orders-value/versions", json={"schema": '"int"'}, headers=headers).raise_for_status()
        page = keycloak.sign_in()
        assert page.status_code == 200 and "jwt:corp:ann" in page.text and "orders-value" in page.text, page.text


def test_each_mistake_is_named(keycloak, registry, registrar, tmp_path):
    with registry(scope="openid groups") as url:
        assert "another audience" in registrar("doctor", url, env={"SCHEMA_REGISTRY_BEARER_AUTH_TOKEN": keycloak.producer_token()}).stdout
        assert "correct the scope" in keycloak.sign_in().text
    (tmp_path / "secret").write_text("wrong")
    with registry():
        assert "check the id and the secret" in keycloak.sign_in().text


def test_a_rotated_key_works_after_five_seconds(keycloak, registry):
    with registry() as url:
        old = keycloak.producer_token(scope="registry:write")
        keycloak.http.get(f"{url}/subjects", headers=bearer(old)).raise_for_status()
        keycloak.create("/corp/components", {"name": "next", "providerId": "rsa-generated", "providerType": "org.keycloak.keys.KeyProvider",
                                             "config": {"priority": ["1000"]}})
        new = keycloak.producer_token(scope="registry:write")
        assert new.split(".")[0] != old.split(".")[0]
        time.sleep(5)
        assert [keycloak.http.get(f"{url}/subjects", headers=bearer(token)).status_code for token in (new, old)] == [200, 200]
