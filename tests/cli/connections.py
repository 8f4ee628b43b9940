"""How commands reach a registry: profiles, credentials, retries, and the answers of other registries."""
import base64
import contextlib
import http.server
import json
import sys
import threading
from pathlib import Path

from botocore.auth import SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from serve.access.workplace import MEMORY, TLS, Certificate, checks, registrar, run_all, write
from serve.process import Serve

EMPTY, BUSY, NO_ROUTE = (200, []), (503, {}), (404, {"error_code": 404, "message": "Not Found"})
SILENT, HANG_UP = "silent", "hang up"
NOBODY = "http://127.0.0.1:1"


@contextlib.contextmanager
def scripted(*answers, route=None, others=None):
    """A server with these answers in turn: status, body and further headers. Yields its URL and the requests that got them.

    With a `route`, only that method and path get them, and `others` has the lasting answers of the other paths that exist.
    """
    seen, left = [], list(answers)

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            self.body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            path = self.path.split("?")[0]
            if route in (None, f"{self.command} {path}"):
                seen.append(self)
                answer = left.pop(0)
            else:
                answer = others.get(path, NO_ROUTE)
            if answer == SILENT:
                self.rfile.read()
            elif answer != HANG_UP:
                status, body, *headers = answer
                self.send_response_only(status)
                for header in [("Retry-After", "0"), *headers]:
                    self.send_header(*header)
                self.end_headers()
                self.wfile.write(json.dumps(body).encode())

        do_POST = do_DELETE = do_GET

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield "http://127.0.0.1:%d" % server.server_port, seen
        server.shutdown()


def basic(user_info):
    return "Basic " + base64.b64encode(user_info.encode()).decode()


def answers_and_retries():
    for line, answers, status, shown in (
        ("health", [BUSY, HANG_UP, (429, {}), EMPTY], 0, "healthy"),
        ("health --retries 1", [BUSY, BUSY], 6, "503"),
        ("health --retries 0 --timeout 1", [SILENT], 6, "no response"),
        ("health", [(200, {})], 1, "check the URL"),
        ("health", [(403, {})], 5, "403"),
        ("health", [(302, {}, ("Location", "/other"))], 1, "302"),
        ("delete a", [NO_ROUTE, NO_ROUTE, NO_ROUTE, BUSY], 6, "503"),
        ("delete a", [NO_ROUTE, NO_ROUTE, NO_ROUTE, (429, {}), (200, [1])], 0, "soft-deleted"),
        ("delete a --permanent --yes", [NO_ROUTE, NO_ROUTE, NO_ROUTE, (200, [1]), (403, {})], 5, "only the soft delete"),
        ("keys create --principal a", [HANG_UP], 6, "cannot call"),
        ("keys list", [NO_ROUTE], 7, "needs a registrar"),
        ("auth explain --action readServer", [(404, "<html>")], 7, "needs a registrar"),
        ("backup copy", [], 7, "needs a registrar"),
        ("subjects", [(200, ["a"]), (200, ["b\x1b"]), EMPTY, NO_ROUTE], 0, "a\nb \n"),
        ("subjects", [(200, [], ("Link", '<?cursor=x>; rel="next"')), (200, ["b"]), NO_ROUTE], 0, "b\n"),
    ):
        with scripted(*answers) as (url, seen):
            done = registrar(*line.split(), "--url", url)
        checks.true((done.returncode, len(seen)) == (status, len(answers)) and shown in done.stdout + done.stderr, "%s: %r" % (line, shown), repr(done))
    with scripted(BUSY) as (busy, refused), scripted((200, ["a"]), EMPTY, NO_ROUTE) as (url, seen):
        done = registrar("subjects", "--retries", "0", "--url", ",".join([NOBODY, busy, url]))
    checks.equal((done.stdout, len(refused), seen[1].path), ("a\n", 1, "/subjects?deleted=false&offset=1"), "the URL that answers is kept")


def verdicts_of_another_registry():
    """These commands also read for their advice and warnings, in an order that is not promised."""
    write("a.avsc", '"int"')
    version = (200, {"subject": "a", "id": 1, "version": 1, "schema": '"long"'})
    old_subject = {"/config/a": (404, {"error_code": 40401}), "/config": (200, {"compatibilityLevel": "FULL"}),
                   "/subjects/a/versions": (200, [1]), "/subjects/a/versions/1": version, "/subjects/a/versions/latest": version}
    new_subject = dict.fromkeys(["/subjects/a", "/subjects/a/versions", "/subjects/a/versions/latest"], (404, {"error_code": 40401}))
    check = ("check a.avsc --subject a", "/compatibility/subjects/a/versions")
    for line, route, answers, others, status, shown in (
        ("register a a.avsc", "/subjects/a/versions", [BUSY, (200, {"id": 7})], new_subject, 0, "id  7\n"),
        (*check, [NO_ROUTE], old_subject, 3, "TYPE_MISMATCH"),
        (*check, [(200, {"is_compatible": True})], old_subject, 0, "verdict counts"),
        (*check, [(200, {"is_compatible": False, "messages": ["own rule"]})], {"/config/a": (403, {})}, 3, "own rule"),
    ):
        with scripted(*answers, route="POST " + route, others=others) as (url, seen):
            done = registrar(*line.split(), "--url", url)
        checks.true((done.returncode, len(seen)) == (status, len(answers)) and shown in done.stdout + done.stderr, f"{line}: {shown!r}", repr(done))


