"""TLS of `serve`: versions, changed files, client certificates, and clients that stall."""
import os
import socket
import ssl
import sys
import warnings
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
from serve.access.workplace import MEMORY, TLS, Certificate, bearer, check_refused, checks, run_all, who
from serve.http_client import Http
from serve.process import Serve


def client(name=None):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_verify_locations("ca.pem")
    if name:
        context.load_cert_chain(name + ".pem", name + ".key")
    return context


def tcp(server):
    return socket.create_connection(tuple(server.address.split(":")), timeout=30)


def connect(server, context):
    return context.wrap_socket(tcp(server), server_hostname="127.0.0.1")


def agreed_version(server, version):
    context = client()
    context.set_ciphers("ALL:@SECLEVEL=0")
    with warnings.catch_warnings(action="ignore"):
        context.minimum_version = context.maximum_version = ssl.TLSVersion[version]
    try:
        return connect(server, context).version()
    except ssl.SSLError as error:
        return "an alert of the server" if "ALERT" in error.reason else error.reason


def versions():
    Certificate("server", Certificate("ca"))
    with Serve(*MEMORY, *TLS) as server:
        for version, expected in (("TLSv1_1", "an alert of the server"), ("TLSv1_2", "TLSv1.2"), ("TLSv1_3", "TLSv1.3")):
            checks.equal(agreed_version(server, version), expected, "%s gets %s" % (version, expected))
        http, schema = Http(server.url, tls=client()), '{"type":"record","name":"a","doc":"%s","fields":[]}' % ("x" * 500_000)
        http.post("/subjects/a/versions", {"schema": schema})
        checks.true(http.get("/schemas/ids/1").json["schema"] == schema, "a long request and a long answer arrive whole")
        with tcp(server) as plain, connect(server, client()) as secure:
            plain.sendall(b"GET /subjects HTTP/1.1\r\nHost: a\r\n\r\n")
            checks.equal(plain.recv(1), b"\x15", "plain HTTP gets a TLS alert")
            secure.sendall(b"\0\r\n\r\n")
            checks.true(b'"error_code":400' in secure.makefile("rb").read(), "a malformed request gets a JSON body")


def changed_files():
    ca = Certificate("ca")
    Certificate("server", ca)
    Certificate("next", ca)
    with open("log", "w") as log, Serve(*MEMORY, *TLS, log=log, env={"RUST_LOG": "info"}) as server:
        earlier = Http(server.url, tls=client())
        earlier.get("/subjects")
        for what, change, expected in (
            ("a certificate without its key is not used", lambda: os.replace("next.pem", "server.pem"), "server"),
            ("the new pair is used", lambda: os.replace("next.key", "server.key"), "next"),
            ("a missing file leaves the last pair", lambda: os.remove("server.pem"), "next"),
        ):
            change()
            checks.equal([connect(server, client()).getpeercert()["subject"][0][0][1] for _ in range(2)], [expected] * 2, what)
        checks.equal(earlier.get("/subjects").status, 200, "an earlier connection stays")
    checks.equal(Path("log").read_text().count("stay in use"), 2, "each failure is logged once")


def who_has(server, name, headers=None):
    try:
        return who(server, headers, client(name))
    except (ssl.SSLError, ConnectionError):
        return "no connection"


def client_certificates():
    Certificate("server", Certificate("ca"))
    clients = Certificate("clients")
    Certificate("ann", clients, "CN=Ann,O=Corp")
    Certificate("comma", clients, r"CN=Ann\,O=Corp")
    Certificate("expired", clients, "CN=Ann,O=Corp", days=-1)
    Certificate("forged", Certificate("forger", subject="CN=clients"), "CN=Ann,O=Corp")
    optional = {"REGISTRAR_TLS_CLIENT_AUTH": "optional", "REGISTRAR_CERTIFICATE_RULES": r"RULE:CN=(\w+),O=Corp/$1/L"}
    for mode, env, verdicts in (
        ("required", {}, {"ann": "cert:CN=Ann,O=Corp", "comma": r"cert:CN=Ann\,O=Corp", None: "no connection"}),
        ("optional", optional, {"ann": "cert:ann", "comma": 401, None: 401}),
    ):
        with Serve(*MEMORY, *TLS, "--tls-client-ca", "clients.pem", env=env) as server:
            for name, expected in {**verdicts, "expired": "no connection", "forged": "no connection"}.items():
                checks.equal(who_has(server, name), expected, "%s: certificate %s gets %s" % (mode, name, expected))
            checks.equal(who_has(server, "ann", bearer("wrong")), 401, mode + ": a wrong key does not fall back to the certificate")
    with Serve(*MEMORY, *TLS, "--tls-client-ca", "clients.pem") as server:
        before = who_has(server, "ann")
        Certificate("clients")
        checks.equal((before, who_has(server, "ann")), ("cert:CN=Ann,O=Corp", "no connection"), "a replaced authority stops counting")


def stalled_handshakes():
    Certificate("server", Certificate("ca"))
    with open("log", "w") as log, Serve(*MEMORY, *TLS, log=log, env={"REGISTRAR_HEADER_SECONDS": "600"}) as server, tcp(server):
        checks.equal(Http(server.url, tls=client()).get("/subjects").status, 200, "a silent client holds up no other")
        checks.equal((server.stop(), "still running" in Path("log").read_text()), (0, False), "a silent client holds up no stop")
    with Serve(*MEMORY, *TLS, env={"REGISTRAR_HEADER_SECONDS": "1"}) as server, tcp(server) as silent:
        checks.equal(silent.recv(1), b"", "a silent client is closed")


def unusable_files():
    Certificate("server", Certificate("ca"))
    os.chmod("server.key", 0o644)
    pem = Path("server.key").read_text()
    for what, key, reason in (
        ("a key that others can read", "server.key", "chmod 600 server.key"),
        ("the key of another certificate", "ca.key", "cannot use ca.key with server.pem"),
        ("a certificate as the key", "server.pem", "not a PEM file of a private key"),
        ("the key in place of its file", pem, "name of a file"),
    ):
        check_refused(what, ["serve", *MEMORY, "--tls-cert", "server.pem"], reason, {"REGISTRAR_TLS_KEY": key}, pem.splitlines()[2])


if __name__ == "__main__":
    run_all("tls", versions, changed_files, client_certificates, stalled_handshakes, unusable_files)
