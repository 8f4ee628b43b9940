"""The start of `serve --table` and of a function: creation of the table, credentials, certificates.

"At once" is shown by counts of connections and calls, not by a clock. The function is `registrar-write` beside the program.
"""
import base64
import json
import os
import socket
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
from certificates import certificate, file, work
from serve.checks import Checks
from serve.http_client import Http
from serve.process import Serve, binary
from server import CREDENTIALS, Engine, error

TIMEOUT = 60
FUNCTION = str(Path(binary()).with_name("registrar-write"))
checks = Checks()


def fails(what, engine, command, env, text, connections):
    engine.connections = 0
    ended = subprocess.run(command, env={"HOME": work.name, **env}, capture_output=True, text=True, timeout=TIMEOUT)
    seen = (ended.returncode, len(ended.stderr.splitlines()), text in ended.stderr, engine.connections)
    checks.true(seen == (1, 1, True, connections), "%s: one line, after %d connections" % (what, connections), repr((seen, ended.stderr)))


def function_env(engine):
    return {**CREDENTIALS, "AWS_REGION": "us-east-1", "REGISTRAR_TABLE": "tls", "REGISTRAR_ENDPOINT": engine.url}


def kms_env(engine):
    return {**function_env(engine), "REGISTRAR_KMS_ENDPOINT": engine.url, "REGISTRAR_KMS_DATA_KEYS": "k:AAAA"}


def creating(polls):
    """Returns a server whose table is being created for so many calls of DescribeTable."""
    def around(action, carry_out):
        if action == "CreateTable" or engine.calls.count("DescribeTable") > polls:
            return carry_out()
        if action == "DescribeTable":
            return 200, b'{"Table":{"TableStatus":"CREATING"}}'
        return error(400, "ResourceNotFoundException", "Requested resource not found")

    engine = Engine(around)
    return engine


def the_wait_for_a_table_is_logged():
    with creating(5) as engine, tempfile.TemporaryFile() as log, Serve(*engine.arguments("slow"), env=CREDENTIALS, log=log):
        log.seek(0)
        said = log.read().decode()
    checks.true("waiting until it is active" in said and "the table is active" in said, "the log tells of the wait", said)
    # One more call asks whether the table is protected.
    checks.equal(engine.calls.count("DescribeTable"), 7, "the ready line follows the creation")


def a_signal_ends_the_wait():
    with creating(sys.maxsize) as engine:
        process = subprocess.Popen([binary(), "serve", *engine.arguments("never")], env=CREDENTIALS, stderr=subprocess.PIPE)
        try:
            next(line for line in process.stderr if b"waiting" in line)
            process.terminate()
            checks.equal(process.wait(TIMEOUT), 0, "SIGTERM ends the wait for the table")
        finally:
            process.kill()


def missing_credentials():
    with Engine() as engine:
        command = [binary(), "serve", *engine.arguments("none")]
        fails("serve without credentials", engine, command, {"AWS_EC2_METADATA_DISABLED": "true", "RUST_LOG": "error"}, "no AWS credentials", 0)
        env = {**function_env(engine), "AWS_ACCESS_KEY_ID": ""}
        fails("a function without credentials", engine, [FUNCTION], env, "no AWS credentials in AWS_ACCESS_KEY_ID", 0)


def bad_certificates():
    (other, elsewhere), (_, unknown) = certificate("other", "192.0.2.1"), certificate("unknown")
    broken = file("broken", b"-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n")
    for what, tls, bundle, text, connections in [
        ("an unknown authority", unknown, "", "is not accepted", 1),
        ("an authority outside the bundle", unknown, other, "is not accepted", 1),
        ("a certificate of another host", elsewhere, other, "is not accepted", 1),
        ("a missing bundle", unknown, other + ".missing", "AWS_CA_BUNDLE " + other, 0),
        ("an empty bundle", unknown, file("empty", b"text"), "no certificate", 0),
        ("a broken bundle", unknown, broken, "certificate 1 is broken", 0),
    ]:
        with Engine(tls=tls) as engine:
            for who, command, env in [("serve", [binary(), "serve", *engine.arguments("tls")], CREDENTIALS),
                                      ("a function", [FUNCTION], function_env(engine)), ("KMS", [FUNCTION], kms_env(engine))]:
                # Without a bundle a function tries the roots of Amazon, then those of the system.
                tries = 2 if who != "serve" and not bundle else connections
                fails("%s, %s" % (who, what), engine, command, {**env, "AWS_CA_BUNDLE": bundle}, text, tries)


def the_bundle_is_trusted():
    own, tls = certificate("own")
    bundle = {"AWS_CA_BUNDLE": file("bundle", Path(certificate("first")[0]).read_bytes() + Path(own).read_bytes())}
    key = 200, json.dumps({"Plaintext": base64.b64encode(bytes(32)).decode()}).encode()
    with Engine(lambda action, carry_out: key if action == "Decrypt" else carry_out(), tls) as engine:
        with Serve(*engine.arguments("tls"), env={**CREDENTIALS, **bundle}) as server:
            checks.equal(Http(server.url).post("/subjects/s/versions", {"schema": '"int"'}).status, 200, "serve trusts the bundle")
        engine.calls.clear()
        with socket.create_server(("127.0.0.1", 0)) as runtime:
            env = {"AWS_LAMBDA_RUNTIME_API": "127.0.0.1:%d" % runtime.getsockname()[1], "AWS_LAMBDA_FUNCTION_NAME": "write",
                   "AWS_LAMBDA_FUNCTION_MEMORY_SIZE": "512", "AWS_LAMBDA_FUNCTION_VERSION": "1"}
            function = subprocess.Popen([FUNCTION], env={**env, **kms_env(engine), **bundle})
            try:
                runtime.settimeout(TIMEOUT)
                # The function asks for its first event after its init.
                asking, _ = runtime.accept()
            finally:
                function.kill()
                function.wait()
            asking.close()
        checks.true(engine.calls[0] == "Decrypt" and engine.calls[1:], "a function trusts the bundle for KMS and for the table")


def the_first_key_is_written_to_the_table():
    with Engine() as engine, Serve(*engine.arguments("closed"), "--access", "keys", env=CREDENTIALS) as server:
        table = ["--table", "closed", "--endpoint", engine.url, "--region", "us-east-1"]
        key = subprocess.check_output([binary(), "keys", "create", *table, "--principal", "a", "--role", "viewer"],
                                      env=CREDENTIALS, stderr=subprocess.DEVNULL, text=True, timeout=TIMEOUT)
        seen = [Http(server.url).get("/subjects", headers=headers).status for headers in ({}, {"X-API-Key": key.strip()})]
        checks.equal(seen, [401, 200], "a key of `keys create --table` counts in a running server")
        for command in (["verify"], ["verify", "--recount"], ["upgrade"], ["keys", "list"]):
            done = subprocess.run([binary(), *command, *table], env=CREDENTIALS, capture_output=True, text=True, timeout=TIMEOUT)
            checks.true(done.returncode == 0, "`%s --table` succeeds beside it" % " ".join(command), done.stderr)


if __name__ == "__main__":
    os.environ.pop("RUST_LOG", None)
    with work:
        checks.run(the_wait_for_a_table_is_logged, a_signal_ends_the_wait, missing_credentials, bad_certificates, the_bundle_is_trusted,
                   the_first_key_is_written_to_the_table)
    checks.finish("start")