def profiles():
    Path("registrar").mkdir()
    write("registrar/user", "c:d\n")
    with scripted(*[EMPTY] * 6) as (url, seen):
        write("registrar/profiles.toml", f'[default]\nurl="{url}"\napi_key="k"\n[other]\nurl="{url}"\nbasic_auth_file="user"')
        for flags, env, expected in (
            ([], {}, "Bearer k"),
            (["--url", url], {"REGISTRAR_PROFILE": "other"}, None),
            (["--profile", "other"], {"REGISTRAR_API_KEY": "e"}, basic("c:d")),
            ([], {"REGISTRAR_PROFILE": "other", "SCHEMA_REGISTRY_URL": NOBODY}, basic("c:d")),
            ([], {"SCHEMA_REGISTRY_URL": url, "SCHEMA_REGISTRY_BEARER_AUTH_TOKEN": "t"}, "Bearer t"),
            (["--url", url], {"SCHEMA_REGISTRY_URL": NOBODY, "SCHEMA_REGISTRY_BASIC_AUTH_USER_INFO": "a:b"}, basic("a:b")),
        ):
            registrar("health", *flags, env={"XDG_CONFIG_HOME": ".", **env})
            checks.equal(seen.pop().headers["Authorization"], expected, "credentials of %s %s" % (flags[:1], list(env)))


def bad_settings():
    for flags, text, reason in (
        ("", "", "name a registry"),
        ("--profile a", "", "no profile a"),
        ("", "[default]\napi_key = hush", "line 2"),
        ("", "[default]\napikey = 'hush'", "default.apikey"),
        ("", "[default]\nurl = 'http://a'\noauth_client_id = 'a'", "oauth_token_url of the profile default"),
        ("--url http://a,http://u:hush@b", "", "user or password"),
        ("--url b:8081", "", "http://HOST"),
        ("--url http://a --timeout 0", "", "timeout"),
        ("--region r", "", "need --table"),
        ("--url http://b --data d", "", "exclude"),
        ("--data d --table t", "", "exclude"),
    ):
        done = registrar("keys", "list", *flags.split(), env={"REGISTRAR_PROFILES_FILE": write("profiles", text), "SCHEMA_REGISTRY_URL": ""})
        checks.true(done.returncode == 2 and reason in done.stderr and "hush" not in done.stderr, "refused: " + reason, repr(done))


def oauth():
    for issued, expected in (
        ([(200, {"access_token": "a", "expires_in": 3600})], (0, ["Bearer a lsrc-1"] * 2)),
        ([(200, {"access_token": "a", "expires_in": 0}), (200, {"access_token": "b"})], (0, ["Bearer a lsrc-1", "Bearer b lsrc-1"])),
        ([(401, {"error": "invalid_client"})], (5, [])),
    ):
        with scripted(*issued) as (issuer, asked), scripted(BUSY, EMPTY) as (url, seen):
            done = registrar("health", "--url", url, env={
                "REGISTRAR_OAUTH_TOKEN_URL": issuer, "REGISTRAR_OAUTH_CLIENT_ID": "ci", "REGISTRAR_OAUTH_SCOPE": "a b",
                "REGISTRAR_OAUTH_CLIENT_SECRET_FILE": write("secret", "x:y\n"), "REGISTRAR_LOGICAL_CLUSTER": "lsrc-1"})
        checks.equal((done.returncode, ["%(Authorization)s %(target-sr-cluster)s" % one.headers for one in seen]), expected, "tokens: %s" % issued)
    checks.equal((asked[0].headers["Authorization"], asked[0].body), (basic("ci:x%3Ay"), b"grant_type=client_credentials&scope=a%20b"), "the grant")


def sigv4():
    with scripted((200, {"id": 1}), route="POST /stage/subjects/%3A.a%3Ab%2Fc%20d/versions", others={}) as (url, seen):
        registrar("register", ":.a:b/c d", write("a.avsc", '"int"'), "--normalize", "--force", "--url", url + "/stage", env={
            "REGISTRAR_SIGV4_SERVICE": "execute-api", "REGISTRAR_SIGV4_REGION": "eu-west-1",
            "AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "secret", "AWS_SESSION_TOKEN": "session"})
    sent = seen[0]
    request = AWSRequest("POST", url + sent.path, {"x-amz-date": sent.headers["x-amz-date"], "x-amz-security-token": "session"}, sent.body)
    request.context["timestamp"] = sent.headers["x-amz-date"]
    signer = SigV4Auth(Credentials("id", "secret"), "execute-api", "eu-west-1")
    expected = signer.signature(signer.string_to_sign(request, signer.canonical_request(request)), request)
    checks.equal(sent.headers["Authorization"].split("Signature=")[1], expected, "the signature is botocore's")


def client_certificate():
    authority = Certificate("ca")
    for name in ("server", "ann"):
        Certificate(name, authority)
    with Serve(*MEMORY, *TLS, "--tls-client-ca", "ca.pem", env={"REGISTRAR_GRANTS": '{"*": ["viewer"]}'}) as server:
        for certificate, key, status in (("ann.pem", "ann.key", 0), ("", "", 6), ("ann.pem", "server.key", 2), ("ann.pem", "", 2)):
            env = {"REGISTRAR_CA_FILE": "ca.pem", "REGISTRAR_CLIENT_CERT_FILE": certificate, "REGISTRAR_CLIENT_KEY_FILE": key}
            checks.equal(registrar("health", "--retries=0", "--url", server.url, env=env).returncode, status, "certificate %r, key %r" % (certificate, key))


if __name__ == "__main__":
    run_all("connections", answers_and_retries, verdicts_of_another_registry, profiles, bad_settings, oauth, sigv4, client_certificate)
