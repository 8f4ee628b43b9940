"""Published clients against a closed registry, through `serve` with TLS and through Lambda events: `run.py CLIENT...`.

The program of a client reads a JSON list of attempts on stdin. An attempt has `url`, `ca`, `subject`, `schema`, and credentials.
The program registers the schema and reads it by its id, without a cache. It prints a line with the schema or the refusal's status.
"""
import contextlib
import json
import os
import ssl
import subprocess
import sys
from pathlib import Path

sys.path[0] = str(Path(__file__).resolve().parents[2])
from clients.closed.issuer import Issuer, signing_key
from clients.closed.programs import PROGRAMS
from front.deployment import deployed
from serve.access.workplace import ANY, TLS, Certificate, bearer, checks, registrar, run_all
from serve.http_client import Http
from serve.process import Serve

WITH_OAUTH = {"confluent-kafka", "confluentinc"}
GRANTS = json.dumps({grantee: ["developer=orders-*"] for grantee in ("key:orders", "cert:orders", "group:jwt:corp:orders")})
SCHEMA = '{"type":"record","name":"Order","fields":[{"name":"id","type":"long"}]}'


class Entry:
    """A closed registry, with a right and a wrong credential for each method."""

    def __init__(self, name, url, admin_key, issuer):
        self.name, self.url, self.admin_key = name, url, admin_key
        key = self.administer("POST", "/x/keys", {"principal": "orders"})["key"]
        _, user, secret = key.split("_")
        self.methods = {
            "Basic": [{"user": user, "password": password} for password in (secret, secret[::-1])],
            "bearer": [{"token": token} for token in (key, key.replace(secret, secret[::-1]))],
        }
        if issuer:
            oauth = {"tokenUrl": issuer.discovery["token_endpoint"], "clientSecret": issuer.secret, "scope": "registry"}
            self.methods["OAuth"] = [oauth | {"clientId": client} for client in ("orders", "elsewhere")]
        # A hidden subject has the same schema: the Go client reads every version that it is told uses the id.
        self.administer("POST", "/subjects/foreign/versions", {"schema": SCHEMA})

    def administer(self, method, path, body):
        answer = Http(self.url, tls=ssl.create_default_context(cafile="ca.pem")).send(method, path, body, bearer(self.admin_key))
        assert answer.status < 300, answer
        return answer.json


@contextlib.contextmanager
def through_serve(issuer):
    admin_key = registrar("keys", "create", "--data", "data", "--principal", "admin", "--role", "administrator").stdout.strip()
    env = {"REGISTRAR_GRANTS": GRANTS, "REGISTRAR_ISSUERS": issuer.setting() if issuer else "",
           "REGISTRAR_CERTIFICATE_RULES": "RULE:CN=(orders)/$1/"}
    with Serve(*ANY, *TLS, "--data", "data", "--tls-client-ca", "ca.pem", "--tls-client-auth", "optional", env=env) as server:
        entry = Entry("serve", server.url, admin_key, issuer)
        entry.methods["certificate"] = [{"certificate": name + ".pem", "privateKey": name + ".key"} for name in ("orders", "stranger")]
        yield entry


@contextlib.contextmanager
def through_lambda(issuer):
    with deployed(Grants=GRANTS, Issuers=issuer.setting() if issuer else "") as stack:
        yield Entry("Lambda", stack.url, stack.admin_key, issuer)


def cases(client, entry):
    """Yields what is shown, the attempt, and the expected line."""
    yield "no credentials get 401", {"subject": "orders-value"}, "401"
    for method, (right, wrong) in entry.methods.items():
        if method != "OAuth" or client in WITH_OAUTH:
            own = {"subject": "orders-%s-%s" % (client, method)}
            yield method + " registers and reads", right | own, SCHEMA
            yield "wrong %s gets 401" % method, wrong | own, "401"
            yield method + " gets 403 for a foreign subject", right | {"subject": "foreign"}, "403"
    if client == "kafkajs":
        by_default = entry.methods["Basic"][0] | {"subject": "orders-new", "options": {}}
        yield "by default it sets a new subject's level, and a developer gets 403", by_default, "403"


def check_client(client, entries):
    rows = [(entry, *case) for entry in entries for case in cases(client, entry)]
    attempts = [{"url": entry.url, "ca": "ca.pem", "schema": SCHEMA, **attempt} for entry, _, attempt, _ in rows]
    # No setting of these clients applies to the token server's certificate.
    trust = {"SSL_CERT_FILE": "ca.pem", "NODE_EXTRA_CA_CERTS": "ca.pem"} if client in WITH_OAUTH else {}
    printed = subprocess.check_output(PROGRAMS[client], input=json.dumps(attempts), env=os.environ | trust, text=True, timeout=600)
    for (entry, what, _, expected), line in zip(rows, printed.splitlines(), strict=True):
        checks.equal(line, expected, "%s, %s: %s" % (client, entry.name, what))


def named_clients():
    clients, authority = sys.argv[1:], Certificate("ca")
    for name in ("server", "orders", "stranger"):
        Certificate(name, authority)
    with (
        Issuer(signing_key("first")) if WITH_OAUTH.intersection(clients) else contextlib.nullcontext() as issuer,
        through_serve(issuer) as serve,
        through_lambda(issuer) as functions,
    ):
        for client in clients:
            check_client(client, [serve, functions])


if __name__ == "__main__":
    run_all("closed", named_clients)
